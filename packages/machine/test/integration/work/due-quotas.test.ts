/** The leader's quotas bound the timers and the calls of `sessionEnded` that a slot runs. */
import { DueWork } from '@rsl/core/src/application/due-work.ts';
import { StateMachineRunner } from '@rsl/core/src/application/state-machine-runner.ts';
import { sealBatch } from '@rsl/core/src/codec/batch.ts';
import { releaseStampOf } from '@rsl/core/src/codec/group-settings.ts';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { QuotaPlanner } from '@rsl/core/src/engine/execution/quota-planner.ts';
import { defaultLimits } from '@rsl/core/src/limits.ts';
import type { Value } from '@rsl/core/src/paxos/value.ts';
import { ProposalQueue } from '@rsl/core/src/proposals/proposal-queue.ts';
import { type Control, encodeControl } from '@rsl/core/src/sessions/control.ts';
import { until } from '@rsl/fixtures/core/cluster.ts';
import { MachineGroup } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, timer } from '@rsl/machine';
import { describe, expect, test } from 'vitest';

interface Plan {
  readonly name: 'a' | 'b';
  readonly count: number;
  readonly costMs: number;
  readonly delayMs?: number;
}

/** Handlers take time by advancing this clock, which no result depends on. */
let nowMs = 0;
let hookMs = 0;

const machine = defineMachine({
  state: () => ({ ran: 0, ended: 0, slotSum: 0 }),
  timers: { a: timer<number>(), b: timer<number>() },
  commands: {
    plan(_, { costMs, count, delayMs = 0, name }: Plan, { timers }) {
      for (let i = 0; i < count; i += 1) timers.after(delayMs)[name](costMs);
    },
    a(state, costMs: number, { slot }) {
      nowMs += costMs;
      state.ran += 1;
      state.slotSum += slot;
    },
    b(state, costMs: number) {
      nowMs += costMs;
      state.ran += 1;
    },
    spend: (_, ms: number) => void (nowMs += ms),
  },
  sessionEnded(state, _, { slot }) {
    nowMs += hookMs;
    state.ended += 1;
    state.slotSum += slot;
  },
});

const ballot = { configuration: 1, round: 1, proposer: 1 };
const origin = { origin: 9, runId: 1, firstSequence: 1 };
const controlsOf = (controls: Control[]) =>
  encodeSubBatch({ ...origin, isControl: true }, controls.map(encodeControl));

function createMember(options = {}) {
  const instance = machine.create();
  const proposals = new ProposalQueue({ self: 1, runId: 1, limits: defaultLimits });
  return { instance, runner: new StateMachineRunner(instance, 1, proposals, options) };
}

/** A leader whose slots execute one round trip after it has proposed them. */
function createLeader(roundTripMs: number) {
  nowMs = hookMs = 0;
  const { instance, runner } = createMember({ dueWork: new DueWork({ nowMs: () => nowMs }) });
  const planner = new QuotaPlanner();
  const log: { value: Value; atMs: number }[] = [];
  const inFlight = () => log.length - runner.executedThrough;
  const isDue = () => (runner.wakeAtMs ?? Infinity) <= nowMs;
  const propose = (subBatches: Uint8Array[], leaderTimeMs = 0): void => {
    const slots = { executedThrough: runner.executedThrough, proposedThrough: log.length };
    const quotas = planner.planSlot(runner.dueCosts ?? [], slots, isDue(), nowMs);
    const timeMs = Math.ceil(nowMs);
    const value = sealBatch(timeMs, ballot, subBatches, leaderTimeMs, false, undefined, quotas);
    log.push({ value, atMs: nowMs });
  };
  const callOf = (name: string, args: unknown) =>
    encodeSubBatch({ ...origin, version: releaseStampOf(runner.settings) }, [
      instance.codec.encodeCommand({ name, args }),
    ]);
  /** Returns the longest time from the proposal of a slot to the end of its execution. */
  const runUntil = (isDone: () => boolean, nextCall?: () => Uint8Array | false): number => {
    let waitMsMax = 0;
    for (; !isDone(); nowMs += 0.5) {
      if (nowMs > 200_000) throw new Error('the work does not finish');
      const call = inFlight() < defaultLimits.slotsInFlightMax && nextCall?.();
      if (call) propose([call]);
      else if (inFlight() === 0 && isDue()) propose([]);
      const next = log[runner.executedThrough];
      if (next === undefined || nowMs < next.atMs + roundTripMs) continue;
      runner.execute(runner.executedThrough + 1, next.value, /* isNew */ false);
      waitMsMax = Math.max(waitMsMax, nowMs - next.atMs);
    }
    return waitMsMax;
  };
  const plan = (...plans: Plan[]) => propose(plans.map((one) => callOf('plan', one)));
  const drain = () => runUntil(() => inFlight() === 0 && runner.wakeAtMs === undefined);
  propose([controlsOf([{ kind: 'switch', number: 0, id: instance.releases.own, version: 1 }])]);
  drain();
  const quickCall = () => callOf('spend', 0);
  return { callOf, drain, inFlight, instance, log, plan, propose, quickCall, runner, runUntil };
}

const slow: Plan = { name: 'a', count: 100, costMs: 50, delayMs: 500 };
const quick: Plan = { ...slow, count: 1_000, costMs: 0.005 };

describe.each([1, 60])('over a round trip of %d ms', (roundTripMs) => {
  test.each<[string, Plan[], Plan[]]>([
    ['have never been timed', [], [slow]],
    ['are scheduled without a delay', [], [{ ...slow, delayMs: 0 }]],
    ['follow quick ones of another name', [], [{ ...quick, name: 'b' }, slow]],
    ['were quick in an earlier burst', [quick], [slow]],
  ])('commands wait less than a second for slow timers that %s', (_, earlier, plans) => {
    const { drain, instance, plan, quickCall, runUntil } = createLeader(roundTripMs);
    plan(...earlier);
    drain();
    plan(...plans);
    const total = [...earlier, ...plans].reduce((sum, { count }) => sum + count, 0);
    expect(runUntil(() => instance.state.ran === total, quickCall)).toBeLessThan(1_000);
  });

  test.each(['expire', 'close'])('nor for the hooks of many sessions that %s', (how) => {
    const { drain, instance, log, propose, quickCall, runUntil } = createLeader(roundTripMs);
    const keys = Array.from({ length: 100 }, (_, offset) => ({ slot: log.length + 1, offset }));
    propose([controlsOf(keys.map(() => ({ kind: 'open', ttlMs: 1_000 })))]);
    drain();
    hookMs = 50;
    if (how === 'expire') propose([], /* leaderTimeMs */ 2_000);
    else for (const key of keys) propose([controlsOf([{ kind: 'close', key }])]);
    expect(runUntil(() => instance.state.ended === 100, quickCall)).toBeLessThan(1_000);
  });

  test('a flood of commands leaves slow timers a third of the time', () => {
    const { callOf, inFlight, instance, plan, runUntil } = createLeader(roundTripMs);
    plan({ ...slow, costMs: 25, delayMs: 0 });
    const flood = () => inFlight() < 8 && callOf('spend', 20);
    runUntil(() => instance.state.ran === 100, flood);
    expect(nowMs).toBeLessThan(3 * 100 * 25);
  });
});

test('quick timers soon fill their slots', () => {
  const { drain, log, plan } = createLeader(1);
  plan({ ...quick, count: 50 * 128 });
  drain();
  expect(log.length).toBeLessThan(50 + 8);
});

test('quick timers keep up with a flood of commands that schedule them', () => {
  const { inFlight, instance, log, runUntil } = createLeader(60);
  const flood = () => {
    if (inFlight() >= 4) return false;
    const call = instance.codec.encodeCommand({
      name: 'plan',
      args: { ...quick, count: 4, delayMs: 0, costMs: 0.02 },
    });
    return encodeSubBatch(origin, Array(50).fill(call));
  };
  runUntil(() => log.length > 120, flood);
  expect(instance.state.ran).toBeGreaterThan(0.75 * 120 * 200);
});

test('overdue timers and waiting hooks do not wait for each other', () => {
  const { instance, log, plan, propose, runUntil } = createLeader(1);
  plan({ ...slow, delayMs: 0 });
  const key = { slot: log.length + 1, offset: 0 };
  propose([controlsOf(Array(20).fill({ kind: 'open', ttlMs: 1_000 }))]);
  hookMs = 50;
  propose([controlsOf([{ kind: 'close', key }])], /* leaderTimeMs */ 2_000);
  runUntil(() => instance.state.ended === 20);
  expect(instance.state.ran).toBeGreaterThan(10);
  expect(instance.state.ran).toBeLessThan(30);
});

test('a replay runs each handler in its original slot, whatever it takes now', () => {
  const { drain, instance, log, plan, propose } = createLeader(1);
  hookMs = 30;
  propose([controlsOf(Array(20).fill({ kind: 'open', ttlMs: 1_000 }))]);
  plan(quick, { ...slow, count: 20, name: 'b' });
  propose([], /* leaderTimeMs */ 2_000);
  drain();
  hookMs = 0;
  const replay = createMember();
  for (const [i, { value }] of log.entries()) replay.runner.execute(i + 1, value, false);
  expect(replay.instance.state).toEqual({ ...instance.state, ran: 1_020, ended: 20 });
});

test('a slot without quotas runs 128 timers', () => {
  const { instance, log, plan, runner, runUntil } = createLeader(1);
  plan({ ...slow, count: 200 });
  runUntil(() => runner.executedThrough === log.length);
  runner.execute(log.length + 1, sealBatch(10_000, ballot, []), false);
  expect(instance.state.ran).toBe(128);
});

test('only a group with timers or sessionEnded moves to protocol version 2', async () => {
  const group = await new MachineGroup(machine).createGroup();
  await until('protocol version 2', () => group.replica(1).status().settings.protocolVersion === 2);
  await group
    .machine(1)
    .commands(group.replica(1))
    .plan({ ...quick, count: 5 });
  await until('the timers', () => group.machine(1).state.ran === 5);
  // The first slot runs four timers of a name that has never been timed.
  expect(group.machine(1).state.slotSum % 5).toBe(1);

  const plain = defineMachine({ state: () => ({}), commands: { ping() {} } });
  const other = await new MachineGroup(plain).createGroup();
  await other.machine(1).commands(other.replica(1)).ping();
  expect(other.replica(1).status().settings.protocolVersion).toBe(1);
});
