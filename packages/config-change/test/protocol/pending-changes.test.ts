// Callers that want the members to be others, and what they are told.
import { expect, test } from 'vitest';
import { idsOf, memberAddressOf } from './fixture.ts';
import { TestCluster } from './test-cluster.ts';

function led(): TestCluster {
  const w = new TestCluster([1, 2, 3]);
  w.elect(1);
  for (const id of [4, 5]) w.join(id, 1);
  w.wait(1_000);
  return w;
}

test('of two changes at once one is made, and the other caller knows', () => {
  const w = led();
  const calls = [
    w.change(2, { add: [memberAddressOf(4)] }),
    w.change(3, { add: [memberAddressOf(5)] }),
  ];
  w.wait(3_000);
  const kinds = calls.map((call) => w.outcome(call)?.kind);
  expect(new Set(kinds)).toEqual(new Set(['changed', 'refused']));
  expect(w.checker.newestConfiguration.number).toBe(2);
  expect(idsOf(w.checker.newestConfiguration)).toEqual([1, 2, 3, kinds[0] === 'changed' ? 4 : 5]);
});

test('two who want the same get it', () => {
  const w = led();
  const calls = [2, 3].map((id) => w.change(id, { add: [memberAddressOf(4)] }));
  w.wait(3_000);
  expect(calls.map((call) => w.outcome(call)?.kind)).toEqual(['changed', 'changed']);
  expect(w.checker.newestConfiguration.number).toBe(2);
});

test('a change goes on when its leader dies', () => {
  // The new member is not up yet. The caller’s replica asks whoever leads next.
  const w = led();
  w.crash(4);
  const call = w.change(2, { add: [memberAddressOf(4)] });
  w.wait(3_000);
  expect(w.node(2).notifications).toContainEqual(expect.objectContaining({ kind: 'progress' }));
  w.crash(1);
  w.wait(2_000);
  w.restart(4);
  w.wait(1_000);
  expect(w.checker.newestConfiguration.number).toBe(2);
  expect(w.outcome(call)).toBeUndefined();
  w.restart(1);
  w.wait(3_000);
  expect(w.outcome(call)).toMatchObject({ kind: 'changed', waitingFor: [] });
});

test('a newcomer counts once it has caught up', () => {
  // Before, it would be a vote that is missing (R3).
  const w = led();
  w.isolate(4);
  for (let i = 0; i < 20; i += 1) w.propose(1, `${i}`);
  w.wait(1_000);
  w.shouldDeliver = ({ message, to }) => to !== 4 || message.kind !== 'learn-reply';
  w.rejoin(4);
  const call = w.change(1, { add: [memberAddressOf(4)] });
  w.wait(3_000);
  expect(w.checker.newestConfiguration.number).toBe(1);
  const waits = w.node(1).notifications.filter(({ kind }) => kind === 'progress');
  expect(waits.at(-1)).toMatchObject({ lagging: [{ id: 4, behindSlots: 20 }] });
  w.shouldDeliver = () => true;
  w.wait(3_000);
  expect(w.outcome(call)).toMatchObject({ kind: 'changed' });
});

test('whoever forces a change does not wait for newcomers', () => {
  const w = led();
  w.shouldDeliver = ({ message, to }) => to !== 4 || message.kind !== 'learn-reply';
  for (let i = 0; i < 20; i += 1) w.propose(1, `${i}`);
  w.wait(1_000);
  w.change(1, { add: [memberAddressOf(4)] }, { isForced: true });
  w.wait(1_000);
  expect(w.checker.newestConfiguration.number).toBe(2);
});

test('a forced change names the store that a newcomer has now', () => {
  // 4 has been here, is gone, and comes back with nothing.
  const w = led();
  w.crash(4);
  const call = w.change(1, { add: [memberAddressOf(4)] }, { isForced: true });
  w.wait(500);
  expect(w.checker.newestConfiguration.number).toBe(1);
  w.wipe(4, 1);
  w.until('it is made', () => w.outcome(call) !== undefined);
  expect(w.node(4).view.isVoter).toBe(true);
});

test('a change waits until a quorum has what came before the last one', () => {
  // 5 and 6 vote and have learned nothing: only those who have gone could help them (R5).
  const w = led();
  w.shouldDeliver = ({ message, to }) => to < 5 || message.kind !== 'learn-reply';
  w.join(6, 1);
  w.propose(1, 'a');
  w.wait(1_200);
  const edit = { remove: [1, 2, 3], add: [4, 5, 6].map(memberAddressOf) };
  w.change(1, edit, { isForced: true });
  w.until(
    'they are there',
    () => w.checker.newestConfiguration.number === 2 && w.leader !== undefined,
  );
  // The only one who could release another stop.
  w.until('4 leads', () => {
    if (w.leader !== 4) w.step(4, { kind: 'campaign' });
    return w.leader === 4;
  });
  w.change(4, { cookie: 'x' }, { isForced: true });
  w.wait(2_000);
  expect(w.checker.newestConfiguration.number).toBe(2);
  w.shouldDeliver = () => true;
  w.until('it is made', () => w.checker.newestConfiguration.number === 3);
});
