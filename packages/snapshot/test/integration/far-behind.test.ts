/** Tests state transfer on complete replicas, with partitions, restarts and a failing source. */
import type { Limits } from '@rsl/core';
import { SimulatedLinks } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { defaultProtocolOptions } from '../../src/protocol/protocol-options.ts';
import { clock, Group, until } from '../group.ts';
import { KeyValueMachine } from '../key-value-machine.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const keys = 300;
const value = 'v'.repeat(8 * 1024);
const command = (i: number): Uint8Array => Buffer.from(`key${i % keys}=${i} ${value}`);
const contentOf = (id: number): string =>
  JSON.stringify((group.machines.get(id) as KeyValueMachine).entries);

async function expectEqualStates(id: number, other: number): Promise<void> {
  const hasCaughtUp = (): boolean =>
    group.replica(id).executedThrough >= group.replica(other).executedThrough;
  await until('the replica has caught up', hasCaughtUp);
  // Not toBe: a diff of two strings of 2 MB takes minutes.
  expect(contentOf(id) === contentOf(other)).toBe(true);
}

const options = {
  everySlots: 100,
  everyBytes: 0,
  retainSlots: 5,
  spareSnapshots: 0,
  queryIntervalMs: 50,
  offerWaitMs: 50,
  chunkRetryMs: 50,
  stallMs: 100,
  noSourceMs: 2_000,
  chunkBytes: 16 * 1024,
  windowChunks: 4,
  // Slow enough that the faults are injected while the copy is still running.
  bytesPerSecondMax: 1_500_000,
};

/** Stops a follower, and runs the other two replicas until they have truncated its next slot. */
async function createLaggingReplica(
  snapshots: Partial<typeof options> = options,
  extraLimits: Partial<Limits> = {},
): Promise<number> {
  // A leader can serve truncated slots from its cache, so make the cache small.
  const limits = { cacheBytesMax: 64 * 1024, ...extraLimits };
  const machine = (): KeyValueMachine => new KeyValueMachine();
  group = await new Group({ machine, limits, snapshots }).createGroup();
  const { id } = await group.follower();
  const through = group.replica(id).executedThrough;
  await group.stop(id);
  const running = [...group.replicas.values()];
  for (let i = 0; i < 2 * keys; i += 1) await running[0]?.propose(command(i));
  await until('every peer has truncated the next slot', () =>
    running.every((replica) => replica.status().firstSlot > through + 1),
  );
  return id;
}

test('a lagging replica catches up despite partitions, a restart and a lost source', async () => {
  const id = await createLaggingReplica();
  const copiedBytes = (): number => group.snapshotDisk(id).partialCopy?.bytes.length ?? 0;
  const disk = group.snapshotDisk(id);
  await group.start(id);
  for (const bytes of [300_000, 600_000, 900_000]) {
    await until(`${bytes} bytes`, () => copiedBytes() >= bytes);
    const { partialCopy } = disk;
    let dropped = 0;
    group.shouldDeliver = (from, to) => {
      const isDropped = from === id || to === id;
      dropped += isDropped ? 1 : 0;
      return !isDropped;
    };
    await until('ten frames are dropped', () => dropped >= 10);
    group.shouldDeliver = () => true;
    expect(disk.partialCopy?.meta).toEqual(partialCopy?.meta);
    expect(copiedBytes()).toBeGreaterThanOrEqual(bytes);
  }

  const partialMeta = disk.partialCopy?.meta;
  const bytes = copiedBytes();
  expect(bytes).toBeGreaterThan(0);
  await group.stop(id);
  await group.start(id);
  await until('the copy resumes', () => copiedBytes() > bytes || disk.snapshots.size > 0);
  if (disk.partialCopy !== undefined) expect(disk.partialCopy.meta).toEqual(partialMeta);
  // If the stopped peer is the only source of this snapshot, the replica copies another.
  const others = [...group.replicas.keys()].filter((other) => other !== id);
  await group.stop(others[0] as number);

  await expectEqualStates(id, others[1] as number);
  expect(contentOf(id).length).toBeGreaterThan(keys * value.length);
});

test('a snapshot is copied even if the frame limit is below the chunk size', async () => {
  const { chunkBytes, windowChunks } = defaultProtocolOptions;
  const valueLimits = {
    commandBytesMax: 16 * 1024,
    batchBytesMax: 16 * 1024,
    replyValueBytesMax: 16 * 1024,
  };
  const id = await createLaggingReplica(
    { ...options, chunkBytes, windowChunks, bytesPerSecondMax: 0 },
    { ...valueLimits, frameBytesMax: 128 * 1024 },
  );
  const [other] = group.replicas.keys();
  await group.start(id);
  await expectEqualStates(id, other as number);
  expect(contentOf(id).length).toBeGreaterThan(keys * value.length);
});

test('a copy makes steady progress at a rate limit of less than 1 MiB per minute', async () => {
  const { everySlots, retainSlots, spareSnapshots } = options;
  const snapshots = { everySlots, retainSlots, spareSnapshots, bytesPerSecondMax: 10_000 };
  const id = await createLaggingReplica(snapshots);
  await group.start(id);
  const copiedBytes = (): number => group.snapshotDisk(id).partialCopy?.bytes.length ?? 0;
  await until('the copy has started', () => copiedBytes() > 0);
  const bytes = copiedBytes();
  await until('the copy continues', () => copiedBytes() >= bytes + 30_000);
});

test('a snapshot is sent once over a link on which a chunk takes longer than stallMs', async () => {
  const id = await createLaggingReplica({ ...options, chunkBytes: 512 * 1024 });
  // A snapshot that a peer saved after making its offer would rightly be a second transfer.
  await new Promise<void>((resolve) => clock.schedule(1_000, resolve));
  const links = new SimulatedLinks(clock);
  group.network.links = links;
  for (const from of group.replicas.keys()) links.setLinkRate(from, id, 1_500_000);
  await group.start(id);
  await expectEqualStates(id, (await group.leader()).id);
  const logBytes = links.sentBytes({ kind: '2a' }) + links.sentBytes({ kind: 'learn-reply' });
  expect(links.sentBytes({ to: id }) - logBytes).toBeLessThan(1.1 * keys * value.length);
});
