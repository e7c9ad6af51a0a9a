/** Tests that SlotFeed delivers every slot in order, from the log if the ring overflows. */
import { expect, test } from 'vitest';
import { sealValue } from '../codec/checksum.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { StoredValue } from '../ports/log-store.ts';
import { decodeSlotRecord, type SlotRecord } from './ring-records.ts';
import { RingReader, allocateRing, RingWriter } from './ring.ts';
import { SlotFeed } from './slot-feed.ts';

/** Four of these values fill the ring. */
const valueOf = (slot: Slot): Value => sealValue(new Uint8Array(900).fill(slot % 256));

function createFixture() {
  const memory = allocateRing(4_096);
  const reader = new RingReader(memory);
  const stored = new Map<Slot, Value>();
  const durableCallbacks: (() => void)[] = [];
  const reads: Slot[] = [];
  const failures: unknown[] = [];
  const feed = new SlotFeed({
    ring: new RingWriter(memory, () => undefined),
    log: {
      read: async (from, to, bytesMax) => {
        reads.push(from);
        const values: StoredValue[] = [];
        for (let slot = from; slot <= to && 900 * values.length < bytesMax; slot += 1) {
          const value = stored.get(slot);
          if (value === undefined) break;
          values.push({ slot, ballot: undefined, value });
        }
        return values;
      },
    },
    readBytesMax: 2_000,
    whenDurable: (run) => durableCallbacks.push(run),
    onFailure: (error) => failures.push(error),
  });
  const dispatch = (slot: Slot): void => feed.dispatch(slot, valueOf(slot));
  const readNext = (): SlotRecord | undefined => {
    let record: SlotRecord | undefined;
    reader.read((_, bytes) => (record = decodeSlotRecord(bytes)));
    return record;
  };
  /** Makes all dispatched slots durable and lets pending log reads complete. */
  const settle = async (): Promise<void> => {
    for (let slot = 1; slot <= feed.dispatchedThrough; slot += 1)
      if (!stored.has(slot)) stored.set(slot, valueOf(slot));
    for (const run of durableCallbacks.splice(0)) run();
    for (let turns = 0; turns < 5; turns += 1) await Promise.resolve();
  };
  return { feed, durableCallbacks, failures, reads, dispatch, settle, stored, readNext };
}

test('sends dispatched slots through the ring without reading the log', () => {
  const { feed, reads, dispatch, readNext } = createFixture();
  feed.start(0, 0);
  dispatch(1);
  dispatch(2);
  expect([readNext(), readNext(), readNext()]).toMatchObject([
    { slot: 1, live: true, value: valueOf(1) },
    { slot: 2, live: true },
    undefined,
  ]);
  expect(reads).toEqual([]);
});

test('slots that do not fit in the ring buffer are read from the log later', async () => {
  // A stalled state machine must not make the engine's memory grow.
  const { feed, reads, dispatch, settle, readNext } = createFixture();
  feed.start(0, 0);
  for (let slot = 1; slot <= 20; slot += 1) dispatch(slot);
  expect(feed.sentThrough).toBeLessThan(5);
  expect(reads).toEqual([]);
  const slots: Slot[] = [];
  for (let turns = 0; turns < 50; turns += 1) {
    for (let record = readNext(); record !== undefined; record = readNext()) {
      expect(record.value).toEqual(valueOf(record.slot));
      slots.push(record.slot);
    }
    feed.sendBacklog();
    await settle();
    // Dispatched during a log read.
    if (turns === 3) dispatch(21);
  }
  expect(slots).toEqual(Array.from({ length: 21 }, (_, i) => i + 1));
  dispatch(22);
  expect(readNext()).toMatchObject({ slot: 22 });
});

test('reads the log only after the dispatched slots are durable', () => {
  // Until then, the log may hold an older vote whose value differs from the decided one.
  const { durableCallbacks, feed, reads, dispatch, readNext } = createFixture();
  feed.start(0, 0);
  for (let slot = 1; slot <= 6; slot += 1) dispatch(slot);
  while (readNext() !== undefined);
  feed.sendBacklog();
  feed.sendBacklog();
  expect(reads).toEqual([]);
  expect(durableCallbacks).toHaveLength(1);
  durableCallbacks[0]?.();
  expect(reads).toEqual([feed.sentThrough + 1]);
});

test('waits for the next pump before rereading a slot that did not fit', async () => {
  // Half of the ring is free, but not contiguously. Retrying at once would starve the engine.
  const { feed, reads, dispatch, settle, stored, readNext } = createFixture();
  feed.start(0, 0);
  dispatch(1);
  dispatch(2);
  readNext();
  dispatch(3);
  const large = sealValue(new Uint8Array(1_860));
  feed.dispatch(4, large);
  stored.set(4, large);
  feed.sendBacklog();
  for (let turns = 0; turns < 20; turns += 1) await settle();
  expect(reads).toEqual([4]);
  readNext();
  readNext();
  feed.sendBacklog();
  await settle();
  expect(readNext()).toMatchObject({ slot: 4, value: large });
});

test('replays slots decided before startup as not live', async () => {
  const { feed, dispatch, settle, stored, readNext } = createFixture();
  for (const slot of [1, 2]) stored.set(slot, valueOf(slot));
  feed.start(0, 2);
  await settle();
  dispatch(3);
  expect([readNext(), readNext(), readNext()].map((r) => [r?.slot, r?.live])).toEqual([
    [1, false],
    [2, false],
    [3, true],
  ]);
});

test('fails if a decided slot is missing from the log', async () => {
  const { durableCallbacks, failures, feed } = createFixture();
  feed.start(0, 1);
  for (const run of durableCallbacks) run();
  for (let turns = 0; turns < 5; turns += 1) await Promise.resolve();
  expect(failures).toMatchObject([{ code: 'RSL_LOG_CORRUPT' }]);
});

test('resumes after a snapshot that the application has loaded', async () => {
  const { feed, failures, dispatch, settle, readNext } = createFixture();
  feed.start(0, 0);
  for (let slot = 1; slot <= 9; slot += 1) dispatch(slot);
  while (readNext() !== undefined);
  feed.sendBacklog();
  feed.skipThrough(20);
  dispatch(21);
  // The first read is obsolete and is abandoned; the second fetches slot 21.
  await settle();
  await settle();
  expect(readNext()).toMatchObject({ slot: 21, live: true, value: valueOf(21) });
  expect([feed.sentThrough, feed.dispatchedThrough]).toEqual([21, 21]);
  expect(failures).toEqual([]);
});

test('does not fail if a pending read covers slots that a snapshot replaced', async () => {
  const { feed, failures, durableCallbacks, dispatch, readNext } = createFixture();
  feed.start(0, 0);
  for (let slot = 1; slot <= 9; slot += 1) dispatch(slot);
  while (readNext() !== undefined);
  feed.sendBacklog();
  expect(durableCallbacks).toHaveLength(1);
  feed.skipThrough(20);
  // The log has none of those slots.
  durableCallbacks.shift()?.();
  for (let turns = 0; turns < 5; turns += 1) await Promise.resolve();
  dispatch(21);
  expect(readNext()).toMatchObject({ slot: 21 });
  expect(durableCallbacks).toEqual([]);
  expect(failures).toEqual([]);
});

test('resumes after the executed slot if the application is ahead of the log', () => {
  const { feed, dispatch, readNext } = createFixture();
  feed.start(7, 5);
  dispatch(8);
  expect(readNext()).toMatchObject({ slot: 8, live: true });
});
