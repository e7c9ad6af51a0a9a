/** Refuses snapshots in a format that this RSL version does not read, without opening their store. */
import path from 'node:path';
import { isRslError } from '@rsl/core';
import { ImageReader } from '@rsl/core/internal';
import { checkLayoutIsKnown } from '../image-layout.ts';
import { openSnapshotFile } from '../offline/open-snapshot-file.ts';
import { isCommittedFileName } from '../store/file-names.ts';
import { nodeFileSystem } from '../store/file-system.ts';
import { readHeader } from '../store/read-metadata.ts';
import { streamContent } from '../stream-content.ts';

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

async function checkImageHeader(file: string): Promise<void> {
  const { reader } = await openSnapshotFile(file);
  const image = new ImageReader(streamContent(reader));
  try {
    await image.readHeader();
  } finally {
    await image.close();
    await reader.close();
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
