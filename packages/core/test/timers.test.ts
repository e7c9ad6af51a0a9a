/** A due timer fires without the help of commands. A stuck timer gets a backoff and an alarm. */
import type { Replica, StateMachine } from '@rsl/core';
import { defineMachine } from '@rsl/machine';
import { DigestMachine } from '@rsl/testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { bytesOf, clock, Cluster, type ClusterOptions, until } from './cluster.ts';
import { MachineGroup } from '../../machine/test/fixture.ts';

const alarmsOf = (replica: Replica): string[] => replica.status().alarms.map(({ kind }) => kind);

function advance(forMs: number): Promise<void> {
  return new Promise((resolve) => clock.schedule(forMs, resolve));
}

async function startCluster(options: ClusterOptions): Promise<Cluster> {
  const cluster = new Cluster(options);
  onTestFinished(() => cluster.close());
  return cluster.bootstrap();
}

/** Removes at most 100 expired holds per slot. It never removes a hold that is pinned. */
const holds = defineMachine({
  state: () => ({ deadlines: [] as number[], pinnedAtMs: undefined as number | undefined }),
  commands: {
    hold({ deadlines }, { count, ms }: { count: number; ms: number }, { timeMs }) {
      for (let i = 0; i < count; i += 1) deadlines.push(timeMs + ms);
    },
    pin: (state, atMs: number | undefined) => void (state.pinnedAtMs = atMs),
  },
  wakeAtMs: ({ deadlines, pinnedAtMs }) => pinnedAtMs ?? deadlines.at(-1),
  beginSlot({ deadlines }, { timeMs }) {
    for (let i = 0; i < 100 && (deadlines.at(-1) ?? Infinity) <= timeMs; i += 1) deadlines.pop();
  },
});

async function startHolds() {
  const group = await new MachineGroup(holds, { checks: false }).bootstrap();
  const { cluster } = group;
  // Do not poll `state`, which copies all of it. Without a pin, a timer is set while holds remain.
  const isDrained = (): boolean => isDone(cluster);
  return { group, cluster, leader: await cluster.leader(), isDrained };
}

/** A raw machine with `count` items that are due at `atMs`. Each slot removes one. */
function countdown(count: number, atMs: number): StateMachine & { left: number } {
  const machine = Object.assign(
    new DigestMachine(({ timeMs }) => {
      if (timeMs >= atMs && machine.left > 0) machine.left -= 1;
    }),
    { left: count, wakeAtMs: (): number | undefined => (machine.left > 0 ? atMs : undefined) },
  );
  return machine;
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
    const { group, leader, isDrained } = await startHolds();
    await group.commands(leader.id).hold(args);
    const firstSlot = leader.executedThrough;
    await until('the holds to expire', () => {
      expect(alarmsOf(leader)).toEqual([]);
      return isDrained();
    });
    await advance(2_000);
    expect(leader.executedThrough - firstSlot).toBeLessThanOrEqual(Math.ceil(args.count / 100));
  });

  test.each([0, -1, -Infinity])('in a new group, if it is set to %d', async (atMs) => {
    const cluster = await startCluster({ machine: () => countdown(50, atMs) });
    await until('the timers to fire', () => isDone(cluster));
    expect(alarmsOf(await cluster.leader())).toEqual([]);
  });

  test('under a new leader', async () => {
    const { group, cluster, leader, isDrained } = await startHolds();
    await group.commands(leader.id).hold({ count: 2_000, ms: 100 });
    await until('all replicas to have the holds', () =>
      cluster.ids.every((id) => group.machine(id).wakeAtMs?.() !== undefined),
    );
    await cluster.stop(leader.id);
    expect(isDrained()).toBe(false);
    await until('the holds to expire', isDrained);
  });

  test('if it became due while all replicas were down', async () => {
    const { group, cluster, leader, isDrained } = await startHolds();
    await group.commands(leader.id).hold({ count: 2_000, ms: 1_000 });
    for (const id of cluster.ids) await cluster.stop(id);
    await advance(2_000);
    for (const id of cluster.ids) await cluster.start(id);
    await until('the log to be replayed', () => !isDrained());
    await until('the holds to expire', isDrained);
  });

  test('in a group that quiesces', async () => {
    const atMs = clock.wallMs() + 5_000;
    const timings = { quiesceAfterMs: 500 };
    const cluster = await startCluster({ timings, machine: () => countdown(50, atMs) });
    await until('the timers to fire', () => isDone(cluster));
    expect((await cluster.leader()).status().timeMs).toBeGreaterThanOrEqual(atMs);
  });

  test('once full disks have space again', async () => {
    const { group, cluster, leader, isDrained } = await startHolds();
    await group.commands(leader.id).hold({ count: 500, ms: 1_000 });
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
  const { group, cluster, leader } = await startHolds();
  const commands = group.commands(leader.id);
  const replicas = [...cluster.replicas.values()];
  await commands.pin(atMs);
  await until('the alarm', () => replicas.every((r) => alarmsOf(r).includes('timer-stuck')));
  expect(leader.status().alarms[0]?.message).toContain(`wakeAtMs returns ${atMs}`);
  await advance(5_000);
  expect(leader.executedThrough).toBeLessThan(50);

  // The stuck timer hides this later one, which must still fire.
  await commands.hold({ count: 1, ms: 1_000 });
  await until('the later timer to fire', () =>
    cluster.ids.every((id) => group.machine(id).state.deadlines.length === 0),
  );
  await advance(100);
  expect(alarmsOf(leader)).toEqual(['timer-stuck']);

  await commands.pin(undefined);
  await until('the alarm to end', () => replicas.every((r) => alarmsOf(r).length === 0));
});

test('a leader that is busy with timers can hand over and close', async () => {
  const machine = () => {
    const endless = countdown(Number.MAX_SAFE_INTEGER, 1);
    return Object.assign(endless, { backlog: () => [endless.left] });
  };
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
