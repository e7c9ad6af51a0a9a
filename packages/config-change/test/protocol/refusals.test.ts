// Changes that are not made, and callers who must not be told so when they are.
import { defaultTimings } from '@rsl/core';
import { expect, test } from 'vitest';
import { memberAddressOf } from './fixture.ts';
import { TestCluster } from './test-cluster.ts';

function led(): TestCluster {
  const w = new TestCluster([1, 2, 3]);
  w.elect(1);
  for (const id of [4, 5]) w.join(id, 1);
  w.wait(1_000);
  return w;
}

test('a change that would leave no quorum is refused, and nothing has changed', () => {
  const w = led();
  w.crash(3);
  w.wait(3_000);
  const call = w.change(1, { remove: [2] });
  w.until('it has ended', () => w.outcome(call) !== undefined);
  expect(w.outcome(call)).toMatchObject({ kind: 'refused', rule: 'quorum-is-up' });
  w.restart(3);
  w.wait(3_000);
  expect(w.checker.newestConfiguration.number).toBe(1);
  const again = w.change(1, { remove: [2] });
  w.wait(3_000);
  expect(w.outcome(again)).toMatchObject({ kind: 'changed' });
});

test('whoever is heard as seldom as the timings say is up', () => {
  // Nothing is decided, so that members answer heartbeats and say nothing else.
  const slow = { electionTimeoutMsMin: 30_000, heartbeatMs: 5_000 };
  const w = new TestCluster([1, 2, 3], { timings: { ...defaultTimings, ...slow } });
  w.elect(1);
  w.wait(12_000);
  const call = w.change(1, { remove: [3] });
  w.wait(12_000);
  expect(w.outcome(call)).toMatchObject({ kind: 'changed' });
});

test('what was asked again before the refusal came begins nothing', () => {
  // The caller has been told that nothing has changed; the member that was missing comes back.
  const w = led();
  w.crash(3);
  w.wait(3_000);
  const call = w.change(2, { cookie: 'x', remove: [1] });
  w.tick();
  const [ask] = w.findPackets('change');
  if (ask === undefined) throw new Error('nobody asks');
  w.until('it has ended', () => w.outcome(call) !== undefined);
  expect(w.outcome(call)).toMatchObject({ kind: 'refused' });
  w.deliverPacket(ask);
  w.restart(3);
  w.wait(3_000);
  expect(w.checker.newestConfiguration.number).toBe(1);
});

test('what is proposed is refused no more', () => {
  // 3 answers, but its log is slow: the stop waits for it. Meanwhile 2, who is to stay, has gone.
  // The stop is decided in the end, and the caller would have been told that nothing has changed.
  const w = led();
  w.node(3).isStalled = true;
  w.isolate(2);
  const call = w.change(1, { remove: [3] });
  w.wait(3_500);
  expect(w.checker.newestConfiguration.number).toBe(1);
  expect(w.outcome(call)).toBeUndefined();
  w.node(3).isStalled = false;
  w.wait(1_000);
  expect(w.checker.newestConfiguration.number).toBe(2);
  w.rejoin(2);
  w.wait(3_000);
  expect(w.outcome(call)).toMatchObject({ kind: 'changed' });
});

test('what an earlier leader may have proposed is not refused by a later one', () => {
  // Only 3 has the stop, and is away: 2 leads without knowing of it, and sees no quorum for {2, 3}.
  // When 3 is back it finishes what it finds.
  const w = led();
  const call = w.change(2, { remove: [1] });
  w.tick();
  w.deliver('change', { from: 2 });
  w.tick();
  w.deliver('2a', { to: 3 });
  w.sync(3);
  w.isolate(3);
  w.crash(1);
  w.restart(1);
  w.drop();
  w.elect(2);
  w.until('it has ended', () => w.outcome(call) !== undefined);
  expect(w.outcome(call)).toMatchObject({ kind: 'unfinished' });
  w.rejoin(3);
  w.crash(2);
  w.until('3 leads', () => w.checker.newestConfiguration.number === 2);
});

test('who asks in vain is told so in time', () => {
  const w = led();
  w.crash(4);
  w.wait(2_000);
  const call = w.change(2, { add: [memberAddressOf(4)] }, { timeoutMs: 2_500 });
  w.wait(2_400);
  expect(w.outcome(call)).toBeUndefined();
  w.wait(200);
  expect(w.outcome(call)).toMatchObject({ kind: 'unfinished', lagging: [{ id: 4 }] });
  // The leader forgets it soon.
  w.wait(2_500);
  w.restart(4);
  w.wait(5_000);
  expect(w.checker.newestConfiguration.number).toBe(1);
});

test('whoever has missed the change itself does not say that nothing has changed', () => {
  // 4 has no vote, and finds itself two configurations later.
  const w = led();
  const call = w.change(4, { cookie: 'x' });
  w.wait(20);
  w.isolate(4);
  w.wait(1_000);
  expect(w.checker.newestConfiguration.number).toBe(2);
  w.change(1, { add: [memberAddressOf(5)] });
  w.wait(1_000);
  w.change(1, { cookie: 'y' });
  w.wait(1_000);
  expect(w.checker.newestConfiguration.number).toBe(4);
  w.rejoin(4);
  w.wait(2_000);
  expect(w.outcome(call)).toMatchObject({ kind: 'unfinished' });
});

test('a text that was wanted is not taken for the one that came', () => {
  // 4 has missed one configuration, of which only the members can be seen afterwards.
  const w = led();
  w.isolate(4);
  const call = w.change(4, { cookie: 'x' });
  w.change(1, { cookie: 'y' });
  w.until('it is there', () => w.checker.newestConfiguration.number === 2 && w.leader === 1);
  w.change(1, { add: [memberAddressOf(5)] });
  w.until('the next, too', () => w.checker.newestConfiguration.number === 3 && w.leader === 1);
  w.rejoin(4);
  w.wait(2_000);
  expect(w.node(4).membership.number).toBe(3);
  expect(w.outcome(call)).toMatchObject({ kind: 'unfinished' });
});

test('a group that slept for long does not take its members for dead', () => {
  // Nobody has said anything meanwhile.
  const w = led();
  w.nowMs += 60_000;
  for (const id of [1, 2, 3]) w.step(id, { kind: 'woken' });
  const call = w.change(1, { remove: [3] });
  w.wait(3_000);
  expect(w.outcome(call)).toMatchObject({ kind: 'changed' });
});
