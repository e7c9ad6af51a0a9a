/** Enlarges a persistent-memory (NVM) log while no replica has it open. */
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { CorruptionError, InvalidOptionError } from '@rsl/core';
import { byteViewOf, compareFileIds } from '@rsl/storage';
import { initializeLog } from './create.ts';
import { fileIdOfPath, createViaTempFile } from './temp-file.ts';
import { openFailedError, openOrThrow, toStorageError } from './errors.ts';
import { readMetadataArea, writeMetadataArea } from './metadata-area.ts';
import { layout } from './layout.ts';
import { type CommittedState, type NativeLog, openNativeLog } from './native-log.ts';
import { resolveOptions } from './options.ts';
import { readRecordHeader, recordBytesOf, writeKindAndValue } from './record.ts';
import { readChunks, type RingChunk, splitAtGaps } from './scan.ts';

/**
 * Enlarges a log's capacity to `bytes`. The records are copied into a new file that then atomically
 * replaces the old one, so the file system needs space for both.
 *
 * @throws the errors of `lockNvmLog`, or RSL_INVALID_OPTION if `bytes` is below the current size.
 */
export async function growNvmLog(path: string, bytes: number): Promise<void> {
  resolveOptions(path, { bytes }); // Validates the arguments.
  const log = openExistingLog(path);
  try {
    const [state, area] = [log.readState(), readMetadataArea(log, path)];
    if (bytes < state.ringBytes) {
      throw new InvalidOptionError('bytes', `expected at least ${state.ringBytes}, got ${bytes}`);
    }
    const grownLog = await createViaTempFile(path, bytes, openFile, (newLog, temp) => {
      const logId = randomBytes(8).readBigUInt64LE();
      initializeLog(newLog, temp, bytes, logId, state.head);
      for (const { from, to, gap } of splitAtGaps(state, area.identity.gaps)) {
        const chunks = gap === undefined ? readChunks(log, from, to) : paddingChunks(from, to);
        copyRecords(path, chunks, newLog, state);
      }
      // `origin` identifies the file in which the log was created. A log that was copied from that
      // file must still look like a copy after growing, because another replica may be voting with
      // the original.
      const isCopy = compareFileIds(area.identity.origin, fileIdOfPath(path)) === 'copied';
      const origin = isCopy ? area.identity.origin : fileIdOfPath(temp);
      writeMetadataArea(newLog, temp, { ...area, identity: { ...area.identity, origin } }, state);
      fs.renameSync(temp, path);
    });
    grownLog.close();
  } finally {
    log.close();
  }
}

const openFile = (path: string): NativeLog => openNativeLog(path, /* assumePersistent */ false);

/** Yields padding records for a lost range, so that later records keep their positions. */
function* paddingChunks(from: number, to: number): Generator<RingChunk> {
  const chunkBytes = 1024 * 1024;
  for (let position = from; position < to; position += chunkBytes) {
    const bytes = Math.min(chunkBytes, to - position);
    const memory = byteViewOf(new Uint8Array(bytes));
    writeKindAndValue(memory, 0, layout.padKind, new Uint8Array(bytes - layout.lineBytes));
    yield { memory, bytes, position };
  }
}

function copyRecords(
  path: string,
  chunks: Iterable<RingChunk>,
  target: NativeLog,
  { head }: CommittedState,
): void {
  for (const { memory, bytes, position } of chunks) {
    if (memory === undefined) {
      throw new CorruptionError(path, position, 'cannot grow a log with a corrupt record');
    }
    // Clear the flag that `readChunks` sets on corrupt values, so that it is not written to the new
    // log. A corrupt value will still fail its checksum there.
    for (let at = 0; at < bytes; at += recordBytesOf(readRecordHeader(memory, at).length))
      memory.bytes[at + layout.flagsAt] = 0;
    // `growNvmLog` sets the real first slot and the metadata after the copy.
    const firstSlot = 1;
    const noMetadata = undefined;
    const metadataBytes = 0;
    const status = target.commit(memory.bytes, bytes, head, firstSlot, noMetadata, metadataBytes);
    if (status !== 'ok') throw openFailedError(path, status ?? 'failed');
  }
}

/** Opens and locks the log. The caller must close it. */
export function openExistingLog(path: string): NativeLog {
  let log: NativeLog;
  try {
    log = openFile(path);
  } catch (error) {
    throw toStorageError(path, error);
  }
  try {
    openOrThrow(path, log);
    return log;
  } catch (error) {
    log.close();
    throw error;
  }
}
