/** Tests the view of a group of three, whose replicas are scripted and whose time is simulated. */
import { EventEmitter } from 'node:events';
import type { GroupHealth, ReplicaHistograms, ReplicaStatus } from '@rsl/core';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { groupMonitorOf } from '../src/monitor/group-monitor.ts';
import { Measurer } from '../src/monitor/measurements.ts';
import type { MonitorTarget } from '../src/monitor/member-report.ts';

const empty = { count: 0, sum: 0, buckets: [] };
const noSamples = { appendUs: empty, batchCommands: empty, decideUs: empty };

const verdictOf = (kind: GroupHealth['kind'], problem?: string): GroupHealth => ({
  kind,
  failuresTolerated: kind === 'healthy' ? 1 : 0,
  message: 'Verdict.',
  members: [{ id: 3, isVoting: problem === undefined, canStop: true, problem, alarms: [] }],
});

let replicas: ScriptedReplica[];
let [first, second, third] = [] as unknown as [ScriptedReplica, ScriptedReplica, ScriptedReplica];

class ScriptedReplica extends EventEmitter {
  readonly limits = { slotsInFlightMax: 64 };
  id = 0;
  executedThrough = 10;
  initialSlot = 0;
  alarms: ReplicaStatus['alarms'] = [];
  cutFrom: number[] = [];
  isQuiescent = false;
  health = verdictOf('healthy');
  checkHealth = async () => this.health;
  histograms = () => noSamples;
  sendReport = vi.fn((to: number, text?: string): void => {
    queueMicrotask(() => replicas[to - 1]?.emit('report', { from: this.id, text }));
  });
  internals = {
    reports: {
      send: this.sendReport,
      listen: (listener: (event: unknown) => void) => this.on('report', listener),
    },
  };
  peerReports = async () =>
    replicas
      .filter((other) => other !== this)
      .map(({ executedThrough, id }) => ({ executedThrough, id, unansweredMs: 0 }));
  status = () => ({
    self: this.id,
    state: this.id === 2 ? 'leader' : 'follower',
    alarms: this.alarms,
    health: this.health,
    isQuiescent: this.isQuiescent,
    timeouts: { electionMs: 300 },
    effects: [],
    firstSlot: 1,
    initialSlot: this.initialSlot,
    executedThrough: this.executedThrough,
    dispatchedThrough: this.executedThrough,
    proposedThrough: this.executedThrough,
    log: { bytesUsed: this.id, bytesFree: Infinity },
    peers: [],
    members: replicas.map(({ id }) => ({
      id,
      role: 'voter',
      connected: !this.cutFrom.includes(id),
    })),
  });
}

const monitorOf = (replica: ScriptedReplica) =>
  groupMonitorOf({ replica } as unknown as MonitorTarget);

async function overviewAfter(seconds: number, evidence: 'new' | 'recent' = 'new') {
  await vi.advanceTimersByTimeAsync(seconds * 1_000);
  const overview = monitorOf(first).overview(evidence);
  await vi.runAllTimersAsync();
  return overview;
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance', 'Date'] });
  const create = (id: number) => Object.assign(new ScriptedReplica(), { id });
  replicas = [first, second, third] = [create(1), create(2), create(3)];
  for (const replica of replicas) monitorOf(replica).version = `v${replica.id}`;
});
afterEach(() => void vi.useRealTimers());

test('reports are made only on demand, and concurrent callers share them', async () => {
  expect(vi.getTimerCount()).toBe(0);
  const ask = () => monitorOf(first).overview('recent');
  const [{ members }] = await Promise.all([ask(), ask()]);
  expect(members.map(({ report }) => report?.version)).toEqual(['v1', 'v2', 'v3']);
  expect(first.sendReport.mock.calls).toEqual([[2], [3]]);
  expect(vi.getTimerCount()).toBe(0);
});

test('the verdict is from new evidence on request, and in a quiescent group', async () => {
  const checked = verdictOf('degraded', 'is behind the leader');
  first.checkHealth = async () => checked;
  const { health, members } = await overviewAfter(0);
  expect(health).toBe(checked);
  expect(members[2]).toMatchObject({ isVoting: false, problem: 'is behind the leader' });
  expect((await overviewAfter(0, 'recent')).health).toBe(first.health);
  first.isQuiescent = true;
  expect((await overviewAfter(0, 'recent')).health).toBe(checked);
});

test.for(['degraded', 'unavailable'] as const)(
  'a decline to %s is reported only if new evidence confirms it',
  async (kind) => {
    first.health = verdictOf(kind);
    first.checkHealth = async () => verdictOf('healthy');
    expect((await overviewAfter(0, 'recent')).health.kind).toBe('healthy');
    // A check that takes too long does not hide the decline, and is not repeated for each overview.
    first.checkHealth = vi.fn(() => new Promise<GroupHealth>(() => {}));
    for (const seconds of [1, 1])
      expect((await overviewAfter(seconds, 'recent')).health.kind).toBe(kind);
    expect(first.checkHealth).toHaveBeenCalledOnce();
    first.checkHealth = async () => verdictOf('healthy');
    expect((await overviewAfter(60, 'recent')).health.kind).toBe('healthy');
  },
);

test('the last report of a silent or lost member remains, and is stale', async () => {
  await overviewAfter(0);
  second.sendReport.mockImplementation(() => {});
  first.cutFrom = [3];
  expect((await overviewAfter(10)).members).toMatchObject([
    { isStale: false },
    { isStale: true, isReachable: true, report: { version: 'v2' }, reportAgeMs: 11_000 },
    { isStale: true, isReachable: false, report: { version: 'v3' } },
  ]);
});

test('a member shows its versions only if it has answered the latest request', async () => {
  const packages = expect.objectContaining({ '@rsl/core': expect.stringMatching(/^\d+\./) });
  const versions = { runtime: `Node ${process.versions.node}`, packages };
  const ask = async () => (await overviewAfter(0)).members.map(({ report }) => report?.versions);
  expect(await ask()).toEqual([versions, versions, versions]);
  // The report of member 2 is not stale yet, but a restart can be faster than that.
  second.sendReport.mockImplementation(() => {});
  // Member 3 answers, and is then cut off.
  first.once('report', () => (first.cutFrom = [3]));
  expect(await ask()).toEqual([versions, undefined, undefined]);
});

test('a member is catching up only if the verdict finds a problem with it', async () => {
  first.executedThrough = second.executedThrough = 1_000;
  expect((await overviewAfter(0)).members[2]).toMatchObject({ lagSlots: 990, catchUp: undefined });
  first.health = verdictOf('degraded', 'is behind the leader');
  await overviewAfter(1);
  third.executedThrough = 400;
  const catchUp = { fromSlot: 10, targetSlot: 1_000 };
  expect((await overviewAfter(1)).members[2]).toMatchObject({ lagSlots: 600, catchUp });
  third.executedThrough = 1_000;
  expect((await overviewAfter(1)).members[2]?.catchUp).toBeUndefined();
});

test('a new member of a restored group lags only by the slots of that group', async () => {
  const fromSlot = (first.initialSlot = 1e12);
  const targetSlot = (first.executedThrough = second.executedThrough = fromSlot + 164);
  third.executedThrough = 0;
  first.health = verdictOf('degraded', 'is behind the leader');
  const expected = { lagSlots: 164, catchUp: { fromSlot, targetSlot } };
  expect((await overviewAfter(0)).members[2]).toMatchObject(expected);
});

test('many long alarms fit into a report', async () => {
  const alarm = { kind: 'diverged', message: '"é'.repeat(5_000) } as const;
  second.alarms = Array.from({ length: 255 }, () => alarm);
  expect((await overviewAfter(0)).members[1]?.report?.alarms).toHaveLength(6);
  expect(second.sendReport.mock.calls[0]?.[1]).toMatch(/^[ -~]{1,16384}$/);
});

test.each(['{', 'null', '{"slots":{}}', ''])('ignores the report %j', async (text) => {
  third.sendReport.mockImplementation(() => first.emit('report', { from: 3, text }));
  const { members } = await overviewAfter(0);
  expect(members[2]).toMatchObject({ isReachable: true, executedThrough: 10, report: undefined });
});

test('measurements cover the samples since the previous reading, if that is recent', () => {
  const measurer = new Measurer();
  const measureAfter = (ms: number, fast: number, slow: number) => {
    vi.advanceTimersByTime(ms);
    const buckets = [
      [512, fast],
      [8_192, slow],
    ];
    const totals = { count: fast + slow, sum: 10 * (fast + slow), buckets };
    const histograms = { ...noSamples, appendUs: totals, batchCommands: totals };
    return measurer.measure(histograms as unknown as ReplicaHistograms);
  };
  const fsyncMs = { p50: 0.512, p90: 0.512, p99: 8.192 };
  const measured = { commandsPerSecond: 500, batchCommands: 10, fsyncMs };
  expect(measureAfter(0, 0, 1_000)).toBeUndefined();
  expect(measureAfter(2_000, 90, 1_010)).toEqual(measured);
  expect(measureAfter(1, 91, 1_010)).toEqual(measured);
  expect(measureAfter(60_000, 92, 1_010)).toBeUndefined();
});
