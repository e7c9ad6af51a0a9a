// The stories of the package, on whole replicas.
import { afterEach, expect, test } from 'vitest';
import { clock, Group, memberAt, until } from './group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const timeoutMs = 10_000;

test('a newcomer that nobody has told anything is found, learns, and votes', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  await group.proposeCommands(1, 20);
  await group.start(4);
  const changed = await group.layer(2).change({ add: [memberAt(4)] }, { timeoutMs });
  expect(changed.waitingFor).toEqual([]);
  expect(changed.membership.number).toBe(2);
  expect(changed.membership.members.map(({ id }) => id)).toEqual([1, 2, 3, 4]);
  await group.proposeCommands(4, 5);
  await group.waitForConvergence([1, 2, 3, 4]);
  // Three of four decide, and it is one of them.
  const leader = await group.leader([1, 2, 3, 4]);
  const other = [1, 2, 3].find((id) => id !== leader) as number;
  await group.stop(other);
  await group.proposeCommands(4, 5);
});

test('the leader can go: another goes on, and what was removed ends by itself', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  const leader = await group.leader([1, 2, 3]);
  const left = [1, 2, 3].filter((id) => id !== leader);
  await group.layer(leader).change({ remove: [leader] }, { timeoutMs });
  await until('it has ended', () => group.replica(leader).status().state === 'stopped');
  expect(group.replica(leader).status().reason?.code).toBe('RSL_RETIRED');
  await group.leader(left);
  await group.proposeCommands(left[0] as number, 5);
  await group.waitForConvergence(left);
});

test('a dead member is replaced in one change', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  await group.proposeCommands(1, 5);
  await group.stop(3);
  await group.start(4);
  await group.layer(1).change({ remove: [3], add: [memberAt(4)] }, { timeoutMs });
  await group.proposeCommands(4, 5);
  await group.waitForConvergence([1, 2, 4]);
});

test('a set of others takes over from all', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  await group.proposeCommands(1, 10);
  await Promise.all([4, 5, 6].map((id) => group.start(id)));
  const add = [4, 5, 6].map(memberAt);
  await group.layer(1).change({ remove: [1, 2, 3], add }, { timeoutMs });
  await group.leader([4, 5, 6]);
  await group.proposeCommands(5, 10);
  await group.waitForConvergence([4, 5, 6]);
  await until('the old ones have ended', () =>
    [1, 2, 3].every((id) => group.replica(id).status().reason?.code === 'RSL_RETIRED'),
  );
});

test('who was away while all others were replaced can be added again', async () => {
  // Nobody is left who could say what its store promised last: it must not wait for them for ever.
  group = await new Group().bootstrap([1, 2, 3]);
  await group.proposeCommands(1, 5);
  await group.stop(3);
  await Promise.all([4, 5].map((id) => group.start(id)));
  await group.layer(1).change({ remove: [3], add: [memberAt(4)] }, { timeoutMs });
  await group.layer(1).change({ remove: [1], add: [memberAt(5)] }, { timeoutMs });
  await group.layer(4).change({ remove: [2] }, { timeoutMs });
  await until('both have ended', () =>
    [1, 2].every((id) => group.replica(id).status().state === 'stopped'),
  );
  await group.start(3);
  await group.layer(4).change({ add: [memberAt(3)] }, { timeoutMs });
  await group.proposeCommands(3, 5);
  await group.waitForConvergence([3, 4, 5]);
});

test('a member that lost its store takes its own place, if the group is told so', async () => {
  group = await new Group({ change: { renewsLostStores: true } }).bootstrap([1, 2, 3]);
  await group.proposeCommands(1, 5);
  const { store } = group.replica(3).status();
  await group.stop(3);
  group.disks.delete(3);
  await group.start(3);
  await until('its new store is a member', () => {
    const { members, store: now } = group.replica(3).status();
    return now !== store && members.some((member) => member.store === now);
  });
  await group.leader([1, 2, 3]);
  await group.stop(2);
  await group.proposeCommands(1, 5);
  await group.waitForConvergence([1, 3]);
});

test('what cannot be is refused by the name of its rule', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  const refused = async (edit: Parameters<ReturnType<Group['layer']>['change']>[0]) =>
    group
      .layer(2)
      .change(edit, { timeoutMs })
      .then(
        () => 'done',
        (error: { readonly rule?: string }) => error.rule,
      );
  expect(await refused({ remove: [4] })).toBe('known-member');
  expect(await refused({ add: [memberAt(1)] })).toBe('new-id');
  expect(await refused({ demote: [1, 2, 3] })).toBe('has-voter');
  expect(await refused({})).toBe('is-change');
  expect(group.replica(1).status().configuration).toBe(1);
  expect((await group.layer(2).change({ cookie: 'blue' }, { timeoutMs })).membership).toMatchObject(
    {
      number: 2,
      cookie: 'blue',
    },
  );
});

test('one that was removed and is added again is a member, ended or not', async () => {
  // It may be about to end: then nobody counts on it before it has started again. If it is named
  // all the same, it stays.
  group = await new Group({ change: { lingerMs: 200 } }).bootstrap([1, 2, 3]);
  const leader = await group.leader([1, 2, 3]);
  const other = leader === 3 ? 2 : 3;
  await group.layer(leader).change({ remove: [other] }, { timeoutMs });
  let isBack = false;
  const back = group.layer(leader).change({ add: [memberAt(other)] }, { timeoutMs });
  void back.then(() => (isBack = true));
  await until('it is back, or has ended', () => {
    return isBack || group.replica(other).status().state === 'stopped';
  });
  if (!isBack) {
    await group.stop(other);
    await group.start(other);
  }
  expect((await back).membership.number).toBe(3);
  const endsMs = clock.nowMs() + 400;
  while (clock.nowMs() < endsMs) await group.proposeCommands(other, 1);
  expect(group.replica(other).status().state).not.toBe('stopped');
  await group.waitForConvergence([1, 2, 3]);
});

test('a newcomer is seen on every member, also while nothing happens', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  await group.proposeCommands(1, 3);
  await group.start(4, [1, 2, 3]);
  await until('all see it', () =>
    [1, 2, 3].every((id) => group.layer(id).group?.members.some((member) => member.id === 4)),
  );
  expect(group.layer(1).group?.members.find(({ id }) => id === 4)?.role).toBe('non-member');
});

test('a replica that starts again is not given the answer of its last start', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  const leader = await group.leader([1, 2, 3]);
  const [asked, other] = [1, 2, 3].filter((id) => id !== leader) as [number, number];
  await group.stop(other);
  const refused = group.layer(asked).change({ remove: [asked] }, { timeoutMs });
  await expect(refused).rejects.toMatchObject({ rule: 'quorum-is-up' });
  await group.start(other);
  await group.stop(asked);
  await group.start(asked);
  await group.leader([1, 2, 3]);
  const changed = await group.layer(asked).change({ cookie: 'x' }, { timeoutMs });
  expect(changed.membership.cookie).toBe('x');
});

test('a change may be asked for right after a start, or a bootstrap', async () => {
  group = new Group();
  await (await group.start(1)).bootstrap([memberAt(1)]);
  const first = await group.layer(1).change({ cookie: 'bootstrapped' }, { timeoutMs });
  await group.stop(1);
  await group.start(1);
  const second = await group.layer(1).change({ cookie: 'started' }, { timeoutMs });
  expect([first, second].map(({ membership }) => membership.cookie)).toEqual([
    'bootstrapped',
    'started',
  ]);
});

test('a change that waits for the group ends with its time, or with the replica', async () => {
  group = new Group();
  await group.start(1);
  const refused = group.layer(1).change({ cookie: 'x' }, { timeoutMs });
  await expect(refused).rejects.toThrow('in no group yet');
  await group.stop(1);

  await group.bootstrap([1, 2, 3]);
  expect(group.replica(1).status().configuration).toBe(1);
  for (const id of [1, 2, 3]) await group.stop(id);
  await group.start(1);
  const unfinished = { code: 'RSL_CHANGE_UNFINISHED' };
  const late = group.layer(1).change({ cookie: 'x' }, { timeoutMs: 100 });
  await expect(late).rejects.toMatchObject(unfinished);
  const closed = group.layer(1).change({ cookie: 'x' }, { timeoutMs });
  await Promise.all([expect(closed).rejects.toMatchObject(unfinished), group.stop(1)]);
});

test('members move to other addresses, and who stays is not started again', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  const move = [2, 3].map((id) => ({ id, addresses: { memory: `elsewhere:${id}` } }));
  await group.layer(1).change({ move }, { timeoutMs });
  for (const { addresses, id } of move) {
    await group.stop(id);
    group.addresses.set(id, addresses.memory);
    await group.start(id);
    await group.leader([1, 2, 3]);
  }
  // Neither can be reached where it was, and they are the only quorum left.
  await group.stop(1);
  await group.leader([2, 3]);
  await group.proposeCommands(2, 5);
  await group.waitForConvergence([2, 3]);
});

test('an observer executes and reads at a slot, and counts only while it is promoted', async () => {
  group = await new Group().bootstrap([1, 2]);
  await group.start(3);
  await group.layer(1).change({ add: [{ ...memberAt(3), role: 'observer' }] }, { timeoutMs });
  await group.proposeCommands(1, 5);
  const slot = group.replica(1).executedThrough;
  await group.replica(3).barrier({ atLeast: slot });
  expect(group.digest(3)).toBe(group.digest(1));

  await group.stop(2);
  const alone = group.replica(1).propose(Uint8Array.of(1), { timeoutMs: 1_000 });
  await expect(alone).rejects.toThrow();
  await group.start(2);
  await group.layer(1).change({ promote: [3] }, { timeoutMs });
  await group.stop(2);
  await group.leader([1, 3]);
  await group.proposeCommands(1, 5);

  await group.start(2);
  await group.layer(1).change({ demote: [3] }, { timeoutMs });
  await group.stop(2);
  await expect(group.replica(1).propose(Uint8Array.of(2), { timeoutMs: 1_000 })).rejects.toThrow();
});

test('every replica knows the members, the cookie, who is behind and who is silent', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  const events: number[] = [];
  group.replica(2).on('configuration', ({ membership }) => void events.push(membership.number));
  const { membership } = await group.layer(1).change({ cookie: 'blue' }, { timeoutMs });
  const { firstSlot } = membership;
  await until('all know it', () => [1, 2, 3].every((id) => group.layer(id).group?.number === 2));
  for (const id of [1, 2, 3]) {
    expect(group.layer(id).group).toMatchObject({ cookie: 'blue', firstSlot, change: undefined });
  }
  expect(events).toEqual([2]);

  await group.stop(3);
  await group.leader([1, 2]);
  await group.proposeCommands(1, 5);
  const through = group.replica(1).executedThrough;
  const seen = (id: number, by: number) => group.layer(by).group?.members[id - 1];
  await until('they have heard of each other', () =>
    [seen(1, 2), seen(2, 1)].every((one) => (one?.through ?? 0) >= through),
  );
  for (const by of [1, 2]) {
    expect(seen(3, by)?.through).toBeLessThan(through);
    await until('3 has long been silent', () => (seen(3, by)?.silentMs ?? 0) > 1_500);
  }
});

test('every replica knows of a change that waits, and of its end; another is refused', async () => {
  group = await new Group().bootstrap([1, 2, 3]);
  const changeAt = (id: number) => group.layer(id).group?.change;
  const lagging = [{ id: 4, behindSlots: undefined }];
  let progress: unknown;
  const onProgress = (of: unknown): void => void (progress = of);
  const late = group.layer(2).change({ add: [memberAt(4)] }, { timeoutMs: 6_000, onProgress });
  const ended = expect(late).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
  await until('all know of it', () => [1, 2, 3].every((id) => changeAt(id)?.lagging.length === 1));
  for (const id of [1, 2, 3]) expect(changeAt(id)).toEqual({ members: [1, 2, 3, 4], lagging });
  const another = group.layer(3).change({ cookie: 'x' }, { timeoutMs });
  await expect(another).rejects.toMatchObject({ rule: 'one-at-a-time' });
  await ended;
  expect(progress).toEqual(lagging);
  // Nothing is decided meanwhile: nobody has another reason to look again.
  await until('all know that it is over', () => [1, 2, 3].every((id) => !changeAt(id)));
  expect(group.replica(1).status().configuration).toBe(1);
});
