/** Checks the content of a snapshot file against its checksums and digest. */
import { createHash } from 'node:crypto';
import type { DamageList } from '@rsl/storage';
import { readChunk } from '../store/chunks.ts';
import type { OpenFile } from '../store/file-system.ts';
import type { SnapshotFileInfo } from '../store/read-metadata.ts';
import type { ChunkOffsets } from '../store/file-format.ts';

/** Returns true if the content is intact. Otherwise adds all the problems found to `damage`. */
export async function verifyContent(
  fileName: string,
  file: OpenFile,
  { meta, offsets }: SnapshotFileInfo,
  damage: DamageList,
  onProgress?: (bytes: number, bytesTotal: number) => void,
): Promise<boolean> {
  const hash = createHash('sha256');
  let isIntact = true;
  for (let number = 0; number * offsets.chunkBytes < meta.bytes; number += 1) {
    const content = await readChunk(file, offsets, { number, totalBytes: meta.bytes });
    if (content === undefined) {
      damage.add(fileName, offsets.chunkOffset(number), `chunk ${number} fails its checksum`);
      isIntact = false;
    } else hash.update(content);
    onProgress?.(Math.min(meta.bytes, (number + 1) * offsets.chunkBytes), meta.bytes);
  }
  if (!isIntact) return false;
  if (hash.digest('hex') === meta.digest) return true;
  damage.add(fileName, 0, 'the content does not match the digest');
  return false;
}

/** Returns the number of content bytes before the first incomplete or corrupt chunk. */
export async function countValidBytes(file: OpenFile, offsets: ChunkOffsets): Promise<number> {
  for (let number = 0; ; number += 1) {
    // With an infinite `totalBytes`, `readChunk` expects every chunk to have the full size.
    const content = await readChunk(file, offsets, { number, totalBytes: Infinity });
    if (content === undefined) return number * offsets.chunkBytes;
  }
}
