/** Tests `ProposalQueue` with a model of a group that executes one command per millisecond. */
import { expect, test } from 'vitest';
import { checkSubBatch, type SubBatchHeader } from '../codec/sub-batch.ts';
import { defaultLimits, type Limits } from '../limits.ts';
import { CommandCosts } from './command-costs.ts';
import { deadlineError, ProposalQueue } from './proposal-queue.ts';
import type { ProposalTag } from './proposal-ring.ts';

const command = new Uint8Array(8);

function createGroup(roundTripMs = 0, limits: Partial<Limits> = {}) {
  const state = { nowMs: 0, round: 1, isUp: true, executed: 0, backlogMax: 0, busyUntilMs: 0 };
  const costs = new CommandCosts();
  let commandMs = 1;
  const setCommandMs = (ms: number): void => {
    commandMs = ms;
    const batch = { bytes: command, count: 1, start: () => 0, end: () => command.length };
    for (let i = 0; i < 1_000; i += 1) costs.learn(batch, ms);
  };
  setCommandMs(1);
  const proposals = new ProposalQueue({
    self: 1,
    runId: 7,
    limits: { ...defaultLimits, ...limits },
    costs,
    clock: { nowMs: () => state.nowMs },
  });
  proposals.window.roundTripMs = roundTripMs;
  const sent: { readonly header: SubBatchHeader; readonly dueMs: number }[] = [];
  const outcomes: Record<string, number> = {};
  const count = (outcome: string): void => void (outcomes[outcome] = (outcomes[outcome] ?? 0) + 1);
  const propose = (timeoutMs: number, onResult = (): void => {}, tag?: ProposalTag): void => {
    const result = (): void => (count('result'), onResult());
    const error = (_: number, { code }: { code: string }): void => count(code);
    proposals.add([command], { result, error }, state.nowMs + timeoutMs, tag);
  };
  function executeDue(): void {
    for (let next = sent[0]; next !== undefined; next = sent[0]) {
      const { count: commandCount, firstSequence } = next.header;
      if (state.nowMs < Math.max(next.dueMs, state.busyUntilMs) + commandCount * commandMs) return;
      state.busyUntilMs = state.nowMs;
      state.executed += commandCount;
      proposals.onExecuted([next.header], state.nowMs);
      for (let i = 0; i < commandCount; i += 1)
        proposals.pending.resolve(firstSequence + i, command);
      sent.shift();
    }
  }
  /** Runs for `ms`, and calls `offer` once per millisecond. */
  function run(ms: number, offer = (): void => {}): void {
    for (const endMs = state.nowMs + ms; state.nowMs < endMs; state.nowMs += 1) {
      offer();
      if (state.isUp) executeDue();
      if (state.nowMs % 10 === 0) proposals.onTick(state.nowMs);
      proposals.pending.expire(state.nowMs, deadlineError);
      const ballot = { configuration: 1, round: state.round, proposer: 1 };
      for (const subBatch of proposals.takeSubBatches(ballot, 1_000, 2 ** 20))
        sent.push({ header: checkSubBatch(subBatch), dueMs: state.nowMs + roundTripMs });
      const backlog = sent.reduce((sum, { header }) => sum + header.count, 0);
      state.backlogMax = Math.max(state.backlogMax, backlog);
    }
  }
  const repeat = (times: number, call: () => void) => () => Array.from({ length: times }, call);
  return { outcomes, proposals, propose, repeat, run, sent, setCommandMs, state };
}

test.each([
  { factor: 2, timeoutMs: 2_000, roundTripMs: 0 },
  { factor: 10, timeoutMs: 200, roundTripMs: 0 },
  { factor: 3, timeoutMs: 2_000, roundTripMs: 600 },
])('gives every executed command a result under overload: %o', (load) => {
  const { outcomes, propose, repeat, run, state } = createGroup(load.roundTripMs);
  const offer = repeat(load.factor, () => propose(load.timeoutMs));
  run(6_000, offer);
  expect(Object.keys(outcomes).sort()).toEqual(['RSL_OVERLOADED', 'result']);
  expect(outcomes.result).toBe(state.executed);
  expect(state.executed).toBeGreaterThan(0.95 * (6_000 - load.roundTripMs));
  // Reads wait behind this backlog.
  expect(state.backlogMax).toBeLessThanOrEqual(load.roundTripMs + 170);
});

test.each([0, 600])('refuses none of a burst that needs half of its timeout, %i ms away', (ms) => {
  const { outcomes, propose, repeat, run } = createGroup(ms);
  repeat(2_000 - ms, () => propose(4_100))();
  run(2_100);
  expect(outcomes).toEqual({ result: 2_000 - ms });
});

test('is back to normal soon after an overload by callers that retry', () => {
  const { proposals, run, state } = createGroup();
  const call = (attempts: number): void => {
    const error = (): void => {
      if (attempts > 1) call(attempts - 1);
    };
    proposals.add([command], { result() {}, error }, state.nowMs + 2_000);
  };
  run(5_000, () => [4, 4, 4].forEach(call));
  run(2_000);
  expect(proposals.pending.count).toBe(0);
});

test('a late call does not get more patient ones refused', () => {
  const { outcomes, propose, repeat, run } = createGroup();
  repeat(3_000, () => propose(10_000))();
  run(100, () => propose(500));
  repeat(1_000, () => propose(10_000))();
  run(4_200);
  expect(outcomes).toEqual({ result: 4_000, RSL_OVERLOADED: 100 });
});

test('refuses none of 1,000 callers that wait through a long pause', () => {
  const { outcomes, propose, repeat, run, state } = createGroup();
  const call = (): void => propose(10_000, call);
  repeat(1_000, call)();
  run(1_500);
  state.isUp = false;
  run(7_000);
  state.isUp = true;
  run(3_000);
  expect(Object.keys(outcomes)).toEqual(['result']);
});

test('keeps a command in the window after its caller has left', () => {
  const { propose, run, state } = createGroup();
  state.isUp = false;
  run(900, () => propose(100));
  expect(state.backlogMax).toBeLessThan(25);
});

test('frees the window of commands that were lost', () => {
  const { outcomes, propose, repeat, run, sent, state } = createGroup();
  state.isUp = false;
  repeat(100, () => propose(500))();
  run(600);
  sent.length = 0;
  state.isUp = true;
  repeat(100, () => propose(5_000))();
  run(600);
  expect(outcomes.result).toBe(100);
});

test('sends an urgent command ahead of a full queue, which keeps its order', () => {
  const { propose, run } = createGroup(0, { pendingCommandsMax: 400 });
  const order: (number | 'urgent')[] = [];
  for (let i = 0; i < 400; i += 1) propose(10_000, () => order.push(i));
  expect(() => propose(10_000)).toThrow('too many pending commands');
  propose(10_000, () => order.push('urgent'), { isUrgent: true });
  run(500);
  expect(order).toEqual(['urgent', ...Array.from({ length: 400 }, (_, i) => i)]);
});

test('endless urgent commands leave half of the time to the others', () => {
  const { propose, repeat, run } = createGroup();
  let [urgentCount, otherCount] = [0, 0];
  const urgent = (): void =>
    propose(10_000, () => ((urgentCount += 1), urgent()), { isUrgent: true });
  repeat(2_000, () => propose(10_000, () => (otherCount += 1)))();
  repeat(500, urgent)();
  run(2_000);
  expect(Math.min(urgentCount, otherCount)).toBeGreaterThan(800);
});

test('endless urgent commands leave every other batch, if a batch holds one command', () => {
  const { proposals, propose, repeat, setCommandMs } = createGroup();
  setCommandMs(0.001);
  repeat(3, () => propose(10_000))();
  repeat(3, () => propose(10_000, undefined, { isUrgent: true }))();
  const ballot = { configuration: 1, round: 1, proposer: 1 };
  const take = () => checkSubBatch(proposals.takeSubBatch(ballot, 1, 1_024) as Uint8Array);
  expect(Array.from({ length: 6 }, () => take().firstSequence)).toEqual([4, 1, 5, 2, 6, 3]);
});

test('an overload that has ended gets no later burst refused', () => {
  const { outcomes, propose, repeat, run, setCommandMs } = createGroup();
  setCommandMs(30);
  repeat(300, () => propose(10_000))();
  run(6_000);
  const { RSL_OVERLOADED: refusedCount } = outcomes;
  expect(refusedCount).toBeGreaterThan(100);
  setCommandMs(1);
  repeat(2_000, () => propose(10_000))();
  run(2_500);
  expect(outcomes.RSL_OVERLOADED).toBe(refusedCount);
});

test('gives slow commands their results under overload', () => {
  const { outcomes, propose, run, setCommandMs, state } = createGroup();
  setCommandMs(300);
  run(20_000, () => state.nowMs % 100 === 0 && propose(2_000));
  expect(Object.keys(outcomes).sort()).toEqual(['RSL_OVERLOADED', 'result']);
  expect(outcomes.result).toBeGreaterThan(60);
});

test("keeps up with cheap commands, which wait for another replica's slow ones", () => {
  const { outcomes, propose, run, setCommandMs, state } = createGroup();
  setCommandMs(0.05);
  run(20_000, () => {
    state.isUp = state.nowMs % 400 >= 300;
    if (state.nowMs % 400 === 300) state.busyUntilMs = 0;
    for (let i = 0; i < 2; i += 1) propose(10_000);
  });
  expect(Object.keys(outcomes)).toEqual(['result']);
  expect(outcomes.result).toBeGreaterThan(38_000);
});

test.each([
  { name: "the node's own callers", tag: undefined, commandMs: 50 },
  { name: 'another client', tag: { client: 'job' }, commandMs: 50 },
  { name: 'urgent commands', tag: { isUrgent: true }, commandMs: 50 },
  { name: 'another client, with cheap commands', tag: { client: 'job' }, commandMs: 1 },
])('a client gets its results during a long burst from $name', ({ commandMs, tag }) => {
  const { outcomes, propose, repeat, run, setCommandMs, state } = createGroup(60);
  setCommandMs(commandMs);
  repeat(30_000 / commandMs, () => propose(300_000, undefined, tag))();
  const latenciesMs: number[] = [];
  const call = (startMs = state.nowMs): void =>
    propose(10_000, () => (latenciesMs.push(state.nowMs - startMs), call()), { client: 'other' });
  call();
  run(5_000);
  expect(Object.keys(outcomes)).toEqual(['result']);
  expect(latenciesMs.length).toBeGreaterThan(10);
  expect(Math.max(...latenciesMs)).toBeLessThan(500);
});

test('an overloaded client gets no command of another client refused', () => {
  const { propose, repeat, run, state } = createGroup();
  let resultCount = 0;
  const flood = repeat(5, () => propose(1_000, undefined, { client: 'flood' }));
  run(3_000, () => {
    flood();
    if (state.nowMs % 10 === 0) propose(1_000, () => (resultCount += 1), { client: 'other' });
  });
  run(1_000);
  expect(resultCount).toBe(300);
});

test('a burst that has filled the queue leaves room for a client', () => {
  const { propose, repeat, run } = createGroup(0, { pendingCommandsMax: 640 });
  repeat(640, () => propose(10_000))();
  expect(() => propose(10_000)).toThrow('too many pending commands');
  let resultCount = 0;
  const call = (): void => propose(10_000, () => (resultCount += 1), { client: 'other' });
  repeat(10, call)();
  expect(call).toThrow('too many pending commands');
  run(100);
  expect(resultCount).toBe(10);
});

test('callers that keep coming back do not starve a burst', () => {
  const { propose, repeat, run } = createGroup();
  let burstCount = 0;
  repeat(1_000, () => propose(60_000, () => (burstCount += 1)))();
  const call = (client: string): void => propose(10_000, () => call(client), { client });
  for (let i = 0; i < 300; i += 1) call(`${i}`);
  run(3_000);
  expect(burstCount).toBeGreaterThan(10);
});

test('forgets an overloaded client once the overload has ended', () => {
  const { proposals, propose, repeat, run } = createGroup();
  const { turns } = proposals.pending;
  run(
    800,
    repeat(5, () => propose(1_000, undefined, { client: 'flood' })),
  );
  const source = turns.sourceOf('flood');
  expect(source.lateCalls.limitedUntilMs).toBeGreaterThan(0);
  run(2_000);
  expect(turns.sourceOf('flood')).not.toBe(source);
});
