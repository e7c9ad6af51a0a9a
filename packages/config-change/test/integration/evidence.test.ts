/** Tests that a change counts only the voters for which there is evidence that they can vote. */
import { defaultLimits } from '@rsl/core';
import { MemoryDisk, memoryLog } from '@rsl/testing';
import { afterEach, describe, expect, test } from 'vitest';
import { clock, Group, type GroupOptions, memberAt } from '../group.ts';

let group: Group;
/** The pending writes of each disk that hangs. */
const hungWrites = new Map<number, (() => void)[]>();

afterEach(async () => {
  for (const run of [...hungWrites.values()].flat()) clock.defer(run);
  hungWrites.clear();
  await group.close();
});

const wait = (ms: number) => new Promise<void>((resolve) => clock.schedule(ms, resolve));
const diskOf = (id: number) => group.disks.get(id) as MemoryDisk;
const idsOf = (id: number) =>
  group
    .replica(id)
    .status()
    .members.map((member) => member.id);

/** Returns the leader and the two followers of a new group. */
async function createGroup(options?: GroupOptions): Promise<[number, number, number]> {
  group = new Group(options);
  for (const id of [1, 2, 3, 4]) {
    const disk = new MemoryDisk();
    const scheduleWrite = (run: () => void) => hungWrites.get(id)?.push(run) ?? clock.defer(run);
    group.disks.set(id, disk);
    group.overrides.set(id, { log: memoryLog({ disk, scheduleWrite }) });
  }
  await group.createGroup([1, 2, 3]);
  const leader = await group.leader([1, 2, 3]);
  await group.proposeCommands(leader, 3);
  await wait(600); // Until the members have exchanged checksums, their status replies are large.
  return [leader, (leader % 3) + 1, ((leader + 1) % 3) + 1];
}

const hangDisk = (id: number): void => void hungWrites.set(id, []);
const fillLog = (id: number): void =>
  void (diskOf(id).bytesFree = defaultLimits.logReserveBytes - 1);
function loseLargePackets(id: number): void {
  group.shouldDeliver = (from, to, bytes) => bytes < 1_000 || (from !== id && to !== id);
}

describe.each([
  { problem: 'has a disk that does not complete its writes', harm: hangDisk },
  { problem: 'has a full log', harm: fillLog },
  { problem: 'does not exchange full-size packets', harm: loseLargePackets },
])('a member that $problem', ({ harm, problem }) => {
  test('keeps a healthy member from being removed, but can be removed itself', async () => {
    const [leader, healthy, broken] = await createGroup();
    harm(broken);
    await wait(5_000);
    await expect(group.configChangeOf(leader).change({ remove: [healthy] })).rejects.toMatchObject({
      rule: 'quorum-is-up',
      message: expect.stringContaining(`member ${broken} ${problem}`),
    });
    await group.configChangeOf(leader).change({ remove: [broken] });
    await group.proposeCommands(leader, 1);
    expect(idsOf(leader)).toEqual([leader, healthy].sort((a, b) => a - b));
  });

  test('is not promoted, unless the change is forced', async () => {
    const [leader] = await createGroup();
    const part = group.configChangeOf(leader);
    await group.start(4);
    await part.change({ add: [{ ...memberAt(4), role: 'observer' }] });
    await wait(600);
    harm(4);
    await wait(5_000);
    await expect(part.change({ promote: [4] }, { timeoutMs: 1_000 })).rejects.toThrow(
      `4 ${problem}`,
    );
    await wait(2_500);
    const { membership } = await part.change({ promote: [4] }, { force: true, timeoutMs: 500 });
    expect(membership.members[3]?.role).toBe('voter');
  });
});

test('a leader that loses large packets can be removed', async () => {
  const [leader, ...others] = await createGroup();
  loseLargePackets(leader);
  await wait(5_000);
  await group.configChangeOf(others[0]).change({ remove: [leader] });
  expect(idsOf(others[0])).toEqual(others.toSorted((a, b) => a - b));
});

test('a change that removes nobody does not wait for a member whose disk hangs', async () => {
  const [leader, , broken] = await createGroup();
  hangDisk(broken);
  await wait(5_000);
  const startMs = clock.nowMs();
  expect(await group.configChangeOf(leader).change({ cookie: 'x' })).toMatchObject({
    waitingFor: [broken],
  });
  expect(clock.nowMs() - startMs).toBeLessThan(1_000);
});

test('members with full logs can be removed in turn, but the one with space cannot', async () => {
  const [leader, a, b] = await createGroup();
  for (const id of [a, b]) fillLog(id);
  await wait(1_000);
  const part = group.configChangeOf(leader);
  await expect(part.change({ remove: [leader] })).rejects.toThrow('has a full log');
  for (const id of [a, b]) await part.change({ remove: [id] });
  await group.proposeCommands(leader, 1);
  expect(idsOf(leader)).toEqual([leader]);
});

test('a member with a new store is renewed', async () => {
  const [leader, wiped] = await createGroup();
  await group.stop(wiped);
  group.disks.delete(wiped);
  group.overrides.delete(wiped);
  const replica = await group.start(wiped, [1, 2, 3]);
  const { membership } = await group
    .configChangeOf(leader)
    .change({ renew: [wiped] }, { timeoutMs: 2_000 });
  expect(membership.members[wiped - 1]?.store).toBe(replica.status().store);
});

test('changes do not wait for periodic evidence, after an idle period or each other', async () => {
  const [leader, a] = await createGroup({ timings: { quiesceAfterMs: 500 } });
  await wait(20_000);
  const startMs = clock.nowMs();
  for (let i = 0; i < 3; i += 1) {
    await group.configChangeOf(leader).change({ demote: [a] });
    await group.configChangeOf(leader).change({ promote: [a] });
  }
  expect(clock.nowMs() - startMs).toBeLessThan(1_000);
});

test('new members are not healthy while only removed members have the earlier slots', async () => {
  const [leader] = await createGroup();
  await group.replica(leader).propose(new Uint8Array(20_000));
  group.shouldDeliver = (from, to, bytes) => bytes < 20_000 || from > 3 || to <= 3;
  for (const id of [4, 5, 6]) await group.start(id, [1, 2, 3]);
  const edit = { add: [4, 5, 6].map(memberAt), remove: [1, 2, 3] };
  const change = group.configChangeOf(leader).change(edit, { force: true, timeoutMs: 60_000 });
  const newLeader = group.replica(await group.leader([4, 5, 6]));
  expect((await newLeader.checkHealth()).kind).toBe('unavailable');
  for (const id of [1, 4]) expect((await newLeader.canStop(id)).canStop).toBe(false);
  group.shouldDeliver = () => true;
  await change;
  await group.waitForConvergence([4, 5, 6]);
  await group.proposeCommands(await group.leader([4, 5, 6]), 1);
  expect((await newLeader.checkHealth()).kind).toBe('healthy');
});
