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
import {
  MemorySnapshotDisk,
  type SnapshotDiskOperation,
  type MemorySnapshot,
} from './memory-snapshot-disk.ts';

/** Resolves when a disk operation completes. Never resolves if the process has crashed. */
export type IoDelay = () => Promise<void>;

const noDelay: IoDelay = async () => {};

/** Returns a factory for a snapshot store on a `MemorySnapshotDisk`, for tests and examples. */
export function memorySnapshots(
  disk = new MemorySnapshotDisk(),
  ioDelay = noDelay,
): Factory<SnapshotStore> {
  return { coreModuleUrl, open: async () => new MemorySnapshotStore(disk, ioDelay) };
}

class MemorySnapshotStore implements SnapshotStore {
  readonly #disk: MemorySnapshotDisk;
  readonly #ioDelay: IoDelay;
  readonly #generation: number;
  readonly #writers: { create?: SnapshotWriter; copy?: SnapshotWriter } = {};
  #isClosed = false;

  constructor(disk: MemorySnapshotDisk, ioDelay: IoDelay) {
    this.#disk = disk;
    this.#ioDelay = ioDelay;
    this.#generation = disk.open();
  }

  async list(): Promise<readonly SnapshotMeta[]> {
    await this.#ioDelay();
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
    await this.#ioDelay();
    checkReadable(this.#disk);
    return openReader(this.#disk, snapshot, this.#ioDelay);
  }

  async discardBefore(before: Slot): Promise<void> {
    this.#assertOpen();
    await this.#ioDelay();
    if (!this.#isAlive) return;
    // If the removal fails, an old snapshot stays on the disk, and the simulator must not report
    // that as a bug. A successful `remove` resets this counter.
    this.#disk.extraSnapshotsAllowed += 1;
    checkWritable(this.#disk, 'removal');
    const slots = [...this.#disk.snapshots.keys()].filter((slot) => slot < before);
    this.#disk.remove(slots, 'discarded');
  }

  async quarantine({ digest, slot }: SnapshotMeta): Promise<void> {
    this.#assertOpen();
    const exists = this.#disk.snapshots.get(slot)?.meta.digest === digest;
    if (!exists || !this.#isAlive) return;
    checkWritable(this.#disk, 'removal');
    this.#disk.remove([slot], 'quarantined');
  }

  async reclaim({ partialCopy }: { readonly partialCopy: boolean }): Promise<void> {
    if (partialCopy && this.#isAlive && this.#writers.copy === undefined)
      this.#disk.partialCopy = undefined;
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#writers.create?.abort();
    await this.#writers.copy?.suspend();
  }

  /** False once this store's process has crashed. The store must then not modify the disk. */
  get #isAlive(): boolean {
    return this.#generation === this.#disk.generation;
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
    checkWritable(this.#disk, kind === 'copy' ? 'copy' : 'save');
    const onEnd = (): void => void delete this.#writers[kind];
    const context = { disk: this.#disk, isAlive: () => this.#isAlive, ioDelay: this.#ioDelay };
    const writer = new MemoryWriter(context, descriptor, source, onEnd);
    this.#writers[kind] = writer;
    return writer;
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new InvalidOptionError('store', 'the store is closed');
  }
}

interface WriterContext {
  readonly disk: MemorySnapshotDisk;
  readonly isAlive: () => boolean;
  readonly ioDelay: IoDelay;
}

class MemoryWriter implements SnapshotWriter {
  readonly #disk: MemorySnapshotDisk;
  readonly #isAlive: () => boolean;
  readonly #ioDelay: IoDelay;
  readonly #descriptor: SnapshotDescriptor;
  /** The metadata of the peer's snapshot that is being copied. Undefined for a local save. */
  readonly #source: SnapshotMeta | undefined;
  readonly #onEnd: () => void;
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  #isOpen = true;

  constructor(
    { isAlive, ioDelay, disk }: WriterContext,
    { layout, membership, slot }: SnapshotDescriptor,
    source: SnapshotMeta | undefined,
    onEnd: () => void,
  ) {
    this.#disk = disk;
    this.#isAlive = isAlive;
    this.#ioDelay = ioDelay;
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
    await this.#ioDelay();
    this.#consumeSpace(bytes.length);
    this.#append(new Uint8Array(bytes));
    if (this.#source === undefined || !this.#isAlive()) return;
    this.#disk.partialCopy = { meta: this.#source, bytes: Buffer.concat(this.#chunks) };
  }

  async commit(): Promise<SnapshotMeta> {
    const disk = this.#disk;
    const bytes = concatBytes(this.#chunks, this.#bytes);
    const digest = hash('sha256', bytes);
    const meta: SnapshotMeta = { ...this.#descriptor, bytes: bytes.length, digest };
    if (this.#source !== undefined && this.#source.digest !== digest) {
      await this.#ioDelay();
      await this.abort();
      throw new SnapshotCorruptError('memory', 0, 'the copy does not match its digest');
    }
    const snapshot: MemorySnapshot = { meta, bytes };
    if (this.#isAlive()) {
      disk.committing.add(snapshot);
      disk.onCommit();
    }
    await this.#ioDelay();
    disk.committing.delete(snapshot);
    this.#checkCommit(snapshot);
    this.#end();
    if (!this.#isAlive()) return meta;
    if (this.#source !== undefined) disk.partialCopy = undefined;
    disk.put(snapshot);
    disk.on.committed(this.#operation);
    return meta;
  }

  async abort(): Promise<void> {
    if (!this.#isOpen) return;
    this.#end();
    if (this.#source !== undefined && this.#isAlive()) this.#disk.partialCopy = undefined;
  }

  async suspend(): Promise<void> {
    if (this.#isOpen) this.#end();
  }

  get #operation(): 'copy' | 'save' {
    return this.#source === undefined ? 'save' : 'copy';
  }

  #consumeSpace(bytes: number): void {
    const disk = this.#disk;
    checkWritable(disk, this.#operation);
    // `disk.bytes` includes a partial copy, but not an unfinished local save.
    const uncommittedBytes = this.#source === undefined ? this.#bytes : 0;
    const unusedCapacity = disk.capacityBytes - disk.bytes - uncommittedBytes;
    if (bytes > Math.min(disk.bytesFree, unusedCapacity)) {
      disk.on.faultHit('full', this.#operation);
      throw new RslError('RSL_STORAGE_FULL', 'the snapshot disk is full');
    }
    disk.bytesFree -= bytes;
  }

  /** Throws if a disk failure was injected, or if there is no space for the snapshot's trailer. */
  #checkCommit(snapshot: MemorySnapshot): void {
    const disk = this.#disk;
    if (disk.failure !== undefined && this.#isAlive()) {
      if (disk.commitsDespiteFailure && this.#source !== undefined) disk.partialCopy = undefined;
      disk.failCommit(snapshot);
    }
    this.#consumeSpace(trailerBytes);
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

function checkWritable(
  { failure, on }: MemorySnapshotDisk,
  operation: SnapshotDiskOperation,
): void {
  if (failure === undefined) return;
  on.faultHit('failure', operation);
  throw failure;
}

function checkReadable({ on, readFailure }: MemorySnapshotDisk): void {
  if (readFailure === undefined) return;
  on.faultHit('readError', 'read');
  throw readFailure;
}

const digestCache = new WeakMap<Uint8Array, string>();

function digestOf(bytes: Uint8Array): string {
  const digest = digestCache.get(bytes) ?? hash('sha256', bytes);
  digestCache.set(bytes, digest);
  return digest;
}

function openReader(
  disk: MemorySnapshotDisk,
  opened: MemorySnapshot,
  ioDelay: IoDelay,
): SnapshotReader {
  const { meta } = opened;
  let latest = opened;
  disk.openSlots = [...disk.openSlots, meta.slot];
  // As with an open file, a reader sees later corruption, but can still read a deleted snapshot.
  const readSnapshot = async (): Promise<MemorySnapshot> => {
    await ioDelay();
    checkReadable(disk);
    const stored = disk.snapshots.get(meta.slot);
    if (stored?.meta.digest === meta.digest) latest = stored;
    return latest;
  };
  const reportCorruption = (offset: number): SnapshotCorruptError => {
    disk.on.faultHit('corruption', 'read');
    return new SnapshotCorruptError('memory', offset, 'the content fails its checksum');
  };
  return {
    meta,
    async read(offset, bytesMax) {
      const { bytes, corruptOffsets = [] } = await readSnapshot();
      const from = offset - (offset % checksumBlockBytes);
      const corruptOffset = corruptOffsets.find((i) => i >= from && i < offset + bytesMax);
      if (corruptOffset !== undefined) throw reportCorruption(corruptOffset);
      return new Uint8Array(bytes.subarray(offset, offset + bytesMax));
    },
    async verify() {
      const { bytes } = await readSnapshot();
      if (digestOf(bytes) !== meta.digest) throw reportCorruption(0);
    },
    async close() {
      const index = disk.openSlots.indexOf(meta.slot);
      disk.openSlots = disk.openSlots.filter((_, i) => i !== index);
    },
  };
}
