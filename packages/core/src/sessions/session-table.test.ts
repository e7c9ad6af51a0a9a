/** Tests the opening, expiry and memory accounting of sessions. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { execute, openSession } from '../../test/session-table-fixture.ts';
import type { SessionState } from './session-state.ts';
import { sessionBytes, sessionLimits } from './session-limits.ts';
import { SessionTable } from './session-table.ts';

const { sessionResultBytesMax, sessionTtlMsMax, sessionTtlMsMin, sessionWindowMax } = sessionLimits;
const KiB = 1024;
const chunkOverheadBytes = 520;
const keyAt = (slot: number, offset = 0) => ({ slot, offset });

function createTable(memoryBytesMax: number): SessionTable {
  const sessions = new SessionTable();
  sessions.setMemoryLimit(memoryBytesMax);
  return sessions;
}

const idsOf = (sessions: Iterable<SessionState>): string[] => [...sessions].map(({ id }) => id);

/** Leads an idle group for `termMs`, or until no session is left. Returns the batches proposed. */
function lead(sessions: SessionTable, termMs: number): number {
  let count = 0;
  for (let leftMs = termMs; (sessions.batchDueInMs ?? Infinity) <= leftMs; count += 1) {
    leftMs -= sessions.batchDueInMs as number;
    sessions.advanceTime(sessions.batchDueInMs as number);
    sessions.expire();
  }
  return count;
}

test.each([100, 999, 3_000, 8_000])('an unused session expires in terms of %i ms', (termMs) => {
  const sessions = new SessionTable();
  sessions.open(keyAt(1), 10_000);
  const terms = Math.ceil((1.15 * 10_000) / termMs);
  for (let term = 0; term < terms; term += 1) {
    sessions.beginTerm();
    lead(sessions, termMs);
  }
  expect(sessions.count).toBe(0);
});

test('a session needs no batches once its client has renewed it in this term', () => {
  const sessions = new SessionTable();
  sessions.open(keyAt(1), 30_000);
  sessions.close(sessions.open(keyAt(2), 30_000) as SessionState);
  sessions.beginTerm();
  expect(lead(sessions, 10_500)).toBeLessThan(50);
  sessions.touch(keyAt(1));
  expect(lead(sessions, 10_500)).toBe(0);
  expect(lead(sessions, 11_500)).toBe(1);
});

test('touch does not create a session (P9)', () => {
  const sessions = new SessionTable();
  expect(sessions.touch(keyAt(3))).toBeUndefined();
  expect(sessions.count).toBe(0);
  const session = openSession(sessions, 3);
  expect(sessions.touch(keyAt(3))).toBe(session);
  expect(sessions.touch(keyAt(3, 1))).toBeUndefined();
  sessions.close(keyAt(3));
  expect(sessions.touch(keyAt(3))).toBeUndefined();
});

test('expires an unused session one millisecond after its TTL', () => {
  const sessions = new SessionTable();
  openSession(sessions, 1, 1_000);
  expect(sessions.nextExpiryInMs).toBe(1_001);
  sessions.advanceTime(1_000);
  expect(sessions.expire()).toEqual([]);
  expect(sessions.nextExpiryInMs).toBe(1);
  sessions.advanceTime(1);
  expect(idsOf(sessions.expire())).toEqual(['1.0']);
  expect(sessions.nextExpiryInMs).toBeUndefined();
  expect(sessions.touch(keyAt(1))).toBeUndefined();
});

test('touch renews a session for its full TTL', () => {
  const sessions = new SessionTable();
  openSession(sessions, 1, 1_000);
  for (let i = 0; i < 5; i += 1) {
    sessions.advanceTime(999);
    sessions.touch(keyAt(1));
    expect(sessions.expire()).toEqual([]);
    expect(sessions.nextExpiryInMs).toBe(1_001);
  }
});

test('expires sessions in order of expiry, and ties in the order they were opened', () => {
  const sessions = new SessionTable();
  openSession(sessions, 1, 3_000);
  openSession(sessions, 2, 2_000);
  openSession(sessions, 3, 2_000);
  openSession(sessions, 4, 50_000);
  sessions.advanceTime(500);
  openSession(sessions, 5, 1_500);
  sessions.touch(keyAt(2));
  sessions.advanceTime(4_000);
  // The sessions expire at 2,000, 2,000, 2,500 and 3,000.
  expect(idsOf(sessions.expire())).toEqual(['3.0', '5.0', '2.0', '1.0']);
  expect(idsOf(sessions.all())).toEqual(['4.0']);
});

test.each([
  [0, sessionTtlMsMin],
  [sessionTtlMsMin - 1, sessionTtlMsMin],
  [sessionTtlMsMin, sessionTtlMsMin],
  [sessionTtlMsMax, sessionTtlMsMax],
  [2 ** 32 - 1, sessionTtlMsMax],
])('clamps a TTL of %d ms to %d ms', (requestedMs, expectedMs) => {
  expect(openSession(new SessionTable(), 1, requestedMs).ttlMs).toBe(expectedMs);
});

test('expires at most 256 sessions in one slot', () => {
  const sessions = new SessionTable();
  for (let slot = 1; slot <= 300; slot += 1) openSession(sessions, slot, 1_000);
  sessions.advanceTime(1_001);
  expect([sessions.expire().length, sessions.nextExpiryInMs]).toEqual([256, 0]);
  expect(sessions.expire()).toHaveLength(44);
});

test.each([
  [1, 3],
  [1_024 * KiB, 192],
  [32_768 * KiB, 3_072],
  [2 ** 40, 49_152],
])('with a memoryBytesMax of %i, one user can open %i sessions', (memoryBytesMax, count) => {
  const sessions = createTable(memoryBytesMax);
  let slot = 1;
  while (sessions.open(keyAt(slot), 1_000, 'ann') !== undefined) slot += 1;
  expect(sessions.count).toBe(count);
  expect(sessions.close(keyAt(2))).toBe(true);
  expect(sessions.close(keyAt(2)), 'already closed').toBe(false);
  expect(sessions.open(keyAt(slot), 1_000, 'ann')).toBeDefined();
  expect(sessions.open(keyAt(slot + 1), 1_000, 'ann')).toBeUndefined();
  expect(sessions.open(keyAt(slot + 1), 1_000, 'bob')).toBeDefined();
});

test.each([false, true])(
  "after a fall of the limit, one user's sessions leave room for others (restored: %s)",
  (isRestored) => {
    const before = createTable(1_024 * KiB);
    for (let slot = 1; slot <= 192; slot += 1) openSession(before, slot, 1_000, 'ann');
    const sessions = isRestored ? new SessionTable() : before;
    sessions.setMemoryLimit(256 * KiB); // 64 sessions.
    if (isRestored) sessions.replaceWith(before);
    let slot = 200;
    const fill = (owner: string): number => {
      const first = slot;
      while (sessions.open(keyAt(slot), 1_000, owner) !== undefined) slot += 1;
      return slot - first;
    };
    expect([fill('ann'), fill('bob')]).toEqual([0, 12]);
    for (let i = 1; i <= 144; i += 1) sessions.close(keyAt(i));
    expect([fill('ann'), fill('bob'), fill('eve')]).toEqual([0, 0, 3]);
  },
);

test("a user's results evict those of its least recently used session, but no other user's", () => {
  const sessions = createTable(80 * KiB); // 50 KiB for results.
  const bob = openSession(sessions, 1, 1_000, 'bob');
  const [a, b, c] = [2, 3, 4].map((slot) => openSession(sessions, slot, 1_000, 'ann'));
  for (const session of [bob, a, b, c] as SessionState[]) {
    if (session === c) sessions.touch(keyAt(2));
    execute(sessions, session, 1, new Uint8Array(10 * KiB));
  }
  expect([...sessions.sessionsWithResults()]).toEqual([bob, a, c]);
  sessions.setMemoryLimit(24 * KiB);
  expect([[...sessions.sessionsWithResults()], sessions.count]).toEqual([[c], 4]);
});

test("a fall of the limit leaves room for other users' results, but only a fall evicts", () => {
  const sessions = createTable(1_024 * KiB);
  for (let slot = 1; slot <= 10; slot += 1)
    execute(sessions, openSession(sessions, slot, 1_000, 'ann'), 1, new Uint8Array(9 * KiB));
  sessions.setMemoryLimit(80 * KiB); // 50 KiB for results.
  const bob = openSession(sessions, 11, 1_000, 'bob');
  execute(sessions, bob, 1, new Uint8Array(10 * KiB));
  expect(bob.resultOf(1)).toHaveLength(10 * KiB);
  const { bytes } = sessions;
  sessions.setMemoryLimit(80 * KiB);
  expect(sessions.bytes).toBe(bytes);
});

test('frees result bytes on acknowledgement, close and expiry', () => {
  const sessions = new SessionTable();
  const [a, b, c] = [1, 2, 3].map((slot) => openSession(sessions, slot, slot * 1_000)) as [
    SessionState,
    SessionState,
    SessionState,
  ];
  const resultBytes = 100 + chunkOverheadBytes;
  for (const session of [a, b, c]) {
    for (const sequence of [1, 2]) execute(sessions, session, sequence, new Uint8Array(100));
  }
  expect(sessions.bytes).toBe(6 * resultBytes);
  sessions.acknowledge(c, 1);
  expect(sessions.bytes).toBe(5 * resultBytes);
  sessions.close(b);
  expect(sessions.bytes).toBe(3 * resultBytes);
  sessions.advanceTime(1_001);
  expect(idsOf(sessions.expire())).toEqual(['1.0']);
  expect(sessions.bytes).toBe(resultBytes);
  sessions.acknowledge(c, 2);
  expect(sessions.bytes).toBe(0);
  expect(idsOf(sessions.sessionsWithResults())).toEqual([]);
});

test('evicts a session’s results above sessionResultBytesMax but prevents re-execution', () => {
  const sessions = new SessionTable();
  const [a, b] = [openSession(sessions, 1), openSession(sessions, 2)];
  execute(sessions, a, 1, new Uint8Array(10));
  execute(sessions, b, 1, new Uint8Array(sessionResultBytesMax - chunkOverheadBytes));
  expect(sessions.bytes).toBe(sessionResultBytesMax + 10 + chunkOverheadBytes);
  execute(sessions, b, 2, new Uint8Array(0));
  expect([a, b].map((session) => session.resultOf(1)?.length)).toEqual([10, undefined]);
  expect([1, 2, 3].map((s) => b.statusOf(s))).toEqual(['executed', 'executed', 'new']);
  expect(sessions.bytes).toBe(10 + chunkOverheadBytes);
});

test('sessions use no more memory than they are charged, and return it when they end', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const measure = (): number => {
    collect();
    collect(); // The first collection may not have freed the buffers yet.
    const { arrayBuffers, heapUsed } = process.memoryUsage();
    return heapUsed + arrayBuffers;
  };
  const sessions = new SessionTable();
  // This session stays at the top of the expiry queue, which therefore keeps the closed ones.
  openSession(sessions, 1, sessionTtlMsMin);
  const before = measure();
  const count = 2_000;
  for (let slot = 2; slot < 2 + count; slot += 1)
    openSession(sessions, slot, sessionTtlMsMax, 'u'.repeat(64)).begin(sessionWindowMax);
  const withoutResults = measure();
  expect(withoutResults - before).toBeLessThan(count * sessionBytes);
  for (const session of [...sessions.all()].slice(1, 1_001))
    for (let s = 1; s <= 10; s += 1) execute(sessions, session, s, new Uint8Array(1_000));
  expect(measure() - withoutResults).toBeLessThan(sessions.bytes);
  for (let slot = 2; slot < 2 + count; slot += 1) sessions.close(keyAt(slot));
  expect(measure() - before).toBeLessThan(count * sessionBytes);
  sessions.close(keyAt(1));
  sessions.expire();
  expect(measure() - before).toBeLessThan((count * sessionBytes) / 4);
  expect(sessions.bytes).toBe(0);
});
