import { defaultLimits, type Replica, startReplica, typed } from '@rsl/core';
import { MemoryNetwork, memoryTransport } from '@rsl/core/testing';
import { describe, expect, test } from 'vitest';
import { nvmLog, type NvmLogOptions } from '../../src/index.ts';
import {
  createContext,
  flipBit,
  MiB,
  openLog,
  findValueOffset,
  createTempFilePath,
} from '../fixture.ts';

const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `memory:${id}` } }));

/** Three replicas whose state is the sum of their commands, each with a log of its own. */
class Sums {
  readonly files = members.map(() => createTempFilePath());
  readonly #options: NvmLogOptions;
  readonly #network = new MemoryNetwork();

  constructor(options: NvmLogOptions) {
    this.#options = options;
  }

  start(): Promise<Replica<number, number>[]> {
    return Promise.all(
      members.map(({ id }, i) => {
        let sum = 0;
        return startReplica({
          group: 'sums',
          self: id,
          log: nvmLog(this.files[i] as string, this.#options),
          transport: memoryTransport(this.#network, `memory:${id}`),
          peers: members.filter((member) => member.id !== id),
          stateMachine: typed({
            execute: (n: number) => (sum += n),
            snapshot: () => sum,
            restore: (state: number) => void (sum = state),
          }),
        });
      }),
    );
  }
}

const stop = (replicas: readonly Replica<number, number>[]) =>
  Promise.all(replicas.map((replica) => replica.close()));

// With the limits that a user gets: the smallest log is twice the room that is reserved in it.
const modes: Record<string, NvmLogOptions> = {
  'taken for persistent memory': { assumePmem: true, bytes: 32 * MiB },
  'synced by another thread': { bytes: 32 * MiB },
};

describe.each(Object.entries(modes))('%s', (_, options) => {
  test('three replicas decide, stop, and go on where they were', async () => {
    const sums = new Sums(options);
    let sum = 0;
    for (const round of [1, 2, 3]) {
      const replicas = await sums.start();
      const [first] = replicas as [Replica<number, number>];
      if (round === 1) await first.bootstrap(members);
      for (const replica of replicas) expect(await replica.propose(round)).toBe((sum += round));
      const many = Array.from({ length: 200 }, () => first.propose(1));
      expect(Math.max(...(await Promise.all(many)))).toBe((sum += 200));
      await stop(replicas);
    }
  });

  test('a value that is lost is learned from a peer, and written anew (S3)', async () => {
    const sums = new Sums(options);
    const before = await sums.start();
    await before[0]?.bootstrap(members);
    for (let n = 1; n <= 20; n += 1) await before[n % 3]?.propose(n);
    await stop(before);

    const [file] = sums.files as [string];
    const store = () =>
      openLog(file, options, createContext({ group: 'sums', limits: defaultLimits }));
    flipBit(file, findValueOffset(file, 10));
    const damaged = await store();
    expect([...damaged.info().damaged.keys()]).toEqual([10]);
    await damaged.close();

    const after = await sums.start();
    // It has executed the slot that it had lost, or the sum would be another one.
    expect(await after[0]?.propose(0)).toBe(210);
    await stop(after);
    const mended = await store();
    expect(mended.info().damaged.size).toBe(0);
    expect(await mended.read(10, 10, MiB)).toHaveLength(1);
    await mended.close();
  });
});
