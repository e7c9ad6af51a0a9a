import { createHash } from 'node:crypto';
import { readChunk } from '../store/chunks.ts';
import type { OpenFile } from '../store/file-system.ts';
import type { SnapshotFileInfo } from '../store/read-metadata.ts';
import type { ChunkOffsets } from '../store/file-format.ts';
import type { Damage } from './report.ts';

/** So many are told; the others are counted. */
const damageMax = 1_000;

/** What was found to be damaged, bounded. */
export class DamageList {
  readonly list: Damage[] = [];
  count = 0;

  add(file: string, offset: number, problem: string): void {
    this.count += 1;
    if (this.list.length < damageMax) this.list.push({ file, offset, problem });
  }
}

/** Reads all content, also behind a chunk that is damaged. */
export async function verifyContent(
  name: string,
  file: OpenFile,
  { meta, offsets }: SnapshotFileInfo,
  damages: DamageList,
): Promise<boolean> {
  const hash = createHash('sha256');
  let isWhole = true;
  for (let number = 0; number * offsets.chunkBytes < meta.bytes; number += 1) {
    const content = await readChunk(file, offsets, { number, bytes: meta.bytes });
    if (content === undefined) {
      damages.add(name, offsets.chunkOffset(number), `chunk ${number} fails its checksum`);
      isWhole = false;
    } else hash.update(content);
  }
  if (!isWhole) return false;
  if (hash.digest('hex') === meta.digest) return true;
  damages.add(name, 0, 'the digest is not that of the content');
  return false;
}

/** Content in whole chunks from the first one on. */
export async function countValidBytes(file: OpenFile, places: ChunkOffsets): Promise<number> {
  for (let number = 0; ; number += 1) {
    const content = await readChunk(file, places, { number, bytes: Infinity });
    if (content === undefined) return number * places.chunkBytes;
  }
}
