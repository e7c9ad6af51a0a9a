/** Refuses snapshots that a later RSL version has written, without opening their store. */
import path from 'node:path';
import { isRslError } from '@rsl/core';
import { checkLayoutIsKnown } from '../image-layout.ts';
import { isCommittedFileName } from '../store/file-names.ts';
import { nodeFileSystem } from '../store/file-system.ts';
import { readHeader } from '../store/read-metadata.ts';

/**
 * Rejects with RSL_INCOMPATIBLE if a snapshot in `directory` has a newer format. Only reads the
 * headers, and needs no lock. Ignores all other problems, such as a missing directory.
 */
export async function checkSnapshotFormats(directory: string): Promise<void> {
  const names = await nodeFileSystem.list(directory).catch(() => []);
  for (const name of names.filter(isCommittedFileName)) {
    await checkFile(path.join(directory, name)).catch((error: unknown) => {
      if (isRslError(error, 'RSL_INCOMPATIBLE')) throw error;
    });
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
