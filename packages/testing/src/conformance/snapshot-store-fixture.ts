/** Helpers and sample data for the SnapshotStore conformance suite. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import type { Membership, Slot } from '@rsl/core';
import type {
  SnapshotDescriptor,
  SnapshotMeta,
  SnapshotStore,
  SnapshotWriter,
} from '@rsl/core/protocol';
import type { StoreOwner } from './case.ts';

/**
 * Opens or reopens the store of the current test case. Must pass on `owner`, as in
 * `(owner) => factory.open({ ...context, ...owner })`.
 */
export type SnapshotStoreFactory = (owner?: StoreOwner) => Promise<SnapshotStore>;

/** A new, open store for one test case, whose snapshots can be corrupted. */
export interface CorruptibleSnapshotStore {
  readonly store: SnapshotStore;
  /** Changes a stored byte of a committed snapshot's content, but not its metadata. */
  corrupt(this: void, meta: SnapshotMeta): void;
}

/** A store whose disk can be filled and freed again. */
export interface FillableSnapshotStore {
  readonly store: SnapshotStore;
  /** Leaves only a few bytes of free space. */
  fill(this: void): void;
  /** Frees enough space for everything that a test case writes. */
  free(this: void): void;
}

/** Opens a new store for one test case. Its disk has free space until `fill` is called. */
export type FillableSnapshotStoreFactory = () => Promise<FillableSnapshotStore>;

const membership: Membership = {
  group: 'feedfacefeedface',
  number: 3,
  firstSlot: 1,
  members: [{ id: 1, store: '0123456789abcdef', role: 'voter', addresses: { tcp: 'a:1' } }],
  previous: [{ id: 2, store: 'fedcba9876543210', role: 'observer', addresses: {} }],
};

export const sampleDescriptor = (slot: Slot): SnapshotDescriptor => ({
  slot,
  membership,
  layout: 1,
});

const contentCache = new Map<number, Uint8Array>();

/** Returns deterministic content whose pattern depends on its length. */
export function sampleContent(length: number): Uint8Array {
  let bytes = contentCache.get(length);
  if (bytes === undefined) {
    bytes = new Uint8Array(length);
    for (let i = 0; i < length; i += 1) bytes[i] = (i * 31 + (i >> 8) * 7 + length) & 0xff;
    contentCache.set(length, bytes);
  }
  return bytes;
}

export const expectedMeta = (slot: Slot, length: number): SnapshotMeta => ({
  ...sampleDescriptor(slot),
  bytes: length,
  digest: createHash('sha256').update(sampleContent(length)).digest('hex'),
});

export async function writeInChunks(writer: SnapshotWriter, bytes: Uint8Array): Promise<void> {
  const chunkBytes = 40_000;
  for (let i = 0; i < bytes.length; i += chunkBytes)
    await writer.write(bytes.slice(i, i + chunkBytes));
}

export async function commitSnapshot(
  store: SnapshotStore,
  slot: Slot,
  length: number,
): Promise<SnapshotMeta> {
  const writer = await store.create(sampleDescriptor(slot));
  await writeInChunks(writer, sampleContent(length));
  return writer.commit();
}

export async function readContent(store: SnapshotStore, meta: SnapshotMeta): Promise<Uint8Array> {
  const reader = await store.open(meta);
  const bytes = new Uint8Array(meta.bytes);
  for (let offset = 0; offset < meta.bytes;) {
    const chunk = await reader.read(offset, 70_000);
    assert.ok(chunk.length > 0);
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  await reader.verify();
  await reader.close();
  return bytes;
}

export const slotsOf = (metas: readonly SnapshotMeta[]): Slot[] => metas.map(({ slot }) => slot);
