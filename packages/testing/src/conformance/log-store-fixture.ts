/** Helpers and sample records for the LogStore conformance suite. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { crc32 } from 'node:zlib';
import type { Ballot, Membership, Slot } from '@rsl/core';
import type { LogRecord, LogStore, StoredValue, Value } from '@rsl/core/protocol';
import { higherBallot, zeroBallot } from '@rsl/core/protocol';
import type { StoreOwner } from './case.ts';

/**
 * Opens or reopens the store for the current test case, without calling its `recover` method. Must
 * pass on `owner`, as in `(owner) => factory.open({ ...context, ...owner })`.
 */
export type LogStoreFactory = (owner?: StoreOwner) => Promise<LogStore>;

/** A store whose writes can be made to fail. */
export interface FailingLogStore {
  readonly log: LogStore;
  /** Makes every later write fail. */
  fail(this: void): void;
}

/** Opens a new store for one test case. Its disk works until `fail` is called. */
export type FailingLogStoreFactory = () => Promise<FailingLogStore>;

/** A store whose disk can be filled and freed again. */
export interface FillableLogStore {
  readonly log: LogStore;
  /** Fills the disk, so that the store can use only the space that it has already allocated. */
  fill(this: void): void;
  /** Makes free space available again. */
  free(this: void): void;
}

/** Opens a new store for one test case. Its disk has free space until `fill` is called. */
export type FillableLogStoreFactory = () => Promise<FillableLogStore>;

export interface RecoveredLog {
  readonly log: LogStore;
  readonly info: ReturnType<LogStore['info']>;
  readonly records: readonly LogRecord[];
}

export async function openAndRecover(open: LogStoreFactory): Promise<RecoveredLog> {
  const log = await open();
  const records: LogRecord[] = [];
  const info = await log.recover((record) => records.push(copyRecord(record)));
  return { log, info, records };
}

export const openTestLog = async (open: LogStoreFactory): Promise<LogStore> =>
  (await openAndRecover(open)).log;

export async function reopenLog(log: LogStore, open: LogStoreFactory): Promise<RecoveredLog> {
  await log.close();
  return openAndRecover(open);
}

export const appendRecords = (log: LogStore, records: readonly LogRecord[]): Promise<void> =>
  new Promise((resolve, reject) => {
    log.append(records, (error) => (error === undefined ? resolve() : reject(error)));
  });

/** Truncates, then appends, because a truncation need not be durable until the next append. */
export async function truncateDurably(log: LogStore, firstSlot: Slot): Promise<void> {
  log.truncate(firstSlot);
  await appendRecords(log, []);
}

/** Returns the highest ballot that `records` promise. A vote also counts as a promise. */
export function promisedBy(records: readonly LogRecord[]): Ballot {
  let promised = zeroBallot;
  for (const record of records) {
    if (record.kind === 'promise') promised = higherBallot(promised, record.ballot);
    if (record.kind === 'vote') promised = higherBallot(promised, record.vote.ballot);
  }
  return promised;
}

/** Compares recovered records, allowing for additional promises that promise nothing new. */
export function assertRecords(actual: readonly LogRecord[], expected: readonly LogRecord[]): void {
  const matched: LogRecord[] = [];
  for (const record of actual)
    if (record.kind !== 'promise' || isDeepStrictEqual(record, expected[matched.length]))
      matched.push(record);
  assert.deepEqual(matched, expected);
  assert.deepEqual(promisedBy(actual), promisedBy(expected));
}

export const withoutPromises = (records: readonly LogRecord[]): LogRecord[] =>
  records.filter(({ kind }) => kind !== 'promise');

/** Resolves with the error of a probe, if any. Resolves at once if the log has no `probe`. */
export const probeLog = (log: LogStore): Promise<unknown> =>
  new Promise((resolve) => (log.probe === undefined ? resolve(undefined) : log.probe(resolve)));

/** Like `log.read`, but returns plain Uint8Arrays so that values compare equal. */
export async function readValues(
  log: LogStore,
  from: Slot,
  to: Slot,
  bytesMax: number,
): Promise<StoredValue[]> {
  const values = await log.read(from, to, bytesMax);
  return values.map(({ slot, ballot, value }) => ({ slot, ballot, value: copyValue(value) }));
}

/** Copies a record, because a value's bytes are valid only during the callback of `recover`. */
export function copyRecord(record: LogRecord): LogRecord {
  if (record.kind === 'decided') return { ...record, value: copyValue(record.value) };
  if (record.kind !== 'vote') return record;
  return { ...record, vote: { ballot: record.vote.ballot, value: copyValue(record.vote.value) } };
}

export const copyValue = ({ bytes, checksum }: Value): Value => ({
  bytes: Uint8Array.from(bytes),
  checksum,
});

export const ballotOf = (round: number): Ballot => ({ configuration: 1, round, proposer: 2 });

/** Returns a value of `length` bytes: a 1, which marks a batch, then bytes derived from `text`. */
export function valueOf(text: string, length = text.length + 1): Value {
  const bytes = new Uint8Array(length);
  for (let i = 1; i < length; i++) bytes[i] = text.charCodeAt(i % text.length) + (i % 3);
  if (length > 0) bytes[0] = 1;
  return { bytes, checksum: crc32(bytes) };
}

const votedValue = (slot: Slot, round: number, length?: number) =>
  valueOf(`voted ${slot} in ${round}`, length);
export const decidedValue = (slot: Slot) => valueOf(`decided ${slot}`);

export const voteRecord = (slot: Slot, round = 1, length?: number): LogRecord => ({
  kind: 'vote',
  slot,
  vote: { ballot: ballotOf(round), value: votedValue(slot, round, length) },
});
export const voteRecords = (from: Slot, to: Slot, length?: number): LogRecord[] =>
  range(from, to).map((slot) => voteRecord(slot, 1, length));
export const decidedRecord = (slot: Slot): LogRecord => ({
  kind: 'decided',
  slot,
  value: decidedValue(slot),
});

export const storedVote = (slot: Slot, round = 1, length?: number): StoredValue => ({
  slot,
  ballot: ballotOf(round),
  value: votedValue(slot, round, length),
});
export const storedDecision = (slot: Slot): StoredValue => ({
  slot,
  ballot: undefined,
  value: decidedValue(slot),
});

export const slotsOf = (values: readonly StoredValue[]): Slot[] => values.map(({ slot }) => slot);

/** Returns only the votes, ignoring any promise records that a store adds when it truncates. */
export const votesOf = (records: readonly LogRecord[]): LogRecord[] =>
  records.filter((record) => record.kind === 'vote');

export const lastRecordOfKind = (records: readonly LogRecord[], kind: LogRecord['kind']) =>
  records.filter((record) => record.kind === kind).at(-1);

export const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, i) => from + i);

export const membershipOf = (number: number): Membership => ({
  group: '00112233445566ff',
  number,
  firstSlot: number * 10,
  members: [1, 2, 3].map((id) => ({
    id,
    store: `00000000000000a${id}`,
    role: id === 3 ? 'observer' : 'voter',
    addresses: { tcp: `wörk${id}.example:7001`, rdma: '10.9.0.1:7001' },
  })),
  previous: [{ id: 9, store: 'ffffffffffffffff', role: 'voter', addresses: {} }],
});

/** One record of each kind that `truncate` retains, except `promise` and `decided-through`. */
export const metadataRecords = (version: number): LogRecord[] => [
  { kind: 'start', count: version, nonce: 11 * version, limit: { slot: 2 ** 40, isPaused: true } },
  { kind: 'creation', membership: membershipOf(version) },
  { kind: 'configuration', membership: membershipOf(version) },
  {
    kind: 'store-versions',
    storeVersions: [{ store: '00000000000000a2', count: version, nonce: 9, position: 7 }],
  },
  { kind: 'lease', leaseMs: 125 * version },
  { kind: 'skipped-slots', slots: [version], pending: [2 ** 40] },
  { kind: 'divergence', difference: { suspectAfter: 0, slot: version, subject: 'values' } },
];

/** Asserts that each record of `expected` is the newest of its kind in `records`. */
export function assertNewest(records: readonly LogRecord[], expected: readonly LogRecord[]): void {
  for (const record of expected) assert.deepEqual(lastRecordOfKind(records, record.kind), record);
}

export const sampleRecords: readonly LogRecord[] = [
  { kind: 'start', count: 1, nonce: 123_456_789_012 },
  { kind: 'creation', membership: membershipOf(1) },
  { kind: 'configuration', membership: membershipOf(1) },
  { kind: 'promise', ballot: ballotOf(7) },
  voteRecord(1, /* round */ 7),
  decidedRecord(2),
  voteRecord(3, /* round */ 7, /* length */ 1),
  {
    kind: 'store-versions',
    storeVersions: [{ store: '00000000000000a2', count: 2, nonce: 99, position: 1_234 }],
  },
  { kind: 'decided-through', slot: 2 },
  { kind: 'lease', leaseMs: 250 },
  { kind: 'skipped-slots', slots: [2, 2 ** 40] },
];
