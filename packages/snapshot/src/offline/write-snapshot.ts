/** Durably writes one snapshot into an empty directory, without a running replica. */
import { InvalidOptionError, silentLogger } from '@rsl/core';
import type { SnapshotDescriptor, SnapshotMeta } from '@rsl/core/protocol';
import { checkPath } from '../errors.ts';
import { FileSnapshotStore } from '../store/file-snapshot-store.ts';
import { nodeFileSystem } from '../store/file-system.ts';
import { saveImage } from '../service/save-image.ts';
import { resolveStoreOptions } from '../store/store-options.ts';
import { findExistingFile } from './find-existing-file.ts';

export interface WriteSnapshotOptions {
  /** Created if it does not exist. */
  readonly directory: string;
  /** The group's name. */
  readonly group: string;
  readonly descriptor: SnapshotDescriptor;
  /** Returns the snapshot's content: the serialized state, in chunks. */
  readonly image: () => AsyncIterableIterator<Uint8Array, undefined, undefined>;
  readonly onWritten?: ((bytes: number) => void) | undefined;
}

export async function writeSnapshot({
  descriptor,
  directory,
  group,
  image,
  onWritten = () => {},
}: WriteSnapshotOptions): Promise<{ readonly meta: SnapshotMeta; readonly location: string }> {
  await assertEmpty(directory);
  const options = resolveStoreOptions(directory, {});
  const context = { group, logger: silentLogger };
  const store = await FileSnapshotStore.open(directory, options, context, nodeFileSystem);
  try {
    const meta = await saveImage(store, descriptor, image(), {
      isAborted: () => false,
      onWritten,
      throttle: () => new Promise((resolve) => setImmediate(resolve)),
    });
    return { meta, location: store.locationOf(meta) };
  } finally {
    await store.close();
  }
}

async function assertEmpty(directory: string): Promise<void> {
  checkPath('to', directory);
  if ((await findExistingFile(directory)) === undefined) return;
  // The offline tools, such as `replay`, call their output directory `to`.
  throw new InvalidOptionError('to', `${directory} is not empty; specify an empty directory`);
}
