/** Tests the opening, expiry and memory accounting of sessions. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import type { SessionState } from './session-state.ts';
import { sessionLimits } from './session-limits.ts';
import { SessionTable } from './session-table.ts';

const {
  resultOverheadBytes,
  sessionResultBytesMax,
  sessionsMax,
  sessionTtlMsMax,
  sessionTtlMsMin,
} = sessionLimits;
const keyAt = (slot: number, offset = 0) => ({ slot, offset });

function openSession(sessions: SessionTable, slot: number, ttlMs = 10_000): SessionState {
  const session = sessions.open(keyAt(slot), ttlMs);
  if (session === undefined) throw new Error('too many sessions');
  return session;
}

function execute(
  sessions: SessionTable,
  session: SessionState,
  sequence: number,
  bytes: Uint8Array,
): void {
  session.begin(sequence);
  sessions.finish(session, sequence, bytes);
}

const idsOf = (sessions: Iterable<SessionState>): string[] => [...sessions].map(({ id }) => id);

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

test('refuses more than sessionsMax sessions until one is closed', () => {
  const sessions = new SessionTable();
  for (let slot = 1; slot <= sessionsMax; slot += 1) openSession(sessions, slot);
  expect(sessions.open(keyAt(sessionsMax + 1), 1_000)).toBeUndefined();
  expect(sessions.count).toBe(sessionsMax);
  expect(sessions.close(keyAt(77))).toBe(true);
  expect(sessions.close(keyAt(77)), 'already closed').toBe(false);
  expect(openSession(sessions, sessionsMax + 2).id).toBe(`${sessionsMax + 2}.0`);
});

test('frees result bytes on acknowledgement, close and expiry', () => {
  const sessions = new SessionTable();
  const [a, b, c] = [1, 2, 3].map((slot) => openSession(sessions, slot, slot * 1_000)) as [
    SessionState,
    SessionState,
    SessionState,
  ];
  const resultBytes = 100 + resultOverheadBytes;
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
  execute(sessions, b, 1, new Uint8Array(sessionResultBytesMax - resultOverheadBytes));
  expect(sessions.bytes).toBe(sessionResultBytesMax + 10 + resultOverheadBytes);
  execute(sessions, b, 2, new Uint8Array(0));
  expect([a, b].map((session) => session.statusOf(1))).toEqual(['executed', 'gone']);
  expect([b.statusOf(2), b.statusOf(3)]).toEqual(['gone', 'new']);
  expect(sessions.bytes).toBe(10 + resultOverheadBytes);
});

test('does not leak closed sessions', async () => {
  // Many sessions with a one-day TTL are closed while they retain a result. One session with a
  // shorter TTL stays open, so it is always at the top of the expiry queue.
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const sessions = new SessionTable();
  const refs: WeakRef<SessionState>[] = [];
  openSession(sessions, 1, sessionTtlMsMin);
  for (let slot = 2; slot <= 2 * sessionsMax; slot += 1) {
    const session = openSession(sessions, slot, sessionTtlMsMax);
    execute(sessions, session, 1, new Uint8Array(8));
    refs.push(new WeakRef(session));
    sessions.close(session);
    sessions.expire();
  }
  expect(sessions.count).toBe(1);
  // The target of a new WeakRef stays alive until the current turn ends.
  await new Promise((resolve) => setImmediate(resolve));
  collect();
  const alive = refs.filter((ref) => ref.deref() !== undefined).length;
  expect(alive).toBeLessThanOrEqual(sessionsMax);
});

test('tracks, counts and returns packed results like single ones', () => {
  const sessions = new SessionTable();
  const session = openSession(sessions, 1);
  expect(session.begin(1, 2)).toBe(2);
  sessions.finishAll(session, 1, { bytes: Uint8Array.of(7, 8, 9), ends: Uint32Array.of(1, 3) });
  expect([...sessions.sessionsWithResults()]).toEqual([session]);
  expect(sessions.bytes).toBe(3 + 2 * resultOverheadBytes);
  expect([1, 2].map((sequence) => [...(session.resultOf(sequence) ?? [])])).toEqual([[7], [8, 9]]);
});
