/** Tests deduplication and result retention within one session. */
import { expect, test } from 'vitest';
import { chunkOf } from '../../test/session-table-fixture.ts';
import { SessionState } from './session-state.ts';
import { sessionLimits } from './session-limits.ts';

const { sessionWindowMax } = sessionLimits;
const chunkOverheadBytes = 520;
const key = { slot: 7, offset: 2 };
const createSession = (): SessionState => new SessionState(key, 1_000, 50);
const result = (bytes: number): Uint8Array => new Uint8Array(bytes);

function execute(session: SessionState, sequence: number, bytes = result(1)): void {
  session.begin(sequence);
  session.retain(chunkOf(sequence, bytes));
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
  session.retain(chunkOf(1, bytes));
  expect(session.bytes).toBe(5 + chunkOverheadBytes);
  expect(session.statusOf(1)).toBe('executed');
  expect(session.resultOf(1)).toEqual(bytes);
  session.acknowledge(1);
  expect(session.bytes).toBe(0);
  expect(session.statusOf(1)).toBe('gone');
  expect(session.resultOf(1)).toBeUndefined();
});

test('a skipped sequence number stays new after higher ones execute (P9)', () => {
  // A leader change can reorder commands, so the highest executed number is not enough.
  const session = createSession();
  execute(session, 5);
  for (const sequence of [1, 2, 3, 4]) expect(session.statusOf(sequence)).toBe('new');
  execute(session, 2);
  expect([1, 2, 3, 4, 5].filter((s) => session.statusOf(s) === 'executed')).toEqual([2, 5]);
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
  session.acknowledge(4);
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
  // Use large strides, so that most commands arrive late.
  const shuffled = order.map((_, i) => 1 + ((i * 1_777) % sessionWindowMax));
  expect(new Set(shuffled).size).toBe(sessionWindowMax);
  for (const s of shuffled) execute(session, s, new Uint8Array([s & 255, s >> 8]));
  expect(order.every((s) => session.statusOf(s) === 'executed')).toBe(true);
  const results = order.map((s) => [...(session.resultOf(s) ?? [])]);
  expect(results).toEqual(order.map((s) => [s & 255, s >> 8]));
  expect(session.bytes).toBe(sessionWindowMax * (2 + chunkOverheadBytes));
  session.acknowledge(sessionWindowMax);
  expect(session.bytes).toBe(0);
  const next = order.slice(0, 20).map((s) => s + sessionWindowMax);
  expect(next.every((s) => session.statusOf(s) === 'new')).toBe(true);
});

test('a missing or evicted result still prevents re-execution', () => {
  const session = createSession();
  execute(session, 1, result(10));
  execute(session, 3, result(20));
  expect(session.hasAllResults).toBe(true);
  session.evictResults();
  session.begin(4);
  expect([session.bytes, session.hasAllResults]).toEqual([0, false]);
  expect([1, 2, 3, 4].filter((s) => session.statusOf(s) === 'new')).toEqual([2]);
  session.acknowledge(4);
  expect(session.hasAllResults).toBe(true);
});

test('retains no result for a command acknowledged while it executes', () => {
  const session = createSession();
  session.begin(1);
  session.acknowledge(1);
  session.retain(chunkOf(1, result(9)));
  expect(session.bytes).toBe(0);
});

test('a chunk is charged in full until its last result is acknowledged', () => {
  const session = createSession();
  expect(session.begin(1, 2)).toBe(2);
  session.retain({ firstSequence: 1, bytes: Uint8Array.of(7, 8, 9), ends: [2, 3] });
  expect([1, 2].map((sequence) => [...(session.resultOf(sequence) ?? [])])).toEqual([[7, 8], [9]]);
  const { bytes } = session;
  session.acknowledge(1);
  expect([session.bytes, session.resultOf(1), session.hasAllResults]).toEqual([
    bytes,
    undefined,
    true,
  ]);
  session.acknowledge(2);
  expect(session.bytes).toBe(0);
});

test('distinguishes sequence numbers near 2^53', () => {
  const session = createSession();
  const high = Number.MAX_SAFE_INTEGER - 10;
  session.acknowledge(high);
  execute(session, high + 3, Uint8Array.of(3));
  execute(session, high + 1, Uint8Array.of(1));
  expect([1, 2, 3].map((n) => session.resultOf(high + n)?.[0])).toEqual([1, undefined, 3]);
  expect(session.statusOf(high + 2)).toBe('new');
});
