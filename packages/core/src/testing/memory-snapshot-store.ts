import { hash } from 'node:crypto';
import {
  InvalidOptionError,
  SnapshotCorruptError,
  SnapshotGoneError,
  StorageError,
} from '../errors/errors.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Port } from '../ports/port.ts';
import type {
  SnapshotDescriptor,
  SnapshotMeta,
  SnapshotKey,
  SnapshotReader,
  SnapshotStore,
  SnapshotWriter,
} from '../ports/snapshot-store.ts';
import { concatBytes } from './concat-bytes.ts';
import {
  MemorySnapshotDisk,
  type SnapshotDiskOperation,
  type MemorySnapshot,
} from './memory-snapshot-disk.ts';

/** Resolves when a medium has done something; never, once its process is gone. */
export type IoDelay = () => Promise<void>;

const atOnce: IoDelay = async () => {};

/** The in-memory twin of a directory of snapshots. For tests and examples. */
export function memorySnapshots(
  shelf = new MemorySnapshotDisk(),
  pace = atOnce,
): Port<SnapshotStore> {
  return { open: async () => new MemorySnapshotStore(shelf, pace) };
}

class MemorySnapshotStore implements SnapshotStore {
  readonly #shelf: MemorySnapshotDisk;
  readonly #pace: IoDelay;
  readonly #opening: number;
  readonly #writing: { create?: SnapshotWriter; copy?: SnapshotWriter } = {};
  #closed = false;

  constructor(shelf: MemorySnapshotDisk, pace: IoDelay) {
    this.#shelf = shelf;
    this.#pace = pace;
    this.#opening = shelf.open();
  }

  async list(): Promise<readonly SnapshotMeta[]> {
    await this.#pace();
    const metas = [...this.#shelf.snapshots.values()].map(({ meta }) => meta);
    return metas.sort((a, b) => b.slot - a.slot);
  }

  locationOf({ slot }: SnapshotMeta): string {
    return `memory, slot ${slot}`;
  }

  async create(about: SnapshotDescriptor): Promise<SnapshotWriter> {
    return this.#begin('create', about, undefined);
  }

  async copy(meta: SnapshotMeta): Promise<SnapshotWriter> {
    return this.#begin('copy', meta, meta);
  }

  async findPartialCopy(): Promise<SnapshotKey | undefined> {
    const meta = this.#shelf.partialCopy?.meta;
    return meta && { slot: meta.slot, digest: meta.digest };
  }

  async open(meta: SnapshotMeta): Promise<SnapshotReader> {
    this.#mustBeOpen();
    const whole = this.#shelf.snapshots.get(meta.slot);
    if (whole?.meta.digest !== meta.digest) throw new SnapshotGoneError(meta.slot);
    await this.#pace();
    mustBeReadable(this.#shelf);
    return readerOf(this.#shelf, whole, this.#pace);
  }

  async discard(before: Slot): Promise<void> {
    this.#mustBeOpen();
    await this.#pace();
    if (!this.#isCurrent) return;
    this.#shelf.missedDiscards += 1;
    mustWork(this.#shelf, 'removal');
    const slots = [...this.#shelf.snapshots.keys()].filter((slot) => slot < before);
    this.#shelf.remove(slots, 'discarded');
  }

  async quarantine({ digest, slot }: SnapshotMeta): Promise<void> {
    this.#mustBeOpen();
    const isThere = this.#shelf.snapshots.get(slot)?.meta.digest === digest;
    if (!isThere || !this.#isCurrent) return;
    mustWork(this.#shelf, 'removal');
    this.#shelf.remove([slot], 'quarantined');
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#writing.create?.abort();
    await this.#writing.copy?.suspend();
  }

  get #isCurrent(): boolean {
    return this.#opening === this.#shelf.generation;
  }

  #begin(
    kind: 'create' | 'copy',
    about: SnapshotDescriptor,
    wanted: SnapshotMeta | undefined,
  ): SnapshotWriter {
    this.#mustBeOpen();
    if (this.#writing[kind] !== undefined) {
      throw new InvalidOptionError(kind, 'another one is being written; end it first');
    }
    mustWork(this.#shelf, kind === 'copy' ? 'copy' : 'save');
    const ended = (): void => void delete this.#writing[kind];
    const medium = { shelf: this.#shelf, isCurrent: () => this.#isCurrent, pace: this.#pace };
    const writer = new MemoryWriter(medium, about, wanted, ended);
    this.#writing[kind] = writer;
    return writer;
  }

  #mustBeOpen(): void {
    if (this.#closed) throw new InvalidOptionError('store', 'this store was closed');
  }
}

interface Medium {
  readonly shelf: MemorySnapshotDisk;
  readonly isCurrent: () => boolean;
  readonly pace: IoDelay;
}

class MemoryWriter implements SnapshotWriter {
  readonly #shelf: MemorySnapshotDisk;
  readonly #isCurrent: () => boolean;
  readonly #pace: IoDelay;
  readonly #about: SnapshotDescriptor;
  readonly #wanted: SnapshotMeta | undefined;
  readonly #ended: () => void;
  #parts: Uint8Array[] = [];
  #bytes = 0;
  #isOpen = true;

  constructor(
    { isCurrent, pace, shelf }: Medium,
    { layout, membership, slot }: SnapshotDescriptor,
    wanted: SnapshotMeta | undefined,
    ended: () => void,
  ) {
    this.#shelf = shelf;
    this.#isCurrent = isCurrent;
    this.#pace = pace;
    this.#about = { slot, membership, layout };
    this.#wanted = wanted;
    this.#ended = ended;
    const { partialCopy } = shelf;
    if (wanted === undefined) return;
    const isSame =
      partialCopy?.meta.slot === wanted.slot && partialCopy.meta.digest === wanted.digest;
    if (isSame) this.#take(partialCopy.bytes);
    else shelf.partialCopy = undefined;
  }

  get bytes(): number {
    return this.#bytes;
  }

  async write(bytes: Uint8Array): Promise<void> {
    await this.#pace();
    this.#mustFit(bytes.length);
    this.#take(bytes.slice());
    if (this.#wanted === undefined || !this.#isCurrent()) return;
    this.#shelf.partialCopy = { meta: this.#wanted, bytes: Buffer.concat(this.#parts) };
  }

  async commit(): Promise<SnapshotMeta> {
    const shelf = this.#shelf;
    const bytes = concatBytes(this.#parts, this.#bytes);
    const digest = hash('sha256', bytes);
    const meta: SnapshotMeta = { ...this.#about, bytes: bytes.length, digest };
    if (this.#wanted !== undefined && this.#wanted.digest !== digest) {
      await this.#pace();
      await this.abort();
      throw new SnapshotCorruptError('memory', 0, 'a copy that is not what it was to be');
    }
    const whole: MemorySnapshot = { meta, bytes };
    if (this.#isCurrent()) {
      shelf.committing.add(whole);
      shelf.onCommit();
    }
    await this.#pace();
    shelf.committing.delete(whole);
    this.#mustCommit(whole);
    this.#end();
    if (!this.#isCurrent()) return meta;
    if (this.#wanted !== undefined) shelf.partialCopy = undefined;
    shelf.put(whole);
    shelf.on.committed(this.#work);
    return meta;
  }

  async abort(): Promise<void> {
    if (!this.#isOpen) return;
    this.#end();
    if (this.#wanted !== undefined && this.#isCurrent()) this.#shelf.partialCopy = undefined;
  }

  async suspend(): Promise<void> {
    if (this.#isOpen) this.#end();
  }

  get #work(): 'copy' | 'save' {
    return this.#wanted === undefined ? 'save' : 'copy';
  }

  #mustFit(bytes: number): void {
    const shelf = this.#shelf;
    mustWork(shelf, this.#work);
    if (bytes > shelf.bytesFree) {
      shelf.on.faultHit('full', this.#work);
      throw new StorageError('RSL_STORAGE_FULL', 'this shelf has no room');
    }
    shelf.bytesFree -= bytes;
  }

  /** Its end has to fit as well; when its name cannot be made durable it may still be there. */
  #mustCommit(whole: MemorySnapshot): void {
    const shelf = this.#shelf;
    if (shelf.failure !== undefined && this.#isCurrent()) {
      if (shelf.keepsFailedCommit && this.#wanted !== undefined) shelf.partialCopy = undefined;
      shelf.failCommit(whole);
    }
    this.#mustFit(endBytes);
  }

  #take(bytes: Uint8Array): void {
    this.#parts.push(bytes);
    this.#bytes += bytes.length;
  }

  #end(): void {
    this.#isOpen = false;
    this.#ended();
  }
}

/** What a snapshot needs beside its content. */
const endBytes = 56;

/** So much has a checksum of its own. */
const chunkBytes = 512;

function mustWork({ failure, on }: MemorySnapshotDisk, work: SnapshotDiskOperation): void {
  if (failure === undefined) return;
  on.faultHit('failure', work);
  throw failure;
}

function mustBeReadable({ on, readFailure }: MemorySnapshotDisk): void {
  if (readFailure === undefined) return;
  on.faultHit('readError', 'read');
  throw readFailure;
}

const digests = new WeakMap<Uint8Array, string>();

function digestOf(bytes: Uint8Array): string {
  const known = digests.get(bytes) ?? hash('sha256', bytes);
  digests.set(bytes, known);
  return known;
}

function readerOf(
  shelf: MemorySnapshotDisk,
  opened: MemorySnapshot,
  pace: IoDelay,
): SnapshotReader {
  const { meta } = opened;
  let last = opened;
  shelf.openSlots = [...shelf.openSlots, meta.slot];
  /** What rots while it is open is bad; what is removed can be read all the same. */
  const current = async (): Promise<MemorySnapshot> => {
    await pace();
    mustBeReadable(shelf);
    const now = shelf.snapshots.get(meta.slot);
    if (now?.meta.digest === meta.digest) last = now;
    return last;
  };
  const corrupt = (offset: number): SnapshotCorruptError => {
    shelf.on.faultHit('corruption', 'read');
    return new SnapshotCorruptError('memory', offset, 'not the content that was committed');
  };
  return {
    meta,
    async read(offset, bytesMax) {
      const { bytes, corruptOffsets = [] } = await current();
      const from = offset - (offset % chunkBytes);
      const bad = corruptOffsets.find((at) => at >= from && at < offset + bytesMax);
      if (bad !== undefined) throw corrupt(bad);
      return bytes.slice(offset, offset + bytesMax);
    },
    async verify() {
      const { bytes } = await current();
      if (digestOf(bytes) !== meta.digest) throw corrupt(0);
    },
    async close() {
      const at = shelf.openSlots.indexOf(meta.slot);
      shelf.openSlots = shelf.openSlots.filter((_, i) => i !== at);
    },
  };
}
