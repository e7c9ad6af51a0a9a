/** Tests how trace events become stages, statistics and Chrome trace files. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { nowMs } from './clock.ts';
import { findLongestStage, formatChromeTrace, summarizeSpan } from './explain.ts';
import { GcPauseRecorder } from './gc-pause-recorder.ts';
import { measureOverhead } from './overhead.ts';
import { slotsInFlight, slotTimesOf } from './slot-times.ts';
import { buildLeaderTimeline, buildSpans, type ReplicaTrace } from './spans.ts';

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
const replicas = [leader, follower, { ...follower, id: 3, events: [] }];
const noClients = { commands: [], gcPauses: [] };
const client = { ...noClients, commands: [{ commandId: 1_024, sentMs: 28, completedMs: 40 }] };

test('matches a repeated command to the slot that was proposed while it was in flight', () => {
  const commandSpans = buildSpans(replicas, client).filter(({ subject }) => subject === 'command');
  expect(commandSpans.map(({ intervals }) => intervals)).toEqual([
    [[28, 30]],
    [[30, 33]],
    [[33, 35]],
    [[35, 36]],
    [[36, 40]],
    [[28, 40]],
  ]);
});

test("a slot is decided by the first majority, with or without the leader's vote", () => {
  expect(Object.fromEntries(buildLeaderTimeline(replicas).decided)).toEqual({ 7: 14, 8: 33 });
});

test('a span includes a slot only if both of its events were recorded', () => {
  const spans = buildSpans(replicas, noClients).filter(({ subject }) => subject === 'follower 2');
  expect(Object.fromEntries(spans.map(({ name, intervals }) => [name, intervals.flat()]))).toEqual({
    'proposal to send': [10, 10.5, 30, 30],
    'network to follower': [10.5, 11],
    'receive to append': [11, 11.5],
    'log write': [11.5, 13],
    'durable to vote': [13, 13.5],
    'network to leader': [13.5, 14],
    'execution lag': [15, 17],
    'GC pause': [],
  });
  expect(spans.map(summarizeSpan)[3]).toMatchObject({ count: 1, p50Us: 1_500 });
});

test('a vote covers all slots since the previous vote, and a repeated vote is ignored', () => {
  const vote = (slot: number, atMs: number) => ['vote-received', slot, atMs, 2] as const;
  const times = slotTimesOf([vote(5, 1), vote(8, 2), vote(8, 3), vote(9, 4)], 'vote-received', 2);
  expect(Object.fromEntries(times)).toEqual({ 5: 1, 6: 2, 7: 2, 8: 2, 9: 4 });
});

test('slots are in flight from their proposal to their decision', () => {
  const times = (...atMs: number[]) => new Map(atMs.map((ms, i) => [i + 1, ms]));
  expect(slotsInFlight(times(0, 1, 2, 4, 9), times(3, 5, 5, 6, 10))).toEqual([1, 2, 3, 3, 1]);
});

test('reports the longest stage and its share of the latency', () => {
  const name = 'execution to client';
  expect(findLongestStage(buildSpans(replicas, client))).toEqual({ name, percent: 33 });
  expect(findLongestStage(buildSpans(replicas, noClients))).toBeUndefined();
});

test('throws if no replica is the leader', () => {
  expect(() => buildSpans([follower], noClients)).toThrow('no replica was the leader');
});

test('a Chrome trace counts microseconds from its first event', () => {
  const { traceEvents } = JSON.parse(formatChromeTrace(buildSpans(replicas, noClients))) as {
    traceEvents: object[];
  };
  expect(traceEvents).toContainEqual({
    name: 'log write',
    cat: 'follower 2',
    ph: 'X',
    pid: 'follower 2',
    tid: 'log write',
    ts: 1_500,
    dur: 1_500,
  });
});

test('records GC pauses on the shared clock', async () => {
  const recorder = new GcPauseRecorder();
  const fromMs = nowMs();
  recorder.start();
  const retained: number[][] = [];
  // 160 MB, several times the size of the young generation.
  for (let i = 0; i < 20_000; i += 1) retained[i % 2] = new Array<number>(1_000).fill(i + 0.5);
  await nextTurn();
  const [first] = recorder.stop();
  expect(first?.[0]).toBeGreaterThan(fromMs - 1_000);
  expect(first?.[1]).toBeLessThan(nowMs());
});

test('a steady speedup of the machine does not hide the tracing overhead', async () => {
  let samples = 0;
  const overhead = await measureOverhead(4, async (isTraced) => {
    samples += 1;
    return 955 + 10 * samples - (isTraced ? 100 : 0);
  });
  expect(overhead).toEqual({ pairs: 4, percent: 10, marginPercent: 1.2 });
});

test('refuses to compute the tracing overhead if no command completed', async () => {
  await expect(measureOverhead(4, async () => 0)).rejects.toThrow('no command completed');
});
