/**
 * Encodes the records that two threads exchange through ring buffers. A record consists of 8-byte
 * floats in native byte order, followed by any raw bytes.
 */
import { copyBytes } from '@rsl/bytes';
import { ByteReader, ByteWriter } from '../codec/bytes.ts';
import {
  type GroupSettings,
  readGroupSettings,
  writeGroupSettings,
} from '../codec/group-settings.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { DueCost, ExecutionProgress } from '../boundary.ts';

const bytesPerNumber = 8;
const liveFlag = 1;
const heldFlag = 2;

export interface SlotRecord {
  readonly slot: Slot;
  /** False if the slot is being replayed from the log at startup. */
  readonly live: boolean;
  /** See `Application.holdsAnswers`. */
  readonly isHeld: boolean;
  readonly value: Value;
  /** See `Application.onPeerExecuted`. */
  readonly peersExecutedThrough: Slot;
  /** The skips that have been agreed since the previous record. */
  readonly skips: readonly Slot[];
}

/** Returns the buffers that make up the record. The value's bytes are not copied. */
export function encodeSlotRecord(record: SlotRecord): readonly Uint8Array[] {
  const { isHeld, live, peersExecutedThrough, skips, slot, value } = record;
  const flags = (live ? liveFlag : 0) | (isHeld ? heldFlag : 0);
  const header = [slot, value.checksum, flags, peersExecutedThrough, skips.length];
  return [encodeNumbers(header.concat(skips)), value.bytes];
}

export function decodeSlotRecord(bytes: Uint8Array): SlotRecord {
  const [slot = 0, checksum = 0, flags = 0, peersExecutedThrough = 0, count = 0] = decodeNumbers(
    bytes,
    5,
  );
  const skips = count === 0 ? [] : [...decodeNumbers(bytes, 5 + count)].slice(5);
  const value = { bytes: copyBytes(bytes, (5 + count) * bytesPerNumber), checksum };
  const [live, isHeld] = [(flags & liveFlag) !== 0, (flags & heldFlag) !== 0];
  return { slot, live, isHeld, value, peersExecutedThrough, skips };
}

const ballotNumbers = ({ configuration, round, proposer }: Ballot): number[] => [
  configuration,
  round,
  proposer,
];

export interface SubBatchRecord {
  /** The ballot of the leader that the commands are meant for. */
  readonly ballot: Ballot;
  /** The time until the last of the commands times out. The threads' clocks have no common zero. */
  readonly timeoutMs: number;
  readonly subBatch: Uint8Array;
}

export function encodeSubBatchRecord(record: SubBatchRecord): readonly Uint8Array[] {
  return [encodeNumbers([...ballotNumbers(record.ballot), record.timeoutMs]), record.subBatch];
}

export function decodeSubBatchRecord(bytes: Uint8Array): SubBatchRecord {
  const [configuration = 0, round = 0, proposer = 0, timeoutMs = 0] = decodeNumbers(bytes, 4);
  const subBatch = copyBytes(bytes, 4 * bytesPerNumber);
  return { ballot: { configuration, round, proposer }, timeoutMs, subBatch };
}

/** Stands for an undefined `wakeAtMs` or `batchDueInMs`. */
const noDeadline = Infinity;
/** Stands for the length of undefined `dueCosts`. */
const noDueWork = -1;

/**
 * Execution progress without the checksums, which are large and are sent less often in a separate
 * record.
 */
export type ProgressRecord = Omit<ExecutionProgress, 'checksums'>;

/** Includes the settings only if they are not `sentSettings`. */
export function encodeProgress(
  progress: ProgressRecord,
  sentSettings?: GroupSettings,
): readonly Uint8Array[] {
  const { executedThrough, timeMs, highestBatchBallot, settings, wakeAtMs = noDeadline } = progress;
  const { batchDueInMs = noDeadline } = progress.sessions;
  const ballot = ballotNumbers(highestBatchBallot);
  const { dueCosts } = progress;
  const rest = [wakeAtMs, progress.timerBackoffMs, batchDueInMs, dueCosts?.length ?? noDueWork];
  if (dueCosts !== undefined)
    for (const { burstQuota, callMs, key } of dueCosts) rest.push(key, callMs, burstQuota);
  const numbers = encodeNumbers([executedThrough, timeMs, ...ballot, ...rest]);
  if (settings === sentSettings) return [numbers];
  const out = new ByteWriter();
  writeGroupSettings(settings, out);
  return [numbers, out.peek()];
}

/** `lastSettings` are those of the previous record. */
export function decodeProgress(bytes: Uint8Array, lastSettings: GroupSettings): ProgressRecord {
  const numbers = decodeNumbers(bytes, 9);
  const [executedThrough = 0, timeMs = 0, configuration = 0, round = 0, proposer = 0] = numbers;
  const [wakeAtMs, timerBackoffMs = 0, batchDueInMs, costCount = noDueWork] = numbers.subarray(5);
  const dueCosts =
    costCount === noDueWork
      ? undefined
      : decodeCosts(bytes.subarray(numbers.byteLength), costCount);
  const end = numbers.byteLength + 3 * bytesPerNumber * (dueCosts?.length ?? 0);
  const reader = bytes.length > end && new ByteReader(bytes, end);
  return {
    executedThrough,
    timeMs,
    highestBatchBallot: { configuration, round, proposer },
    wakeAtMs: wakeAtMs === noDeadline ? undefined : wakeAtMs,
    timerBackoffMs,
    dueCosts,
    sessions: { batchDueInMs: batchDueInMs === noDeadline ? undefined : batchDueInMs },
    settings: reader ? readGroupSettings(reader) : lastSettings,
  };
}

function decodeCosts(bytes: Uint8Array, count: number): DueCost[] {
  const numbers = decodeNumbers(bytes, 3 * count);
  return Array.from({ length: count }, (_, i) => {
    const [key = 0, callMs = 0, burstQuota = 0] = numbers.subarray(3 * i);
    return { key, callMs, burstQuota };
  });
}

export const encodeNumber = (number: number): readonly Uint8Array[] => [encodeNumbers([number])];

export const decodeNumber = (bytes: Uint8Array): number => decodeNumbers(bytes, 1)[0] ?? 0;

const encodeNumbers = (numbers: readonly number[]): Uint8Array =>
  new Uint8Array(Float64Array.from(numbers).buffer);

const decodeNumbers = (bytes: Uint8Array, count: number): Float64Array =>
  new Float64Array(copyBytes(bytes, 0, count * bytesPerNumber).buffer);
