// Story 3 of the package, on whole replicas: from far behind, while connections break and die.
import type { Limits } from '@rsl/core';
import { afterEach, expect, test } from 'vitest';
import { defaultProtocolOptions } from '../src/index.ts';
import { Group, until } from './group.ts';
import { KeyValueMachine } from './key-value-machine.ts';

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
  giveUpMs: 2_000,
  chunkBytes: 16 * 1024,
  windowChunks: 4,
  // Slow enough for all that is to happen meanwhile.
  bytesPerSecondMax: 1_500_000,
};

/** A group of three, two of which have gone on without the third, and keep nothing for it. */
async function farBehind(snapshots = options, more: Partial<Limits> = {}): Promise<number> {
  // A leader teaches from memory what its log has lost: here it remembers little.
  const limits = { cacheBytesMax: 64 * 1024, ...more };
  const machine = (): KeyValueMachine => new KeyValueMachine();
  group = await new Group({ machine, limits, snapshots }).bootstrap();
  const { id } = await group.follower();
  const through = group.replica(id).executedThrough;
  await group.stop(id);
  const running = [...group.replicas.values()];
  for (let i = 0; i < 2 * keys; i += 1) await running[0]?.propose(command(i));
  await until('nobody keeps its next slot', () =>
    running.every((replica) => replica.status().firstSlot > through + 1),
  );
  return id;
}

test('from far behind it goes on after cuts, its restart and the death of a source', async () => {
  const id = await farBehind();
  const here = (): number => group.snapshotDisk(id).partialCopy?.bytes.length ?? 0;
  const copying = group.snapshotDisk(id);
  await group.start(id);
  for (const bytes of [300_000, 600_000, 900_000]) {
    await until(`${bytes} bytes`, () => here() >= bytes);
    const { partialCopy } = copying;
    let lost = 0;
    group.shouldDeliver = (from, to) => {
      const isCut = from === id || to === id;
      lost += isCut ? 1 : 0;
      return !isCut;
    };
    await until('its frames are missed', () => lost >= 10);
    group.shouldDeliver = () => true;
    expect(copying.partialCopy?.meta).toEqual(partialCopy?.meta);
    expect(here()).toBeGreaterThanOrEqual(bytes);
  }

  const left = copying.partialCopy?.meta;
  const bytes = here();
  expect(bytes).toBeGreaterThan(0);
  await group.stop(id);
  await group.start(id);
  await until('it goes on', () => here() > bytes || copying.snapshots.size > 0);
  if (copying.partialCopy !== undefined) expect(copying.partialCopy.meta).toEqual(left);
  // If that was the only one to have it, another one is copied.
  const others = [...group.replicas.keys()].filter((other) => other !== id);
  await group.stop(others[0] as number);

  await expectEqualStates(id, others[1] as number);
  expect(contentOf(id).length).toBeGreaterThan(keys * value.length);
});

test('a group whose frames are smaller than a chunk copies a snapshot all the same', async () => {
  const { chunkBytes, windowChunks } = defaultProtocolOptions;
  const values = {
    commandBytesMax: 16 * 1024,
    batchBytesMax: 16 * 1024,
    replyValueBytesMax: 16 * 1024,
  };
  const id = await farBehind(
    { ...options, chunkBytes, windowChunks, bytesPerSecondMax: 0 },
    { ...values, frameBytesMax: 128 * 1024 },
  );
  const [other] = group.replicas.keys();
  await group.start(id);
  await expectEqualStates(id, other as number);
  expect(contentOf(id).length).toBeGreaterThan(keys * value.length);
});
