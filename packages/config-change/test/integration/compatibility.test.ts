/** Tests groups whose replicas differ in their options, limits, versions or releases. */
import { withReleases } from '@rsl/fixtures/core/with-releases.ts';
import { DigestMachine } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { clock, Group, memberAt, type Overrides, until } from '../group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const timeoutMs = 10_000;
const withoutOption = { configChange: undefined };
const atVersion2 = () => ({ stateMachine: Object.assign(new DigestMachine(), { version: 2 }) });
const withRelease = (own: string): Overrides => ({ stateMachine: withReleases(own) });

function createGroup(overrides: Record<number, Overrides> = {}): Promise<Group> {
  group = new Group();
  for (const [id, options] of Object.entries(overrides)) group.overrides.set(Number(id), options);
  return group.createGroup([1, 2, 3]);
}

async function restart(id: number, options: Overrides = {}): Promise<void> {
  await group.stop(id);
  group.overrides.set(id, options);
  await group.start(id);
}

async function expectIncompatible(id: number, problem: string): Promise<void> {
  await until(`replica ${id} stops`, () => group.replica(id).status().state === 'stopped');
  expect(group.replica(id).status().reason).toEqual({
    code: 'RSL_INCOMPATIBLE',
    message: expect.stringContaining(problem),
  });
}

async function expectAdditionRefused(problem: string): Promise<void> {
  await group.start(4);
  await expect(
    group.configChangeOf(1).change({ add: [memberAt(4)] }, { timeoutMs }),
  ).rejects.toMatchObject({
    code: 'RSL_ILLEGAL_CHANGE',
    rule: 'members-compatible',
    message: expect.stringContaining(problem),
  });
  await group.proposeCommands(1, 1);
  expect(group.replica(1).status().configuration).toBe(1);
}

test('refuses to add a replica that lacks the option', async () => {
  await createGroup({ 4: withoutOption });
  await expectAdditionRefused('replica 4 lacks the configChange option');
});

test.each([3, 4])('refuses a change that exceeds the membersMax of replica %i', async (id) => {
  await createGroup({ [id]: { limits: { membersMax: 3 } } });
  // A leader checks its own limit under another rule, so replica 3 must not lead.
  await group.stop(3);
  await group.leader([1, 2]);
  await group.start(3);
  await group.leader([1, 2, 3]);
  await expectAdditionRefused('4 members');
});

test('refuses to add a replica that is too old, and adds it after an upgrade', async () => {
  await createGroup({ 1: atVersion2(), 2: atVersion2(), 3: atVersion2() });
  const hasVersion2 = (id: number) => group.replica(id).status().settings.applicationVersion === 2;
  await group.proposeCommands(1, 1);
  await until('the group runs version 2', () => [1, 2, 3].every(hasVersion2));
  await expectAdditionRefused('replica 4 supports only application version 1');
  await restart(4, atVersion2());
  await group.configChangeOf(1).change({ add: [memberAt(4)] }, { timeoutMs });
  await group.proposeCommands(4, 1);
});

test("refuses a change after which no voter would have the group's release", async () => {
  await createGroup({ 1: withRelease('a'), 2: withRelease('a'), 3: withRelease('a') });
  await group.proposeCommands(1, 1);
  group.overrides.set(4, withRelease('b'));
  await group.start(4);
  const change = { add: [memberAt(4)], remove: [1, 2, 3] };
  await expect(group.configChangeOf(1).change(change, { timeoutMs })).rejects.toMatchObject({
    rule: 'members-compatible',
    message: expect.stringContaining("no voter would have the group's release a"),
  });
  await group.stop(4);
  group.disks.delete(4);
  group.overrides.set(4, withRelease('a'));
  await group.start(4);
  await group.configChangeOf(1).change(change, { timeoutMs });
  await group.proposeCommands(4, 1);
});

test("a replica without the group's release can join only as an observer", async () => {
  await createGroup({ 1: withRelease('a'), 2: withRelease('a'), 3: withRelease('a') });
  await group.proposeCommands(1, 1);
  group.overrides.set(4, withRelease('b'));
  await group.start(4);
  await group
    .configChangeOf(1)
    .change({ add: [{ ...memberAt(4), role: 'observer' }] }, { timeoutMs });
  await until('the alarm', () => group.replica(4).status().release?.missing === 'a');
  await expect(
    group.configChangeOf(1).change({ promote: [4] }, { timeoutMs: 1_000 }),
  ).rejects.toMatchObject({
    code: 'RSL_CHANGE_UNFINISHED',
  });
  await restart(4, withRelease('a'));
  await group.configChangeOf(1).change({ promote: [4] }, { timeoutMs });
  await group.proposeCommands(4, 1);
});

test('a member that restarts without the option stops, and can then be removed', async () => {
  await createGroup();
  await restart(3, withoutOption);
  await expectIncompatible(3, 'configChange option');
  const { membership } = await group.configChangeOf(1).change({ remove: [3] }, { timeoutMs });
  expect(membership.members.map(({ id }) => id)).toEqual([1, 2]);
});

test('a replica without the option stops when it joins', async () => {
  await createGroup({ 4: withoutOption });
  // The replica judges only once every voter has answered it. Keep it silent until all of them know
  // of the change, or the leader could refuse the change before the last one admits the replica.
  const admittedAtMs = clock.nowMs() + 300;
  group.shouldDeliver = (from) => from !== 4 || clock.nowMs() >= admittedAtMs;
  await group.start(4, [1, 2, 3]);
  await expect(
    group.configChangeOf(1).change({ add: [memberAt(4)] }, { timeoutMs }),
  ).rejects.toThrow();
  await expectIncompatible(4, 'configChange option');
});

test('a rolling restart adds the option, and changes are refused until it is done', async () => {
  await createGroup({ 1: withoutOption, 2: withoutOption, 3: withoutOption });
  for (const id of [1, 2]) {
    await restart(id);
    await group.leader([1, 2, 3]);
    await group.proposeCommands(id, 2);
  }
  // Only a leader with the option can refuse. Replica 3 is cut off, so that it does not lead.
  group.shouldDeliver = (from, to) => from !== 3 && to !== 3;
  await group.leader([1, 2]);
  group.shouldDeliver = () => true;
  await group.leader([1, 2, 3]);
  await expectAdditionRefused('replica 3 lacks the configChange option');
  await restart(3);
  await group.leader([1, 2, 3]);
  await group.configChangeOf(1).change({ add: [memberAt(4)] }, { timeoutMs });
  await group.proposeCommands(4, 2);
  await group.waitForConvergence([1, 2, 3, 4]);
});

test('a member without the option stops when it finds that it missed a change', async () => {
  await createGroup();
  await group.stop(3);
  await group.configChangeOf(1).change({ cookie: 'changed' }, { timeoutMs: 3_000 });
  // With replica 2 down, replica 3 cannot tell from the members' options that it needs this one.
  await group.stop(2);
  group.overrides.set(3, withoutOption);
  await group.start(3);
  await expectIncompatible(3, 'configChange option');
});

test('a replica whose membersMax is below the size of its group says so', async () => {
  const limits = { membersMax: 2 };
  const problem = 'has 3 members, but membersMax is 2';
  await createGroup({ 4: { limits } });
  await group.start(4, [1]);
  await expect(
    group.configChangeOf(1).change({ add: [memberAt(4)] }, { timeoutMs: 1_000 }),
  ).rejects.toThrow();
  await expectIncompatible(4, problem);
  await expect(restart(3, { limits })).rejects.toMatchObject({
    code: 'RSL_INCOMPATIBLE',
    message: expect.stringContaining(problem),
  });
});

test('a member that was down while the group outgrew its membersMax says so', async () => {
  await createGroup({ 3: { limits: { membersMax: 3 } } });
  await group.stop(3);
  await group.start(4);
  await group.configChangeOf(1).change({ add: [memberAt(4)] }, { timeoutMs: 3_000 });
  await group.start(3);
  await expectIncompatible(3, 'has 4 members, but membersMax is 3');
  await restart(3);
  await group.proposeCommands(3, 1);
  await group.waitForConvergence([1, 2, 3, 4]);
});
