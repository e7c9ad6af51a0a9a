/** Tests how the state of a replica is rebuilt from its log records at startup. */
import { describe, expect, test } from 'vitest';
import { recoverLog } from '../../src/engine/recovery.ts';
import type { LogRecord } from '../../src/paxos/log-record.ts';
import type { LogInfo, LogStore } from '../../src/ports/log-store.ts';
import { ballot, batch, group, textOf } from '../paxos/fixture.ts';

const logInfo = (overrides: Partial<LogInfo>): LogInfo =>
  ({ store: '0000000000000001', firstSlot: 1, damaged: new Map(), ...overrides }) as LogInfo;

/** Returns a fake log that contains `records`. */
const logOf = (
  records: Iterable<LogRecord>,
  overrides: Partial<LogInfo> = {},
): Pick<LogStore, 'recover' | 'read'> => ({
  recover: async (visit) => {
    for (const record of records) visit(record);
    return logInfo(overrides);
  },
  read: () => Promise.reject(new Error('unexpected read')),
});

const promise = (round: number): LogRecord => ({ kind: 'promise', ballot: ballot(round, 2) });
const vote = (slot: number, round: number): LogRecord => ({
  kind: 'vote',
  slot,
  vote: { ballot: ballot(round, 2), value: batch(`v${slot}`) },
});
const decidedThrough = (slot: number): LogRecord => ({ kind: 'decided-through', slot });

describe('recoverLog', () => {
  test('restores the highest promise, regardless of record order (P1)', async () => {
    // Log segments repeat older promises, so the last record need not be the highest.
    const { restored } = await recoverLog(logOf([promise(7), promise(3)]));
    expect(restored.promised).toEqual(ballot(7, 2));
  });

  test('treats a slot of a lost tail as lost unless its newest vote survives (S3)', async () => {
    const decided: LogRecord = { kind: 'decided', slot: 4, value: batch('d') };
    const records = [vote(1, 3), decidedThrough(1), vote(2, 3), vote(3, 5), decided];
    const lostTail = { through: 6, ballot: ballot(5, 2) };
    const { restored } = await recoverLog(logOf(records, { lostTail }));
    expect(restored.lost).toEqual(new Map([2, 5, 6].map((slot) => [slot, ballot(5, 2)])));
  });

  test('refuses a lost tail that is too long to track in memory', async () => {
    const lostTail = { through: 1_000_001, ballot: ballot(5, 2) };
    await expect(recoverLog(logOf([], { lostTail }))).rejects.toThrow('lost slots 1 to 1000001');
  });

  test('treats the ballot of a vote as promised (P1)', async () => {
    const { restored } = await recoverLog(logOf([promise(3), vote(1, 5)]));
    expect(restored.promised).toEqual(ballot(5, 2));
  });

  test('restores the highest decided-through, regardless of record order (P11)', async () => {
    const { restored } = await recoverLog(
      logOf([decidedThrough(4), vote(5, 1), decidedThrough(2), vote(3, 1)]),
    );
    expect(restored.decidedThrough).toBe(4);
    expect([...restored.votes.keys()]).toEqual([5]);
  });

  test('treats truncated slots as decided, even without a record (P11)', async () => {
    const { restored } = await recoverLog(logOf([], { firstSlot: 9 }));
    expect(restored).toMatchObject({ firstSlot: 9, decidedThrough: 8 });
  });

  test('restores the longest lease, regardless of record order (Q2)', async () => {
    const leases = [250, 100].map((leaseMs): LogRecord => ({ kind: 'lease', leaseMs }));
    expect((await recoverLog(logOf(leases))).restored.leaseMs).toBe(250);
    expect((await recoverLog(logOf([]))).restored.leaseMs).toBe(0);
  });

  test('copies values, because the log reuses its buffer (P12)', async () => {
    const first = vote(1, 1);
    const records = function* (): Generator<LogRecord> {
      yield first;
      if (first.kind === 'vote') first.vote.value.bytes.fill(0);
    };
    const { restored } = await recoverLog(logOf(records()));
    const value = restored.votes.get(1)?.value;
    expect(value && textOf(value)).toBe('v1');
  });

  test('restores the newest configuration, regardless of record order', async () => {
    const [older, newer] = [1, 2].map((number) => group(3, { number }));
    const records = [newer, older].map(
      (membership): LogRecord => ({ kind: 'configuration', membership: membership as never }),
    );
    const { membership } = await recoverLog(logOf(records));
    expect(membership?.number).toBe(2);
  });
});
