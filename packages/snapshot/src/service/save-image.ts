import type {
  SnapshotDescriptor,
  SnapshotMeta,
  SnapshotStore,
  SnapshotWriter,
} from '@rsl/core/protocol';
import { withFreezeCheck } from '../late-freeze.ts';

/** Thrown when a save is given up. */
export const saveAbortedError = new Error('this save was given up');

/** So much is written before everybody else has had a turn. */
const sliceBytes = 256 * 1024;

export interface SaveImageHooks {
  readonly isAborted: () => boolean;
  readonly onWritten: (bytes: number) => void;
  /** After so many bytes: resolves once others have had their turn, and more may be written. */
  readonly throttle: (bytes: number) => Promise<void>;
}

/** Writes an image as a snapshot, a piece at a time; or leaves nothing of it. */
export async function saveImage(
  store: SnapshotStore,
  about: SnapshotDescriptor,
  image: AsyncIterableIterator<Uint8Array, undefined, undefined>,
  run: SaveImageHooks,
): Promise<SnapshotMeta> {
  const pieces = withFreezeCheck(image);
  let writer: SnapshotWriter | undefined;
  try {
    writer = await store.create(about);
    await writeAll(writer, pieces, run);
    return await writer.commit();
  } catch (error) {
    await writer?.abort().catch(() => {});
    throw error;
  } finally {
    await image.return?.();
  }
}

async function writeAll(
  writer: SnapshotWriter,
  image: AsyncIterable<Uint8Array>,
  { isAborted, throttle, onWritten }: SaveImageHooks,
): Promise<void> {
  let slice = 0;
  for await (const piece of image) {
    if (isAborted()) throw saveAbortedError;
    await writer.write(piece);
    onWritten(writer.bytes);
    slice += piece.length;
    if (slice < sliceBytes) continue;
    await throttle(slice);
    slice = 0;
  }
  if (isAborted()) throw saveAbortedError;
}
