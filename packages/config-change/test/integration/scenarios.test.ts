/** Tests membership changes on complete replicas. */
import { afterEach, expect, test } from 'vitest';
import { clock, Group, memberAt, until } from '../group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const timeoutMs = 10_000;

test('an added replica with no configured peers is contacted, catches up, and votes', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  await group.proposeCommands(1, 20);
  await group.start(4);
  const changed = await group.configChangeOf(2).change({ add: [memberAt(4)] }, { timeoutMs });
  expect(changed.waitingFor).toEqual([]);
  expect(changed.membership.number).toBe(2);
  expect(changed.membership.members.map(({ id }) => id)).toEqual([1, 2, 3, 4]);
  await group.proposeCommands(4, 5);
  await group.waitForConvergence([1, 2, 3, 4]);
  // With one member stopped, a quorum of three must include the new member.
  const leader = await group.leader([1, 2, 3, 4]);
  const other = [1, 2, 3].find((id) => id !== leader) as number;
  await group.stop(other);
  await group.proposeCommands(4, 5);
});

test('a removed leader stops itself, and another member takes over', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  const leader = await group.leader([1, 2, 3]);
  const remaining = [1, 2, 3].filter((id) => id !== leader);
  await group.configChangeOf(leader).change({ remove: [leader] }, { timeoutMs });
  await until('the old leader stops', () => group.replica(leader).status().state === 'stopped');
  expect(group.replica(leader).status().reason?.code).toBe('RSL_RETIRED');
  await group.leader(remaining);
  await group.proposeCommands(remaining[0] as number, 5);
  await group.waitForConvergence(remaining);
});

test('a dead member is replaced in one change', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  await group.proposeCommands(1, 5);
  await group.stop(3);
  await group.start(4);
  await group.configChangeOf(1).change({ remove: [3], add: [memberAt(4)] }, { timeoutMs });
  await group.proposeCommands(4, 5);
  await group.waitForConvergence([1, 2, 4]);
});

test('all members are replaced in one change', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  await group.proposeCommands(1, 10);
  await Promise.all([4, 5, 6].map((id) => group.start(id)));
  const add = [4, 5, 6].map(memberAt);
  await group.configChangeOf(1).change({ remove: [1, 2, 3], add }, { timeoutMs });
  await group.leader([4, 5, 6]);
  await group.proposeCommands(5, 10);
  await group.waitForConvergence([4, 5, 6]);
  await until('the removed members stop', () =>
    [1, 2, 3].every((id) => group.replica(id).status().reason?.code === 'RSL_RETIRED'),
  );
});

test('a replica that was down while all its peers were replaced can be added again', async () => {
  // The members that knew its store's latest version are gone, so it must not wait for them.
  group = await new Group().createGroup([1, 2, 3]);
  await group.proposeCommands(1, 5);
  await group.stop(3);
  await Promise.all([4, 5].map((id) => group.start(id)));
  await group.configChangeOf(1).change({ remove: [3], add: [memberAt(4)] }, { timeoutMs });
  await group.configChangeOf(1).change({ remove: [1], add: [memberAt(5)] }, { timeoutMs });
  await group.configChangeOf(4).change({ remove: [2] }, { timeoutMs });
  await until('both removed members stop', () =>
    [1, 2].every((id) => group.replica(id).status().state === 'stopped'),
  );
  await group.start(3, [4, 5]);
  await group.configChangeOf(4).change({ add: [memberAt(3)] }, { timeoutMs });
  await group.proposeCommands(3, 5);
  await group.waitForConvergence([3, 4, 5]);
});

test('with renewsLostStores, a member that lost its store rejoins automatically', async () => {
  group = await new Group({ change: { renewsLostStores: true } }).createGroup([1, 2, 3]);
  await group.proposeCommands(1, 5);
  const { store } = group.replica(3).status();
  await group.stop(3);
  group.disks.delete(3);
  await group.start(3);
  await until('the new store is a member', () => {
    const { members, store: currentStore } = group.replica(3).status();
    return currentStore !== store && members.some((member) => member.store === currentStore);
  });
  await group.leader([1, 2, 3]);
  await group.stop(2);
  await group.proposeCommands(1, 5);
  await group.waitForConvergence([1, 3]);
});

test('an illegal change is refused with the name of the rule that it violates', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  const violatedRule = async (edit: Parameters<ReturnType<Group['configChangeOf']>['change']>[0]) =>
    group
      .configChangeOf(2)
      .change(edit, { timeoutMs })
      .then(
        () => 'done',
        (error: { readonly rule?: string }) => error.rule,
      );
  expect(await violatedRule({ remove: [4] })).toBe('known-member');
  expect(await violatedRule({ add: [memberAt(1)] })).toBe('new-id');
  expect(await violatedRule({ demote: [1, 2, 3] })).toBe('has-voter');
  expect(await violatedRule({ promote: [1] })).toBe('is-change');
  expect(group.replica(1).status().configuration).toBe(1);
  expect(
    (await group.configChangeOf(2).change({ cookie: 'blue' }, { timeoutMs })).membership,
  ).toMatchObject({
    number: 2,
    cookie: 'blue',
  });
});

test('a removed replica can be added again, whether or not it has stopped yet', async () => {
  // Once the replica has retired, the leader does not add it until it has restarted. If it is added
  // before that, it must cancel its shutdown.
  group = await new Group({ change: { lingerMs: 200 } }).createGroup([1, 2, 3]);
  const leader = await group.leader([1, 2, 3]);
  const other = leader === 3 ? 2 : 3;
  await group.configChangeOf(leader).change({ remove: [other] }, { timeoutMs });
  let isAdded = false;
  const adding = group.configChangeOf(leader).change({ add: [memberAt(other)] }, { timeoutMs });
  void adding.then(() => (isAdded = true));
  await until('the replica is added again or stops', () => {
    return isAdded || group.replica(other).status().state === 'stopped';
  });
  if (!isAdded) {
    await group.stop(other);
    await group.start(other);
  }
  expect((await adding).membership.number).toBe(3);
  const endMs = clock.nowMs() + 400;
  while (clock.nowMs() < endMs) await group.proposeCommands(other, 1);
  expect(group.replica(other).status().state).not.toBe('stopped');
  await group.waitForConvergence([1, 2, 3]);
});

test('every member reports a joiner that follows an idle group', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  await group.proposeCommands(1, 3);
  await group.start(4, [1, 2, 3]);
  // Replica 5 never starts, so the change stays pending.
  group
    .configChangeOf(1)
    .change({ add: [4, 5].map(memberAt) })
    .catch(() => {});
  await until('all members report replica 4', () =>
    [1, 2, 3].every((id) =>
      group.configChangeOf(id).group?.members.some((member) => member.id === 4),
    ),
  );
  expect(group.configChangeOf(1).group?.members.find(({ id }) => id === 4)?.role).toBe(
    'non-member',
  );
});

test('a restarted replica does not receive a refusal cached for its previous run', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  const leader = await group.leader([1, 2, 3]);
  const [requester, other] = [1, 2, 3].filter((id) => id !== leader) as [number, number];
  await group.stop(other);
  const refused = group.configChangeOf(requester).change({ remove: [requester] }, { timeoutMs });
  await expect(refused).rejects.toMatchObject({ rule: 'quorum-is-up' });
  await group.start(other);
  await group.stop(requester);
  await group.start(requester);
  await group.leader([1, 2, 3]);
  const changed = await group.configChangeOf(requester).change({ cookie: 'x' }, { timeoutMs });
  expect(changed.membership.cookie).toBe('x');
});

test('a change can be requested right after group creation or a restart', async () => {
  group = new Group();
  await (await group.start(1)).createGroup([memberAt(1)]);
  const first = await group.configChangeOf(1).change({ cookie: 'created' }, { timeoutMs });
  await group.stop(1);
  await group.start(1);
  const second = await group.configChangeOf(1).change({ cookie: 'started' }, { timeoutMs });
  expect([first, second].map(({ membership }) => membership.cookie)).toEqual([
    'created',
    'started',
  ]);
});

test('a change fails without a group, on timeout, or when the replica is closed', async () => {
  group = new Group();
  await group.start(1);
  const refused = group.configChangeOf(1).change({ cookie: 'x' }, { timeoutMs });
  await expect(refused).rejects.toThrow('not in a group yet');
  await group.stop(1);

  await group.createGroup([1, 2, 3]);
  expect(group.replica(1).status().configuration).toBe(1);
  for (const id of [1, 2, 3]) await group.stop(id);
  await group.start(1);
  const unfinished = { code: 'RSL_CHANGE_UNFINISHED' };
  const timingOut = group.configChangeOf(1).change({ cookie: 'x' }, { timeoutMs: 100 });
  await expect(timingOut).rejects.toMatchObject(unfinished);
  const closed = group.configChangeOf(1).change({ cookie: 'x' }, { timeoutMs });
  await Promise.all([expect(closed).rejects.toMatchObject(unfinished), group.stop(1)]);
});

test('members move to new addresses without a restart of the other members', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  const move = [2, 3].map((id) => ({ id, addresses: { memory: `elsewhere:${id}` } }));
  await group.configChangeOf(1).change({ move }, { timeoutMs });
  for (const { addresses, id } of move) {
    await group.stop(id);
    group.addresses.set(id, addresses.memory);
    await group.start(id);
    await group.leader([1, 2, 3]);
  }
  // The only remaining quorum consists of the two members that moved.
  await group.stop(1);
  await group.leader([2, 3]);
  await group.proposeCommands(2, 5);
  await group.waitForConvergence([2, 3]);
});

test('an observer executes and serves reads, but votes only while it is promoted', async () => {
  group = await new Group().createGroup([1, 2]);
  await group.start(3);
  await group
    .configChangeOf(1)
    .change({ add: [{ ...memberAt(3), role: 'observer' }] }, { timeoutMs });
  await group.proposeCommands(1, 5);
  const slot = group.replica(1).executedThrough;
  await group.replica(3).barrier({ atLeast: slot });
  expect(group.digest(3)).toBe(group.digest(1));

  await group.stop(2);
  const withoutQuorum = group.replica(1).propose(Uint8Array.of(1), { timeoutMs: 1_000 });
  await expect(withoutQuorum).rejects.toThrow();
  await group.start(2);
  await group.configChangeOf(1).change({ promote: [3] }, { timeoutMs });
  await group.stop(2);
  await group.leader([1, 3]);
  await group.proposeCommands(1, 5);

  await group.start(2);
  await group.configChangeOf(1).change({ demote: [3] }, { timeoutMs });
  await group.stop(2);
  await expect(group.replica(1).propose(Uint8Array.of(2), { timeoutMs: 1_000 })).rejects.toThrow();
});

test('every replica reports the members, the cookie, and each peer’s progress', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  const events: number[] = [];
  group.replica(2).on('configuration', ({ membership }) => void events.push(membership.number));
  const { membership } = await group.configChangeOf(1).change({ cookie: 'blue' }, { timeoutMs });
  const { firstSlot } = membership;
  await until('all report configuration 2', () =>
    [1, 2, 3].every((id) => group.configChangeOf(id).group?.number === 2),
  );
  for (const id of [1, 2, 3]) {
    expect(group.configChangeOf(id).group).toMatchObject({
      cookie: 'blue',
      firstSlot,
      change: undefined,
    });
  }
  expect(events).toEqual([2]);

  await group.stop(3);
  await group.leader([1, 2]);
  await group.proposeCommands(1, 5);
  const through = group.replica(1).executedThrough;
  const statusOf = (id: number, reporter: number) =>
    group.configChangeOf(reporter).group?.members[id - 1];
  await until('1 and 2 report each other’s progress', () =>
    [statusOf(1, 2), statusOf(2, 1)].every((status) => (status?.through ?? 0) >= through),
  );
  for (const reporter of [1, 2]) {
    expect(statusOf(3, reporter)?.through).toBeLessThan(through);
    await until('3 is reported as silent', () => (statusOf(3, reporter)?.silentMs ?? 0) > 1_500);
  }
});

test('every replica reports a pending change until it ends; a second is refused', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  const changeAt = (id: number) => group.configChangeOf(id).group?.change;
  const lagging = [{ id: 4, behindSlots: undefined }];
  let progress: unknown;
  const onProgress = (members: unknown): void => void (progress = members);
  const timingOut = group
    .configChangeOf(2)
    .change({ add: [memberAt(4)] }, { timeoutMs: 6_000, onProgress });
  const rejection = expect(timingOut).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
  await until('all report the change', () =>
    [1, 2, 3].every((id) => changeAt(id)?.lagging.length === 1),
  );
  for (const id of [1, 2, 3]) expect(changeAt(id)).toEqual({ members: [1, 2, 3, 4], lagging });
  const another = group.configChangeOf(3).change({ cookie: 'x' }, { timeoutMs });
  await expect(another).rejects.toMatchObject({ rule: 'one-at-a-time' });
  await rejection;
  expect(progress).toEqual(lagging);
  // No slot is decided here, so the status must be refreshed even though the group is idle.
  await until('no replica reports the change', () => [1, 2, 3].every((id) => !changeAt(id)));
  expect(group.replica(1).status().configuration).toBe(1);
});

test('a removal rejects while the new voters still need the removed member’s data', async () => {
  group = await new Group().createGroup([1, 2, 3]);
  await group.proposeCommands(1, 5);
  const caller = await group.leader([1, 2, 3]);
  const [down, removed] = [1, 2, 3].filter((id) => id !== caller) as [number, number];
  await group.stop(down);
  await group.proposeCommands(caller, 5);
  // Only one of the two remaining voters has the last commands.
  const edit = { remove: [removed] };
  await expect(
    group.configChangeOf(caller).change(edit, { force: true, timeoutMs }),
  ).rejects.toMatchObject({
    code: 'RSL_CHANGE_UNFINISHED',
    message: expect.stringMatching(/took effect, but members \d .* keep them running/),
  });
});
