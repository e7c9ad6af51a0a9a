// Who goes on to the next configuration, when, and who is needed until then.
import { memberOf } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { memberAddressOf } from './fixture.ts';
import type { Packet } from './chain-node.ts';
import type { MessageKind } from './test-cluster.ts';
import { TestCluster } from './test-cluster.ts';

function led(ids: readonly number[] = [1, 2, 3]): TestCluster {
  const w = new TestCluster(ids);
  w.elect(1);
  w.propose(1, 'a');
  w.wait(1_200);
  return w;
}

const without =
  (kind: MessageKind, to: number) =>
  (letter: { readonly message: { readonly kind: MessageKind }; readonly to: number }): boolean =>
    letter.message.kind !== kind || letter.to !== to;

test('a member with a vote does not leave by an announcement', () => {
  // Others may need its votes to finish this configuration: it learns its way to the stop (R2).
  const w = led();
  w.isolate(3);
  w.change(1, { cookie: 'x' });
  w.wait(300);
  w.shouldDeliver = without('learn-reply', 3);
  w.rejoin(3);
  w.wait(1_000);
  expect(w.node(1).membership.number).toBe(2);
  expect(w.node(3).membership.number).toBe(1);
  w.shouldDeliver = () => true;
  w.wait(1_000);
  expect(w.node(3).membership.number).toBe(2);
  expect(w.node(3).executed).toEqual(['a', '(stop)']);
});

test('whoever has no vote follows an announcement at once', () => {
  const w = led();
  w.join(4, 1);
  w.shouldDeliver = without('learn-reply', 4);
  w.change(1, { cookie: 'x' });
  w.wait(1_500);
  expect(w.node(4).executed).toEqual([]);
  expect(w.node(4).membership.number).toBe(2);
});

test('a configuration is announced once the log knows it', () => {
  // It reveals a decision. The leader’s log is slow, and two others have decided without it (R4).
  const w = led();
  w.join(4, 1);
  w.wait(100);
  const said: MessageKind[] = [];
  w.shouldDeliver = ({ from, message }) => {
    if (from === 1) said.push(message.kind);
    return true;
  };
  w.node(1).isStalled = true;
  w.change(1, { cookie: 'x' });
  w.wait(200);
  expect(w.node(1).membership.number).toBe(2);
  expect(said).not.toContain('announce');
  expect(said).not.toContain('status');
  w.node(1).isStalled = false;
  w.wait(200);
  expect(said).toContain('announce');
});

test('old members are needed until all new ones hold everything, durably', () => {
  const w = led();
  for (const id of [4, 5, 6]) w.join(id, 1);
  w.wait(1_000);
  const edit = { remove: [1, 2, 3], add: [4, 5, 6].map(memberAddressOf) };
  const call = w.change(1, edit);
  const isRetired = (id: number): boolean =>
    w.node(id).notifications.some(({ kind }) => kind === 'retired');
  w.until('they are ready', () => w.checker.newestConfiguration.number === 2);
  // 6 has learned it all, and its log does not know that yet.
  w.node(6).isStalled = true;
  w.wait(3_000);
  expect(w.node(6).executed).toEqual(['a', '(stop)']);
  expect(w.leader).toBeGreaterThan(3);
  expect(w.outcome(call)).toBeUndefined();
  expect([1, 2, 3].map(isRetired)).toEqual([false, false, false]);
  w.node(6).isStalled = false;
  w.wait(3_000);
  expect(w.outcome(call)).toMatchObject({ kind: 'changed', waitingFor: [] });
  expect([1, 2, 3].map(isRetired)).toEqual([true, true, true]);
});

test('whoever is removed hears at once who leads after it', () => {
  // What its clients have sent waits for that. It asked one member, before there was a leader, and
  // the next one a second later.
  const w = led();
  for (const id of [4, 5, 6]) w.join(id, 1);
  w.wait(1_200);
  w.change(1, { remove: [1, 2, 3], add: [4, 5, 6].map(memberAddressOf) });
  w.until(
    'somebody leads',
    () => w.checker.newestConfiguration.number === 2 && w.leader !== undefined,
  );
  w.wait(20);
  expect([1, 2, 3].map((id) => w.node(id).view.leader?.id)).toEqual([w.leader, w.leader, w.leader]);
});

test('whoever is removed asks until it is told who leads', () => {
  // Those whom it reaches do not know it yet, and who will does not hear it.
  const w = led();
  for (const id of [4, 5, 6]) w.join(id, 1);
  w.wait(1_200);
  w.shouldDeliver = without('follow', 5);
  w.change(1, { remove: [1, 2, 3], add: [4, 5, 6].map(memberAddressOf) });
  w.until('5 leads', () => w.checker.newestConfiguration.number === 2 && w.leader === 5);
  w.shouldDeliver = () => true;
  w.wait(200);
  expect([1, 2, 3].map((id) => w.node(id).view.leader?.id)).toEqual([5, 5, 5]);
});

test('whoever is removed keeps its connections until it ends', () => {
  // They ended as soon as nobody needed it, and it began new ones: what was on its way was lost.
  const w = led();
  w.change(1, { remove: [3] });
  w.wait(1_000);
  expect(w.node(3).notifications.some(({ kind }) => kind === 'retired')).toBe(true);
  expect([1, 2].map((id) => w.node(id).extraPeers)).toEqual([[3], [3]]);
  // Also by the next configuration.
  w.change(1, { cookie: 'x' });
  w.until('the next one', () => w.checker.newestConfiguration.number === 3);
  w.wait(5_000);
  expect([1, 2].map((id) => w.node(id).extraPeers)).toEqual([[3], [3]]);
  w.crash(3);
  w.wait(2_000);
  expect([1, 2].map((id) => w.node(id).extraPeers)).toEqual([[], []]);
});

test('whoever was silent for long is not taken for gone', () => {
  // Followers say nothing to each other while nothing happens.
  const w = led();
  w.wait(2_000);
  w.shouldDeliver = ({ from, to }) => from !== 3 || to !== 2;
  w.change(1, { remove: [3] });
  w.wait(300);
  w.shouldDeliver = () => true;
  w.wait(1_100);
  expect(w.node(2).extraPeers).toEqual([3]);
});

test('whoever follows asks less and less often while nobody leads', () => {
  const w = led([1, 2, 3, 4, 5]);
  w.join(6, 1);
  w.wait(1_200);
  for (const id of [1, 2, 3]) w.crash(id);
  w.wait(2_000);
  let asked = 0;
  w.shouldDeliver = ({ message }) => {
    if (message.kind === 'follow') asked += 1;
    return true;
  };
  w.wait(10_000);
  // Both that are up, once a second.
  expect(asked).toBeLessThan(25);
  expect(asked).toBeGreaterThan(15);
});

test('whoever has become a member is none of those who follow, however late it said so', () => {
  const w = led();
  w.join(4, 1);
  w.wait(1_200);
  let late: Packet | undefined;
  w.shouldDeliver = (letter) => {
    if (letter.message.kind !== 'follow' || letter.to !== 1) return true;
    late = letter;
    return false;
  };
  w.wait(1_100);
  w.shouldDeliver = () => true;
  w.change(1, { add: [memberAddressOf(4)] });
  w.until('it is a member', () => w.node(4).membership.number === 2);
  w.wait(500);
  if (late === undefined) throw new Error('it has not followed');
  w.deliverPacket(late);
  const told: MessageKind[] = [];
  w.shouldDeliver = ({ message, to }) => {
    if (to === 4) told.push(message.kind);
    return true;
  };
  w.propose(1, 'b');
  w.wait(100);
  expect(told).toContain('2a');
  expect(told).not.toContain('leader-info');
});

test('whoever follows without a vote hears at once of the next leader', () => {
  // Also of one that led before, and has decided nothing since.
  const w = led();
  w.join(4, 1);
  w.wait(1_200);
  for (const next of [2, 1, 2]) {
    w.elect(next);
    w.wait(20);
    expect(w.node(4).view.leader?.id).toBe(next);
  }
});

test('who has lost its store does not hold what its next one has', () => {
  // The member that the configuration names is gone, and with it a vote: until it is renewed the
  // old ones stay (S2).
  const w = led();
  for (const id of [4, 5, 6]) w.join(id, 1);
  w.wait(1_200);
  w.change(1, { remove: [1, 2, 3], add: [4, 5, 6].map(memberAddressOf) });
  w.tick();
  w.node(6).isStalled = true;
  w.until('it is made', () => w.checker.newestConfiguration.number === 2 && w.leader !== undefined);
  w.wipe(6, 4);
  w.wait(3_000);
  const isNeeded = (): boolean => !w.node(1).notifications.some(({ kind }) => kind === 'retired');
  expect(w.node(6).executed).toEqual(w.node(4).executed);
  expect(isNeeded()).toBe(true);
  w.change(4, { renew: [6] });
  w.wait(3_000);
  expect(isNeeded()).toBe(false);
});

test('a lone new member can lose power when the change is said to be made', () => {
  // The old ones may be deleted from then on. It had learned the stop, and its log had not.
  const w = led();
  const call = w.change(2, { remove: [1, 3] });
  w.until('it is made', () => w.outcome(call) !== undefined);
  w.crash(2);
  w.crash(1);
  w.crash(3);
  w.restart(2);
  w.wait(1_000);
  expect(w.leader).toBe(2);
  w.propose(2, 'b');
  w.wait(100);
  expect(w.node(2).executed).toEqual(['a', '(stop)', 'b']);
});

test('a new member that starts again before it has the stop asks for it', () => {
  // It is alone, and nobody else would tell it that there is something to learn.
  const w = led();
  w.join(4, 1);
  w.wait(1_000);
  w.shouldDeliver = without('learn-reply', 4);
  w.change(1, { remove: [1, 2, 3], add: [memberAddressOf(4)] });
  w.until('it is there', () => w.node(4).membership.number === 2);
  w.settle();
  w.crash(4);
  w.restart(4);
  w.shouldDeliver = () => true;
  w.wait(2_000);
  expect(w.node(4).executed).toEqual(['a', '(stop)']);
});

test('whoever was away is told where the group is, however it asks', () => {
  // 3 was removed meanwhile. It has no leader, and asks for votes in a configuration that is over.
  const w = led();
  w.isolate(3);
  w.change(1, { remove: [3] });
  w.wait(3_000);
  w.change(1, { cookie: 'x' });
  w.wait(1_000);
  expect(w.checker.newestConfiguration.number).toBe(3);
  const { promised } = w.node(1).view;
  w.rejoin(3);
  w.wait(2_000);
  expect(w.node(3).membership.number).toBe(3);
  expect(w.node(3).executed).toEqual(w.node(1).executed);
  expect(w.node(1).view.promised).toEqual(promised);
});

test('a stray word is answered with where the group is', () => {
  // What was said when the connection came up is lost.
  const w = led();
  w.isolate(3);
  w.change(1, { remove: [3] });
  w.wait(1_000);
  w.shouldDeliver = ({ isLayerMessage }) => !isLayerMessage;
  w.rejoin(3);
  w.settle();
  w.shouldDeliver = () => true;
  w.wait(1_000);
  expect(w.node(3).membership.number).toBe(2);
});

test('a voter that cannot leave yet does not ask in a circle', () => {
  // Status and announcement went to and fro as fast as the link took them.
  const w = led();
  w.isolate(3);
  w.change(1, { cookie: 'x' });
  w.wait(300);
  let words = 0;
  w.shouldDeliver = (letter) => {
    if (letter.isLayerMessage) words += 1;
    return without('learn-reply', 3)(letter);
  };
  w.rejoin(3);
  w.wait(1_000);
  expect(w.node(3).membership.number).toBe(1);
  expect(words).toBeLessThan(100);
});

test('a snapshot from behind the stop takes a member on, with the members of that slot', () => {
  // The log of the others begins behind the stop: nobody can tell it any more (R8).
  const w = led();
  w.join(4, 1);
  w.wait(100);
  w.isolate(3);
  w.change(1, { add: [memberAddressOf(4)] });
  w.until('it is there', () => w.leader === 1 && w.checker.newestConfiguration.number === 2);
  w.propose(1, 'b');
  w.settle();
  for (const id of [1, 2, 4]) {
    w.node(id).disk.snapshot = w.node(id).snapshot;
    w.step(id, { kind: 'truncate', before: 4 });
  }
  w.rejoin(3);
  w.wait(1_000);
  expect(w.node(3).membership.number).toBe(1);
  expect(w.node(3).events.some(({ kind }) => kind === 'behind')).toBe(true);
  w.install(3, 1);
  expect(w.node(3).membership).toMatchObject({ number: 2, firstSlot: 3 });
  w.propose(1, 'c');
  w.wait(300);
  w.crash(3);
  w.restart(3);
  w.wait(300);
  expect(w.node(3).view.isVoter).toBe(true);
  expect(w.node(3).executed).toEqual(['a', '(stop)', 'b', 'c']);
});

test('a lost store has no vote until a change names the new one', () => {
  // Its former self has promised and voted, and this one knows nothing of it (S2).
  const w = led();
  w.wipe(3, 1);
  w.wait(1_000);
  expect(w.node(3).view.isVoter).toBe(false);
  expect(w.node(3).executed).toEqual(['a']);
  w.crash(2);
  w.propose(1, 'b');
  w.wait(2_000);
  expect(w.node(1).executed).toEqual(['a']);
  w.restart(2);
  w.until('somebody leads', () => w.leader !== undefined);
  const call = w.change(3, { renew: [3] });
  w.until('it is made', () => w.outcome(call) !== undefined);
  const three = w.node(3);
  expect(memberOf(w.checker.newestConfiguration, 3, three.store)?.role).toBe('voter');
  w.crash(2);
  w.until('two lead', () => w.leader !== undefined);
  w.propose(w.leader ?? 0, 'c');
  w.wait(300);
  expect(three.executed.at(-1)).toBe('c');
});

test('a lost store takes its own place by itself, if it may', () => {
  const w = new TestCluster([1, 2, 3], { renewsLostStores: true });
  w.elect(1);
  w.wipe(3, 1);
  w.wait(5_000);
  expect(w.node(3).view.isVoter).toBe(true);
  expect(w.checker.newestConfiguration.number).toBe(2);
});
