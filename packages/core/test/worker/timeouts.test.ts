/** Tests that commands time out in the same way with and without an engine thread. */
import { Cluster, clusterMode, wait } from '@rsl/fixtures/core/cluster.ts';
import { expect, onTestFinished, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';
import type { Batch, BatchResults } from '@rsl/core';

class ListingMachine extends DigestMachine {
  readonly firstBytes: unknown[] = [];

  override execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) this.firstBytes.push(batch.bytes[batch.start(i)]);
    super.execute(batch, results);
  }
}

test.each([false, true])(
  'a command that times out while it waits for a slot is never proposed (thread: %s)',
  async (useWorker) => {
    clusterMode.useWorker = useWorker;
    const machine = new ListingMachine();
    const limits = { slotsInFlightMax: 1, batchCommandsMax: 1 };
    const cluster = new Cluster({ replicas: 1, limits, machine: () => machine });
    onTestFinished(() => cluster.close());
    const leader = await (await cluster.createGroup()).leader();
    await leader.propose(Uint8Array.of(1));
    const releaseDisk = cluster.hangDisk(1);
    const inFlight = leader.propose(Uint8Array.of(2));
    await expect(leader.propose(Uint8Array.of(3), { timeoutMs: 100 })).rejects.toThrow();
    await wait(100); // The engine's thread drops the command at its next tick.
    releaseDisk();
    await Promise.all([inFlight, leader.propose(Uint8Array.of(4))]);
    expect(machine.firstBytes).toEqual([1, 2, 4]);
  },
);
