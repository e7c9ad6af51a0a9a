import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { nowMs } from './clock.ts';
import { GcPauseRecorder } from './gc-pause-recorder.ts';
import { measureOverhead } from './overhead.ts';
import { summarizeSpan, findLongestStage, formatChromeTrace } from './explain.ts';
import { slotTimesOf, slotsInFlight } from './slot-times.ts';
import { buildLeaderTimeline, type ReplicaTrace, buildSpans } from './spans.ts';

const leader: ReplicaTrace = {
  id: 1,
  isLeader: true,
  sampledCommands: [
    [1_024, 7],
    [1_024, 8],
  ],
  gcPauses: [[20, 21]],
  events: [
    ['appended', 7, 10],
    ['sent', 7, 10.5, 2],
    ['durable', 7, 12],
    ['vote-received', 7, 14, 2],
    ['executing', 7, 14.5],
    ['executed', 7, 15],
    ['sent', 8, 30, 2],
    ['appended', 8, 31],
    ['vote-received', 8, 32, 2],
    ['vote-received', 8, 33, 3],
    ['durable', 8, 34],
    ['executing', 8, 35],
    ['executed', 8, 36],
  ],
};
const follower: ReplicaTrace = {
  id: 2,
  isLeader: false,
  sampledCommands: [],
  gcPauses: [],
  events: [
    ['received', 7, 11, 1],
    ['appended', 7, 11.5],
    ['durable', 7, 13],
    ['voted', 7, 13.5, 1],
    ['executed', 7, 17],
  ],
};
const replicas = [leader, follower, { ...follower, id: 3, marks: [] }];
const nobody = { commands: [], gcPauses: [] };
const client = { ...nobody, commands: [{ commandId: 1_024, sentMs: 28, completedMs: 40 }] };

test('a command that comes round again is found in the slot of its time', () => {
  const ofCommand = buildSpans(replicas, client).filter(({ subject }) => subject === 'a command');
  expect(ofCommand.map(({ intervals }) => intervals)).toEqual([
    [[28, 30]],
    [[30, 33]],
    [[33, 35]],
    [[35, 36]],
    [[36, 40]],
    [[28, 40]],
  ]);
});

test('a slot is decided by the first majority, with the leader’s own vote or without', () => {
  expect(Object.fromEntries(buildLeaderTimeline(replicas).decided)).toEqual({ 7: 14, 8: 33 });
});

test('a slot counts where both ends of a span were seen', () => {
  const spans = buildSpans(replicas, nobody).filter(({ subject }) => subject === 'follower 2');
  expect(Object.fromEntries(spans.map(({ name, intervals }) => [name, intervals.flat()]))).toEqual({
    sent: [10, 10.5, 30, 30],
    received: [10.5, 11],
    'given to the log': [11, 11.5],
    written: [11.5, 13],
    voted: [13, 13.5],
    'its vote is at the leader': [13.5, 14],
    'executed, after the leader': [15, 17],
    'garbage is collected': [],
  });
  expect(spans.map(summarizeSpan)[3]).toMatchObject({ count: 1, p50Us: 1_500 });
});

test('a vote is for every slot behind the one before, and one that is repeated for none', () => {
  const heard = (slot: number, atMs: number) => ['vote-received', slot, atMs, 2] as const;
  const moments = slotTimesOf(
    [heard(5, 1), heard(8, 2), heard(8, 3), heard(9, 4)],
    'vote-received',
    2,
  );
  expect(Object.fromEntries(moments)).toEqual({ 5: 1, 6: 2, 7: 2, 8: 2, 9: 4 });
});

test('slots are in flight from their proposal to their decision', () => {
  const moments = (...atMs: number[]) => new Map(atMs.map((ms, i) => [i + 1, ms]));
  expect(slotsInFlight(moments(0, 1, 2, 4, 9), moments(3, 5, 5, 6, 10))).toEqual([1, 2, 3, 3, 1]);
});

test('the longest part of the way is named, with its share', () => {
  const name = 'until its client has the result';
  expect(findLongestStage(buildSpans(replicas, client))).toEqual({ name, percent: 33 });
  expect(findLongestStage(buildSpans(replicas, nobody))).toBeUndefined();
});

test('without a leader nothing is said', () => {
  expect(() => buildSpans([follower], nobody)).toThrow('nobody has led');
});

test('a trace has microseconds since its first event', () => {
  const { traceEvents } = JSON.parse(formatChromeTrace(buildSpans(replicas, nobody))) as {
    traceEvents: object[];
  };
  expect(traceEvents).toContainEqual({
    name: 'written',
    cat: 'follower 2',
    ph: 'X',
    pid: 'follower 2',
    tid: 'written',
    ts: 1_500,
    dur: 1_500,
  });
});

test('collections of garbage are seen, by the clock of all processes', async () => {
  const collections = new GcPauseRecorder();
  const fromMs = nowMs();
  collections.start();
  const kept: number[][] = [];
  // 160 MB: several times what young objects may take.
  for (let i = 0; i < 20_000; i += 1) kept[i % 2] = new Array<number>(1_000).fill(i + 0.5);
  await nextTurn();
  const [first] = collections.stop();
  expect(first?.[0]).toBeGreaterThan(fromMs - 1_000);
  expect(first?.[1]).toBeLessThan(nowMs());
});

test('a machine that gets faster does not hide what looking costs', async () => {
  let turns = 0;
  const cost = await measureOverhead(4, async (isTraced) => {
    turns += 1;
    return 955 + 10 * turns - (isTraced ? 100 : 0);
  });
  expect(cost).toEqual({ pairs: 4, percent: 10, marginPercent: 1.2 });
});
