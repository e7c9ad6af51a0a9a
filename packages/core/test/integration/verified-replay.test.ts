/** End-to-end tests of restarts with code that does not reproduce a replica's history. */
import type { Replica } from '@rsl/core';
import type { SnapshotsServiceContext } from '@rsl/core/protocol';
import { type Cluster, clusterMode, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { defineMachine, type Invocation } from '@rsl/machine';
import type { MemoryDisk } from '@rsl/testing';
import { afterEach, describe, expect, test } from 'vitest';
import { messageKinds } from '../../src/codec/message-codec.ts';
import { at, type GroupOptions, startGroup } from '../divergence/fixture.ts';
import { fakeSnapshots, FakeSnapshotsService } from '../fake-snapshots.ts';

/** What the command `add` multiplies by, and what it and the hook add to a hidden field. */
const original = { factor: 1, hiddenStep: 1, hookStep: 1 };
let code = original;

const machineOf = () => {
  const { factor, hiddenStep, hookStep } = code;
  return defineMachine({
    state: () => ({ total: 0, hidden: 0 }),
    commands: {
      add(state, amount: number) {
        state.hidden += hiddenStep;
        return (state.total += factor * amount);
      },
    },
    sessionEnded: (state) => void (state.hidden += hookStep),
  });
};

const add = (args: number): Invocation => ({ name: 'add', args });
const diskOf = (cluster: Cluster, id: number) => cluster.disks.get(id) as MemoryDisk;
const mismatch = (slot: number) => ({
  code: 'RSL_REPLAY_MISMATCH',
  slot,
  message: expect.stringContaining('command add'),
});

/** Proposes `add`, and returns its slot. */
async function addOn(replica: Replica, amount: number): Promise<number> {
  await (replica as unknown as Replica<Invocation, unknown>).propose(add(amount));
  return replica.barrier('local');
}

function restart(cluster: Cluster, id: number, changes = {}): Promise<Replica> {
  code = { ...original, ...changes };
  return cluster.start(id);
}

afterEach(() => {
  code = original;
  clusterMode.useWorker = false;
});

describe.each([false, true])('with a worker: %s', (useWorker) => {
  const start = (options: GroupOptions = {}): Promise<Cluster> =>
    startGroup(machineOf, { replicas: 1, useWorker, ...options });

  test.each([
    ['results', { factor: 2 }],
    ['state', { hiddenStep: 2 }],
  ])('refuses code that changes the %s, and writes nothing', async (_, changes) => {
    const cluster = await start();
    const slot = await addOn(cluster.replica(1), 5);
    await cluster.replica(1).close();
    const records = [...diskOf(cluster, 1).records];
    await expect(restart(cluster, 1, changes)).rejects.toMatchObject(mismatch(slot));
    expect(diskOf(cluster, 1).records).toEqual(records);
    await restart(cluster, 1);
    expect(await at(cluster, 1).propose(add(1))).toBe(6);
  });

  test('refuses an edit of sessionEnded, although no slot has a command', async () => {
    const cluster = await start();
    const replica = cluster.replica(1);
    await (await replica.openSession()).close();
    await replica.close();
    await expect(restart(cluster, 1, { hookStep: 2 })).rejects.toMatchObject({
      code: 'RSL_REPLAY_MISMATCH',
      message: expect.stringContaining('hook sessionEnded'),
    });
    await restart(cluster, 1);
  });

  test('a replica whose writes differ from those of its peers stops', async () => {
    const cluster = await start({ replicas: 3 });
    const [leader, { id }] = [await cluster.leader(), await cluster.follower()];
    await cluster.stop(id);
    const faulty = await restart(cluster, id, { hookStep: 2 });
    await (await leader.openSession()).close();
    await until('the verdict', () => faulty.status().reason?.code === 'RSL_DIVERGED');
  });

  test('close({ transfer: false }) records the last slot too', async () => {
    const cluster = await start();
    await addOn(cluster.replica(1), 0);
    const slot = await addOn(cluster.replica(1), 5);
    await cluster.stop(1);
    // The log may not say that the slot is decided. The replica then stops just after its start.
    const failure = await restart(cluster, 1, { factor: 2 }).then(
      async (replica) => {
        await until('the replica stops', () => replica.status().state === 'stopped');
        return replica.status().reason;
      },
      (error: unknown) => error,
    );
    const message = expect.stringContaining(`replaying slot ${slot} `);
    expect(failure).toMatchObject({ code: 'RSL_REPLAY_MISMATCH', message });
  });

  test('an idle replica records every slot, so that a crash loses none', async () => {
    // A replica with a worker never becomes quiescent.
    const cluster = await start({ replicas: 3, timings: { quiesceAfterMs: useWorker ? 0 : 300 } });
    const slot = await addOn(await cluster.leader(), 5);
    const replicas = [...cluster.replicas.values()];
    if (useWorker) await wait(300);
    else await until('quiescence', () => replicas.every((replica) => replica.status().isQuiescent));
    const copies = cluster.ids.map((id) => diskOf(cluster, id).copy());
    for (const id of cluster.ids) await cluster.stop(id);
    for (const id of cluster.ids) {
      cluster.disks.set(id, copies[id - 1] as MemoryDisk);
      await expect(restart(cluster, id, { factor: 2 })).rejects.toMatchObject(mismatch(slot));
    }
  });

  test('a closing follower first executes the slot that it has just voted in', async () => {
    const cluster = await start({ replicas: 3 });
    const follower = await cluster.follower();
    await wait(200);
    cluster.latencyMs = 10;
    const slot = await addOn(await cluster.leader(), 5);
    expect(diskOf(cluster, follower.id).lastSlot).toBe(slot);
    expect(await follower.barrier('local')).toBeLessThan(slot);
    await follower.close();
    await expect(restart(cluster, follower.id, { factor: 2 })).rejects.toMatchObject(
      mismatch(slot),
    );
  });

  test('a follower closes even if it cannot learn the fate of its vote', async () => {
    const cluster = await start({ replicas: 3 });
    const [leader, follower] = [await cluster.leader(), await cluster.follower()];
    await wait(200);
    cluster.shouldDeliver = (_from, to, _lane, frame) =>
      to !== follower.id || frame.subarray(2, 4).join() === messageKinds['2a'].join();
    const slot = await addOn(leader, 5);
    await until('the vote', () => diskOf(cluster, follower.id).lastSlot === slot);
    await follower.close();
    expect(follower.status().executedThrough).toBeLessThan(slot);
    expect(follower.status().reason).toBeUndefined();
  });

  /** Returns a stopped replica that has added 0, 5 and 1, and the slot of the 5. */
  async function startWithHistory() {
    const cluster = await start();
    await addOn(cluster.replica(1), 0);
    const slot = await addOn(cluster.replica(1), 5);
    await addOn(cluster.replica(1), 1);
    await cluster.replica(1).close();
    return { cluster, slot };
  }

  test('acceptMismatchAt changes history once', async () => {
    const { cluster, slot } = await startWithHistory();
    cluster.acceptMismatchAt = slot + 1;
    await expect(restart(cluster, 1, { factor: 2 })).rejects.toMatchObject(mismatch(slot));

    cluster.acceptMismatchAt = slot;
    await (await restart(cluster, 1, { factor: 2 })).close();
    cluster.acceptMismatchAt = undefined;
    await expect(restart(cluster, 1, { factor: 3 })).rejects.toMatchObject(mismatch(slot));
    await restart(cluster, 1, { factor: 2 });
    expect(await at(cluster, 1).propose(add(0))).toBe(12);
  });

  test('skipping an executed slot is refused, unless its mismatch is accepted', async () => {
    const { cluster, slot } = await startWithHistory();
    cluster.skip = [slot];
    await expect(restart(cluster, 1)).rejects.toThrow(`acceptMismatchAt: ${slot}`);
    cluster.skip = [];
    await restart(cluster, 1);
    expect(await at(cluster, 1).propose(add(0))).toBe(6);
    await cluster.replica(1).close();

    cluster.skip = [slot];
    cluster.acceptMismatchAt = slot;
    await (await restart(cluster, 1)).barrier('linearizable');
    await cluster.replica(1).close();
    cluster.skip = [];
    cluster.acceptMismatchAt = undefined;
    await expect(restart(cluster, 1, { hiddenStep: 2 })).rejects.toMatchObject(mismatch(slot - 1));
    await restart(cluster, 1);
    await expect(at(cluster, 1).propose(add(5))).rejects.toMatchObject({
      code: 'RSL_SLOT_SKIPPED',
    });
  });

  test('a diverged replica replaces its record before it clears the divergence', async () => {
    const cluster = await start({ replicas: 3 });
    const [leader, { id }] = [await cluster.leader(), await cluster.follower()];
    await cluster.stop(id);
    const faulty = await restart(cluster, id, { factor: 2 });
    await addOn(leader, 5);
    await until('the verdict', () => faulty.status().reason?.code === 'RSL_DIVERGED');
    await cluster.stop(id);

    const disk = diskOf(cluster, id);
    const from = disk.records.length;
    const repaired = await restart(cluster, id);
    const kinds = () => disk.records.slice(from).map(({ kind }) => kind);
    await until('the end of the divergence', () => kinds().includes('divergence'));
    expect(kinds().slice(0, kinds().indexOf('divergence'))).toContain('outcomes');
    await repaired.close();
    await restart(cluster, id);
    expect(await at(cluster, id).propose(add(1))).toBe(6);
  });

  test('the state cannot be saved until the replay has verified every recorded slot', async () => {
    let savable: number[] = [];
    const snapshots = () => {
      const service = new FakeSnapshotsService();
      let context: SnapshotsServiceContext;
      service.start = async (given) => void (context = given);
      service.onExecuted = (slot) => {
        if (context.state.canSave) savable.push(slot);
      };
      return fakeSnapshots(service);
    };
    const cluster = await start({ snapshots });
    const slots = [];
    for (const amount of [0, 0, 5]) slots.push(await addOn(cluster.replica(1), amount));
    await cluster.replica(1).close();
    expect(savable).toEqual(expect.arrayContaining(slots));
    const last = slots.at(-1) as number;
    savable = [];
    await expect(restart(cluster, 1, { factor: 2 })).rejects.toMatchObject(mismatch(last));
    expect(savable).toEqual([]);
    await restart(cluster, 1);
    expect(savable[0]).toBe(last);
  });
});
