/** Tests the order in which sessions expire. */
import { expect, test } from 'vitest';
import { ExpiryQueue, type ExpiringSession } from './expiry-queue.ts';

interface FakeSession extends ExpiringSession {
  expiresAtMs: number;
}

function createFixture() {
  const queue = new ExpiryQueue<FakeSession>();
  const add = (expiresAtMs: number, slot: number, offset = 0): FakeSession => {
    const session = { slot, offset, expiresAtMs, queuedExpiryMs: 0, heapIndex: -1 };
    queue.add(session);
    return session;
  };
  return { queue, add };
}

/** Removes the sessions in order of expiry and returns that order. */
function drain(queue: ExpiryQueue<FakeSession>): string[] {
  const order: string[] = [];
  for (let next = queue.first; next !== undefined; next = queue.first) {
    order.push(`${next.expiresAtMs}: ${next.slot}.${next.offset}`);
    queue.remove(next);
  }
  return order;
}

test('an empty queue has no first session', () => {
  expect(createFixture().queue.first).toBeUndefined();
});

test('orders sessions by expiry, regardless of insertion order', () => {
  const { queue, add } = createFixture();
  for (const expiresAtMs of [50, 20, 90, 10, 70, 30]) add(expiresAtMs, expiresAtMs);
  const inOrder = [10, 20, 30, 50, 70, 90].map((expiresAtMs) => `${expiresAtMs}: ${expiresAtMs}.0`);
  expect(drain(queue)).toEqual(inOrder);
});

test('breaks ties by the order in which sessions were opened', () => {
  // Every replica must expire them in the same order, regardless of which was used last.
  const { queue, add } = createFixture();
  add(10, 3, 1);
  add(10, 2, 9);
  add(10, 3, 0);
  expect(drain(queue)).toEqual(['10: 2.9', '10: 3.0', '10: 3.1']);
});

test('orders a renewed session by its new expiry', () => {
  const { queue, add } = createFixture();
  const renewed = add(10, 1);
  add(20, 2);
  add(30, 3);
  renewed.expiresAtMs = 25;
  expect(queue.first?.slot).toBe(2);
  expect(drain(queue)).toEqual(['20: 2.0', '25: 1.0', '30: 3.0']);
});

test('breaks a tie with a renewed session by key', () => {
  const { queue, add } = createFixture();
  add(20, 2);
  const renewed = add(10, 1);
  renewed.expiresAtMs = 20;
  expect(drain(queue)).toEqual(['20: 1.0', '20: 2.0']);
});

test('skips removed sessions', () => {
  const { queue, add } = createFixture();
  const all = [10, 20, 30].map((expiresAtMs) => add(expiresAtMs, expiresAtMs));
  queue.remove(all[0] as FakeSession);
  queue.remove(all[1] as FakeSession);
  expect(queue.first).toBe(all[2]);
  queue.remove(all[2] as FakeSession);
  expect(queue.first).toBeUndefined();
});

test('orders many sessions correctly after renewals', () => {
  const { queue, add } = createFixture();
  const all = Array.from({ length: 500 }, (_, i) => add((i * 7_919) % 1_009, i + 1));
  for (const [i, session] of all.entries())
    if (i % 3 === 0) session.expiresAtMs += (i * 104_729) % 997;
  const expected = [...all].sort((a, b) => a.expiresAtMs - b.expiresAtMs || a.slot - b.slot);
  const order = expected.map(({ expiresAtMs, slot }) => `${expiresAtMs}: ${slot}.0`);
  expect(drain(queue)).toEqual(order);
});
