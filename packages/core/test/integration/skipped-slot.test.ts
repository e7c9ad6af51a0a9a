/** End-to-end tests of skips, which recover a group from a poison command. */
import { Buffer } from 'node:buffer';
import type { Batch, BatchResults } from '@rsl/core';
import {
  bytesOf,
  Cluster,
  clusterMode,
  proposeAll,
  until,
  wait,
} from '@rsl/fixtures/core/cluster.ts';
import { DigestMachine, MemoryDisk } from '@rsl/testing';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';

let cluster: Cluster;

afterEach(async () => {
  await cluster.close();
});

/** Throws on the command `poison`. */
class PoisonableMachine extends DigestMachine {
  readonly #isAffected: () => boolean;
  constructor(isAffected = () => true) {
    super();
    this.#isAffected = isAffected;
  }
  override execute(batch: Batch, results: BatchResults): void {
    if (this.#isAffected() && Buffer.from(batch.bytes).includes('poison'))
      throw new Error('cannot execute poison');
    super.execute(batch, results);
  }
}

const reasonOf = (id: number): string => cluster.replica(id).status().reason?.message ?? '';

/** Crashes a new group with a poison command, stops every replica, and returns the slot. */
async function poisonCluster(): Promise<number> {
  cluster = await new Cluster({ machine: () => new PoisonableMachine() }).createGroup();
  await proposeAll(cluster.replica(1), ['a', 'b']);
  const call = cluster.replica(2).propose(bytesOf('poison'));
  const rejection = expect(call).rejects.toMatchObject({ outcome: 'unknown' });
  await until('a replica to fail', () =>
    cluster.ids.some((id) => reasonOf(id).includes('cannot execute poison')),
  );
  const [, slot] = /failed at slot (\d+)/.exec(cluster.ids.map(reasonOf).join()) ?? [];
  for (const id of cluster.ids) await cluster.stop(id);
  await rejection;
  return Number(slot);
}

async function restart(): Promise<void> {
  for (const id of cluster.ids) if (cluster.replicas.has(id)) await cluster.stop(id);
  for (const id of cluster.ids) await cluster.start(id);
}

const waitForSameSlot = (): Promise<void> =>
  until('all replicas to reach the same slot', () => {
    const slots = cluster.ids.map((id) => cluster.replica(id).status().executedThrough);
    return new Set(slots).size === 1;
  });

test('skipping the slot of a poison command recovers the group with equal states', async () => {
  const slot = await poisonCluster();
  // A majority has the command in its log, so a plain restart fails again.
  const starts = await Promise.allSettled(cluster.ids.map((id) => cluster.start(id)));
  await until('a majority to fail again', () => {
    const failedStarts = starts.filter(({ status }) => status === 'rejected').length;
    const stopped = [...cluster.replicas.values()].filter(
      (replica) => replica.status().reason?.code === 'RSL_STATE_MACHINE_FAILED',
    ).length;
    return failedStarts + stopped >= 2;
  });

  cluster.skip = [slot];
  await restart();
  await proposeAll(await cluster.leader(), ['c', 'd']);
  await waitForSameSlot();
  expect(new Set(cluster.ids.map((id) => cluster.digest(id))).size).toBe(1);
  for (const id of cluster.ids) expect(cluster.replica(id).status().counters['skips']).toBe(1);

  // The states still match after another restart without the option.
  cluster.skip = [];
  const before = cluster.digest(1);
  await restart();
  await cluster.replica(1).barrier('linearizable');
  await cluster.leader();
  await waitForSameSlot();
  expect(new Set(cluster.ids.map((id) => cluster.digest(id))).size).toBe(1);
  expect(before).not.toBe(0);
});

/** The members that replica `id` waits for, each with the reason. */
const objectionsOf = (id: number): Record<number, string> =>
  Object.fromEntries(
    cluster
      .replica(id)
      .status()
      .alarms.filter(({ kind }) => kind === 'skip-unconfirmed')
      .map(({ member, message }) => [member, message]),
  );

/** Checks that the replicas wait for just `member`, and have neither stored nor executed a skip. */
async function expectToWait(ids: number[], member: number, reason: string): Promise<void> {
  await wait(5_000);
  for (const id of ids) {
    expect(objectionsOf(id)).toEqual({ [member]: expect.stringContaining(reason) });
    expect(cluster.replica(id).status()).toMatchObject({
      state: 'waiting',
      skippedSlots: [],
      counters: { skips: 0 },
    });
  }
}

/** Kills a replica before it has recorded the slots that it has executed. */
async function killAndForget(id: number): Promise<void> {
  await kill(id);
  const disk = cluster.disks.get(id) as MemoryDisk;
  disk.records = disk.records.filter(({ kind }) => !['outcomes', 'decided-through'].includes(kind));
}

async function expectOneHistory(counters: object): Promise<void> {
  await proposeAll(await cluster.leader(), ['after']);
  await waitForSameSlot();
  expect(new Set(cluster.ids.map((id) => cluster.digest(id))).size).toBe(1);
  for (const id of cluster.ids)
    expect(cluster.replica(id).status().counters).toMatchObject(counters);
}

/** Stops a replica, and discards what it writes while it does so. */
async function kill(id: number): Promise<void> {
  const disk = cluster.disks.get(id) as MemoryDisk;
  const persist = vi.spyOn(disk, 'persist').mockImplementation(() => {});
  await cluster.stop(id);
  persist.mockRestore();
}

describe.each(['inline', 'thread'])('the confirmation of a skip, with isolation %s', (mode) => {
  const usedWorker = clusterMode.useWorker;
  let failing: number[];
  let leader: number;
  let followers: [number, number];

  beforeEach(async () => {
    clusterMode.useWorker = mode === 'thread';
    failing = [];
    const machine = (id: number) => new PoisonableMachine(() => failing.includes(id));
    cluster = await new Cluster({ machine }).createGroup();
    leader = (await cluster.leader()).status().self;
    followers = cluster.ids.filter((id) => id !== leader) as [number, number];
  });

  afterEach(() => {
    clusterMode.useWorker = usedWorker;
  });

  /** Waits until the failing replicas have failed, stops them, and sets `skip` to the slot. */
  async function stopFailing(): Promise<number> {
    await until('the replicas to fail', () => failing.every((id) => reasonOf(id) !== ''));
    const slot = Number(/failed at slot (\d+)/.exec(failing.map(reasonOf).join())?.[1]);
    for (const id of failing) await cluster.stop(id);
    cluster.skip = [slot];
    return slot;
  }

  /** Has the leader acknowledge a command in which both followers fail. */
  function crashMajority(): Promise<number> {
    failing = followers;
    return proposeAll(cluster.replica(leader), ['poison']).then(stopFailing);
  }

  async function withdrawSkip(): Promise<void> {
    failing = [];
    cluster.skip = [];
    await restart();
    await expectOneHistory({ skips: 0, commands: 2 });
  }

  test('a majority does not skip a slot that a member has executed', async () => {
    const slot = await crashMajority();
    await cluster.stop(leader);
    await expect(cluster.start(leader)).rejects.toThrow(`has executed slot ${slot}`);
    for (const id of followers) await cluster.start(id);
    await expectToWait(followers, leader, 'has not answered');
    await withdrawSkip();
  });

  test('a replica does not replay past a skip that is not confirmed', async () => {
    failing = [followers[0]];
    await proposeAll(cluster.replica(leader), ['poison']);
    const slot = await stopFailing();
    for (const id of [leader, followers[1]]) await cluster.stop(id);
    cluster.disks.get(followers[0])?.persist([{ kind: 'decided-through', slot }]);
    const replica = await cluster.start(followers[0]);
    await wait(5_000);
    expect(replica.status()).toMatchObject({ state: 'waiting', executedThrough: slot - 1 });
    await withdrawSkip();
  });

  test('a replay does not finish a slot that the replica can still prove unexecuted', async () => {
    failing = [followers[0]];
    await proposeAll(cluster.replica(leader), ['poison']);
    const slot = await stopFailing();
    for (const id of [leader, followers[1]]) await cluster.stop(id);
    cluster.disks.get(followers[0])?.persist([{ kind: 'decided-through', slot }]);
    // Without a quorum, the replica cannot record its start, and so cannot lift its limit.
    [failing, cluster.skip] = [[], []];
    const replica = await cluster.start(followers[0]);
    await wait(5_000);
    expect(replica.status().executedThrough).toBe(slot - 1);
    await withdrawSkip();
  });

  test('a member that was killed before it recorded the slot does not confirm', async () => {
    failing = followers;
    await proposeAll(cluster.replica(leader), ['poison']);
    const slot = await stopFailing();
    await killAndForget(leader);
    // The next run executes nothing, but must not forget what the earlier one may have executed.
    cluster.skip = [];
    await cluster.start(leader);
    await wait(5_000);
    cluster.skip = [slot];
    await restart();
    await expectToWait([...cluster.ids], leader, 'cannot tell');
    await withdrawSkip();
  });

  test('no member confirms if all were killed just after they executed the slot', async () => {
    await proposeAll(cluster.replica(leader), ['harmless']);
    const slot = cluster.replica(leader).executedThrough;
    await Promise.all(cluster.ids.map((id) => cluster.replica(id).barrier({ atLeast: slot })));
    cluster.skip = [slot];
    await Promise.all(cluster.ids.map(kill));
    await restart();
    await wait(5_000);
    for (const id of cluster.ids) expect(Object.keys(objectionsOf(id))).toHaveLength(3);
    await withdrawSkip();
  });

  /** Has the leader fail in a slot that `survivor` never receives, and stops the other two. */
  async function crashAllBut(survivor: number): Promise<number> {
    cluster.shouldDeliver = (from, to) => from !== survivor && to !== survivor;
    failing = [...cluster.ids];
    void proposeAll(cluster.replica(leader), ['poison']);
    await wait(5_000);
    const slot = Number(/failed at slot (\d+)/.exec(reasonOf(leader))?.[1]);
    for (const id of cluster.ids) if (id !== survivor) await cluster.stop(id);
    cluster.skip = [slot];
    cluster.shouldDeliver = () => true;
    return slot;
  }

  test('a member that was killed while it had no leader confirms', async () => {
    await crashAllBut(followers[0]);
    await kill(followers[0]);
    await restart();
    await expectOneHistory({ skips: 1, commands: 1 });
  });

  test('a running member is waited for, and confirms without a restart', async () => {
    const slot = await crashAllBut(followers[0]);
    const others = [leader, followers[1]];
    for (const id of others) await cluster.start(id);
    await expectToWait(others, followers[0], 'has not been asked');
    await cluster.replica(followers[0]).skipSlot(slot);
    await expectOneHistory({ skips: 1, commands: 1 });
  });

  test('a member that was given up learns the skip when it returns', async () => {
    await crashAllBut(followers[0]);
    await cluster.stop(followers[0]);
    cluster.skipWithout = [followers[0]];
    for (const id of [leader, followers[1]]) await cluster.start(id);
    await proposeAll(await cluster.leader(), ['later']);
    [cluster.skip, cluster.skipWithout] = [[], []];
    await cluster.stop(leader);
    await cluster.start(followers[0]);
    await proposeAll(await cluster.leader(), ['latest']);
    await cluster.start(leader);
    await expectOneHistory({ skips: 1, commands: 3 });
  });

  test('a member with an empty log learns the skip before it executes the slot', async () => {
    await crashAllBut(followers[0]);
    await restart();
    await expectOneHistory({ skips: 1 });
    await cluster.stop(leader);
    cluster.disks.delete(leader);
    cluster.skip = [];
    await cluster.start(leader);
    await until('the skip', () => cluster.replica(leader).status().counters['skips'] === 1);
    expect(reasonOf(leader)).toBe('');
  });

  test('a minority cannot skip alone, even if it gives up the others', async () => {
    const slot = await crashAllBut(followers[0]);
    const request = cluster
      .replica(followers[0])
      .skipSlot(slot, { without: [leader, followers[1]] });
    await expect(request).rejects.toThrow('must leave 2 of the voters');
    await cluster.stop(followers[0]);
    cluster.skipWithout = followers;
    await cluster.start(leader);
    await wait(5_000);
    expect(Object.values(objectionsOf(leader)).join()).toContain('A quorum needs it');
    expect(cluster.replica(leader).status().skippedSlots).toEqual([]);
  });

  test('a request is refused for a finished slot, and for one that is in no log', async () => {
    await proposeAll(cluster.replica(leader), ['harmless']);
    await wait(5_000);
    const replica = cluster.replica(followers[0]);
    const slot = replica.executedThrough;
    await expect(replica.skipSlot(slot, { without: [leader] })).rejects.toThrow(
      'has finished slot',
    );
    await expect(replica.skipSlot(slot + 1)).rejects.toThrow("in no member's log");
    cluster.skip = [slot + 50];
    await restart();
    await expectOneHistory({ skips: 0 });
    expect(cluster.replica(leader).status()).toMatchObject({ skippedSlots: [], alarms: [] });
  });

  test('a request that is not repeated holds its slot for only a while', async () => {
    await wait(2_000);
    await cluster.stop(followers[1]);
    const slot = cluster.replica(leader).executedThrough + 1;
    for (const id of [leader, followers[0]]) await cluster.replica(id).skipSlot(slot);
    void proposeAll(cluster.replica(leader), ['held']).catch(() => {});
    await wait(5_000);
    expect(cluster.replica(leader).executedThrough).toBe(slot - 1);
    await wait(6_000);
    expect(cluster.replica(leader).status()).toMatchObject({ counters: { commands: 1 } });
  });

  test('a member does not confirm a slot just because its second attempt fails', async () => {
    const slot = await crashMajority();
    await killAndForget(leader);
    [failing, cluster.skip] = [[leader], []];
    for (const id of [leader, followers[0]]) await cluster.start(id);
    await until('the second attempt', () => reasonOf(leader) !== '');
    await killAndForget(followers[0]);
    cluster.skip = [slot];
    await restart();
    await wait(5_000);
    expect(objectionsOf(followers[1])[leader]).toContain('cannot tell');
  });

  test('a member whose log was rolled back does not confirm', async () => {
    await cluster.stop(leader);
    const disk = cluster.disks.get(leader) as MemoryDisk;
    const copy = Object.assign(new MemoryDisk(), { store: disk.store, owner: disk.owner });
    copy.persist(disk.records);
    await cluster.start(leader);
    await wait(5_000);
    const current = await cluster.leader();
    if (current.id !== leader) await current.transferLeadership(leader);
    await crashMajority();
    await cluster.stop(leader);
    cluster.disks.set(leader, copy);
    await restart();
    await wait(5_000);
    for (const id of followers) expect(cluster.replica(id).status().skippedSlots).toEqual([]);
  });

  test('a skip that only one member has recorded takes no effect', async () => {
    const slot = await crashMajority();
    cluster.disks
      .get(followers[0])
      ?.persist([{ kind: 'skipped-slots', slots: [], pending: [slot] }]);
    [failing, cluster.skip] = [[], []];
    for (const id of followers) await cluster.start(id);
    await expectOneHistory({ skips: 0 });
    const { records } = cluster.disks.get(followers[0]) as MemoryDisk;
    const record = records.findLast(({ kind }) => kind === 'skipped-slots');
    expect(record).toEqual({ kind: 'skipped-slots', slots: [] });
  });

  test('no member goes on before all have recorded the skip', async () => {
    await crashAllBut(followers[0]);
    await cluster.stop(followers[0]);
    const disk = cluster.disks.get(followers[0]) as MemoryDisk;
    cluster.writeMsOf = (id) => {
      const isSkip = disk.pending.some(({ records }) => records[0]?.kind === 'skipped-slots');
      return isSkip && id === followers[0] ? 3_000 : 0;
    };
    await restart();
    const isRecordedBy = (id: number) =>
      cluster.disks.get(id)?.records.some(({ kind }) => kind === 'skipped-slots') === true;
    await until('a skip', () => cluster.replica(leader).status().skippedSlots.length > 0);
    expect(cluster.ids.filter(isRecordedBy)).toEqual(cluster.ids);
  });

  test('a replica without a configuration does not speak for the others', async () => {
    await crashMajority();
    await cluster.stop(leader);
    const disk = cluster.disks.get(followers[0]) as MemoryDisk;
    const fresh = Object.assign(new MemoryDisk(), { store: disk.store, owner: disk.owner });
    fresh.persist(disk.records.filter(({ kind }) => kind === 'creation'));
    fresh.position = disk.position;
    cluster.disks.set(followers[0], fresh);
    for (const id of followers) await cluster.start(id);
    await wait(5_000);
    expect(cluster.replica(followers[1]).status()).toMatchObject({
      state: 'waiting',
      skippedSlots: [],
    });
  });

  test('a member that has lost its log does not confirm', async () => {
    await crashMajority();
    await cluster.stop(leader);
    cluster.disks.delete(leader);
    await restart();
    await expectToWait(followers, leader, 'has lost its log');
  });

  test('a member that was given up, and has executed the slot, stops', async () => {
    await crashMajority();
    await cluster.stop(leader);
    cluster.skipWithout = [leader];
    for (const id of followers) await cluster.start(id);
    await proposeAll(await cluster.leader(), ['later']);
    [cluster.skip, cluster.skipWithout] = [[], []];
    const replica = await cluster.start(leader);
    await until('the replica to stop', () => replica.status().state === 'stopped');
    expect(replica.status().reason?.code).toMatch(/^RSL_(DIVERGED|REPLAY_MISMATCH)$/);
  });

  test('a command that is decided in a skipped slot fails with RSL_SLOT_SKIPPED', async () => {
    const replica = cluster.replica(leader);
    await wait(2_000);
    await cluster.stop(followers[1]);
    const slot = replica.executedThrough + 1;
    for (const id of [leader, followers[0]]) await cluster.replica(id).skipSlot(slot);
    const outcome = replica.propose(bytesOf('dropped')).catch((error: unknown) => error);
    await wait(2_000);
    for (const id of [leader, followers[0]])
      await cluster.replica(id).skipSlot(slot, { without: [followers[1]] });
    await until('the skip', () => replica.status().skippedSlots.length > 0);
    await wait(1_000);
    expect(await outcome).toMatchObject({ code: 'RSL_SLOT_SKIPPED', outcome: 'not-executed' });
  });
});

describe.each(['inline', 'thread'])('the record of skipped slots, with isolation %s', (mode) => {
  const usedWorker = clusterMode.useWorker;
  let executed: number[];
  let appliedThrough: number;
  let failingSlot: number;

  /** Lists the slots that it executes, and can claim that its own storage includes some slots. */
  class ListingMachine extends DigestMachine {
    open = async (): Promise<number> => appliedThrough;
    override execute(batch: Batch, results: BatchResults): void {
      if (batch.slot === failingSlot) throw new Error('injected failure');
      executed.push(batch.slot);
      super.execute(batch, results);
    }
  }

  /** Restarts the only replica, and returns the slots that it reports as skipped. */
  async function restartWith(skip: number[]): Promise<readonly number[]> {
    Object.assign(cluster, { skip, acceptMismatchAt: skip[0] });
    executed = [];
    await restart();
    await proposeAll(cluster.replica(1), ['next']);
    return cluster.replica(1).status().skippedSlots;
  }

  beforeEach(async () => {
    clusterMode.useWorker = mode === 'thread';
    [executed, appliedThrough, failingSlot] = [[], 0, 0];
    cluster = await new Cluster({ replicas: 1, machine: () => new ListingMachine() }).createGroup();
    for (const command of 'abcdefgh') await cluster.replica(1).propose(bytesOf(command));
    await cluster.stop(1);
    // The replica writes this record lazily. With it, the slots are replayed during the start.
    cluster.disks.get(1)?.persist([{ kind: 'decided-through', slot: 8 }]);
  });

  afterEach(() => {
    clusterMode.useWorker = usedWorker;
  });

  test('accumulates over starts, and applies without the option', async () => {
    expect(await restartWith([4])).toEqual([4]);
    expect(await restartWith([2])).toEqual([2, 4]);
    expect(await restartWith([])).toEqual([2, 4]);
    expect(executed.filter((slot) => slot >= 2 && slot <= 5)).toEqual([3, 5]);
  });

  test('is durable before the slots execute', async () => {
    failingSlot = 4;
    Object.assign(cluster, { skip: [3], acceptMismatchAt: 3 });
    await cluster.start(1);
    await until('the replica to fail', () => reasonOf(1) !== '');
    [failingSlot, cluster.skip] = [0, []];
    await restart();
    expect(cluster.replica(1).status().skippedSlots).toEqual([3]);
  });

  test('refuses the last slot before a failure of the state machine', async () => {
    const replica = await cluster.start(1);
    await proposeAll(replica, ['first']);
    await proposeAll(replica, ['last']);
    const slot = Math.max(...executed);
    failingSlot = slot + 1;
    await expect(replica.propose(bytesOf('poison'))).rejects.toThrow('injected failure');
    cluster.skip = [slot, failingSlot];
    await expect(restart()).rejects.toThrow(`has executed slot ${slot}`);
    cluster.skip = [failingSlot];
    await proposeAll(await cluster.start(1), ['after']);
  });

  test('refuses a new slot that the saved state includes, and records nothing', async () => {
    await restartWith([2]);
    appliedThrough = 4;
    await expect(restartWith([4])).rejects.toThrow(/has executed slot 4/);
    expect(await restartWith([2])).toEqual([2]);
  });

  test('holds at most 1,024 slots', async () => {
    await restartWith([2]);
    const slots = Array.from({ length: 1_024 }, (_, i) => i + 3);
    await expect(restartWith(slots)).rejects.toThrow(/adds 1024 slots to the 1 skipped/);
    expect(await restartWith([])).toEqual([2]);
  });
});
