/** Tests log recovery with corrupt slots and snapshots. */
import { expect, test } from 'vitest';
import { CorruptionError } from '../errors/errors.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { LogInfo, LogStore } from '../ports/log-store.ts';
import { ballot, batch, group, stop } from '../../test/paxos/fixture.ts';
import { advanceToSnapshot, deferFrom, recoverLog } from './recovery.ts';

/** A log that holds `records`, in which the values of the `damaged` slots are unreadable. */
function logOf(
  records: readonly LogRecord[],
  damaged: ReadonlyMap<Slot, Ballot> = new Map(),
): Pick<LogStore, 'recover' | 'read'> {
  const values = new Map<Slot, Value>();
  for (const record of records) {
    if (record.kind === 'vote') values.set(record.slot, record.vote.value);
    else if (record.kind === 'decided') values.set(record.slot, record.value);
  }
  const info = {
    store: '0000000000000001',
    created: false,
    firstSlot: 1,
    lastSlot: Math.max(0, ...values.keys()),
    bytesUsed: 0,
    bytesFree: Infinity,
    damaged,
    mode: 'scripted',
  } as LogInfo;
  return {
    recover: async (visit) => {
      for (const record of records) {
        const isLost = record.kind === 'vote' && damaged.has(record.slot);
        if (!isLost) visit(record);
      }
      return info;
    },
    read: async (from, to) => {
      if (damaged.has(from)) throw new CorruptionError('scripted', from, 'damaged');
      const stored = [];
      for (let slot = from; slot <= to && values.has(slot) && !damaged.has(slot); slot += 1) {
        stored.push({ slot, ballot: undefined, value: values.get(slot) as Value });
      }
      return stored;
    },
  };
}

const vote = (slot: Slot, round: number, text = `v${slot}`): LogRecord => ({
  kind: 'vote',
  slot,
  vote: { ballot: ballot(round, 2), value: batch(text) },
});

test('treats the ballot of a corrupt vote as promised (P1, S3)', async () => {
  // The vote had no 1a, so there is no promise record. Forgetting it would accept an older leader.
  const { restored } = await recoverLog(logOf([vote(1, 5)], new Map([[1, ballot(5, 2)]])));
  expect(restored.promised).toEqual(ballot(5, 2));
  expect([...restored.lost]).toEqual([[1, ballot(5, 2)]]);
});

test('marks a corrupt decided slot as lost and retains the slots after it (S3)', async () => {
  // If this replica stopped reporting slot 3, a quorum with no other vote for that slot would fill
  // it with a no-op.
  const records = [vote(1, 5), vote(2, 5), vote(3, 5), vote(4, 5)];
  const log = logOf(
    [...records, { kind: 'decided-through', slot: 3 }],
    new Map([[2, ballot(5, 2)]]),
  );
  const { restored } = await recoverLog(log);
  expect(restored.decidedThrough).toBe(1);
  expect([...restored.lost]).toEqual([[2, ballot(5, 2)]]);
  expect(restored.backlog).toEqual([{ from: 3, through: 3 }]);
  expect([...restored.votes.keys()]).toEqual([4]);
});

test('retains the intact slots between several corrupt ones (S3)', async () => {
  const records = [1, 2, 3, 4, 5, 6].map((slot) => vote(slot, 5));
  const lost = new Map([1, 3, 4].map((slot) => [slot, ballot(5, 2)] as const));
  const { restored } = await recoverLog(
    logOf([...records, { kind: 'decided-through', slot: 6 }], lost),
  );
  expect(restored.decidedThrough).toBe(0);
  expect(restored.backlog).toEqual([
    { from: 2, through: 2 },
    { from: 5, through: 6 },
  ]);
  expect([...restored.lost.keys()]).toEqual([1, 3, 4]);
});

test('leaves decided values far past a gap in the log, except for a stop (R9)', async () => {
  const records = [500, 501, 502].flatMap((slot): LogRecord[] => [
    vote(slot, 5),
    { kind: 'decided', slot, value: slot === 502 ? stop : batch(`v${slot}`) },
  ]);
  const { restored } = await recoverLog(logOf(records));
  expect(restored.backlog).toEqual([{ from: 500, through: 501 }]);
  expect([[...restored.decided.keys()], [...restored.votes.keys()]]).toEqual([[502], []]);
});

test.each([
  ['batch', batch('last'), 4, []],
  ['stop', stop, 3, [4]],
])('deferring slots keeps a final %s available (R9)', async (_, last, through, inMemory) => {
  const values = [batch('a'), batch('b'), batch('c'), last];
  const records = values.map((value, i): LogRecord => ({ kind: 'decided', slot: i + 1, value }));
  const log = logOf([...records, { kind: 'decided-through', slot: 4 }]);
  const deferred = await deferFrom(log, (await recoverLog(log)).restored, 2);
  expect(deferred).toMatchObject({ decidedThrough: 1, backlog: [{ from: 2, through }] });
  expect([...deferred.decided.keys()]).toEqual(inMemory);
});

test('starts the log after the initial state of the group (S6)', async () => {
  const initialState = { slot: 30, digest: 'ab'.repeat(32) };
  const membership = { ...group(3), firstSlot: 31, initialState };
  const { restored } = await recoverLog(logOf([{ kind: 'configuration', membership }]));
  expect(restored).toMatchObject({ firstSlot: 31, decidedThrough: 30 });
});

test('treats all slots up to a loaded snapshot as decided', async () => {
  const records: LogRecord[] = [
    { kind: 'promise', ballot: ballot(3, 1) },
    { kind: 'vote', slot: 5, vote: { ballot: ballot(2, 1), value: batch('e') } },
    { kind: 'vote', slot: 9, vote: { ballot: ballot(2, 1), value: batch('i') } },
    { kind: 'decided', slot: 4, value: batch('d') },
    { kind: 'decided', slot: 8, value: batch('h') },
  ];
  const { restored } = await recoverLog(logOf(records));
  const after = advanceToSnapshot({ ...restored, lost: new Map([[6, ballot(1, 1)]]) }, 7);
  expect(after).toMatchObject({ firstSlot: 8, decidedThrough: 7, promised: ballot(3, 1) });
  expect([[...after.votes.keys()], [...after.decided.keys()], [...after.lost.keys()]]).toEqual([
    [9],
    [8],
    [],
  ]);
  expect(advanceToSnapshot(after, 7)).toBe(after);
});

test('recovers a log with a very large number of corrupt slots (S3)', async () => {
  // Spreading this many slots into the arguments of one call would exceed V8's limit.
  const many = 200_000;
  const lost = new Map(Array.from({ length: many }, (_, i) => [i + 2, ballot(5, 2)] as const));
  const { restored } = await recoverLog(logOf([vote(1, 5), vote(many + 2, 5)], lost));
  expect(restored.lost.size).toBe(many);
  expect(restored.decidedThrough).toBe(0);
});
