/** Checks the content of a snapshot file against its checksums and digest. */
import { createHash } from 'node:crypto';
import type { DamageList } from '@rsl/storage';
import { readChunk } from '../store/chunks.ts';
import type { OpenFile } from '../store/file-system.ts';
import type { SnapshotFileInfo } from '../store/read-metadata.ts';
import type { ChunkOffsets } from '../store/file-format.ts';

/** Continues after a corrupt chunk, so that every one is reported. */
export async function verifyContent(
  name: string,
  file: OpenFile,
  { meta, offsets }: SnapshotFileInfo,
  damage: DamageList,
): Promise<boolean> {
  const hash = createHash('sha256');
  let isIntact = true;
  for (let number = 0; number * offsets.chunkBytes < meta.bytes; number += 1) {
    const content = await readChunk(file, offsets, { number, bytes: meta.bytes });
    if (content === undefined) {
      damage.add(name, offsets.chunkOffset(number), `chunk ${number} fails its checksum`);
      isIntact = false;
    } else hash.update(content);
  }
  if (!isIntact) return false;
  if (hash.digest('hex') === meta.digest) return true;
  damage.add(name, 0, 'the content does not match the digest');
  return false;
}

/** The content size of the valid, full chunks at the start of the file. */
export async function countValidBytes(file: OpenFile, offsets: ChunkOffsets): Promise<number> {
  for (let number = 0; ; number += 1) {
    const content = await readChunk(file, offsets, { number, bytes: Infinity });
    if (content === undefined) return number * offsets.chunkBytes;
  }
}
