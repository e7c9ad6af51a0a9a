/** Tests groups whose primary limits are at the ends of their ranges, or have been lowered. */
import { withInternalOptions } from '@rsl/core/internal';
import { describe, expect, test } from 'vitest';
import type { Factory, PrimaryLimits } from '@rsl/core';
import type { LogRecord, LogStore } from '@rsl/core/protocol';
import { MemoryDisk, memoryLog } from '@rsl/testing';
import { messageKinds } from '../../../src/codec/message-codec.ts';
import { highestLimits } from '../../../src/limits.ts';
import { commandOf, MixedGroup, outcomeOf } from '../../members/mixed-group.ts';

const KiB = 1024;
const times = <T>(count: number, make: () => T): T[] => Array.from({ length: count }, make);

const lowestLimits = Object.fromEntries(
  Object.keys(highestLimits).map((name) => [name, name === 'membersMax' ? 3 : 1]),
);
const extremes: [string, Partial<PrimaryLimits>][] = [
  ['every limit at its minimum', lowestLimits],
  ['every limit at its maximum', highestLimits],
  ['the smallest batches', withInternalOptions({ batchBytesMax: 1, batchCommandsMax: 1 })],
  ['room for one pending command', { pendingCommandsMax: 1 }],
  ['room for one pending byte', { pendingBytesMax: 1 }],
  ['the shortest pipeline and no cache', { slotsInFlightMax: 1, cacheBytesMax: 1 }],
  ['one-byte batches in the deepest pipeline', { batchBytesMax: 1, slotsInFlightMax: 4_096 }],
  ['the largest batches in the shortest pipeline', { ...highestLimits, slotsInFlightMax: 1 }],
];

describe.each(['inline', 'thread'] as const)('with isolation %s', (isolation) => {
  test.each(extremes)('a group works with %s', async (_, limits) => {
    // The leader and one follower have the limits. The other follower has the defaults.
    const group = await new MixedGroup(isolation).createGroup([{ limits }, { limits }, {}]);
    await group.proposeOnAll();
    const { commandBytesMax, pendingBytesMax, pendingCommandsMax } = group.replica(1).limits;
    const bytes = Math.min(commandBytesMax, 2 * KiB);
    const count = Math.max(1, Math.min(8, pendingCommandsMax, Math.floor(pendingBytesMax / bytes)));
    const burstOn = (ids: number[]) =>
      Promise.all(ids.flatMap((id) => times(count, () => group.propose(id, 1, bytes))));
    expect(await burstOn([1, 2, 3])).toEqual(times(3 * count, () => 1));

    // A client with the default limits submits more than the replica may be able to queue.
    const client = await group.client(1);
    const outcomes = times(8, () => outcomeOf(client.propose(commandOf(1, bytes))));
    expect(await Promise.all(outcomes)).toEqual(times(8, () => 1));
    await client.close();

    await group.stop(1);
    expect(await burstOn([2, 3])).toEqual(times(2 * count, () => 1));
    await group.start(1, { limits });
    for (const id of [1, 2, 3]) {
      await group.replica(id).barrier('linearizable');
      expect(group.machine(id).commandCount).toBe(3 + 5 * count + 8);
    }
  });
});

test('a call that no queue of this size can take says so', async () => {
  const group = await new MixedGroup().createGroup([{ limits: { pendingCommandsMax: 2 } }]);
  const commands = times(3, () => commandOf(1));
  const propose = () => group.replica(1).proposeMany(commands, { result() {}, error() {} });
  expect(propose).toThrow(/exceed pendingCommandsMax \(3 > 2\); submit fewer at a time/);
});

test('a leader with the lowest limits takes a command sent before they are known', async () => {
  const group = await new MixedGroup().createGroup([{ limits: lowestLimits }, {}, {}]);
  expect(await group.propose(2, 1, 8 * KiB)).toBe(1);
});

/** A log that records the most bytes of values that it was ever given and had not yet written. */
class MeasuredLog implements Factory<LogStore> {
  readonly #disk = new MemoryDisk();
  peakBytes = 0;

  async open(context: Parameters<Factory<LogStore>['open']>[0]): Promise<LogStore> {
    const log = await memoryLog({ disk: this.#disk }).open(context);
    const append = log.append.bind(log);
    let pendingBytes = 0;
    this.peakBytes = 0;
    log.append = (records, done) => {
      const bytes = records.reduce((sum, record) => sum + valueBytesOf(record), 0);
      pendingBytes += bytes;
      this.peakBytes = Math.max(this.peakBytes, pendingBytes);
      append(records, (error) => {
        pendingBytes -= bytes;
        done(error);
      });
    };
    return log;
  }
}

function valueBytesOf(record: LogRecord): number {
  if (record.kind === 'vote') return record.vote.value.bytes.length;
  return record.kind === 'decided' ? record.value.bytes.length : 0;
}

function lose2b(group: MixedGroup): void {
  const [channel, kind] = messageKinds['2b'];
  group.delaysOf = (_, __, frame) => (frame[2] === channel && frame[3] === kind ? [] : [0]);
}

test('a leader stops proposing at undecidedBytesMax until slots are decided', async () => {
  const limits = withInternalOptions({ undecidedBytesMax: 30 * KiB, batchBytesMax: KiB });
  const log = new MeasuredLog();
  const group = await new MixedGroup().createGroup([{ limits, log }, {}, {}]);
  await group.proposeOnAll();
  lose2b(group);
  const outcomes = times(10, () => group.propose(1, 1, 10 * KiB));
  await group.wait(50);
  expect(Math.floor(log.peakBytes / KiB)).toBe(30);
  group.delaysOf = () => [0];
  expect(await Promise.all(outcomes)).toEqual(times(10, () => 1));
});

test.each(['inline', 'thread'] as const)(
  'with isolation %s, a group recovers more undecided votes than its new limits allow',
  async (isolation) => {
    const logs = times(3, () => new MeasuredLog());
    const group = await new MixedGroup(isolation).createGroup(
      logs.map((log) => ({ log, limits: { batchBytesMax: KiB } })),
    );
    await group.proposeOnAll();
    // Few large commands are sent at a time until as many have been answered.
    await Promise.all(times(45, () => group.propose(1, 1, 20 * KiB)));
    lose2b(group);
    const outcomes = times(45, () => group.propose(1, 1, 20 * KiB));
    await group.wait(50);
    for (const id of [1, 2, 3]) await group.stop(id);
    expect(new Set(await Promise.all(outcomes))).toEqual(new Set(['RSL_OUTCOME_UNKNOWN']));

    group.delaysOf = () => [0];
    const logQueueBytesMax = 64 * KiB;
    const limits = withInternalOptions({
      commandBytesMax: 16,
      batchBytesMax: 16,
      logQueueBytesMax,
    });
    for (const [i, log] of logs.entries()) await group.start(i + 1, { log, limits });
    expect(await group.proposeOnAll()).toEqual([1, 1, 1]);
    await group.replica(1).barrier('linearizable');
    expect(group.machine(1).commandCount).toBe(3 + 45 + 45 + 3);
    for (const log of logs) expect(log.peakBytes).toBeLessThanOrEqual(logQueueBytesMax);
  },
);

test('a member with lower limits than the leader drops no 2a while its log is behind', async () => {
  const group = new MixedGroup();
  let writeMs = 0;
  const log = memoryLog({
    disk: new MemoryDisk(),
    scheduleWrite: (run) => group.clock.schedule(writeMs, run),
  });
  await group.createGroup([{}, {}, { log }]);
  await group.proposeOnAll();
  await group.stop(3);
  for (let i = 0; i < 3; i += 1) expect(await group.propose(1, 1, 70 * KiB)).toBe(1);
  // The values arrive one by one, and faster than the log writes them.
  let delayMs = 0;
  group.delaysOf = (_, __, frame) => [frame.length > 70 * KiB ? (delayMs += 1) : 0];
  writeMs = 10;
  await group.start(3, { limits: lowestLimits, log });
  await group.clock.until('the follower', () => group.machine(3).commandCount === 3 + 3);
  expect(group.replica(3).status().counters).not.toHaveProperty('framesDroppedLogFull');
});

test('a member with the lowest limits catches up on older, larger values', async () => {
  const group = await new MixedGroup().createGroup([{}, {}, {}]);
  await group.proposeOnAll();
  await group.stop(3);
  expect(await group.propose(1, 1, 1_024 * KiB)).toBe(1);
  await group.start(3, { limits: lowestLimits });
  expect(await group.propose(3)).toBe(1);
  expect(group.machine(3).commandCount).toBe(3 + 1 + 1);
});

test('a follower that misses one slot executes the large values after it', async () => {
  const limits = { commandBytesMax: 4 * KiB, batchBytesMax: KiB, slotsInFlightMax: 2 };
  const group = await new MixedGroup().createGroup([{ limits }, { limits }, { limits }]);
  await group.proposeOnAll();
  await group.stop(3);
  await group.propose(1);
  await group.wait(600);
  // Member 3 votes from here on, but cannot fetch the slot that it has missed.
  await group.start(1, { limits, timings: { electionTimeoutMsMin: 150 } });
  await group.propose(1);
  const [channel, kind] = messageKinds['learn-reply'];
  group.delaysOf = (_, to, frame) =>
    to === 3 && frame[2] === channel && frame[3] === kind ? [] : [0];
  await group.start(3, { limits });
  await group.stop(2);
  for (let i = 0; i < 20; i += 1) expect(await group.propose(1, 1, 4 * KiB)).toBe(1);
  expect(group.machine(3).commandCount).toBeLessThanOrEqual(3);
  group.delaysOf = () => [0];
  expect(await group.propose(3)).toBe(1);
  expect(group.machine(3).commandCount).toBe(3 + 2 + 20 + 1);
});
