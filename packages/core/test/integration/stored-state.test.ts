/** A state on disk, on a replica that has no snapshots with which to replace it. */
import type { Batch, BatchResults, StoredPosition } from '@rsl/core';
import { bytesOf, Cluster, textOf, until } from '@rsl/fixtures/core/cluster.ts';
import { DigestMachine, type MemoryDisk } from '@rsl/testing';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

/** What replica 3 keeps on disk. */
let stored: { position: StoredPosition; readonly texts: string[] };
let cluster: Cluster;

class StoredMachine extends DigestMachine {
  async open(): Promise<StoredPosition> {
    return stored.position;
  }

  override execute(batch: Batch, results: BatchResults): void {
    super.execute(batch, results);
    for (let i = 0; i < batch.count; i += 1)
      stored.texts.push(textOf(batch.bytes.subarray(batch.start(i), batch.end(i))));
    stored.position = { slot: batch.slot, version: batch.version, history: batch.history };
  }
}

async function execute(text: string): Promise<void> {
  await (await cluster.leader()).propose(bytesOf(text));
  await until(`replica 3 to execute ${text}`, () => stored.texts.includes(text));
}

const storeForeignState = (slot: number): void => {
  stored = { position: { slot, version: 1, history: 'of another group' }, texts: ['foreign'] };
};

beforeEach(async () => {
  stored = { position: { slot: 0, version: 1 }, texts: [] };
  const machine = (id: number) => (id === 3 ? new StoredMachine() : new DigestMachine());
  cluster = await new Cluster({
    machine,
    election: (id) => ({ canLead: () => id !== 3 }),
  }).createGroup();
  await execute('x');
  await execute('y');
});

afterEach(() => cluster.close());

test('a state ahead of the log is read only once the log has confirmed it (P7)', async () => {
  // Replicas 1 and 2 decide "z", while the vote of replica 3 never becomes durable.
  const disk = cluster.disks.get(3) as MemoryDisk;
  const persist = vi.spyOn(disk, 'persist').mockImplementation(() => {});
  await execute('z');
  await cluster.stop(3);
  persist.mockRestore();
  expect(stored.position.slot).toBeGreaterThan(disk.lastSlot);
  const replica = await cluster.start(3);
  await execute('after');
  await replica.barrier('linearizable');
  expect(stored.texts).toEqual(['x', 'y', 'z', 'after']);
});

test("refuses another group's state of a slot that the log has reached (P7)", async () => {
  await until('replica 3 to record that slot 2 is decided', () =>
    (cluster.disks.get(3) as MemoryDisk).records.some(
      (record) => record.kind === 'decided-through' && record.slot >= 2,
    ),
  );
  await cluster.stop(3);
  storeForeignState(2);
  await expect(cluster.start(3)).rejects.toMatchObject({ code: 'RSL_WRONG_STATE' });
});

test("serves no read from another group's state that is ahead of the log (P7)", async () => {
  await cluster.stop(3);
  storeForeignState(50);
  // A crash could explain a state that is ahead of the log.
  const replica = await cluster.start(3);
  await expect(replica.barrier('linearizable', { timeoutMs: 3_000 })).rejects.toThrow();
  // But not one that includes a new command.
  await expect(replica.propose(bytesOf('z'))).rejects.toThrow();
  await until('replica 3 to stop', () => replica.status().state === 'stopped');
  expect(replica.status().reason?.code).toBe('RSL_WRONG_STATE');
});

test('a state does not replace truncated slots, which also held the sessions (S6)', async () => {
  await cluster.stop(3);
  cluster.disks.get(3)?.truncate(2);
  await expect(cluster.start(3)).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
});
