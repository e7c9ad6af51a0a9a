/** Tests that a plain restart repairs a diverged replica, although the cause remains. */
import type { Batch, BatchResults } from '@rsl/core';
import { jsRuntime } from '@rsl/core/protocol';
import { DigestMachine } from '@rsl/testing';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { clock, Group, memberAt, mode, until } from '../group.ts';

const sensitive = 255;
let group: Group;
let runtimes: Record<number, string>;
/** How many sensitive commands the replicas on the runtime B have executed. */
let faults: number;

class RuntimeMachine extends DigestMachine {
  readonly #runtime = jsRuntime.describe();

  override execute(batch: Batch, results: BatchResults): void {
    if (this.#runtime === 'B' && batch.count > 0 && batch.bytes[batch.start(0)] === sensitive) {
      faults += 1;
      results.recordError('faulty');
      this.digest ^= 1;
    }
    super.execute(batch, results);
  }
}

async function start(id: number, runtime = runtimes[id] as string): Promise<void> {
  runtimes[id] = runtime;
  vi.spyOn(jsRuntime, 'describe').mockReturnValue(runtime);
  await group.start(id);
}

async function restart(id: number, runtime?: string): Promise<void> {
  await group.stop(id);
  await start(id, runtime);
}

async function createGroup(secondRuntime = 'A'): Promise<void> {
  [runtimes, faults] = [{ 1: 'A', 2: secondRuntime, 3: 'B' }, 0];
  group = new Group({ snapshots: { compareEverySlots: 0 }, machine: () => new RuntimeMachine() });
  for (const id of group.ids) await start(id);
  await group.replica(1).createGroup(group.ids.map(memberAt));
  await group.leader();
  await group.proposeCommands(3);
}

const proposeSensitive = () => group.replica(1).propose(Uint8Array.of(sensitive));
const isStopped = (id: number) => group.replica(id).status().state === 'stopped';
const isDiverged = ({ kind }: { kind: string }) => kind === 'diverged';
const refusesCalls = (id: number) =>
  group
    .replica(id)
    .status()
    .alarms.some(({ kind, member }) => kind === 'diverged' && member === id);

async function pass(ms: number): Promise<void> {
  for (const endMs = clock.nowMs() + ms; clock.nowMs() < endMs;) {
    const stepEndMs = clock.nowMs() + 1_000;
    await until('a second passes', () => clock.nowMs() >= stepEndMs);
  }
}

async function outvote(): Promise<void> {
  await proposeSensitive();
  await until('replica 3 stops', () => isStopped(3));
}

async function expectRepair(): Promise<void> {
  const [faultsBefore, startMs] = [faults, clock.nowMs()];
  await until('replica 3 serves', () => !refusesCalls(3));
  await group.waitForConvergence();
  await group.replica(3).barrier('linearizable');
  expect(faults).toBe(faultsBefore);
  expect(clock.nowMs() - startMs).toBeLessThan(20_000);
}

afterEach(async () => {
  await group.close();
  mode.useWorker = false;
});

describe.each([false, true])('with a worker: %s', (useWorker) => {
  test('an outvoted replica has a peer save a snapshot, each time', async () => {
    mode.useWorker = useWorker;
    await createGroup();
    for (const id of [1, 2]) await group.snapshotsOf(id).saveNow();
    for (let round = 1; round <= 3; round += 1) {
      await outvote();
      expect(group.replica(3).status().reason?.message).toMatch(/ in slot \d+; restart it/);
      await restart(3);
      await expectRepair();
      expect(faults).toBe(round);
    }
  });
});

test('the snapshot also covers the slots that differ after the first', async () => {
  await createGroup();
  await outvote();
  await group.stop(3);
  await group.leader();
  for (const id of [1, 2]) await group.snapshotsOf(id).saveNow();
  await proposeSensitive();
  await start(3);
  await expectRepair();
});

test('peers that have restarted save a snapshot although the group is idle', async () => {
  await createGroup();
  await outvote();
  await pass(5_000);
  for (const id of group.ids) await group.stop(id);
  for (const id of group.ids) await start(id);
  await expectRepair();
});

test('an outvoted replica executes nothing while its peers are down', async () => {
  await createGroup();
  await outvote();
  for (const id of group.ids) await group.stop(id);
  await start(3);
  await pass(130_000);
  expect(group.replica(3).executedThrough).toBe(0);
  for (const id of [1, 2]) await start(id);
  await expectRepair();
  expect(faults).toBe(1);
});

describe('after a difference without a verdict', () => {
  async function disagree(secondRuntime?: string): Promise<void> {
    await createGroup(secondRuntime);
    await group.snapshotsOf(3).saveNow();
    await group.stop(2);
    await group.leader();
    void proposeSensitive().catch(() => {});
    await until('both refuse calls', () => refusesCalls(1) && refusesCalls(3));
    await restart(3, 'A');
    await pass(130_000);
    expect(group.replica(3).executedThrough).toBe(0);
    expect(refusesCalls(1)).toBe(true);
  }

  test('a replica on its previous runtime recovers once the others agree', async () => {
    await disagree();
    await start(2);
    await expectRepair();
    await restart(3);
    await expectRepair();
  });

  test('it keeps its own history until then', async () => {
    await disagree('B');
    expect(group.snapshotDisk(3).snapshots.size).toBe(1);
    await restart(3, 'B');
    await start(2);
    await until('replica 1 is outvoted', () => isStopped(1) && !refusesCalls(3));
  });

  test('`acceptMismatchAt` lets it do without a member that is lost', async () => {
    await disagree();
    const { message = '' } = group.replica(1).status().alarms.find(isDiverged) ?? {};
    group.overrides.set(3, { acceptMismatchAt: Number(/ in slot (\d+)/.exec(message)?.[1]) });
    await restart(3);
    await expectRepair();
  });
});
