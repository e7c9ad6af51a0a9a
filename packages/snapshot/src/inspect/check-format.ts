/** Refuses snapshots whose format this RSL version does not read, without opening their store. */
import path from 'node:path';
import { isRslError } from '@rsl/core';
import { ImageReader } from '@rsl/core/internal';
import { checkLayoutIsKnown } from '../image-layout.ts';
import { readChunk } from '../store/chunks.ts';
import { isCommittedFileName } from '../store/file-names.ts';
import { nodeFileSystem } from '../store/file-system.ts';
import { isReadable, readHeader, readMetadata } from '../store/read-metadata.ts';

/**
 * Rejects with RSL_INCOMPATIBLE if a snapshot in `directory` has a newer format, or if the newest
 * one is too old. Only reads the headers, and needs no lock. Ignores all other problems, such as a
 * missing directory.
 */
export async function checkSnapshotFormats(directory: string): Promise<void> {
  const names = await nodeFileSystem.list(directory).catch(() => []);
  const files = names.filter(isCommittedFileName).map((name) => path.join(directory, name));
  for (const file of files) await checkFile(file).catch(throwIfIncompatible);
  const newest = files.toSorted().at(-1);
  if (newest !== undefined) await checkImageHeader(newest).catch(throwIfIncompatible);
}

function throwIfIncompatible(error: unknown): void {
  if (isRslError(error, 'RSL_INCOMPATIBLE')) throw error;
}

async function checkImageHeader(filePath: string): Promise<void> {
  const file = await nodeFileSystem.open(filePath, 'read');
  async function* readChunks(): AsyncGenerator<Uint8Array> {
    const info = await readMetadata(file, filePath);
    if (!isReadable(info)) return;
    const { meta, offsets } = info;
    for (let number = 0; number * offsets.chunkBytes < meta.bytes; number += 1) {
      const content = await readChunk(file, offsets, { number, totalBytes: meta.bytes });
      if (content === undefined) return;
      yield content;
    }
  }
  try {
    await new ImageReader(readChunks()).readHeader();
  } finally {
    await file.close();
  }
}

async function checkFile(filePath: string): Promise<void> {
  const file = await nodeFileSystem.open(filePath, 'read');
  try {
    const descriptor = (await readHeader(file, filePath))?.header.descriptor;
    if (descriptor !== undefined) checkLayoutIsKnown(descriptor);
  } finally {
    await file.close();
  }
}
