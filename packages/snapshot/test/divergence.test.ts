/** Tests that a replica whose state differs from a quorum's is detected and stopped (P7). */
import type { Batch, BatchResults } from '@rsl/core';
import { DigestMachine } from '@rsl/core/testing';
import { afterEach, expect, test } from 'vitest';
import type { SnapshotProgress } from '../src/index.ts';
import { Group, until } from './group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const options = {
  everySlots: 20,
  everyBytes: 0,
  compareEverySlots: 10,
  retainSlots: 5,
  spareSnapshots: 0,
  queryIntervalMs: 20,
  offerWaitMs: 20,
};

/** Diverges from a plain `DigestMachine`, starting at the given slot. */
class DivergingMachine extends DigestMachine {
  readonly #fromSlot: number;

  constructor(fromSlot: number) {
    super();
    this.#fromSlot = fromSlot;
  }

  override execute(batch: Batch, results: BatchResults): void {
    super.execute(batch, results);
    if (batch.slot >= this.#fromSlot) this.digest ^= 1;
  }
}

type DivergedEvent = Extract<SnapshotProgress, { readonly kind: 'diverged' }>;

/** Collects the `diverged` events of all replicas. Call before starting them. */
function collectDivergences(): DivergedEvent[] {
  const events: DivergedEvent[] = [];
  group.onProgress = (progress) => {
    if (progress.kind === 'diverged') events.push(progress);
  };
  return events;
}

test('a diverged replica quarantines its snapshots and stops; a restart repairs it', async () => {
  let divergesAt = 35;
  const machine = (id: number) =>
    id === 3 ? new DivergingMachine(divergesAt) : new DigestMachine();
  group = new Group({ snapshots: options, machine });
  const events = collectDivergences();
  await group.bootstrap();
  const diverging = group.replica(3);
  let reason: string | undefined;
  diverging.on('stopped', ({ error }) => (reason = error?.code));
  await Promise.race([
    group.proposeCommands(200),
    until('replica 3 stops', () => reason !== undefined),
  ]);
  expect(reason).toBe('RSL_DIVERGED');
  expect(events.find(({ verdict }) => verdict === 'this-replica')?.others).toEqual([1, 2]);
  expect(events.filter(({ slot }) => slot < divergesAt)).toEqual([]);
  expect(group.snapshotDisk(3).snapshots.size).toBe(0);
  await group.stop(3);
  divergesAt = Infinity;
  await group.proposeCommands(30);
  await group.start(3);
  await group.waitForConvergence();
});

test('replicas that execute the same commands never report a divergence', async () => {
  group = new Group({ snapshots: options });
  const events = collectDivergences();
  await group.bootstrap();
  const session = await group.replica(2).openSession({ timeoutMs: 15_000 });
  for (let i = 0; i < 20; i += 1) await session.propose(new Uint8Array(4).fill(i));
  await group.proposeCommands(60);
  await session.close();
  await group.proposeCommands(20);
  await group.waitForConvergence();
  expect(events).toEqual([]);
  expect(group.ids.every((id) => group.replica(id).status().state !== 'stopped')).toBe(true);
});

test('with onDiverged set to warn, a diverged replica reports it and continues', async () => {
  const machine = (id: number) => (id === 3 ? new DivergingMachine(5) : new DigestMachine());
  group = new Group({ snapshots: { ...options, onDiverged: 'warn' }, machine });
  const events = collectDivergences();
  await group.bootstrap();
  await group.proposeCommands(60);
  await until('the divergence is reported', () =>
    events.some(({ verdict }) => verdict === 'this-replica'),
  );
  expect(events.some(({ verdict }) => verdict === 'other-replica')).toBe(true);
  expect(group.replica(3).status().state).not.toBe('stopped');
  expect(group.snapshotDisk(3).snapshots.size).toBeGreaterThan(0);
});
