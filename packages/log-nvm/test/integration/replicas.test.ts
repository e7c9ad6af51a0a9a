/** Runs real replicas on NVM logs. */
import { defaultLimits, type Replica, startReplica } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { defineMachine, type Invocation } from '@rsl/machine';
import { MemoryNetwork, memoryTransport } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { nvmLog, type NvmLogOptions } from '../../src/index.ts';
import { FakeSysfs } from '../fake-sysfs.ts';
import {
  createContext,
  flipBit,
  MiB,
  openLog,
  findValueOffset,
  createTempFilePath,
} from '../fixture.ts';

const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `memory:${id}` } }));

const summer = defineMachine({
  state: () => ({ sum: 0 }),
  commands: { add: (state, n: number) => (state.sum += n) },
});
const add = (args: number): Invocation => ({ name: 'add', args });

/** Three replicas, each with its own log, whose state is the sum of their commands. */
class SumCluster {
  readonly files = members.map(() => createTempFilePath());
  readonly #options: NvmLogOptions;
  readonly #network = new MemoryNetwork();

  constructor(options: NvmLogOptions) {
    this.#options = options;
  }

  start(): Promise<Replica<Invocation, unknown>[]> {
    return Promise.all(
      members.map(({ id }, i) =>
        startReplica({
          group: 'sums',
          self: id,
          log: nvmLog(this.files[i] as string, { ...this.#options, allowMemoryStorage: true }),
          transport: memoryTransport(this.#network, `memory:${id}`),
          peers: members.filter((member) => member.id !== id),
          stateMachine: summer.create(),
        }),
      ),
    );
  }
}

const stop = (replicas: readonly Replica<Invocation, unknown>[]) =>
  Promise.all(replicas.map((replica) => replica.close()));

// Under the default limits, a log must be at least 32 MiB: twice `logReserveBytes`.
const modes: Record<string, NvmLogOptions> = {
  'persistent memory (assumed)': withInternalOptions({ assumePmem: true, bytes: 32 * MiB }),
  'fdatasync fallback': { bytes: 32 * MiB },
};

test('after an unsafe shutdown, a replica follows the group but does not vote', async () => {
  const sysfs = new FakeSysfs();
  const options = { assumePmem: true, bytes: 32 * MiB, sysfs: sysfs.path };
  const cluster = new SumCluster(withInternalOptions(options));
  const [file] = cluster.files as [string];
  sysfs.setCount(0, 0);
  const before = await cluster.start();
  await before[0]?.createGroup(members);
  for (const replica of before) await replica.propose(add(1));
  await stop(before);
  // Only the first log records the count.
  sysfs.place(file, [0]);
  await (await openLog(file, options, createContext({ group: 'sums' }))).close();
  sysfs.setCount(0, 1);

  const after = await cluster.start();
  expect(await after[1]?.propose(add(1))).toBe(4);
  await expect.poll(() => after[0]?.status().state, { timeout: 30_000 }).toBe('non-voter');
  await stop(after);
});

describe.each(Object.entries(modes))('%s', (_, options) => {
  test('three replicas resume with their state after a restart', async () => {
    const cluster = new SumCluster(options);
    let sum = 0;
    for (const round of [1, 2, 3]) {
      const replicas = await cluster.start();
      const [first] = replicas as [Replica<Invocation, unknown>];
      if (round === 1) await first.createGroup(members);
      for (const replica of replicas)
        expect(await replica.propose(add(round))).toBe((sum += round));
      const proposals = Array.from({ length: 200 }, () => first.propose(add(1)));
      expect(Math.max(...((await Promise.all(proposals)) as number[]))).toBe((sum += 200));
      await stop(replicas);
    }
  });

  test('a replica repairs a lost value from a peer (S3)', async () => {
    const cluster = new SumCluster(options);
    const before = await cluster.start();
    await before[0]?.createGroup(members);
    for (let n = 1; n <= 20; n += 1) await before[n % 3]?.propose(add(n));
    await stop(before);

    const [file] = cluster.files as [string];
    const openFirstLog = () =>
      openLog(file, options, createContext({ group: 'sums', limits: defaultLimits }));
    flipBit(file, findValueOffset(file, 10));
    const damaged = await openFirstLog();
    expect([...damaged.info().damaged.keys()]).toEqual([10]);
    await damaged.close();

    const after = await cluster.start();
    // The sum is correct only if the replica has executed the lost slot.
    expect(await after[0]?.propose(add(0))).toBe(210);
    await stop(after);
    const repaired = await openFirstLog();
    expect(repaired.info().damaged.size).toBe(0);
    expect(await repaired.read(10, 10, MiB)).toHaveLength(1);
    await repaired.close();
  });
});
