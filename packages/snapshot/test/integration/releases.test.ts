/** Tests members that lack a release of the machine's code. */
import { ReleaseMonitor } from '@rsl/core/src/engine/members/release-monitor.ts';
import { until, wait } from '@rsl/fixtures/core/cluster.ts';
import { DeployedGroup } from '@rsl/fixtures/node/deployed-group.ts';
import { defineMachine } from '@rsl/machine';
import { expect, onTestFinished, test, vi } from 'vitest';

const charging = (fee: number, migrate = {}) =>
  defineMachine({
    state: () => ({ total: 0 }),
    commands: { charge: (state) => (state.total += fee) },
    migrate,
  });
const releases = {
  a: charging(1),
  b: charging(10),
  c: charging(100),
  broken: charging(1_000, { 2: () => JSON.parse('') }),
};
type Name = keyof typeof releases;
type Group = DeployedGroup<Name>;

const createGroup = (): Promise<Group> => new DeployedGroup(releases).create('a');
const charge = (group: Group, id: number) => group.member(id).commands['charge']?.();
const untilMissing = (group: Group, id: number, release: Name): Promise<void> =>
  until(`member ${id} to lack ${release}`, () => group.status(id).release?.missing === release);

/** Leaves members 1 and 2 with `release`, and member 3 stopped. */
async function deployWithoutThird(group: Group, release: Name): Promise<void> {
  await group.stop(3);
  for (const id of [1, 2]) await group.restart(id, release);
  await until('the switch', () => [1, 2].every((id) => !group.status(id).release?.next));
}

test('a member that lacks the release votes for any number of slots, and can restart', async () => {
  const group = await createGroup();
  await deployWithoutThird(group, 'b');
  await group.start(3, 'a');
  await untilMissing(group, 3, 'b');
  await group.stop(2);
  const slots = 4 * group.member(3).replica.limits.voteAheadSlotsMax;
  for (let i = 0; i < slots; i += 1) await charge(group, 1);
  await group.restart(3, 'a');
  await untilMissing(group, 3, 'b');
  await charge(group, 1);
  await group.restart(1, 'b');
  await charge(group, 1);
  await group.restart(3, 'b');
  expect(await charge(group, 3)).toBe(10 * (slots + 3));
});

test('canStop is false only for the last member that has the release', async () => {
  const group = new DeployedGroup(releases);
  const names = ['a', 'b', 'c'] as const;
  for (const [i, name] of names.entries()) await group.start(i + 1, name);
  const members = group.ids.map((id) => ({ id, addresses: { memory: `m${id}` } }));
  await group.member(1).replica.createGroup(members);
  const lacking = () => group.ids.filter((id) => group.status(id).release?.missing !== undefined);
  await until('the first switch', () => lacking().length === 2);
  const leader = group.status(1).leader as number;
  const stoppable = () =>
    group.status(leader).health.members.flatMap(({ canStop, id }) => (canStop ? id : []));
  await wait(2_000);
  expect(stoppable()).toEqual(lacking());
  await group.restart(lacking()[0] as number, names[leader - 1] as Name);
  await until('a second member that can lead', () => stoppable().length === 3);
});

test('a member that slept through a failed switch catches up without its code', async () => {
  const group = await createGroup();
  await deployWithoutThird(group, 'broken');
  await charge(group, 1);
  await group.start(3, 'a');
  await until('the snapshot', () => group.status(3).release?.failed === 'broken');
  await group.untilActive('a');
  expect(await charge(group, 3)).toBe(2);
});

test('a member leads although a lagging one reports an earlier release that it lacks', async () => {
  const group = await createGroup();
  await deployWithoutThird(group, 'b');
  await group.start(3, 'c');
  await group.stop(2);
  await group.restart(1, 'c');
  await group.untilActive('c');
  await group.stop(1, 3);
  await group.start(2, 'b');
  await group.start(3, 'c');
  expect(await charge(group, 3)).toBe(100);
});

test('a new disk fetches no snapshot whose release it lacks', async () => {
  const group = await createGroup();
  await group.deploy('b');
  await group.untilActive('b');
  await charge(group, 1);
  await group.loseDisk(3);
  await group.start(3, 'c');
  await wait(3_000);
  await group.restart(3, 'c');
  await untilMissing(group, 3, 'b');
  for (const id of [1, 2]) {
    await group.restart(id, 'c');
    await wait(1_000);
  }
  await group.untilActive('c');
  expect(await charge(group, 3)).toBe(110);
});

test('a snapshot that arrives before the news of its release is not reported as bad', async () => {
  const group = await createGroup();
  await group.deploy('b');
  await group.untilActive('b');
  await charge(group, 1);
  await group.loseDisk(3);
  const replies = vi.spyOn(ReleaseMonitor.prototype, 'onMemberReply').mockReturnValue();
  onTestFinished(() => replies.mockRestore());
  await group.start(3, 'c');
  await until('the log to be refused', () => group.status(3).release?.missing !== undefined);
  replies.mockRestore();
  expect(group.errors).toEqual([]);
  await group.deploy('c');
  await group.untilActive('c');
  expect(await charge(group, 3)).toBe(110);
});

test.each(['renewed', 'replaced'])(
  'a member that lacks the release keeps voting after another is %s',
  async (change) => {
    const group = await createGroup();
    await deployWithoutThird(group, 'b');
    await group.start(3, 'c');
    await untilMissing(group, 3, 'b');
    await group.loseDisk(2);
    const id = change === 'renewed' ? 2 : 4;
    await group.start(id, 'b');
    const add = [{ id, role: 'voter', addresses: { memory: `m${id}` } } as const];
    if (id === 4) await group.member(1).changes.change({ remove: [2], add }, { timeoutMs: 5_000 });
    await until('the next configuration', () => group.status(3).configuration === 2);
    await group.stop(1);
    expect(await charge(group, id)).toBe(10);
    await group.restart(3, 'c');
    expect(await charge(group, id)).toBe(20);
    await group.restart(id, 'c');
    await group.untilActive('c');
    expect(await charge(group, 3)).toBe(120);
  },
);

test('a member that lacks the release follows the changes that it has missed', async () => {
  const group = await createGroup();
  await deployWithoutThird(group, 'b');
  await group.start(4, 'b');
  const add = [{ id: 4, role: 'voter', addresses: { memory: 'm4' } } as const];
  for (const edit of [{ add }, { remove: [2] }])
    await group.member(1).changes.change(edit, { timeoutMs: 1_000 });
  await group.stop(2);
  await wait(1_000); // The members have now reported their progress.
  await group.start(3, 'c');
  await until('the last configuration', () => group.status(3).configuration === 3);
  await group.stop(1);
  expect(await charge(group, 4)).toBe(10);
});

test('a member that lacks the release learns that it was removed', async () => {
  const group = await createGroup();
  await deployWithoutThird(group, 'b');
  await group.start(3, 'c');
  await untilMissing(group, 3, 'b');
  await group.member(1).changes.change({ remove: [3] });
  await until('the next configuration', () => group.status(3).configuration === 2);
  expect(group.status(3).members.map(({ id }) => id)).toEqual([1, 2]);
});

test('fetchNow stores no snapshot that the next start could not load', async () => {
  const group = await createGroup();
  await deployWithoutThird(group, 'b');
  await group.start(3, 'c');
  await untilMissing(group, 3, 'b');
  await group.member(1).snapshots.saveNow();
  expect(await group.member(3).snapshots.fetchNow()).toBeUndefined();
});

test('a rollback from a failed release does not need its copy', async () => {
  const group = await createGroup();
  await group.deploy('broken');
  await until('the failure', () => group.status(1).release?.failed === 'broken');
  await wait(1_000);
  await group.stop(1, 2, 3);
  for (const id of group.ids) {
    group.disks.get(id)?.copies.delete('broken'); // As if a package that it imports were gone.
    await group.start(id, 'a');
  }
  expect(await charge(group, 1)).toBe(1);
});
