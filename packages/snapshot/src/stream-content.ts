/** Streams the content of a snapshot. */
import type { SnapshotReader } from '@rsl/core/protocol';

/** Matches the file store's default chunk size, so that reads need no copy. */
const chunkBytes = 1024 * 1024;

/** Yields the content in chunks. Calls `onProgress` with the current offset before each read. */
export async function* streamContent(
  reader: SnapshotReader,
  onProgress?: (bytes: number) => void,
): AsyncGenerator<Uint8Array> {
  for (let offset = 0; offset < reader.meta.bytes;) {
    onProgress?.(offset);
    const chunk = await reader.read(offset, chunkBytes);
    offset += chunk.length;
    yield chunk;
  }
}
