/** Tests whom a group lets read and write, and whom a replica trusts to tell it its group. */
import { type Logger, silentLogger } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { afterEach, expect, test } from 'vitest';
import { configChange } from '../../src/index.ts';
import { clock, Group, memberAt, until } from '../group.ts';

let group: Group;
afterEach(() => group.close());

const timeoutMs = 10_000;
const three = [1, 2, 3];

const statusOf = (id: number) => group.replica(id).status();
const alarmOf = (id: number, kind: string) => statusOf(id).alarms.find((a) => a.kind === kind);
const untilAlarm = (id: number, kind: string) =>
  until(`${kind} on ${id}`, () => alarmOf(id, kind) !== undefined);
const pass = (ms: number): Promise<void> => {
  const endMs = clock.nowMs() + ms;
  return until(`${ms} ms`, () => clock.nowMs() >= endMs);
};

test('an uninvited replica cannot read or write until it is added to the group', async () => {
  const warnings: string[] = [];
  const warn: Logger['warn'] = (_, message) => void warnings.push(String(message));
  const logger: Logger = { ...silentLogger, warn };
  group = new Group();
  group.overrides.set(2, { logger });
  await group.createGroup(three);
  await group.proposeCommands(1, 3);
  const digest = group.digest(1);
  // It knows one member, which must admit it whether or not that member leads.
  const guest = await group.start(4, [2]);
  await untilAlarm(4, 'not-admitted');
  const refusal = { outcome: 'not-executed', message: expect.stringContaining('is not a member') };
  await expect(guest.propose(Uint8Array.of(1), { timeoutMs: 500 })).rejects.toMatchObject(refusal);
  await expect(guest.barrier('linearizable', { timeoutMs: 500 })).rejects.toThrow('members.add');
  expect(statusOf(4)).toMatchObject({ configuration: 0, members: [], executedThrough: 0 });
  expect(warnings.filter((line) => line.startsWith('refused replica 4'))).toHaveLength(1);
  expect(group.digest(1)).toBe(digest);

  await group.configChangeOf(1).change({ add: [memberAt(4)] }, { timeoutMs });
  await group.waitForConvergence([1, 4]);
  await until('the alarm ends', () => statusOf(4).alarms.length === 0);
});

test('a joiner cannot write or change members, and cannot read if its change fails', async () => {
  group = await new Group().createGroup(three);
  await group.proposeCommands(1, 3);
  const joiner = await group.start(4, three);
  // Replica 5 never starts.
  const adding = group
    .configChangeOf(1)
    .change({ add: [4, 5].map(memberAt) }, { timeoutMs: 3_000 });
  const failure = expect(adding).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
  await group.waitForConvergence([1, 4]);
  const digest = group.digest(1);
  await expect(joiner.propose(Uint8Array.of(1), { timeoutMs: 500 })).rejects.toThrow();
  await expect(group.configChangeOf(4).change({ remove: [1] })).rejects.toMatchObject({
    rule: 'from-member',
  });
  await failure;
  await untilAlarm(4, 'not-admitted');
  expect(group.digest(1)).toBe(digest);
  await group.proposeCommands(1, 3);
  await pass(2_000);
  expect(group.digest(4)).toBe(digest);
});

test('a joiner stays admitted while the leader changes', async () => {
  group = await new Group().createGroup(three);
  await group.proposeCommands(1, 3);
  const leader = await group.leader(three);
  const [caller, other] = three.filter((id) => id !== leader) as [number, number];
  await group.start(4, three);
  const adding = group.configChangeOf(caller).change({ add: [4, 5].map(memberAt) });
  await group.waitForConvergence([1, 4]);
  const changes: boolean[] = [];
  group.replica(other).on('peer', ({ id, up }) => {
    if (id === 4) changes.push(up);
  });
  await group.stop(leader);
  await group.proposeCommands(await group.leader([caller, other]), 3);
  await group.waitForConvergence([caller, 4]);
  await group.start(5, three);
  await adding;
  expect(changes).not.toContain(false);
});

test('a removed member that returns learns of its removal, and of no later slot', async () => {
  group = await new Group().createGroup(three);
  await group.proposeCommands(1, 3);
  await group.stop(3);
  const { membership } = await group.configChangeOf(1).change({ remove: [3] }, { timeoutMs });
  await group.proposeCommands(1, 3);
  await pass(1_000);
  await group.start(3, three);
  await untilAlarm(3, 'not-admitted');
  expect(alarmOf(3, 'not-admitted')?.message).toContain('was removed');
  await pass(2_000);
  expect(statusOf(3).executedThrough).toBe(membership.firstSlot - 1);
  expect(statusOf(3).reason).toBeUndefined();
});

test('a removed member that keeps running is admitted only for lingerMs', async () => {
  group = await new Group().createGroup([1, 2]);
  group.overrides.set(3, {
    configChange: configChange(withInternalOptions({ lingerMs: 3_600_000 })),
  });
  await group.start(3, [1, 2]);
  await group.configChangeOf(1).change({ add: [memberAt(3)] }, { timeoutMs });
  await group.configChangeOf(1).change({ remove: [3] }, { timeoutMs });
  await until('3 is refused', () => /was removed/.test(alarmOf(3, 'not-admitted')?.message ?? ''));
  const digest = group.digest(3);
  await group.proposeCommands(1, 3);
  await pass(2_000);
  expect(group.digest(3)).toBe(digest);
});

test('a new replica neither joins a group that it does not list, nor creates another', async () => {
  group = await new Group().createGroup(three);
  await Promise.all([group.start(4, [5]), group.start(5, [4])]);
  const adding = group.configChangeOf(1).change({ add: [memberAt(4)] });
  await untilAlarm(4, 'unknown-members');
  const creating = group.replica(4).createGroup([4, 5].map(memberAt), { timeoutMs: 2_000 });
  await expect(creating).rejects.toThrow('claim that the group exists');
  expect(statusOf(4).configuration).toBe(0);
  await group.stop(4);
  await group.start(4, [1]);
  await adding;
});

test('a member whose peers were all replaced needs the new members in its list', async () => {
  group = await new Group().createGroup(three);
  await group.stop(3);
  await Promise.all([4, 5].map((id) => group.start(id, three)));
  await group
    .configChangeOf(1)
    .change({ remove: [1, 2], add: [4, 5].map(memberAt) }, { timeoutMs: 3_000 });
  await group.configChangeOf(4).change({ cookie: 'x' }, { timeoutMs: 3_000 });
  await Promise.all([group.stop(1), group.stop(2)]);
  await group.proposeCommands(await group.leader([4, 5]), 3);
  await group.start(3, three);
  await untilAlarm(3, 'unknown-members');
  expect(statusOf(3).configuration).toBe(1);
  await group.stop(3);
  await group.start(3, [4]);
  await group.waitForConvergence([3, 4]);
  await until('3 votes', () => statusOf(3).state === 'follower');
});

test('a member that missed changes finds the group through a removed member', async () => {
  group = await new Group().createGroup(three);
  await group.stop(3);
  await Promise.all([4, 5].map((id) => group.start(id, three)));
  await group
    .configChangeOf(1)
    .change({ remove: [1, 2], add: [4, 5].map(memberAt) }, { timeoutMs: 3_000 });
  await group.configChangeOf(4).change({ cookie: 'x' }, { timeoutMs: 3_000 });
  await group.stop(1);
  await group.proposeCommands(4, 3);
  await group.start(3);
  await group.waitForConvergence([3, 4]);
  await until('2 retires', () => statusOf(2).reason?.code === 'RSL_RETIRED');
});

test('a member that missed the end of a change learns it from the joiners', async () => {
  group = await new Group().createGroup(three);
  const leader = await group.leader(three);
  const [other, lagging] = three.filter((id) => id !== leader) as [number, number];
  await Promise.all([4, 5].map((id) => group.start(id, three)));
  // The configuration exceeds the transport's limit for guests.
  const edit = { add: [4, 5].map(memberAt), cookie: 'x'.repeat(8_192) };
  const adding = group.configChangeOf(leader).change(edit, { timeoutMs: 3_000 });
  group.replica(lagging).once('peer', () => {
    group.shouldDeliver = (from, to) => from !== lagging && to !== lagging;
  });
  await adding;
  await Promise.all([group.stop(leader), group.stop(other)]);
  await pass(15_000);
  expect(statusOf(lagging).configuration).toBe(1);
  group.shouldDeliver = () => true;
  await group.proposeCommands(await group.leader([lagging, 4, 5]), 1);
});

test('a quiescent group with a large configuration serves wiped and removed members', async () => {
  group = await new Group({ timings: { quiesceAfterMs: 500 } }).createGroup([1, 2, 3, 4]);
  await group.stop(4);
  await group.configChangeOf(1).change({ remove: [4], cookie: 'x'.repeat(8_192) }, { timeoutMs });
  await group.proposeCommands(1, 3);
  await until('the group quiesces', () => statusOf(1).isQuiescent);
  await group.start(4, three);
  await until('4 learns of its removal', () => statusOf(4).configuration === 2);
  await group.stop(3);
  group.disks.delete(3);
  await until('the group quiesces', () => statusOf(1).isQuiescent);
  await group.start(3);
  await group.waitForConvergence([1, 3]);
  await group.configChangeOf(1).change({ renew: [3] }, { timeoutMs });
});
