/** Builds contexts and records. Does not import vitest, so that child processes can use it. */
import { crc32 } from 'node:zlib';
import { type Clock, defaultLimits, type Random, silentLogger } from '@rsl/core';
import type { LogRecord, LogStore, OpenContext, Value } from '@rsl/core/protocol';

export const testClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  everyMs(periodMs, tick) {
    const timer = setInterval(tick, periodMs);
    return () => clearInterval(timer);
  },
  defer: (run) => void setImmediate(run),
};

/** A deterministic generator (mulberry32). */
export function seededRandom(seed: number): Random {
  let state = seed;
  const nextUint32 = () => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return (t ^ (t >>> 14)) >>> 0;
  };
  return { nextInt: (limit) => Math.floor((nextUint32() / 2 ** 32) * limit) };
}

export const createContext = (overrides: Partial<OpenContext> = {}): OpenContext => ({
  group: 'test',
  self: 1,
  limits: defaultLimits,
  clock: testClock,
  random: seededRandom(Math.floor(Math.random() * 2 ** 32)),
  logger: silentLogger,
  ...overrides,
});

export async function recoverRecords(log: LogStore): Promise<LogRecord[]> {
  const records: LogRecord[] = [];
  await log.recover((record) => records.push(copyRecord(record)));
  return records;
}

/** Avoids structuredClone, which would copy the entire buffer that a value is a view of. */
function copyRecord(record: LogRecord): LogRecord {
  if (record.kind === 'decided') return { ...record, value: copyValue(record.value) };
  if (record.kind !== 'vote') return record;
  const { ballot, value } = record.vote;
  return { ...record, vote: { ballot, value: copyValue(value) } };
}

const copyValue = ({ bytes, checksum }: Value): Value => ({ bytes: bytes.slice(), checksum });

export const append = (log: LogStore, records: readonly LogRecord[]): Promise<void> =>
  new Promise((resolve, reject) => {
    log.append(records, (error) => (error === undefined ? resolve() : reject(error)));
  });

export function vote(slot: number, round = 1, length = 20): LogRecord {
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i += 1) bytes[i] = slot * 7 + round * 3 + i;
  const ballot = { configuration: 1, round, proposer: 2 };
  return { kind: 'vote', slot, vote: { ballot, value: { bytes, checksum: crc32(bytes) } } };
}

/** Returns a decided record with the same value as `vote(slot, 77, length)`. */
export function decidedRecord(slot: number, length = 30): LogRecord {
  const record = vote(slot, 77, length);
  if (record.kind !== 'vote') throw new Error('expected a vote');
  return { kind: 'decided', slot, value: record.vote.value };
}

/** Includes both ends. */
export const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, i) => from + i);

/** Formats a record for cheap comparison, with both its stored and its actual checksum. */
export function formatRecord(record: LogRecord): string {
  const voteValue = record.kind === 'vote' ? record.vote.value : undefined;
  const value = voteValue ?? (record.kind === 'decided' ? record.value : undefined);
  if (value === undefined) return JSON.stringify(record);
  const { bytes, checksum } = value;
  const ballot = record.kind === 'vote' ? JSON.stringify(record.vote.ballot) : '';
  const slot = 'slot' in record ? record.slot : 0;
  return `${record.kind} ${slot} ${ballot} ${bytes.length} ${checksum} ${crc32(bytes)}`;
}

export const formatRecords = (records: readonly LogRecord[]): string[] => records.map(formatRecord);
