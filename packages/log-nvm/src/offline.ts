/** What an operator does with a log that no replica has open. */
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { CorruptionError, InvalidOptionError } from '@rsl/core';
import type { Ballot, LogRecord, Slot } from '@rsl/core/protocol';
import { compareOrigins, type ByteView } from '@rsl/storage';
import { initializeLog } from './create.ts';
import { statFileOrigin, createViaDraft } from './draft.ts';
import { openFailedError, toStorageError } from './errors.ts';
import { decodeRetainedArea, encodeRetainedArea, type RetainedArea } from './retained-area.ts';
import { layout } from './layout.ts';
import { openNativeLog, type NativeLog } from './native-log.ts';
import { resolveOptions } from './options.ts';
import { ballotOf, readRecord, type RecordHeader } from './record.ts';
import { forEachRecord, readChunks } from './scan.ts';

/** What cannot be read of a log. */
export interface NvmLogDamage {
  /** Values that are lost, with the ballot of the vote; a learned one has none. */
  readonly values: readonly { readonly slot: Slot; readonly ballot: Ballot | undefined }[];
  /** Bytes in which no record verifies: nobody knows what they were. */
  readonly bytes: number;
}

/** What `verifyNvmLog` does besides. */
export interface VerifyNvmLogOptions {
  /**
   * Gets every record that verifies, in the order in which they were stored, also of a log that is
   * refused because one between them is damaged. Values are views: whoever keeps one copies it.
   */
  readonly visit?: (record: LogRecord) => void;
}

/**
 * Reads all of a log, and says what is damaged. Both copies of what there are two of are the same
 * afterwards; nothing else is written.
 *
 * @throws RSL_STORAGE_LOCKED while a replica has it open; RSL_LOG_CORRUPT if what says where the
 * log begins and ends is damaged, so that no record can be found.
 */
export function verifyNvmLog(path: string, { visit }: VerifyNvmLogOptions = {}): NvmLogDamage {
  return using(path, (log, now) => {
    const values: { slot: Slot; ballot: Ballot | undefined }[] = [];
    let bytes = 0;
    const take = (memory: ByteView, stored: RecordHeader): void => {
      if (stored.isLost) values.push({ slot: stored.slot, ballot: ballotOf(memory, stored) });
      const record = stored.isLost ? undefined : readRecord(memory, stored);
      if (record !== undefined) visit?.(record);
    };
    for (const piece of readChunks(log, now.head, now.tail)) {
      if (piece.memory === undefined) bytes += piece.bytes;
      else forEachRecord(piece.memory, piece.bytes, piece.position, take);
    }
    return { values, bytes };
  });
}

/**
 * Gives a log more room, at least as much as it has. Its records are copied into a new file, which
 * takes the place of the old one when it is complete: both need room meanwhile.
 *
 * @throws as `verifyNvmLog`, and RSL_INVALID_OPTION if `bytes` is less than it has.
 */
export async function growNvmLog(path: string, bytes: number): Promise<void> {
  resolveOptions(path, { bytes });
  await using(path, async (log, now, kept) => {
    if (bytes < now.ringBytes) {
      throw new InvalidOptionError('bytes', `the log has ${now.ringBytes}, which is more`);
    }
    const grown = await createViaDraft(path, bytes, openOnDisk, (larger, draft) => {
      initializeLog(larger, draft, bytes, randomBytes(8).readBigUInt64LE(), now.head);
      copy(path, log, larger, now);
      // A copy stays one: whoever has the original may vote with it (S2a).
      const isCopy = compareOrigins(kept.identity.origin, statFileOrigin(path)) === 'files';
      const origin = isCopy ? kept.identity.origin : statFileOrigin(draft);
      const identity = { ...kept.identity, origin };
      const again = encodeRetainedArea(identity, kept.records);
      const { head, firstSlot } = now;
      const outcome = larger.commit(noBytes, 0, head, firstSlot, again, again.length);
      if (outcome !== 'ok') throw openFailedError(draft, outcome ?? 'failed');
      fs.renameSync(draft, path);
    });
    grown.close();
  });
}

const noBytes = new Uint8Array(0);
const openOnDisk = (path: string): NativeLog => openNativeLog(path, false);

function copy(path: string, from: NativeLog, to: NativeLog, { head, tail }: Now): void {
  for (const { memory, bytes, position } of readChunks(from, head, tail)) {
    if (memory === undefined) {
      throw new CorruptionError(path, position, 'a record is damaged; such a log does not grow');
    }
    // A value that is lost stays lost: its checksum is copied with it.
    forEachRecord(memory, bytes, position, (_, { at }) => {
      memory.bytes[at + layout.flagsAt] = 0;
    });
    const outcome = to.commit(memory.bytes, bytes, head, 1, undefined, 0);
    if (outcome !== 'ok') throw openFailedError(path, outcome ?? 'failed');
  }
}

interface Now {
  readonly head: number;
  readonly tail: number;
  readonly firstSlot: Slot;
  readonly ringBytes: number;
}

type Use<T> = (log: NativeLog, now: Now, kept: RetainedArea) => T;

/** Opens the log for as long as `use` takes. */
function using<T>(path: string, use: Use<T>): T {
  let log: NativeLog;
  try {
    log = openOnDisk(path);
  } catch (error) {
    throw toStorageError(path, error);
  }
  let isWaiting = false;
  try {
    const outcome = log.open();
    if (outcome !== 'ok') throw openFailedError(path, outcome);
    const kept = decodeRetainedArea(log.kept() ?? noBytes);
    if (kept === undefined) throw new CorruptionError(path, 0, 'what the log keeps is damaged');
    const state = new Float64Array(5);
    log.now(state);
    const [head = 0, tail = 0, firstSlot = 1, ringBytes = 0] = state;
    const result = use(log, { head, tail, firstSlot, ringBytes }, kept);
    if (!(result instanceof Promise)) return result;
    isWaiting = true;
    return result.finally(() => log.close()) as T;
  } finally {
    if (!isWaiting) log.close();
  }
}
