/** A due timer fires without the help of commands. A stuck timer gets a backoff and an alarm. */
import type { Batch, BatchResults, Replica } from '@rsl/core';
import { bytesOf, clock, Cluster, type ClusterOptions, until } from '@rsl/fixtures/core/cluster.ts';
import { DigestMachine } from '@rsl/testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { TimerMonitor } from '../../src/application/timer-monitor.ts';

const alarmsOf = (replica: Replica): string[] => replica.status().alarms.map(({ kind }) => kind);

function advance(forMs: number): Promise<void> {
  return new Promise((resolve) => clock.schedule(forMs, resolve));
}

async function startCluster(options: ClusterOptions): Promise<Cluster> {
  const cluster = new Cluster(options);
  onTestFinished(() => cluster.close());
  return cluster.createGroup();
}

/**
 * Has holds that expire together, and removes at most 100 per slot. A command sets their number and
 * their lifetime, or pins the timer at a time that no slot removes.
 */
class HoldsMachine extends DigestMachine {
  count: number;
  #atMs: number;
  #pinnedAtMs: number | undefined;

  constructor(count = 0, atMs = 0) {
    super();
    this.count = count;
    this.#atMs = atMs;
  }

  override execute(batch: Batch, results: BatchResults): void {
    if (this.count > 0 && this.#atMs <= batch.timeMs) {
      this.count = Math.max(0, this.count - 100);
      batch.reportProgress?.();
    }
    for (let i = 0; i < batch.count; i += 1) {
      const text = Buffer.from(batch.bytes.subarray(batch.start(i), batch.end(i))).toString();
      const [name, first, second] = text.split(' ');
      if (name === 'hold')
        [this.count, this.#atMs] = [Number(first), batch.timeMs + Number(second)];
      else this.#pinnedAtMs = name === 'pin' ? Number(first) : undefined;
    }
    super.execute(batch, results);
  }

  wakeAtMs(): number | undefined {
    return this.#pinnedAtMs ?? (this.count > 0 ? this.#atMs : undefined);
  }
}

const hold = (replica: Replica, { count, ms }: { count: number; ms: number }): Promise<unknown> =>
  replica.propose(bytesOf(`hold ${count} ${ms}`));

async function startHolds() {
  const cluster = await startCluster({ machine: () => new HoldsMachine() });
  return { cluster, leader: await cluster.leader(), isDrained: () => isDone(cluster) };
}

const isDone = ({ machines, replicas }: Cluster): boolean =>
  [...replicas.keys()].every((id) => machines.get(id)?.wakeAtMs?.() === undefined);

describe('a due timer fires', () => {
  test.each([
    { count: 1, ms: 0 },
    { count: 1, ms: -5_000 },
    { count: 1, ms: 0.5 },
    { count: 500, ms: 200 },
    { count: 100_000, ms: 200 },
  ])('for $count holds that expire after $ms ms', async (args) => {
    const { leader, isDrained } = await startHolds();
    await hold(leader, args);
    const firstSlot = leader.executedThrough;
    await until('the holds to expire', () => {
      expect(alarmsOf(leader)).toEqual([]);
      return isDrained();
    });
    await advance(2_000);
    expect(leader.executedThrough - firstSlot).toBeLessThanOrEqual(Math.ceil(args.count / 100));
  });

  test.each([0, -1, -Infinity])('in a new group, if it is set to %d', async (atMs) => {
    const cluster = await startCluster({ machine: () => new HoldsMachine(5_000, atMs) });
    await until('the timers to fire', () => isDone(cluster));
    expect(alarmsOf(await cluster.leader())).toEqual([]);
  });

  test('under a new leader', async () => {
    const { cluster, leader, isDrained } = await startHolds();
    await hold(leader, { count: 2_000, ms: 100 });
    await until('all replicas to have the holds', () =>
      cluster.ids.every((id) => cluster.machines.get(id)?.wakeAtMs?.() !== undefined),
    );
    await cluster.stop(leader.id);
    expect(isDrained()).toBe(false);
    await until('the holds to expire', isDrained);
  });

  test('if it became due while all replicas were down', async () => {
    const { cluster, leader, isDrained } = await startHolds();
    await hold(leader, { count: 2_000, ms: 1_000 });
    for (const id of cluster.ids) await cluster.stop(id);
    await advance(2_000);
    for (const id of cluster.ids) await cluster.start(id);
    await until('the log to be replayed', () => !isDrained());
    await until('the holds to expire', isDrained);
  });

  test('in a group that quiesces', async () => {
    const atMs = clock.wallMs() + 5_000;
    const timings = { quiesceAfterMs: 500 };
    const cluster = await startCluster({ timings, machine: () => new HoldsMachine(5_000, atMs) });
    await until('the timers to fire', () => isDone(cluster));
    expect((await cluster.leader()).status().timeMs).toBeGreaterThanOrEqual(atMs);
  });

  test('once full disks have space again', async () => {
    const { cluster, leader, isDrained } = await startHolds();
    await hold(leader, { count: 500, ms: 1_000 });
    for (const disk of cluster.disks.values()) disk.capacityBytes = disk.bytes;
    await advance(3_000);
    expect(isDrained()).toBe(false);
    for (const disk of cluster.disks.values()) disk.capacityBytes = Infinity;
    await until('the holds to expire', isDrained);
  });
});

test.each([Infinity, 2 ** 53, clock.wallMs() + 2 ** 32, null as never])(
  'a timer at %d causes no slots',
  async (atMs) => {
    const machine = () => Object.assign(new DigestMachine(), { wakeAtMs: () => atMs });
    const cluster = await startCluster({ machine, timings: { quiesceAfterMs: 500 } });
    const leader = await cluster.leader();
    await leader.propose(bytesOf('x'));
    const slot = leader.executedThrough;
    await advance(3_000);
    expect(leader.executedThrough).toBe(slot);
  },
);

test.each([1, Number.NaN])('a timer stuck at %d gets a backoff and an alarm', async (atMs) => {
  const { cluster, leader } = await startHolds();
  const replicas = [...cluster.replicas.values()];
  await leader.propose(bytesOf(`pin ${atMs}`));
  await until('the alarm', () => replicas.every((r) => alarmsOf(r).includes('timer-stuck')));
  expect(leader.status().alarms[0]?.message).toContain(`wakeAtMs returns ${atMs}`);
  await advance(5_000);
  expect(leader.executedThrough).toBeLessThan(50);

  // The stuck timer hides this later one, which must still fire.
  await hold(leader, { count: 1, ms: 1_000 });
  await until('the later timer to fire', () =>
    cluster.ids.every((id) => (cluster.machines.get(id) as HoldsMachine).count === 0),
  );
  // That was progress, which ends the alarm for two seconds.
  expect(alarmsOf(leader)).toEqual([]);
  await until('the alarm', () => replicas.every((r) => alarmsOf(r).includes('timer-stuck')));

  await leader.propose(bytesOf('unpin'));
  await until('the alarm to end', () => replicas.every((r) => alarmsOf(r).length === 0));
});

describe('the backoff', () => {
  const empty = { count: 0, live: true, timeMs: 1_000 };

  test('doubles with each empty slot that leaves a timer due, even one that advances', () => {
    let atMs = 0;
    const monitor = new TimerMonitor({ wakeAtMs: () => (atMs += 1) });
    const delays: number[] = [];
    for (monitor.onExecuted(empty); !monitor.isStuck; monitor.onExecuted(empty))
      delays.push(monitor.backoffMs);
    expect(delays).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 500, 500, 500]);
  });

  test.each([
    { ...empty, count: 1 },
    { ...empty, live: false },
  ])('neither grows nor ends with the slot %o', (slot) => {
    const monitor = new TimerMonitor({ wakeAtMs: () => 1_000 });
    monitor.onExecuted(slot);
    expect(monitor.backoffMs).toBe(0);
    monitor.onExecuted(empty);
    monitor.onExecuted(slot);
    expect(monitor.backoffMs).toBe(1);
  });

  test.each([0, 1])('ends with progress in a slot of %d commands, for that slot only', (count) => {
    const monitor = new TimerMonitor({ wakeAtMs: () => 1_000 });
    monitor.onExecuted(empty);
    monitor.reportProgress();
    monitor.onExecuted({ ...empty, count });
    expect(monitor.backoffMs).toBe(0);
    monitor.onExecuted(empty);
    expect(monitor.backoffMs).toBe(1);
  });
});

test('a leader that is busy with timers can hand over and close', async () => {
  const machine = () => new HoldsMachine(Number.MAX_SAFE_INTEGER, 1);
  const cluster = await startCluster({ machine });
  const leader = await cluster.leader();
  await leader.propose(bytesOf('x'));
  const successor = cluster.replica(await leader.transferLeadership());
  const slot = successor.executedThrough;
  await until('the timers to continue', () => successor.executedThrough > slot + 100);
  await cluster.stop(successor.id);
});

test('an exception in wakeAtMs stops the replica', async () => {
  let isBroken = false;
  const wakeAtMs = (): undefined => {
    if (isBroken) throw new Error('oops');
  };
  const machine = () => Object.assign(new DigestMachine(), { wakeAtMs });
  const leader = await (await startCluster({ machine, replicas: 1 })).leader();
  await leader.propose(bytesOf('x'));
  isBroken = true;
  leader.propose(bytesOf('y')).catch(() => {});
  await until('the leader to stop', () => leader.status().state === 'stopped');
  expect(leader.status().reason?.code).toBe('RSL_STATE_MACHINE_FAILED');
});
