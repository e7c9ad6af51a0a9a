/** Membership changes and transfers work when they are repeated, and when a member missed them. */
import type { Members } from '@rsl/node/internal';
import { describe, expect, test } from 'vitest';
import { dataDir } from '../../../src/nodes/data-directory.ts';
import {
  addressesOf,
  type OperatedGroup,
  three,
  withGroup,
} from '../../procedures/operated-group.ts';

type Change = (members: Members) => ReturnType<Members['change']>;

const change = (group: OperatedGroup, id: number, call: Change) =>
  group.on(id, ({ members }) => call(members));

/** Makes a change on node 1, and repeats it on node 2, which must change nothing. */
async function changeTwice(group: OperatedGroup, call: Change): Promise<void> {
  const { configuration } = await change(group, 1, call);
  expect(await change(group, 2, call)).toMatchObject({ configuration });
}

const removeThree: Change = (members) => members.remove(3);
const addThree: Change = (members) => members.add(addressesOf(3));

/** The ways in which a member can miss a procedure. Each returns a function that brings it back. */
const absences = {
  down(group: OperatedGroup, id: number) {
    group.kill(id);
    return () => group.start(id);
  },
  'cut off'(group: OperatedGroup, id: number) {
    group.cutOff(id);
    return async () => group.heal();
  },
};

describe.each(Object.entries(absences))('a member that is %s', (_, leave) => {
  test.each(['log', 'snapshot'])('is removed and added twice, and learns from a %s', (source) =>
    withGroup(async (group) => {
      for (const role of ['observer', 'voter'] as const) {
        const comeBack = leave(group, 3);
        await changeTwice(group, removeThree);
        if (source === 'snapshot') await group.truncate([1, 2]);
        await comeBack();
        await group.pass(1_000);
        await changeTwice(group, (members) => members.add(addressesOf(3), { role }));
        await group.expectMembers(three, role === 'observer' ? [3] : []);
      }
      expect(group.retired).toEqual([]);
      group.kill(2);
      await group.expectServing([3, 1]);
    }),
  );

  test('is added again after many changes, by a call that began before it returned', () =>
    withGroup(async (group) => {
      const comeBack = leave(group, 3);
      await change(group, 1, removeThree);
      for (let round = 0; round < 2; round += 1) {
        await change(group, 1, (members) => members.demote(2));
        await change(group, 1, (members) => members.promote(2));
      }
      const adding = group.begin(2, ({ members }) => addThree(members));
      await group.pass(1_000);
      await comeBack();
      await group.finish(adding);
      await group.expectMembers(three);
      expect(group.retired).toEqual([]);
    }));

  test('catches up with additions, renewals, role changes and transfers that it missed', () =>
    withGroup(
      async (group) => {
        await group.start(4);
        await group.start(5);
        const comeBack = leave(group, 3);
        await group.pass(3_000);
        await changeTwice(group, (members) => members.add(addressesOf(4, 5)));
        for (const leader of [2, 1]) {
          group.wipe(4);
          await group.start(4);
          await changeTwice(group, (members) => members.renew(4));
          await changeTwice(group, (members) => members.demote(5));
          await changeTwice(group, (members) => members.promote(5));
          for (const caller of [1, 2, 4])
            expect(await group.on(caller, (node) => node.transferLeadership(leader))).toBe(leader);
        }
        await group.truncate([1, 2, 4, 5]);
        await comeBack();
        await group.expectMembers([1, 2, 3, 4, 5]);
      },
      { renewsLostStores: false },
    ));

  test('cannot be made the leader until it returns', () =>
    withGroup(async (group) => {
      const transfer = (caller: number) => group.on(caller, (node) => node.transferLeadership(3));
      for (let round = 0; round < 2; round += 1) {
        const comeBack = leave(group, 3);
        await group.pass(2_000);
        await expect(transfer(2)).rejects.toMatchObject({ reason: 'disconnected' });
        await group.expectServing([1, 2]);
        await comeBack();
        await group.expectServing([3]);
        expect([await transfer(3), await transfer(2)]).toEqual([3, 3]);
        await group.on(3, (node) => node.transferLeadership(1));
      }
    }));
});

test('a node that starts after its removal waits to be added, also after a restart', () =>
  withGroup(async (group) => {
    group.kill(3);
    await change(group, 1, removeThree);
    for (let starts = 0; starts < 2; starts += 1) {
      group.kill(3);
      await group.start(3);
      await group.pass(6_000);
      const { alarms } = await group.on(3, (node) => node.status());
      expect(alarms).toMatchObject([{ kind: 'not-admitted' }]);
    }
    await change(group, 1, addThree);
    await group.expectMembers(three);
    expect(group.retired).toEqual([]);
  }));

test('a running member can be added right after its removal, and retires after the last one', () =>
  withGroup(async (group) => {
    for (const [id, caller] of [
      [3, 3],
      [3, 2],
      [1, 2],
    ] as const) {
      await change(group, caller, (members) => members.remove(id));
      await change(group, caller, (members) => members.remove(id));
      await change(group, 2, (members) => members.add(addressesOf(id)));
    }
    await group.expectMembers(three);
    expect(group.retired).toEqual([]);
    await change(group, 1, removeThree);
    await group.expectMembers([1, 2]);
    expect(group.retired).toEqual([3]);
  }));

test('an addition waits for a retired node to be started again, and says so', () =>
  withGroup(async (group) => {
    await change(group, 1, removeThree);
    await group.pass(3_000);
    await expect(
      change(group, 1, (members) => members.add(addressesOf(3), { timeoutMs: 1_000 })),
    ).rejects.toThrow('3 was removed; if it stops, start it again');
    const adding = group.begin(1, ({ members }) => addThree(members));
    await group.pass(5_000);
    expect((await group.on(3, (node) => node.status())).reason?.code).toBe('RSL_RETIRED');
    group.kill(3);
    await group.start(3);
    await group.finish(adding);
    await group.expectMembers(three);
  }));

test('a removed node is not mistaken for its successor with the same ID', () =>
  withGroup(async (group) => {
    await change(group, 1, removeThree);
    const elsewhere = { 3: addressesOf(4)[4] as string };
    await expect(
      change(group, 1, (members) => members.add(elsewhere, { timeoutMs: 4_000 })),
    ).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
    expect(group.retired).toEqual([3]);
  }));

test.each(['voter', 'observer'] as const)('a restarted removed node is not the new %s', (role) =>
  withGroup(async (group) => {
    group.kill(3);
    await change(group, 1, removeThree);
    if (role === 'observer') await change(group, 1, (members) => members.change({ cookie: 'x' }));
    await group.start(3);
    const elsewhere = { 3: addressesOf(4)[4] as string };
    await expect(
      change(group, 1, (members) => members.add(elsewhere, { role, timeoutMs: 4_000 })),
    ).rejects.toThrow('3 was removed at another address');
  }),
);

test('a member that returns with data from before it was added again gets a new store', () =>
  withGroup(async (group) => {
    group.kill(3);
    await change(group, 1, removeThree);
    const { disk } = group.host(3);
    const oldData = disk.takeImage(dataDir);
    await group.start(3);
    await change(group, 1, addThree);
    await group.expectMembers(three);
    const { store } = await group.on(3, (node) => node.status());
    group.kill(3);
    disk.restoreImage(dataDir, oldData, 'revert');
    await group.start(3);
    await group.pass(3_000);
    expect((await group.on(3, (node) => node.status())).reason?.code).toBe('RSL_STORE_ROLLBACK');
    group.kill(3);
    await group.start(3);
    await group.expectMembers(three);
    expect((await group.on(3, (node) => node.status())).store).not.toBe(store);
  }));

test('a replacement can be repeated later, and a client that missed it finds the group', () =>
  withGroup(async (group) => {
    const add = group.connect(9);
    expect(await add()).toBe((group.total += 1));
    group.cutOff(9);
    group.kill(3);
    await group.start(4);
    const replace: Change = (members) => members.change({ remove: 3, add: addressesOf(4) });
    await changeTwice(group, replace);
    await group.on(1, (node) => node.transferLeadership(4));
    await changeTwice(group, (members) => members.demote(2));
    expect(await change(group, 4, replace)).toMatchObject({ configuration: 3 });
    group.heal();
    expect(await add()).toBe((group.total += 1));
    await group.expectMembers([1, 2, 4], [2]);
  }));

test('a repeated removal also waits for the members that need the removed one', () =>
  withGroup(async (group) => {
    await group.start(4);
    await change(group, 1, (members) => members.add(addressesOf(4)));
    group.kill(4);
    await group.expectServing(three);
    const remove: Change = (members) => members.remove(3, { timeoutMs: 2_000 });
    for (const caller of [1, 2])
      expect(await change(group, caller, remove)).toEqual({ configuration: 3, waitingFor: [4] });
    await group.start(4);
    expect(await change(group, 1, removeThree)).toEqual({ configuration: 3, waitingFor: [] });
  }));

test('renewing a member that was renewed automatically changes nothing', () =>
  withGroup(async (group) => {
    for (const configuration of [2, 3]) {
      group.wipe(3);
      await group.start(3);
      await group.expectMembers(three);
      for (const caller of three) {
        const result = await change(group, caller, (members) => members.renew(3));
        expect(result).toMatchObject({ configuration });
      }
    }
  }));

test('a renewal waits for a member whose host has only just lost power', () =>
  withGroup(
    async (group) => {
      group.host(3).losePower();
      group.wipe(3);
      const renewing = group.begin(1, ({ members }) => members.renew(3));
      await group.pass(500);
      await group.start(3);
      expect(await group.finish(renewing)).toMatchObject({ configuration: 2 });
      await group.expectMembers(three);
    },
    { renewsLostStores: false },
  ));

test.each<[string, Change]>([
  ['renewal', (members) => members.renew(3)],
  ['replacement', (members) => members.change({ remove: 3, add: addressesOf(3) })],
])('a needless %s ends when the member returns with its data', (_, call) =>
  withGroup(async (group) => {
    group.kill(3);
    await group.pass(1_000);
    const renewing = group.begin(2, ({ members }) => call(members));
    await group.pass(1_000);
    await group.start(3);
    expect(await group.finish(renewing)).toMatchObject({ configuration: 1 });
    await changeTwice(group, (members) => members.demote(2));
  }),
);

test('a cookie is stored, alone or with another change, and only once', () =>
  withGroup(async (group) => {
    for (const edit of [{ cookie: 'x' }, { cookie: 'y', demote: 3 }, { cookie: '' }]) {
      await changeTwice(group, (members) => members.change(edit));
      expect(await group.on(2, ({ members }) => members.configChange.group?.cookie)).toBe(
        edit.cookie,
      );
    }
  }));

test('a retry with `force` is forced', () =>
  withGroup(async (group) => {
    await group.start(4);
    await change(group, 1, (members) => members.add(addressesOf(4), { role: 'observer' }));
    group.kill(4);
    await group.pass(2_000);
    const promote = (force: boolean) =>
      change(group, 1, (members) => members.promote(4, { force, timeoutMs: 1_000 }));
    await expect(promote(false)).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
    expect(await promote(true)).toMatchObject({ configuration: 3 });
  }));
