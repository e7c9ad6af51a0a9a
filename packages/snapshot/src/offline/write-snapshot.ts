/**
 * Durably writes one snapshot into an empty directory, without a running replica. The call can be
 * repeated: the directory may hold what an earlier call for the same snapshot has left there.
 */
import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';
import { InvalidOptionError, silentLogger } from '@rsl/core';
import {
  checkPath,
  realTimers,
  type SnapshotDescriptor,
  type SnapshotMeta,
} from '@rsl/core/protocol';
import { isForeignFile } from '@rsl/storage/data-files';
import { committedPath, isDraftFileName } from '../store/file-names.ts';
import { FileSnapshotStore } from '../store/file-snapshot-store.ts';
import { nodeFileSystem } from '../store/file-system.ts';
import { saveImage } from '../service/save-image.ts';
import { resolveStoreOptions } from '../store/store-options.ts';
import { findExistingFile } from '../store/find-existing-file.ts';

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
  checkPath('to', directory);
  const ownName = basename(committedPath(directory, descriptor.slot));
  const isLeftover = (name: string): boolean =>
    name === ownName || isDraftFileName(name)
      ? !isForeignFile(join(directory, name), /^RSLSNAP/)
      : name.startsWith('lock.');
  if ((await findExistingFile(directory, isLeftover)) !== undefined) throw notEmptyError(directory);
  const options = resolveStoreOptions(directory, {});
  const context = { group, logger: silentLogger };
  const store = await FileSnapshotStore.open(directory, options, context, nodeFileSystem);
  try {
    const [existing] = await store.list();
    // Write an existing snapshot again, because the earlier call may not have made it durable.
    const content = existing === undefined ? image() : requireSame(image(), existing, directory);
    const meta = await saveImage(store, descriptor, content, {
      isAborted: () => false,
      onWritten,
      throttle: () => realTimers.yieldToEvents(),
    });
    return { meta, location: store.locationOf(meta) };
  } finally {
    await store.close();
  }
}

/** Yields `image`, and then throws if it differs from the content of `existing`. */
async function* requireSame(
  image: AsyncIterable<Uint8Array>,
  existing: SnapshotMeta,
  directory: string,
): AsyncGenerator<Uint8Array, undefined, undefined> {
  const hash = createHash('sha256');
  for await (const chunk of image) {
    hash.update(chunk);
    yield chunk;
  }
  if (hash.digest('hex') !== existing.digest) throw notEmptyError(directory);
}

// The offline tools, such as `replay`, call their output directory `to`.
const notEmptyError = (directory: string): Error =>
  new InvalidOptionError('to', `${directory} is not empty; specify an empty directory`);
