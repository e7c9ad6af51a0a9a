/** Tests the order in which sessions expire. */
import { expect, test } from 'vitest';
import { ExpiryQueue } from './expiry-queue.ts';

interface FakeSession {
  readonly slot: number;
  readonly offset: number;
  expiresAtMs: number;
}

/** Creates a queue, and the set of sessions that it treats as closed. */
function createFixture(): {
  queue: ExpiryQueue<FakeSession>;
  closed: Set<FakeSession>;
  add: typeof createSession;
} {
  const closed = new Set<FakeSession>();
  const queue = new ExpiryQueue<FakeSession>((session) => !closed.has(session));
  const add = (expiresAtMs: number, slot: number, offset = 0): FakeSession => {
    const session = createSession(expiresAtMs, slot, offset);
    queue.add(session);
    return session;
  };
  return { queue, closed, add };
}

const createSession = (expiresAtMs: number, slot: number, offset = 0): FakeSession => ({
  slot,
  offset,
  expiresAtMs,
});

/** Closes the sessions in order of expiry and returns that order. */
function drain(queue: ExpiryQueue<FakeSession>, closed: Set<FakeSession>): string[] {
  const order: string[] = [];
  for (let next = queue.first; next !== undefined; next = queue.first) {
    order.push(`${next.expiresAtMs}: ${next.slot}.${next.offset}`);
    closed.add(next);
  }
  return order;
}

test('an empty queue has no first session', () => {
  expect(createFixture().queue.first).toBeUndefined();
});

test('orders sessions by expiry, regardless of insertion order', () => {
  const { queue, closed, add } = createFixture();
  for (const expiresAtMs of [50, 20, 90, 10, 70, 30]) add(expiresAtMs, expiresAtMs);
  const inOrder = [10, 20, 30, 50, 70, 90].map((expiresAtMs) => `${expiresAtMs}: ${expiresAtMs}.0`);
  expect(drain(queue, closed)).toEqual(inOrder);
});

test('breaks ties by the order in which sessions were opened', () => {
  // Every replica must expire them in the same order, regardless of which was used last.
  const { queue, closed, add } = createFixture();
  add(10, 3, 1);
  add(10, 2, 9);
  add(10, 3, 0);
  expect(drain(queue, closed)).toEqual(['10: 2.9', '10: 3.0', '10: 3.1']);
});

test('orders a renewed session by its new expiry', () => {
  const { queue, closed, add } = createFixture();
  const renewed = add(10, 1);
  add(20, 2);
  add(30, 3);
  renewed.expiresAtMs = 25;
  expect(queue.first?.slot).toBe(2);
  expect(drain(queue, closed)).toEqual(['20: 2.0', '25: 1.0', '30: 3.0']);
});

test('breaks a tie with a renewed session by key', () => {
  const { queue, closed, add } = createFixture();
  add(20, 2);
  const renewed = add(10, 1);
  renewed.expiresAtMs = 20;
  expect(drain(queue, closed)).toEqual(['20: 1.0', '20: 2.0']);
});

test('skips closed sessions', () => {
  const { queue, closed, add } = createFixture();
  const all = [10, 20, 30].map((expiresAtMs) => add(expiresAtMs, expiresAtMs));
  closed.add(all[0] as FakeSession);
  closed.add(all[1] as FakeSession);
  expect(queue.first).toBe(all[2]);
  closed.add(all[2] as FakeSession);
  expect(queue.first).toBeUndefined();
});

test('orders many sessions correctly after renewals', () => {
  const { queue, closed, add } = createFixture();
  const all = Array.from({ length: 500 }, (_, i) => add((i * 7_919) % 1_009, i + 1));
  for (const [i, session] of all.entries())
    if (i % 3 === 0) session.expiresAtMs += (i * 104_729) % 997;
  const expected = [...all].sort((a, b) => a.expiresAtMs - b.expiresAtMs || a.slot - b.slot);
  const order = expected.map(({ expiresAtMs, slot }) => `${expiresAtMs}: ${slot}.0`);
  expect(drain(queue, closed)).toEqual(order);
});
