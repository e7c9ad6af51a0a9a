/** Tests divergence across restarts, snapshots, and state machines that persist their own state. */
import { Readable } from 'node:stream';
import type { Replica } from '@rsl/core';
import { clock, type Cluster } from '@rsl/fixtures/core/cluster.ts';
import { noSavepoints } from '@rsl/fixtures/core/no-savepoints.ts';
import { defineMachine, type Invocation, onDisk, type Store } from '@rsl/machine';
import type { SnapshotsServiceContext, ReplicatedState } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/testing';
import { expect, test } from 'vitest';
import { fakeSnapshots, FakeSnapshotsService } from '../../fake-snapshots.ts';
import {
  at,
  codeOf,
  conditionsOf,
  counters,
  diverged,
  fault,
  fine,
  type GroupOptions,
  pass,
  reach,
  restart,
  startGroup,
} from '../../divergence/fixture.ts';

const refusals = Array.from({ length: 4 }, () => 'RSL_DIVERGED');

/** Makes a read at each level, and proposes a command. */
const callCodesOf = (replica: Replica<Invocation, unknown>): Promise<string[]> =>
  Promise.all([
    codeOf(replica.barrier('local')),
    codeOf(replica.barrier({ atLeast: 1 })),
    codeOf(replica.barrier('linearizable')),
    codeOf(replica.propose(fine)),
  ]);

const faultyThird = counters((id) => id === 3);

test.each([false, true])(
  'a restarted replica that is still wrong serves no call (worker: %s)',
  async (useWorker) => {
    const cluster = await startGroup(faultyThird, { useWorker });
    await at(cluster, 1).propose(fault);
    await reach(cluster, 'serving', 'serving', diverged);
    await restart(cluster, 3);
    expect(await callCodesOf(at(cluster, 3))).toEqual(refusals);
    await reach(cluster, 'serving', 'serving', diverged);
  },
);

test.each([false, true])(
  'a wrong replica that catches up without a quorum serves no linearizable read (worker: %s)',
  async (useWorker) => {
    const cluster = await startGroup(faultyThird, { useWorker });
    await cluster.stop(3);
    await at(cluster, 1).propose(fault);
    await pass(100); // The checksums reach an engine thread at the next tick.
    await cluster.stop(2);
    const replica = await cluster.start(3);
    expect(await codeOf(replica.barrier('linearizable'))).toBe('RSL_DIVERGED');
  },
);

test('a replica recovers by restarting once the cause is gone', async () => {
  let isFixed = false;
  const cluster = await startGroup(counters((id) => id === 3 && !isFixed));
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'serving', 'serving', diverged);
  isFixed = true;
  await restart(cluster, 3);
  await reach(cluster, 'serving', 'serving', 'serving');
  expect(await at(cluster, 3).propose(fine)).toBe(2);
  await pass(2_000);
  expect(cluster.ids.flatMap((id) => cluster.replica(id).status().alarms)).toEqual([]);
});

test('if no quorum agrees, a restart with a fix changes results only if told to', async () => {
  const fixed = new Set<number>();
  const cluster = await startGroup(counters((id) => !fixed.has(id)));
  await at(cluster, 1).propose(fault);
  const slot = at(cluster, 1).executedThrough;
  await reach(cluster, 'refusing', 'refusing', 'refusing');
  for (const id of [1, 2]) {
    fixed.add(id);
    cluster.acceptMismatchAt = undefined;
    await expect(restart(cluster, id)).rejects.toThrow(`acceptMismatchAt: ${slot}`);
    cluster.acceptMismatchAt = slot;
    await cluster.start(id);
  }
  // A quorum now outvotes the last replica, which thus needs no override.
  await reach(cluster, 'serving', 'serving', diverged);
  fixed.add(3);
  cluster.acceptMismatchAt = undefined;
  await restart(cluster, 3);
  await reach(cluster, 'serving', 'serving', 'serving');
  expect(await at(cluster, 1).propose(fine)).toBe(2);
});

test('delayed, reordered and repeated frames cause no verdict across restarts', async () => {
  const cluster = await startGroup(counters(() => false));
  const random = new SeededRandom(7);
  cluster.network.deliveryDelays = () => [random.nextInt(20), random.nextInt(1_500)];
  cluster.network.schedule = (delayMs, _, run) => clock.schedule(delayMs, run);
  const stop = clock.everyMs(100, () => void codeOf(at(cluster, 1).propose(fine)));
  for (const id of [2, 3, 2]) {
    await pass(1_000);
    await restart(cluster, id);
  }
  await pass(2_000).finally(stop);
  expect(conditionsOf(cluster)).toEqual(['serving', 'serving', 'serving']);
  const alarms = cluster.ids.flatMap((id) => cluster.replica(id).status().alarms);
  // Delays of over a second may rightly make the timeouts grow.
  expect(alarms.filter(({ kind }) => kind !== 'timeouts-grown')).toEqual([]);
});

/** Starts counters whose replicas load the image in `images`, if any, when they start. */
async function startWithImages(isFaulty: (id: number) => boolean) {
  const images = new Map<number, { slot: number; chunks: Uint8Array[] }>();
  const states = new Map<number, ReplicatedState>();
  const snapshots = (id: number) => {
    const service = new FakeSnapshotsService();
    service.start = async ({ state }) => {
      states.set(id, state);
      const image = images.get(id);
      if (image !== undefined) await state.load(image.slot, Readable.from(image.chunks));
    };
    return fakeSnapshots(service);
  };
  const cluster = await startGroup(counters(isFaulty), { snapshots });
  const save = async (id: number) => {
    await at(cluster, id).barrier('linearizable');
    const state = states.get(id) as ReplicatedState;
    const image = { slot: state.executedThrough, chunks: [] as Uint8Array[] };
    for await (const chunk of state.save()) image.chunks.push(chunk);
    return image;
  };
  return { cluster, images, save };
}

test("a wrong snapshot stops its replica again, and a peer's snapshot repairs it", async () => {
  const { cluster, images, save } = await startWithImages((id) => id === 3);
  await at(cluster, 3).barrier('linearizable');
  await at(cluster, 3).propose(fault);
  images.set(3, await save(3));
  await reach(cluster, 'serving', 'serving', diverged);
  await restart(cluster, 3);
  await reach(cluster, 'serving', 'serving', diverged);
  images.set(3, await save(1));
  await restart(cluster, 3);
  await proposeSome(cluster);
  expect(await at(cluster, 3).propose(fine)).toBe(5);
});

/** Starts counters whose state survives restarts. Deleting a replica's entry resets its state. */
async function startPersistent(isFaulty: (id: number) => boolean, options: GroupOptions = {}) {
  const states = new Map<number, { slot: number; total: number }>();
  const cluster = await startGroup((id) => {
    const stored = states.get(id) ?? { slot: 0, total: 0 };
    states.set(id, stored);
    const store = (): Store => ({
      ...noSavepoints,
      open: () => ({ slot: stored.slot, version: 1 }),
      commit: ({ slot }) => void (stored.slot = slot),
      work: new Map(),
      save: () => [stored.total],
      async load(items: AsyncIterable<number>) {
        for await (const total of items) stored.total = total;
      },
    });
    const machine = defineMachine({
      state: onDisk(),
      commands: {
        fine: () => (stored.total += 1),
        fault: () => (stored.total += isFaulty(id) ? 2 : 1),
      },
    });
    return { ...machine, create: () => machine.create({ store }) };
  }, options);
  return { cluster, states };
}

async function proposeSome(cluster: Cluster): Promise<void> {
  for (let i = 0; i < 3; i += 1) await at(cluster, 1).propose(fine);
  await pass(1_500);
}

test('persistent machines raise no alarm across restarts, and are still compared', async () => {
  const { cluster } = await startPersistent((id) => id === 3);
  for (const id of cluster.ids) {
    await proposeSome(cluster);
    await restart(cluster, id);
  }
  await proposeSome(cluster);
  expect(conditionsOf(cluster)).toEqual(['serving', 'serving', 'serving']);
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'serving', 'serving', diverged);
});

test('a verdict stands when the member that confirmed it restarts', async () => {
  const { cluster } = await startPersistent((id) => id === 3);
  await cluster.stop(2);
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'refusing', 'refusing');
  await cluster.start(2);
  await reach(cluster, 'serving', 'serving', diverged);
  await restart(cluster, 2);
  await pass(3_000);
  expect(conditionsOf(cluster)).toEqual(['serving', 'serving', diverged]);
});

test('the alarm does not end merely because the differing member restarts', async () => {
  const { cluster } = await startPersistent((id) => id === 3);
  await cluster.stop(2);
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'refusing', 'refusing');
  await restart(cluster, 3);
  await pass(3_000);
  expect(conditionsOf(cluster)[0]).toBe('refusing');
});

test('a persistent machine recovers by deleting its state and replaying the log', async () => {
  let isFixed = false;
  const { cluster, states } = await startPersistent((id) => id === 3 && !isFixed);
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'serving', 'serving', diverged);
  isFixed = true;
  states.delete(3);
  await restart(cluster, 3);
  await proposeSome(cluster);
  expect(await at(cluster, 3).propose(fine)).toBe(5);
});

test.each([false, true])(
  'a wrong persistent state is refused after every restart, until it is deleted (worker: %s)',
  async (useWorker) => {
    let isFixed = false;
    const { cluster, states } = await startPersistent((id) => id === 3 && !isFixed, { useWorker });
    await at(cluster, 1).propose(fault);
    await reach(cluster, 'serving', 'serving', diverged);
    isFixed = true;
    for (let i = 0; i < 2; i += 1) {
      await restart(cluster, 3);
      expect(await callCodesOf(at(cluster, 3))).toEqual(refusals);
      await pass(2_000);
      await expect(at(cluster, 3).barrier('local')).rejects.toThrow(/move aside any state/);
      expect(conditionsOf(cluster)).toEqual(['serving', 'serving', 'refusing']);
    }
    await cluster.stop(3);
    states.delete(3);
    await cluster.start(3);
    await reach(cluster, 'serving', 'serving', 'serving');
    await restart(cluster, 3);
    expect(await at(cluster, 3).propose(fine)).toBe(2);
  },
);

test('the difference is durable when the replica reports that it has stopped', async () => {
  const { cluster } = await startPersistent((id) => id === 3);
  const records = new Promise((resolve) => {
    at(cluster, 3).on('stopped', () => resolve(cluster.disks.get(3)?.records.map((r) => r.kind)));
  });
  await at(cluster, 1).propose(fault);
  expect(await records).toContain('divergence');
});

test('an alarm survives a restart, and is forgotten once a quorum has agreed', async () => {
  const { cluster } = await startPersistent((id) => id === 3);
  await cluster.stop(2);
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'refusing', 'refusing');
  await restart(cluster, 3);
  await cluster.start(2);
  await pass(3_000);
  await restart(cluster, 1);
  expect(conditionsOf(cluster)).toEqual(['serving', 'serving', 'refusing']);
});

test('a rebuilt state is refused until a quorum has been compared with it', async () => {
  let isFixed = false;
  const cluster = await startGroup(counters((id) => id === 3 && !isFixed));
  await at(cluster, 1).propose(fault);
  await reach(cluster, 'serving', 'serving', diverged);
  isFixed = true;
  await restart(cluster, 3);
  cluster.network.deliveryDelays = () => [];
  await pass(3_000);
  expect(await callCodesOf(at(cluster, 3))).toEqual(refusals);
  cluster.network.deliveryDelays = () => [0];
  await reach(cluster, 'serving', 'serving', 'serving');
});

test.each([
  { useWorker: false, verdict: 'unknown' },
  { useWorker: true, verdict: 'unknown' },
  { useWorker: false, verdict: 'this-replica' },
  { useWorker: true, verdict: 'this-replica' },
] as const)('a difference of digests survives a restart: %o', async ({ useWorker, verdict }) => {
  const contexts = new Map<number, SnapshotsServiceContext>();
  const snapshots = (id: number) => {
    const service = new FakeSnapshotsService();
    service.start = async (context) => void contexts.set(id, context);
    return fakeSnapshots(service);
  };
  const { cluster } = await startPersistent(() => false, { useWorker, snapshots });
  await proposeSome(cluster);
  const report = (id: number, slot: number, digit: string): void => {
    const digest = digit.repeat(64);
    const effect = { kind: 'state-digest', slot, layout: 1, digest, isEnforced: true, waitMs: 0 };
    contexts.get(id)?.sendToEngine({ effect });
  };
  report(2, 2, 'a');
  report(3, 2, 'b');
  await reach(cluster, 'serving', 'refusing', 'refusing');
  // A later slot confirms replica 2, but gives no verdict to replica 3, which has not hashed it.
  if (verdict === 'unknown') for (const id of [1, 2]) report(id, 3, 'a');
  else report(1, 2, 'a');
  await reach(cluster, 'serving', 'serving', verdict === 'unknown' ? 'refusing' : diverged);
  for (const id of [2, 3]) await restart(cluster, id);
  expect(conditionsOf(cluster)).toEqual(['serving', 'serving', 'refusing']);
  await proposeSome(cluster);
  expect(await callCodesOf(at(cluster, 3))).toEqual(refusals);
});
