/** Finds the newest valid snapshot, which determines the slots that log repair may discard. */
import type { Factory, GroupId, Slot } from '@rsl/core';
import type { OpenContext, SnapshotStore } from '@rsl/core/protocol';
import { checkLayoutIsKnown } from '../image-layout.ts';
import { isCorrupt } from './snapshot-loader.ts';
import { verifySnapshot } from './verify-snapshot.ts';

/** Returns the slot of the newest snapshot of `group` that passes verification, or else 0. */
export async function findSnapshotSlot(
  factory: Factory<SnapshotStore>,
  context: OpenContext,
  group: GroupId,
): Promise<Slot> {
  const store = await factory.open(context);
  try {
    const metas = await store.list();
    metas.forEach(checkLayoutIsKnown);
    for (const meta of metas) {
      if (meta.membership.group !== group) continue;
      try {
        await verifySnapshot(store, meta);
        return meta.slot;
      } catch (error) {
        if (!isCorrupt(error)) throw error;
      }
    }
    return 0;
  } finally {
    await store.close();
  }
}
