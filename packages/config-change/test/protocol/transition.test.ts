// One configuration ends and the next begins: who leads, and what of the first is left.
import { fingerprintOf, readStop } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { idsOf, memberAddressOf } from './fixture.ts';
import { TestCluster } from './test-cluster.ts';

/** 1 leads three, and has executed `a`. */
function led(ids: readonly number[] = [1, 2, 3]): TestCluster {
  const w = new TestCluster(ids);
  w.elect(1);
  w.propose(1, 'a');
  w.wait(1_200);
  return w;
}

/** Of the stop that is proposed at the next tick, and has not arrived anywhere. */
function heirIn(w: TestCluster): number {
  w.tick();
  const stop = w.findPackets('2a')[0]?.message;
  if (stop?.kind !== '2a') throw new Error('there is no stop');
  return readStop(stop.value, 31).nextLeader;
}

test('the next configuration begins in the slot behind the stop', () => {
  const w = led();
  w.join(4, 1);
  const call = w.change(2, { add: [memberAddressOf(4)] });
  w.until('it is made', () => w.outcome(call) !== undefined);
  expect(w.outcome(call)).toMatchObject({ kind: 'changed', waitingFor: [] });
  expect(w.checker.newestConfiguration).toMatchObject({ number: 2, firstSlot: 3 });
  expect(idsOf(w.checker.newestConfiguration)).toEqual([1, 2, 3, 4]);
  w.propose(1, 'b');
  w.wait(100);
  for (const id of [1, 2, 3, 4]) expect(w.node(id).executed).toEqual(['a', '(stop)', 'b']);
});

test('who leads goes on after one round trip and two writes', () => {
  // Nobody has to notice that a leader is missing (R10).
  const w = led();
  w.change(1, { cookie: 'x' });
  w.tick();
  expect(w.node(1).view.role).toBe('phase2');
  const { nowMs } = w;
  w.sync(1);
  w.deliver('2b', { from: 1, to: 1 });
  w.deliver('2a', { to: 2 });
  w.sync(2);
  w.deliver('2b', { from: 2 });
  expect(w.node(1).membership.number).toBe(2);
  w.deliver('decided', { to: 2 });
  expect(w.node(2).membership.number).toBe(2);
  // Its own ballot, and the promise of another.
  w.sync(1);
  w.deliver('1b', { from: 1, to: 1 });
  w.deliver('1a', { to: 2 });
  w.sync(2);
  w.deliver('1b', { from: 2 });
  expect([w.node(1).view.role, w.node(1).view.freeSlots > 0, w.nowMs]).toEqual([
    'phase2',
    true,
    nowMs,
  ]);
});

test('the first word of the next configuration may come before the last one of this', () => {
  // Kept until then; otherwise the change costs an election time-out.
  const w = led();
  w.change(1, { cookie: 'x' });
  w.shouldDeliver = ({ message }) => message.kind !== 'decided';
  w.tick();
  w.settle();
  expect([2, 3].map((id) => w.node(id).membership.number)).toEqual([1, 1]);
  expect(w.node(1).view).toMatchObject({ role: 'phase1', membership: { number: 2 } });
  w.shouldDeliver = () => true;
  const { nowMs } = w;
  w.until('somebody leads', () => w.leader === 1);
  expect(w.nowMs - nowMs).toBeLessThan(150);
});

test('what others than members say early is not taken in', () => {
  // It would be a promise to somebody who cannot lead.
  const w = led();
  w.join(4, 1);
  w.isolate(2);
  w.change(1, { cookie: 'x' });
  w.wait(500);
  const fingerprint = fingerprintOf(w.checker.newestConfiguration);
  const ballot = { configuration: 2, round: 99, proposer: 4 };
  const zero = { configuration: 0, round: 0, proposer: 0 };
  const early = {
    kind: '1a',
    ballot,
    fromSlot: 1,
    releasedLease: zero,
    cookie: new Uint8Array(),
  } as const;
  const by = { from: 4, to: 2, store: w.node(4).store, configuration: 2, isLayerMessage: false };
  w.deliverPacket({ ...by, fingerprint, message: early });
  w.rejoin(2);
  w.wait(500);
  expect(w.node(2).membership.number).toBe(2);
  expect(w.node(2).view.promised.round).toBeLessThan(99);
});

test('a leader that goes has an heir, who stands at once', () => {
  const w = led();
  const call = w.change(1, { remove: [1] });
  w.tick();
  w.settle();
  expect(w.checker.newestConfiguration.number).toBe(2);
  // In the same moment: nobody has waited for anything.
  expect(w.leader).toBeDefined();
  expect(w.leader).not.toBe(1);
  w.until('it is made', () => w.outcome(call) !== undefined);
  expect(w.node(1).notifications.at(-1)).toMatchObject({ kind: 'retired' });
});

test('the heir is one that hears the leader, not a newcomer', () => {
  // A newcomer is told of the stop when it has been decided, and would stand later.
  const w = new TestCluster([2, 3, 4]);
  w.elect(4);
  w.join(1, 4);
  w.wait(1_200);
  w.change(4, { remove: [4], add: [memberAddressOf(1)] });
  expect(heirIn(w)).toBe(2);
});

test('an heir that comes late deposes nobody', () => {
  // It learns of the stop when others have long gone on without it.
  const w = led([1, 2, 3, 4]);
  w.change(1, { remove: [1] });
  const heir = heirIn(w);
  w.isolate(heir);
  w.until(
    'somebody else leads',
    () => w.checker.newestConfiguration.number === 2 && w.leader !== undefined,
  );
  const { leader = 0 } = w;
  const { ballot } = w.node(leader).view;
  w.rejoin(heir);
  w.wait(1_000);
  expect(w.node(heir).membership.number).toBe(2);
  expect(w.node(leader).view).toMatchObject({ role: 'phase2', ballot });
});

test('nothing is proposed past a stop', () => {
  // It would be decided in a configuration that is over (R9).
  const w = led();
  w.change(1, { cookie: 'x' });
  w.tick();
  expect(w.findPackets('2a', { to: 2 })).toHaveLength(1);
  expect(w.node(1).view.freeSlots).toBe(0);
  w.propose(1, 'b');
  expect(w.node(1).events.at(-1)).toMatchObject({ kind: 'reject' });
  expect(w.findPackets('2a', { to: 2 })).toHaveLength(1);
});

test('a vote beyond the stop is void, also after a restart', () => {
  // 3 has voted for “lost” in slot 3. Nobody else knows, and slot 2 becomes the stop.
  const w = led();
  w.propose(1, 'gone');
  w.propose(1, 'lost');
  w.drop('2a', { to: 2 });
  w.takePacket('2a', { to: 3 });
  w.deliver('2a', { to: 3 });
  w.sync(3);
  w.isolate(3);
  w.crash(1);
  w.restart(1);
  w.drop();
  w.elect(2);
  const call = w.change(2, { cookie: 'x' });
  w.until('the next one is there', () => w.checker.newestConfiguration.number === 2, 3_000);
  w.rejoin(3);
  w.until('it is made', () => w.outcome(call) !== undefined);
  expect(w.checker.newestConfiguration.firstSlot).toBe(3);
  w.crash(3);
  w.restart(3);
  w.crash(w.leader ?? 0);
  w.until('somebody leads', () => w.leader !== undefined);
  w.propose(w.leader ?? 0, 'b');
  w.wait(1_000);
  for (const { chain, id } of w.nodes.values()) if (chain === undefined) w.restart(id);
  w.crash(3);
  w.restart(3);
  w.wait(1_000);
  for (const id of [1, 2, 3]) expect(w.node(id).executed).toEqual(['a', '(stop)', 'b']);
});

test('a read that is open at a stop is answered in the next configuration', () => {
  // By whoever asks, leader or not, and it sees what the next configuration decided meanwhile.
  const w = led();
  w.shouldDeliver = ({ message }) =>
    message.kind !== 'heartbeat' && message.kind !== 'read-request';
  const reads = [1, 2, 3].map((id) => [id, w.read(id)] as const);
  w.change(1, { cookie: 'x' });
  w.tick();
  w.settle();
  expect(w.checker.newestConfiguration.number).toBe(2);
  for (const [id, read] of reads) expect(w.node(id).completedReads.has(read)).toBe(false);
  w.shouldDeliver = () => true;
  w.wait(1_000);
  for (const [id, read] of reads) expect(w.node(id).completedReads.has(read)).toBe(true);
});

test('whoever has no vote reads, too', () => {
  const w = led();
  w.join(4, 1);
  w.wait(300);
  const read = w.read(4);
  w.change(1, { cookie: 'x' });
  w.propose(1, 'b');
  w.wait(1_500);
  expect(w.node(4).completedReads.has(read)).toBe(true);
});
