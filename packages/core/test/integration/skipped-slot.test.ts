/** End-to-end tests of the `skip` option, which recovers a group from a poison command. */
import { Buffer } from 'node:buffer';
import type { Batch, BatchResults } from '@rsl/core';
import { bytesOf, Cluster, clusterMode, proposeAll, until } from '@rsl/fixtures/core/cluster.ts';
import { DigestMachine } from '@rsl/testing';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';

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

test('if only one replica fails, the others refuse the skip, and unskip repairs it', async () => {
  let isFixed = false;
  const machine = (id: number) =>
    id === 3 && !isFixed ? new PoisonableMachine() : new DigestMachine();
  cluster = await new Cluster({ machine }).createGroup();
  await proposeAll(cluster.replica(1), ['poison', 'later']);
  await until('replica 3 to fail', () => reasonOf(3) !== '');
  await cluster.replica(2).barrier('linearizable');
  const slot = Number(/failed at slot (\d+)/.exec(reasonOf(3))?.[1]);
  for (const id of cluster.ids) await cluster.stop(id);
  cluster.disks.get(3)?.persist([{ kind: 'decided-through', slot }]);

  cluster.skip = [slot];
  for (const id of [1, 2]) await expect(cluster.start(id)).rejects.toThrow(`unskip: [${slot}]`);
  expect((await cluster.start(3)).status().counters['skips']).toBe(1);

  isFixed = true;
  Object.assign(cluster, { skip: [], unskip: [slot] });
  await restart();
  await proposeAll(cluster.replica(3), ['after']);
  await waitForSameSlot();
  expect(new Set(cluster.ids.map((id) => cluster.digest(id))).size).toBe(1);
  expect(cluster.replica(3).status().counters['skips']).toBe(0);
});

test('a majority that has gone on with a refused skip can return to the slot', async () => {
  let failing: number[] = [];
  const machine = (id: number) => new PoisonableMachine(() => failing.includes(id));
  cluster = await new Cluster({ machine }).createGroup();
  const leader = (await cluster.leader()).status().self;
  failing = cluster.ids.filter((id) => id !== leader);
  await proposeAll(cluster.replica(leader), ['poison']);
  await until('the majority to fail', () => failing.every((id) => reasonOf(id) !== ''));
  const slot = Number(/failed at slot (\d+)/.exec(failing.map(reasonOf).join())?.[1]);
  for (const id of cluster.ids) await cluster.stop(id);

  cluster.skip = [slot];
  for (const id of failing) await cluster.start(id);
  for (const id of failing) await proposeAll(cluster.replica(id), ['later']);
  await expect(cluster.start(leader)).rejects.toThrow(`has executed slot ${slot}`);

  failing = [];
  Object.assign(cluster, { skip: [], unskip: [slot] });
  await expect(restart()).rejects.toThrow('If another replica has executed the slot');
  cluster.acceptMismatchAt = slot;
  await restart();
  await proposeAll(cluster.replica(leader), ['after']);
  await waitForSameSlot();
  expect(new Set(cluster.ids.map((id) => cluster.digest(id))).size).toBe(1);
  for (const id of cluster.ids)
    expect(cluster.replica(id).status().counters).toMatchObject({ skips: 0, commands: 4 });
});

test('a command that is decided in a skipped slot fails with RSL_SLOT_SKIPPED', async () => {
  cluster = new Cluster({ replicas: 1 });
  // The empty first batch of the leader takes one of these slots, and commands take the rest.
  cluster.skip = [1, 2, 3];
  await cluster.createGroup();
  const outcomes: string[] = [];
  for (let i = 0; outcomes.at(-1) !== 'executed'; i += 1) {
    const call = cluster.replica(1).propose(bytesOf(`command ${i}`));
    outcomes.push(
      await call.then(
        () => 'executed',
        ({ code, outcome }) => `${code} ${outcome}`,
      ),
    );
  }
  const skipped = outcomes.slice(0, -1);
  expect(skipped.length).toBeGreaterThan(0);
  expect(new Set(skipped)).toEqual(new Set(['RSL_SLOT_SKIPPED not-executed']));
  expect(cluster.replica(1).status().pendingCommands).toBe(0);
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
  async function restartWith(skip: number[], unskip: number[] = []): Promise<readonly number[]> {
    Object.assign(cluster, { skip, unskip, acceptMismatchAt: skip[0] ?? unskip[0] });
    executed = [];
    await restart();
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

  test('is durable before the replay', async () => {
    failingSlot = 2;
    await expect(restartWith([3])).rejects.toMatchObject({ code: 'RSL_STATE_MACHINE_FAILED' });
    failingSlot = 0;
    cluster.skip = [];
    expect((await cluster.start(1)).status().skippedSlots).toEqual([3]);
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

  test('loses the slots in unskip for good', async () => {
    await restartWith([3, 4]);
    expect(await restartWith([], [3])).toEqual([4]);
    expect(executed).toContain(3);
    expect(await restartWith([])).toEqual([4]);
  });

  test('loses a slot far beyond the log once the option omits it, but not a near one', async () => {
    expect(await restartWith([20, 47_110])).toEqual([20, 47_110]);
    expect(await restartWith([47_110])).toEqual([20, 47_110]);
    expect(await restartWith([])).toEqual([20]);
    const record = cluster.disks.get(1)?.records.findLast(({ kind }) => kind === 'skipped-slots');
    expect(record).toMatchObject({ slots: [20] });
  });

  test('refuses a new slot that the saved state includes, and records nothing', async () => {
    await restartWith([2]);
    appliedThrough = 4;
    await expect(restartWith([4])).rejects.toThrow(/has executed slot 4/);
    await expect(restartWith([], [2])).rejects.toThrow(/has skipped slot 2/);
    expect(await restartWith([2])).toEqual([2]);
  });

  test('holds at most 1,024 slots', async () => {
    await restartWith([2]);
    const slots = Array.from({ length: 1_024 }, (_, i) => i + 3);
    await expect(restartWith(slots)).rejects.toThrow(/adds 1024 slots to the 1 that/);
    expect(await restartWith([])).toEqual([2]);
  });
});
