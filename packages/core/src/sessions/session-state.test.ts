/** Tests deduplication and result retention within one session. */
import { expect, test } from 'vitest';
import { SessionState } from './session-state.ts';
import { sessionLimits } from './session-limits.ts';

const { resultOverheadBytes, sessionWindowMax } = sessionLimits;
const key = { slot: 7, offset: 2 };
const createSession = (): SessionState => new SessionState(key, 1_000, 50);
const result = (bytes: number): Uint8Array => new Uint8Array(bytes);

function execute(
  session: SessionState,
  sequence: number,
  bytes: Uint8Array | undefined = result(1),
): void {
  session.begin(sequence);
  session.finish(sequence, bytes);
}

test('derives its ID from its key, and expires one TTL after its last use', () => {
  const session = createSession();
  expect(session.id).toBe('7.2');
  expect(session.expiresAtMs).toBe(1_050);
  session.lastUsedMs = 400;
  expect(session.expiresAtMs).toBe(1_400);
});

test('a sequence number goes from new to executed to gone', () => {
  const session = createSession();
  expect(session.statusOf(1)).toBe('new');
  session.begin(1);
  expect(session.statusOf(1), 'while it executes').toBe('executed');
  expect(session.resultOf(1)).toBeUndefined();
  const bytes = result(5);
  expect(session.finish(1, bytes)).toBe(5 + resultOverheadBytes);
  expect(session.statusOf(1)).toBe('executed');
  expect(session.resultOf(1)).toEqual(bytes);
  expect(session.acknowledge(1)).toBe(5 + resultOverheadBytes);
  expect(session.statusOf(1)).toBe('gone');
  expect(session.resultOf(1)).toBeUndefined();
});

test('a skipped sequence number stays new after higher ones execute (P9)', () => {
  // A leader change can reorder commands, so the highest executed number is not enough.
  const session = createSession();
  execute(session, 5);
  for (const sequence of [1, 2, 3, 4]) expect(session.statusOf(sequence)).toBe('new');
  execute(session, 2);
  expect([...session.executedEntries()].map(([sequence]) => sequence)).toEqual([2, 5]);
  expect(session.statusOf(3)).toBe('new');
  expect(session.highestSequence).toBe(5);
});

test('acknowledged sequence numbers are gone forever, whether or not they executed', () => {
  const session = createSession();
  execute(session, 3);
  session.acknowledge(10);
  for (const sequence of [1, 3, 10]) expect(session.statusOf(sequence)).toBe('gone');
  expect(session.statusOf(11)).toBe('new');
  expect(session.highestSequence).toBe(10);
  expect(session.acknowledge(4), 'a lower acknowledgement').toBe(0);
  expect(session.acknowledged).toBe(10);
});

test('refuses sequence numbers more than sessionWindowMax above the acknowledged one', () => {
  const session = createSession();
  expect(session.statusOf(sessionWindowMax)).toBe('new');
  expect(session.statusOf(sessionWindowMax + 1)).toBe('window-full');
  execute(session, sessionWindowMax);
  session.acknowledge(1);
  expect(session.statusOf(sessionWindowMax)).toBe('executed');
  expect(session.statusOf(sessionWindowMax + 1)).toBe('new');
  expect(session.statusOf(sessionWindowMax + 2)).toBe('window-full');
});

test('retains the right results when a full window executes out of order', () => {
  const session = createSession();
  const order = Array.from({ length: sessionWindowMax }, (_, i) => i + 1);
  // Use large strides, so that the ring has gaps when it grows.
  const shuffled = order.map((_, i) => 1 + ((i * 1_777) % sessionWindowMax));
  expect(new Set(shuffled).size).toBe(sessionWindowMax);
  for (const s of shuffled) execute(session, s, new Uint8Array([s & 255, s >> 8]));
  expect(order.every((s) => session.statusOf(s) === 'executed')).toBe(true);
  const results = order.map((s) => [...(session.resultOf(s) ?? [])]);
  expect(results).toEqual(order.map((s) => [s & 255, s >> 8]));
  expect(session.bytes).toBe(sessionWindowMax * (2 + resultOverheadBytes));
  session.acknowledge(sessionWindowMax);
  expect(session.bytes).toBe(0);
  // The ring has shrunk and holds none of the old entries.
  const next = order.slice(0, 20).map((s) => s + sessionWindowMax);
  expect(next.every((s) => session.statusOf(s) === 'new')).toBe(true);
});

test('an unknown result prevents re-execution and takes no bytes', () => {
  const session = createSession();
  session.begin(1);
  expect(session.finish(1, undefined)).toBe(0);
  expect(session.statusOf(1)).toBe('gone');
  expect([...session.executedEntries()]).toEqual([[1, undefined]]);
});

test('evicted results still prevent re-execution', () => {
  const session = createSession();
  execute(session, 1, result(10));
  execute(session, 3, result(20));
  session.begin(4);
  expect(session.evictResults()).toBe(30 + 2 * resultOverheadBytes);
  expect(session.bytes).toBe(0);
  expect([1, 2, 3].map((s) => session.statusOf(s))).toEqual(['gone', 'new', 'gone']);
  // A command that was executing during the eviction still gets its result stored.
  expect(session.finish(4, result(1))).toBe(1 + resultOverheadBytes);
  expect(session.resultOf(4)).toHaveLength(1);
});

test('retains no result for a command acknowledged while it executes', () => {
  const session = createSession();
  session.begin(1);
  session.begin(2);
  session.acknowledge(1);
  expect(session.finish(1, result(9))).toBe(0);
  expect(session.bytes).toBe(0);
  expect(session.finish(2, result(9))).toBe(9 + resultOverheadBytes);
  expect(session.statusOf(1)).toBe('gone');
});

test('distinguishes sequence numbers near 2^53', () => {
  const session = createSession();
  const high = Number.MAX_SAFE_INTEGER - 10;
  session.acknowledge(high);
  execute(session, high + 3, Uint8Array.of(3));
  execute(session, high + 1, Uint8Array.of(1));
  expect([...session.executedEntries()]).toEqual([
    [high + 1, Uint8Array.of(1)],
    [high + 3, Uint8Array.of(3)],
  ]);
  expect(session.statusOf(high + 2)).toBe('new');
});

test('restores only sequence numbers that are ascending and within the window', () => {
  const session = createSession();
  session.acknowledge(5);
  session.restore(7, result(3));
  session.restore(9, undefined);
  expect([6, 7, 8, 9].map((s) => session.statusOf(s))).toEqual(['new', 'executed', 'new', 'gone']);
  expect(session.bytes).toBe(3 + resultOverheadBytes);
  for (const invalid of [5, 7, 9, 8, 5 + sessionWindowMax + 1]) {
    expect(() => session.restore(invalid, undefined), String(invalid)).toThrowError(
      expect.objectContaining({ code: 'RSL_FRAME_INVALID' }),
    );
  }
  session.restore(5 + sessionWindowMax, undefined);
  expect(session.statusOf(5 + sessionWindowMax)).toBe('gone');
});
