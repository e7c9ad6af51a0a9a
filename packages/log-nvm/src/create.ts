/** Creates a persistent-memory (NVM) log file. If two processes race, exactly one succeeds. */
import fs from 'node:fs';
import type { OpenContext } from '@rsl/core/protocol';
import { generateStoreId } from '@rsl/storage';
import { fileIdOfPath, createViaTempFile } from './temp-file.ts';
import { openFailedError } from './errors.ts';
import { createIdentity } from './identity.ts';
import { metadataBytesMax, writeMetadataArea } from './metadata-area.ts';
import type { NativeLog } from './native-log.ts';

/** Returns the new log, open and locked, or undefined if another process created it first. */
export async function createLog(
  file: string,
  ringBytes: number,
  context: OpenContext,
  openNative: (path: string) => NativeLog,
): Promise<NativeLog | undefined> {
  const { random } = context;
  try {
    return await createViaTempFile(file, ringBytes, openNative, (log, tempPath) => {
      const identity = createIdentity(context, generateStoreId(random), fileIdOfPath(tempPath));
      const logId = randomUint64(random);
      const firstPosition = 0;
      initializeLog(log, tempPath, ringBytes, logId, firstPosition);
      writeMetadataArea(log, tempPath, { identity, records: [] }, { head: 0, firstSlot: 1 });
      // Unlike a rename, a link fails if `file` exists, so only one process can succeed.
      fs.linkSync(tempPath, file);
    });
  } catch (error) {
    // Ignore the error if another process created the log first. That process may even have deleted
    // our temporary file.
    if (fs.existsSync(file)) return undefined;
    throw error;
  }
}

const randomUint64 = (random: OpenContext['random']): bigint =>
  BigInt(`0x${generateStoreId(random)}`);

/** Formats a zeroed file as an empty log whose first record will be at `position`, and opens it. */
export function initializeLog(
  log: NativeLog,
  file: string,
  ringBytes: number,
  logId: bigint,
  position: number,
): void {
  const createStatus = log.create(logId, ringBytes, metadataBytesMax, position);
  const status = createStatus === 'ok' ? log.open() : createStatus;
  if (status !== 'ok') throw openFailedError(file, status);
}
