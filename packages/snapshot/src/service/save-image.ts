/** Streams an image (the serialized state of the state machine) into a snapshot or a hash. */
import { createHash } from 'node:crypto';
import type {
  SnapshotDescriptor,
  SnapshotMeta,
  SnapshotStore,
  SnapshotWriter,
} from '@rsl/core/protocol';

export const saveAbortedError = new Error('the save was aborted');

/** A save calls `throttle`, which yields to the event loop, after at least this many bytes. */
const throttleIntervalBytes = 256 * 1024;
/**
 * A save also calls `throttle` after this much serialization time, because even a few bytes can be
 * slow to produce.
 */
const throttleIntervalMs = 4;

export interface SaveImageHooks {
  readonly isAborted: () => boolean;
  readonly onWritten: (totalBytes: number) => void;
  /** Returns monotonic time. If omitted, only the byte count decides when to call `throttle`. */
  readonly nowMs?: () => number;
  /** `bytes` is the amount written since the last call. Resolves when the save may continue. */
  readonly throttle: (bytes: number) => Promise<void>;
}

/**
 * Writes `image` to `store` as a new snapshot. Deletes the incomplete snapshot if the save fails.
 * Always closes `image`.
 */
export async function saveImage(
  store: SnapshotStore,
  descriptor: SnapshotDescriptor,
  image: AsyncIterableIterator<Uint8Array, undefined, undefined>,
  hooks: SaveImageHooks,
): Promise<SnapshotMeta> {
  let writer: SnapshotWriter | undefined;
  try {
    writer = await store.create(descriptor);
    await writeAll(writer, image, hooks);
    return await writer.commit();
  } catch (error) {
    await writer?.abort().catch(() => {});
    throw error;
  } finally {
    await image.return?.();
  }
}

/** Returns the digest that a snapshot of `image` would have. Always closes `image`. */
export async function hashImage(
  image: AsyncIterableIterator<Uint8Array, undefined, undefined>,
  hooks: SaveImageHooks,
): Promise<string> {
  const hash = createHash('sha256');
  const writer = {
    bytes: 0,
    async write(chunk: Uint8Array): Promise<void> {
      hash.update(chunk);
      writer.bytes += chunk.length;
    },
  };
  try {
    await writeAll(writer, image, hooks);
    return hash.digest('hex');
  } finally {
    await image.return?.();
  }
}

async function writeAll(
  writer: Pick<SnapshotWriter, 'bytes' | 'write'>,
  image: AsyncIterator<Uint8Array, undefined, undefined>,
  { isAborted, nowMs = () => 0, throttle, onWritten }: SaveImageHooks,
): Promise<void> {
  let unthrottledBytes = 0;
  let unthrottledMs = 0;
  for (;;) {
    const startMs = nowMs();
    const { done, value: chunk } = await image.next();
    if (done === true) break;
    unthrottledMs += nowMs() - startMs;
    if (isAborted()) throw saveAbortedError;
    if (chunk.length > 0) {
      await writer.write(chunk);
      onWritten(writer.bytes);
    }
    unthrottledBytes += chunk.length;
    if (unthrottledBytes < throttleIntervalBytes && unthrottledMs < throttleIntervalMs) continue;
    await throttle(unthrottledBytes);
    unthrottledBytes = 0;
    unthrottledMs = 0;
  }
  if (isAborted()) throw saveAbortedError;
}
