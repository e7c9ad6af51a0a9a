/** End-to-end regression tests for edge cases in restart, group creation and reads. */
import { getEventListeners } from 'node:events';
import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import { bytesOf, Cluster, proposeAll, textOf } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;

afterEach(async () => {
  await cluster.close();
});

/** Acts as a state machine that persists its own state, when reused across restarts. */
class PersistentMachine implements StateMachine {
  readonly executed: string[] = [];
  slot = 0;

  execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      this.executed.push(textOf(batch.bytes.subarray(batch.start(i), batch.end(i))));
      results.push(new Uint8Array(0));
    }
    this.slot = batch.slot;
  }

  open(): Promise<number> {
    return Promise.resolve(this.slot);
  }

  save(): Uint8Array[] {
    return [];
  }

  load(): Promise<void> {
    return Promise.resolve();
  }
}

test('a state machine that is ahead of the decided-through record repeats nothing', async () => {
  // That record is written only periodically, so a persistent state machine can be ahead of it.
  const machine = new PersistentMachine();
  cluster = await new Cluster({ replicas: 1, machine: () => machine }).createGroup();
  const commands = Array.from({ length: 20 }, (_, i) => `command ${i}`);
  for (const command of commands) await cluster.replica(1).propose(bytesOf(command));
  cluster.disks.get(1)?.crash();
  cluster.disks.get(1)?.records.splice(0, Infinity, ...withoutDecidedThrough());
  await cluster.stop(1);
  await cluster.start(1);
  await cluster.leader();
  await cluster.replica(1).propose(bytesOf('afterwards'));
  expect(machine.executed).toEqual([...commands, 'afterwards']);

  function withoutDecidedThrough() {
    const records = cluster.disks.get(1)?.records ?? [];
    return records.filter(({ kind }) => kind !== 'decided-through');
  }
});

test('concurrent creations that differ only in addresses create one group (S10)', async () => {
  // If the fingerprint included addresses, the members would drop each other's frames.
  cluster = new Cluster();
  await Promise.all(cluster.ids.map((id) => cluster.start(id)));
  const withExtraAddresses = cluster.members.map((m) => ({
    ...m,
    addresses: { ...m.addresses, other: `elsewhere-${m.id}` },
  }));
  const outcomes = await Promise.all([
    cluster.replica(1).createGroup(cluster.members),
    cluster.replica(3).createGroup(withExtraAddresses),
  ]);
  expect(outcomes).toContain('created');
  await cluster.leader();
  for (const id of cluster.ids)
    expect(await proposeAll(cluster.replica(id), [`from ${id}`])).toHaveLength(1);
  for (const id of cluster.ids) {
    expect(cluster.replica(id).status().counters.framesDroppedWrongConfiguration).toBeUndefined();
  }
});

test('a read issued before group creation resolves afterwards', async () => {
  cluster = new Cluster();
  await Promise.all(cluster.ids.map((id) => cluster.start(id)));
  const early = cluster.replica(2).barrier('linearizable', { timeoutMs: 20_000 });
  await new Promise((resolve) => setImmediate(resolve));
  await cluster.replica(1).createGroup(cluster.members);
  expect(await early).toBeGreaterThanOrEqual(0);
});

test('completed calls remove their listeners from the AbortSignal', async () => {
  cluster = await new Cluster({ replicas: 1 }).createGroup();
  const { signal } = new AbortController();
  for (let i = 0; i < 20; i += 1) {
    await cluster.replica(1).barrier('linearizable', { signal });
    await cluster.replica(1).propose(bytesOf('x'), { signal });
  }
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});

test('pending reads are bounded, and free their capacity when they time out', async () => {
  cluster = new Cluster({ limits: { pendingReadsMax: 3 } });
  await cluster.start(1);
  const read = () => cluster.replica(1).barrier('linearizable', { timeoutMs: 30 });
  const waiting = [read(), read(), read()];
  await expect(read()).rejects.toMatchObject({ code: 'RSL_OVERLOADED', limit: 'pendingReadsMax' });
  const outcomes = await Promise.allSettled(waiting);
  expect(outcomes.every(({ status }) => status === 'rejected')).toBe(true);
  await expect(read()).rejects.toMatchObject({ code: 'RSL_NOT_LEADER' });
});
