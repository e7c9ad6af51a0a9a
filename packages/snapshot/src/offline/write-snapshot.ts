import { defaultLimits, InvalidOptionError, silentLogger } from '@rsl/core';
import type { PortContext, ReplicaId, SnapshotDescriptor, SnapshotMeta } from '@rsl/core/protocol';
import { FileSnapshotStore } from '../store/file-snapshot-store.ts';
import { nodeFileSystem } from '../store/file-system.ts';
import { saveImage } from '../service/save-image.ts';
import { resolveStoreOptions } from '../store/store-options.ts';

export interface WriteSnapshotOptions {
  /** Empty, or made. */
  readonly directory: string;
  /** The group's name. */
  readonly group: string;
  readonly self: ReplicaId;
  readonly descriptor: SnapshotDescriptor;
  readonly image: () => AsyncIterableIterator<Uint8Array, undefined, undefined>;
}

/** One snapshot into a directory that has nothing in it; durable when it resolves. */
export async function writeSnapshot({
  descriptor,
  directory,
  group,
  image,
  self,
}: WriteSnapshotOptions): Promise<{ readonly meta: SnapshotMeta; readonly location: string }> {
  await expectEmpty(directory);
  const store = await FileSnapshotStore.open(
    directory,
    resolveStoreOptions(directory, {}),
    offline(group, self),
    nodeFileSystem,
  );
  try {
    const meta = await saveImage(store, descriptor, image(), {
      isAborted: () => false,
      onWritten: () => {},
      throttle: () => new Promise((resolve) => setImmediate(resolve)),
    });
    return { meta, location: store.locationOf(meta) };
  } finally {
    await store.close();
  }
}

async function expectEmpty(directory: string): Promise<void> {
  const names = await nodeFileSystem.list(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    throw error;
  });
  if (names.length === 0) return;
  throw new InvalidOptionError('to', `${directory} is not empty; give a directory of its own`);
}

const offline = (group: string, self: ReplicaId): PortContext => ({
  group,
  self,
  limits: defaultLimits,
  logger: silentLogger,
  clock: {
    nowMs: () => performance.now(),
    wallMs: () => Date.now(),
    everyMs: () => () => {},
    defer: (run) => void setImmediate(run),
  },
  random: { nextInt: (limit) => Math.floor(Math.random() * limit) },
});
