/** Verifies or enlarges a persistent-memory (NVM) log while no replica has it open. */
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { type Ballot, CorruptionError, InvalidOptionError, type Slot } from '@rsl/core';
import { checkOptionNames, type OptionNames } from '@rsl/core/internal';
import type { LogRecord } from '@rsl/core/protocol';
import { byteViewOf, compareFileIds, type ByteView } from '@rsl/storage';
import { initializeLog } from './create.ts';
import { fileIdOfPath, createViaTempFile } from './temp-file.ts';
import { openFailedError, openOrThrow, toStorageError } from './errors.ts';
import { readMetadataArea, type MetadataArea, writeMetadataArea } from './metadata-area.ts';
import { layout } from './layout.ts';
import { type CommittedState, type NativeLog, openNativeLog } from './native-log.ts';
import { resolveOptions } from './options.ts';
import { ballotOf, readRecord, type RecordHeader, writeKindAndValue } from './record.ts';
import { readRecordHeader, recordBytesOf } from './record.ts';
import { forEachRecord, forEachRestoredRecord, readChunks, splitAtGaps } from './scan.ts';
import type { RingChunk } from './scan.ts';

/** The unreadable parts of a log. */
export interface NvmLogDamage {
  /** The corrupt values. `ballot` is the ballot of the vote, or undefined for a decided value. */
  readonly values: readonly { readonly slot: Slot; readonly ballot: Ballot | undefined }[];
  /** The number of bytes in the log that belong to no valid record. */
  readonly bytes: number;
}

/** Options for `verifyNvmLog`. */
export interface VerifyNvmLogOptions {
  /**
   * Called for each valid record in log order, even after damage that would prevent a replica from
   * opening the log. Values are views of a reused buffer; copy them to retain them.
   */
  readonly visit?: (record: LogRecord) => void;
}

const optionNames: OptionNames<VerifyNvmLogOptions> = { visit: true };

/**
 * Reads the whole log and reports any damage. No records are changed, but opening the file may
 * repair its internal bookkeeping.
 *
 * @throws RSL_STORAGE_LOCKED if a replica has the log open; RSL_LOG_CORRUPT if the superblocks,
 * headers or metadata area are corrupt; RSL_INCOMPATIBLE if the log has a newer format.
 */
export function verifyNvmLog(path: string, options: VerifyNvmLogOptions = {}): NvmLogDamage {
  checkOptionNames(options, optionNames);
  const { visit } = options;
  return withLog(path, (log, state, { identity }) => {
    const values: { slot: Slot; ballot: Ballot | undefined }[] = [];
    let bytes = 0;
    const collect = (memory: ByteView, stored: RecordHeader): void => {
      if (stored.isValueCorrupt)
        values.push({ slot: stored.slot, ballot: ballotOf(memory, stored) });
      const record = stored.isValueCorrupt ? undefined : readRecord(memory, stored);
      if (record !== undefined) visit?.(record);
    };
    for (const { from, to, gap } of splitAtGaps(state, identity.gaps)) {
      // A gap is a range whose records were lost. Visit the metadata records saved in their place.
      if (gap !== undefined) {
        forEachRestoredRecord(gap, collect);
        continue;
      }
      for (const chunk of readChunks(log, from, to)) {
        if (chunk.memory === undefined) bytes += chunk.bytes;
        else forEachRecord(chunk.memory, chunk.bytes, chunk.position, collect);
      }
    }
    return { values, bytes };
  });
}

/**
 * Enlarges a log's capacity to `bytes`. The records are copied into a new file that then atomically
 * replaces the old one, so the file system needs space for both.
 *
 * @throws the errors of `verifyNvmLog`, or RSL_INVALID_OPTION if `bytes` is below the current size.
 */
export async function growNvmLog(path: string, bytes: number): Promise<void> {
  resolveOptions(path, { bytes }); // Validates the arguments.
  await withLog(path, async (log, state, area) => {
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
  });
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

type LogCallback<T> = (log: NativeLog, state: CommittedState, area: MetadataArea) => T;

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

function withLog<T>(path: string, use: LogCallback<T>): T {
  const log = openExistingLog(path);
  let isAsync = false;
  try {
    const result = use(log, log.readState(), readMetadataArea(log, path));
    if (!(result instanceof Promise)) return result;
    isAsync = true;
    return result.finally(() => log.close()) as T;
  } finally {
    if (!isAsync) log.close();
  }
}
