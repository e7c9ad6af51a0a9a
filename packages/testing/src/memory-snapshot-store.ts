/** The in-memory SnapshotStore. */
import { hash } from 'node:crypto';
import {
  type Factory,
  InvalidOptionError,
  RslError,
  type Slot,
  SnapshotCorruptError,
} from '@rsl/core';
import {
  coreModuleUrl,
  type SnapshotDescriptor,
  snapshotGoneError,
  type SnapshotKey,
  type SnapshotMeta,
  type SnapshotReader,
  type SnapshotStore,
  type SnapshotWriter,
} from '@rsl/core/protocol';
import { concatBytes } from './concat-bytes.ts';
import { type MemorySnapshot, MemorySnapshotDisk } from './memory-snapshot-disk.ts';

/** Returns a factory for a snapshot store on a `MemorySnapshotDisk`, for tests and examples. */
export function memorySnapshots(disk = new MemorySnapshotDisk()): Factory<SnapshotStore> {
  return {
    coreModuleUrl,
    open: async ({ group }) => {
      disk.group ??= group;
      if (disk.group === group) return new MemorySnapshotStore(disk);
      const problem = `the disk belongs to group "${disk.group}", not "${group}"`;
      throw new RslError('RSL_WRONG_STORE', `${problem}; give each group its own disk`);
    },
  };
}

class MemorySnapshotStore implements SnapshotStore {
  readonly #disk: MemorySnapshotDisk;
  readonly #writers: { create?: SnapshotWriter; copy?: SnapshotWriter } = {};
  #isClosed = false;

  constructor(disk: MemorySnapshotDisk) {
    this.#disk = disk;
  }

  async list(): Promise<readonly SnapshotMeta[]> {
    const metas = [...this.#disk.snapshots.values()].map(({ meta }) => meta);
    return metas.sort((a, b) => b.slot - a.slot);
  }

  locationOf({ slot }: SnapshotMeta): string {
    return `memory, slot ${slot}`;
  }

  async create(descriptor: SnapshotDescriptor): Promise<SnapshotWriter> {
    return this.#openWriter('create', descriptor, undefined);
  }

  async copy(meta: SnapshotMeta): Promise<SnapshotWriter> {
    return this.#openWriter('copy', meta, meta);
  }

  async findPartialCopy(): Promise<SnapshotKey | undefined> {
    const meta = this.#disk.partialCopy?.meta;
    return meta && { slot: meta.slot, digest: meta.digest };
  }

  async open(meta: SnapshotMeta): Promise<SnapshotReader> {
    this.#assertOpen();
    const snapshot = this.#disk.snapshots.get(meta.slot);
    if (snapshot?.meta.digest !== meta.digest) throw snapshotGoneError(meta);
    checkReadable(this.#disk);
    return openReader(this.#disk, snapshot);
  }

  async discardBefore(before: Slot, except?: Slot): Promise<void> {
    this.#assertOpen();
    checkWritable(this.#disk);
    const { snapshots } = this.#disk;
    for (const slot of snapshots.keys())
      if (slot < before && slot !== except) snapshots.delete(slot);
  }

  async quarantine({ digest, slot }: SnapshotMeta): Promise<void> {
    this.#assertOpen();
    if (this.#disk.snapshots.get(slot)?.meta.digest !== digest) return;
    checkWritable(this.#disk);
    this.#disk.snapshots.delete(slot);
  }

  async reclaim({ partialCopy }: { readonly partialCopy: boolean }): Promise<void> {
    if (partialCopy && this.#writers.copy === undefined) this.#disk.partialCopy = undefined;
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#writers.create?.abort();
    await this.#writers.copy?.suspend();
  }

  #openWriter(
    kind: 'create' | 'copy',
    descriptor: SnapshotDescriptor,
    source: SnapshotMeta | undefined,
  ): SnapshotWriter {
    this.#assertOpen();
    if (this.#writers[kind] !== undefined) {
      throw new InvalidOptionError(kind, 'another writer is open; commit or abort it first');
    }
    checkWritable(this.#disk);
    const onEnd = (): void => {
      delete this.#writers[kind];
    };
    const writer = new MemoryWriter(this.#disk, descriptor, source, onEnd);
    this.#writers[kind] = writer;
    return writer;
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new InvalidOptionError('store', 'the store is closed');
  }
}

class MemoryWriter implements SnapshotWriter {
  readonly #disk: MemorySnapshotDisk;
  readonly #descriptor: SnapshotDescriptor;
  /** The metadata of the peer's snapshot that is being copied. Undefined for a local save. */
  readonly #source: SnapshotMeta | undefined;
  readonly #onEnd: () => void;
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  #isOpen = true;

  constructor(
    disk: MemorySnapshotDisk,
    { layout, membership, slot }: SnapshotDescriptor,
    source: SnapshotMeta | undefined,
    onEnd: () => void,
  ) {
    this.#disk = disk;
    this.#descriptor = { slot, membership, layout };
    this.#source = source;
    this.#onEnd = onEnd;
    const { partialCopy } = disk;
    if (source === undefined) return;
    const canResume =
      partialCopy?.meta.slot === source.slot && partialCopy.meta.digest === source.digest;
    if (canResume) this.#append(partialCopy.bytes);
    else disk.partialCopy = undefined;
  }

  get bytes(): number {
    return this.#bytes;
  }

  async write(bytes: Uint8Array): Promise<void> {
    this.#consumeSpace(bytes.length);
    this.#append(new Uint8Array(bytes));
    if (this.#source === undefined) return;
    this.#disk.partialCopy = { meta: this.#source, bytes: Buffer.concat(this.#chunks) };
  }

  async commit(): Promise<SnapshotMeta> {
    if (!this.#isOpen) throw new InvalidOptionError('writer', 'the writer is closed');
    const disk = this.#disk;
    const bytes = concatBytes(this.#chunks, this.#bytes);
    const digest = hash('sha256', bytes);
    const meta: SnapshotMeta = { ...this.#descriptor, bytes: bytes.length, digest };
    const expected = this.#source ?? meta;
    if (expected.digest !== digest || expected.bytes !== meta.bytes) {
      await this.abort();
      throw new SnapshotCorruptError('memory', 0, 'the copy does not match its metadata');
    }
    this.#consumeSpace(trailerBytes);
    this.#end();
    if (this.#source !== undefined) disk.partialCopy = undefined;
    disk.snapshots.set(meta.slot, { meta, bytes });
    return meta;
  }

  async abort(): Promise<void> {
    if (!this.#isOpen) return;
    this.#end();
    if (this.#source !== undefined) this.#disk.partialCopy = undefined;
  }

  async suspend(): Promise<void> {
    if (this.#isOpen) this.#end();
  }

  #consumeSpace(bytes: number): void {
    const disk = this.#disk;
    checkWritable(disk);
    // `disk.bytes` includes a partial copy, but not an unfinished local save.
    const uncommittedBytes = this.#source === undefined ? this.#bytes : 0;
    const unusedCapacity = disk.capacityBytes - disk.bytes - uncommittedBytes;
    if (bytes > Math.min(disk.bytesFree, unusedCapacity)) {
      throw new RslError('RSL_STORAGE_FULL', 'the snapshot disk is full');
    }
    disk.bytesFree -= bytes;
  }

  #append(bytes: Uint8Array): void {
    this.#chunks.push(bytes);
    this.#bytes += bytes.length;
  }

  #end(): void {
    this.#isOpen = false;
    this.#onEnd();
  }
}

/** The simulated disk space that a commit needs in addition to the content. */
const trailerBytes = 56;

/** The granularity of simulated checksums. */
const checksumBlockBytes = 512;

function checkWritable({ failure }: MemorySnapshotDisk): void {
  if (failure !== undefined) throw failure;
}

function checkReadable({ readFailure }: MemorySnapshotDisk): void {
  if (readFailure !== undefined) throw readFailure;
}

const digestCache = new WeakMap<Uint8Array, string>();

function digestOf(bytes: Uint8Array): string {
  const digest = digestCache.get(bytes) ?? hash('sha256', bytes);
  digestCache.set(bytes, digest);
  return digest;
}

function openReader(disk: MemorySnapshotDisk, opened: MemorySnapshot): SnapshotReader {
  const { meta } = opened;
  let latest = opened;
  // As with an open file, a reader sees later corruption, but can still read a deleted snapshot.
  const readSnapshot = async (): Promise<MemorySnapshot> => {
    checkReadable(disk);
    const stored = disk.snapshots.get(meta.slot);
    if (stored?.meta.digest === meta.digest) latest = stored;
    return latest;
  };
  const corruptionAt = (offset: number): SnapshotCorruptError =>
    new SnapshotCorruptError('memory', offset, 'the content fails its checksum');
  return {
    meta,
    async read(offset, bytesMax) {
      const { bytes, corruptOffsets = [] } = await readSnapshot();
      const from = offset - (offset % checksumBlockBytes);
      const corruptOffset = corruptOffsets.find((i) => i >= from && i < offset + bytesMax);
      if (corruptOffset !== undefined) throw corruptionAt(corruptOffset);
      return new Uint8Array(bytes.subarray(offset, offset + bytesMax));
    },
    async verify() {
      const { bytes } = await readSnapshot();
      if (digestOf(bytes) !== meta.digest) throw corruptionAt(0);
    },
    async close() {},
  };
}
