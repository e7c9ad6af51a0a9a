/** Checks a stored snapshot without loading it. */
import type { SnapshotMeta, SnapshotStore } from '@rsl/core/protocol';

/** Reads the whole snapshot, and rejects if it is corrupt or cannot be read. */
export async function verifySnapshot(store: SnapshotStore, meta: SnapshotMeta): Promise<void> {
  const reader = await store.open(meta);
  try {
    await reader.verify();
  } finally {
    await reader.close();
  }
}
