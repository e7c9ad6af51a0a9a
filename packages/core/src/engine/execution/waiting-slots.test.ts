/** Tests that waiting slots come out in order, from the log if they do not fit in memory. */
import { expect, test } from 'vitest';
import { testViolation } from '@rsl/fixtures/test-violation.ts';
import { sealValue } from '../../codec/checksum.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Value } from '../../paxos/value.ts';
import { WaitingSlots } from './waiting-slots.ts';

/** Three of these values fit in memory, and two in a read. */
const valueOf = (slot: Slot): Value => sealValue(new Uint8Array(100).fill(slot));
const range = (from: Slot, through: Slot): Slot[] =>
  Array.from({ length: through + 1 - from }, (_, i) => from + i);

function createFixture(through: Slot) {
  const durableCallbacks: (() => void)[] = [];
  const reads: { slots: Slot[]; end(slots: Slot[]): void; fail(error: Error): void }[] = [];
  const failures: unknown[] = [];
  const waiting = new WaitingSlots({
    limits: { cacheBytesMax: 300, replyValueBytesMax: 200 },
    log: {
      // Not a promise, so that a read ends synchronously.
      read: (from, to, bytesMax) =>
        ({
          then: (resolve: (stored: unknown) => void, fail: () => void) =>
            reads.push({
              slots: range(from, to).slice(0, bytesMax / 100),
              end: (slots) => resolve(slots.map((slot) => ({ slot, value: valueOf(slot) }))),
              fail,
            }),
        }) as never,
    },
    whenDurable: (run) => durableCallbacks.push(run),
    onReady: () => {},
    onFailure: (error) => failures.push(error),
  });
  const add = (slot: Slot): void => waiting.add(slot, valueOf(slot));
  for (const slot of range(1, through)) add(slot);
  const completeWrites = (): void => durableCallbacks.splice(0).forEach((run) => run());
  /** Removes slots until none can be read. Returns the slot that each value was made for. */
  const drain = (): unknown[] => {
    const taken: unknown[] = [];
    while (waiting.count > 0) {
      const value = waiting.peek();
      if (value === undefined) {
        const read = reads.shift();
        if (read === undefined) break;
        read.end(read.slots);
        continue;
      }
      taken.push(value.bytes[0]);
      waiting.removeThrough(waiting.firstSlot);
    }
    return taken;
  };
  return { add, completeWrites, drain, failures, reads, waiting };
}

/** Returns a fixture whose read of slot 1 is in progress. */
function startRead() {
  const fixture = createFixture(9);
  fixture.completeWrites();
  fixture.waiting.peek();
  return fixture;
}

test('slots that fit in memory need neither a write nor a read', () => {
  expect(createFixture(3).drain()).toEqual([1, 2, 3]);
});

test('a slot is read from the log only once it is durable', () => {
  // Until then, the log may hold an older vote whose value differs from the decided one.
  const { completeWrites, drain } = createFixture(9);
  expect(drain()).toEqual([]);
  completeWrites();
  expect(drain()).toEqual([1, 2, 3, 4]);
  completeWrites();
  expect(drain()).toEqual([5, 6, 7, 8, 9]);
});

test('the durable slots can be read while the log completes no further write', () => {
  const { add, completeWrites, drain } = createFixture(0);
  for (const slot of range(1, 9)) {
    add(slot);
    completeWrites();
  }
  expect(drain()).toEqual(range(1, 9));
});

test('fails if a decided slot is missing from the log', () => {
  const { failures, reads } = startRead();
  reads[0]?.end([]);
  expect(failures).toMatchObject([{ code: 'RSL_LOG_CORRUPT' }]);
});

test('a read may fail if a snapshot has replaced its slots', () => {
  const { add, drain, failures, reads, waiting } = startRead();
  waiting.removeThrough(20);
  add(21);
  reads.shift()?.fail(new Error('truncated'));
  expect([drain(), failures]).toEqual([[21], []]);
});

testViolation('waiting-1: slots are added in order (P7)', () => createFixture(1).add(3));

testViolation('waiting-2: the log returns consecutive slots (P7)', () => {
  const { drain, reads } = startRead();
  reads.shift()?.end([1, 3]);
  drain();
});
