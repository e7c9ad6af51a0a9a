/** Tests the view of a group of three, whose replicas are scripted and whose time is simulated. */
import { EventEmitter } from 'node:events';
import {
  type GroupHealth,
  type ReplicaHistograms,
  type ReplicaStatus,
  silentLogger,
} from '@rsl/core';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { AdminTarget } from '../src/api.ts';
import { GroupMonitor } from '../src/monitor/group-monitor.ts';
import { computeMeasurements } from '../src/monitor/measurements.ts';

const empty = { count: 0, sum: 0, buckets: [] };
const noSamples = { appendUs: empty, batchCommands: empty, decideUs: empty };

const verdictOf = (kind: GroupHealth['kind'], problem?: string): GroupHealth => ({
  kind,
  failuresTolerated: kind === 'healthy' ? 1 : 0,
  message: 'Verdict.',
  members: [{ id: 3, isVoting: problem === undefined, canStop: true, problem }],
});

let replicas: ScriptedReplica[];
let [first, second, third] = [] as unknown as [ScriptedReplica, ScriptedReplica, ScriptedReplica];
let monitor: GroupMonitor;

class ScriptedReplica extends EventEmitter {
  readonly ended = new AbortController().signal;
  readonly limits = { slotsInFlightMax: 64 };
  id = 0;
  ageMs = 0;
  unansweredMs = 0;
  executedThrough = 10;
  metadata: string | undefined;
  alarms: ReplicaStatus['alarms'] = [];
  cutFrom: number[] = [];
  health = verdictOf('healthy');
  checkHealth = async () => this.health;
  barrier = async () => 0;
  histograms = () => noSamples;
  setMetadata = (text: string): void => void (this.metadata = text);
  peerReports = async () =>
    replicas
      .filter((other) => other !== this)
      .map(({ ageMs, executedThrough, id, metadata, unansweredMs }) => {
        return { ageMs, executedThrough, id, metadata, unansweredMs };
      });
  status = () => ({
    self: this.id,
    state: this.id === 2 ? 'leader' : 'follower',
    leader: 2,
    configuration: 1,
    alarms: this.alarms,
    health: this.health,
    timeouts: { voteMs: 300 },
    effects: [],
    timers: [],
    firstSlot: 1,
    executedThrough: this.executedThrough,
    dispatchedThrough: this.executedThrough,
    proposedThrough: this.executedThrough,
    log: { bytesUsed: this.id, bytesFree: Infinity },
    peers: [],
    members: replicas.map(({ executedThrough, id }) => ({
      id,
      role: 'voter',
      connected: !this.cutFrom.includes(id),
      progress: this.id === 2 ? { executedThrough } : undefined,
    })),
  });
}

const startMonitor = (replica: ScriptedReplica): GroupMonitor =>
  new GroupMonitor({ replica } as unknown as AdminTarget, `v${replica.id}`, silentLogger);

async function overviewAfter(seconds: number) {
  await vi.advanceTimersByTimeAsync(seconds * 1_000);
  return monitor.overview();
}

const messages = (): string[] => monitor.timeline.events.map(({ message }) => message);

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'performance', 'Date'] });
  const create = (id: number) => Object.assign(new ScriptedReplica(), { id });
  replicas = [first, second, third] = [create(1), create(2), create(3)];
  monitor = replicas.map(startMonitor)[0] as GroupMonitor;
  await vi.advanceTimersByTimeAsync(3_000);
});
afterEach(() => void vi.useRealTimers());

test('a follower shows the reports of all members, and keeps five minutes of samples', async () => {
  const { health, members } = await overviewAfter(400);
  expect(health.kind).toBe('healthy');
  expect(members.map(({ report }) => report?.version)).toEqual(['v1', 'v2', 'v3']);
  expect(monitor.samples).toHaveLength(300);
  expect(Object.keys(monitor.samples.at(-1)?.members ?? {})).toEqual(['1', '2', '3']);
});

test('the overview uses new evidence, and the dashboard the evidence at hand', async () => {
  const problem = 'is behind the leader';
  first.checkHealth = async () => verdictOf('degraded', problem);
  const { health, members } = await overviewAfter(1);
  expect(health).toEqual({ kind: 'degraded', failuresTolerated: 0, message: 'Verdict.' });
  expect(members[2]).toMatchObject({ isVoting: false, problem });
  expect((await monitor.recentOverview()).health.kind).toBe('healthy');
});

test('neither a successful read nor an alarm improves the verdict', async () => {
  first.health = verdictOf('unavailable');
  expect((await overviewAfter(1)).health.kind).toBe('unavailable');
  third.alarms = [{ kind: 'log-full', message: 'free some space' }];
  expect((await overviewAfter(2)).health.kind).toBe('unavailable');
});

test('a lost member appears in the timeline, and leaves the samples', async () => {
  first.cutFrom = [3];
  await overviewAfter(1);
  expect(messages()[0]).toBe('Member 3 became unreachable.');
  expect(monitor.samples.at(-1)?.members[3]).toBeUndefined();
});

test("the health message omits the list of members in a read's error", async () => {
  first.barrier = () => Promise.reject(new Error('try again. The members are:\n  replica 1'));
  expect((await overviewAfter(1)).health).toEqual({
    kind: 'unavailable',
    failuresTolerated: 0,
    message: 'Member 1 cannot serve linearizable reads: try again. Verdict.',
  });
});

test('a member that has just restarted far behind is catching up at once', async () => {
  second.executedThrough = third.executedThrough = 1_000;
  monitor = startMonitor(first);
  expect((await overviewAfter(0.5)).members[0]?.catchUp).toEqual({
    fromSlot: 10,
    targetSlot: 1_000,
  });
});

test('a report is stale if fresh replies repeat it, but not in a quiescent group', async () => {
  second.setMetadata = third.setMetadata = () => {};
  await overviewAfter(10);
  second.ageMs = 10_000;
  const { health, members } = await overviewAfter(1);
  expect(members.map(({ isStale }) => isStale)).toEqual([false, false, true]);
  expect(health.kind).toBe('degraded');
});

test('a member is catching up only once it is seconds behind', async () => {
  first.executedThrough = second.executedThrough = 1_000;
  const { catchUp, lagSlots } = (await overviewAfter(0.5)).members[2] ?? {};
  expect([catchUp, lagSlots]).toEqual([undefined, 0]);
  await overviewAfter(3);
  third.executedThrough = 400;
  expect((await overviewAfter(1)).members[2]).toMatchObject({
    lagSlots: 600,
    catchUp: { fromSlot: 10, targetSlot: 1_000 },
  });
  third.executedThrough = 1_000;
  expect((await overviewAfter(1)).members[2]?.catchUp).toBeUndefined();
});

test("the timeline has a peer's alarm once, and elections and membership changes", async () => {
  third.alarms = [{ kind: 'log-full', message: 'free some space' }];
  expect((await overviewAfter(5)).health.message).toContain('Member 3 has the alarm log-full.');
  third.alarms = [];
  await overviewAfter(5);
  first.emit('leading');
  const members = [1, 2, 4].map((id) => ({ id, role: 'voter' }));
  first.emit('configuration', { membership: { number: 2, members } });
  expect(messages().toReversed()).toEqual([
    'Member 2 is the leader.',
    'Member 3 raised the alarm log-full: free some space.',
    'Member 3 cleared the alarm log-full.',
    'Member 1 became the leader.',
    'Member 4 was added as a voter. Member 3 was removed. Configuration 2 has the members 1, 2, 4.',
  ]);
});

test('many alarms in a large group fit the metadata, and displace no election', async () => {
  for (let id = 65_000; replicas.length < 255; id++)
    replicas.push(Object.assign(new ScriptedReplica(), { id }));
  second.executedThrough = 1e12;
  const message = '"'.repeat(5_000);
  first.alarms = second.alarms = replicas.map(({ id }) => ({
    kind: 'diverged',
    member: id,
    message,
  }));
  expect((await overviewAfter(2)).members[1]?.report?.alarms).toHaveLength(6);
  expect(Buffer.byteLength(second.metadata ?? '')).toBeLessThanOrEqual(16 * 1024);
  expect(messages().slice(20)).toEqual(['Member 2 is the leader.']);
});

test.each(['{', 'null', '{"report":{}}', undefined])(
  'ignores the metadata %s',
  async (metadata) => {
    Object.assign(third, { metadata, setMetadata() {} });
    const { health, members } = await overviewAfter(10);
    expect(members[2]).toMatchObject({ isReachable: true, executedThrough: 10, report: undefined });
    expect(health.kind).toBe('healthy');
  },
);

test('samples stay in order if the wall clock goes back', async () => {
  vi.setSystemTime(Date.now() - 3_600_000);
  await overviewAfter(2);
  expect(monitor.samples.map(({ atMs }) => atMs - Date.now())).toEqual([-1_000, 0]);
});

test('measurements cover only the samples between two readings', () => {
  const reading = (fast: number, slow: number) => {
    const buckets = [
      [512, fast],
      [8_192, slow],
    ];
    const totals = { count: fast + slow, sum: 10 * (fast + slow), buckets };
    return {
      ...noSamples,
      appendUs: totals,
      batchCommands: totals,
    } as unknown as ReplicaHistograms;
  };
  expect(computeMeasurements(reading(0, 1_000), reading(90, 1_010), 2_000)).toEqual({
    commandsPerSecond: 500,
    batchCommands: 10,
    fsyncMs: { p50: 0.512, p90: 0.512, p99: 8.192 },
  });
});
