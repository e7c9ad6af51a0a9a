import { createHash } from 'node:crypto';
import type { Membership, Slot, SnapshotMeta } from '@rsl/core/protocol';
import type { SnapshotResponse, SnapshotRequest } from '../../src/messages.ts';

export interface FakeSnapshot {
  readonly meta: SnapshotMeta;
  readonly bytes: Uint8Array;
}

/** The state after a slot, the same bytes wherever it is saved. */
export function createFakeSnapshot(
  slot: Slot,
  size: number,
  membership: Membership,
  seed = 0,
): FakeSnapshot {
  const bytes = new Uint8Array(size);
  for (let i = 0; i < size; i += 1) bytes[i] = (i * 31 + slot * 7 + seed + (i >> 8)) & 255;
  return { bytes, meta: { slot, membership, layout: 1, bytes: size, digest: digestOf(bytes) } };
}

export const digestOf = (bytes: Uint8Array): string =>
  createHash('sha256').update(bytes).digest('hex');

/** What outlives a process. */
export class FakeSnapshotDisk {
  readonly snapshots = new Map<string, FakeSnapshot>();
  partialCopy: FakeSnapshot | undefined;
  bytesFree = Infinity;

  get metas(): SnapshotMeta[] {
    return [...this.snapshots.values()].map(({ meta }) => meta).sort((a, b) => b.slot - a.slot);
  }
}

/** The other half, played: a store with the semantics of the real ones, one order at a time. */
export class FakeSnapshotService {
  readonly snapshotDisk: FakeSnapshotDisk;
  readonly #answer: (answer: SnapshotResponse) => void;
  readonly #open = new Map<string, FakeSnapshot>();
  #isWriting = false;
  #requestId = 0;
  /** What is read of these has one byte that is another, as if read from a bad machine. */
  readonly corruptOnRead = new Set<string>();
  /** These cannot be loaded. */
  readonly unloadable = new Set<string>();
  /** Whatever was ordered, oldest first. */
  readonly requests: SnapshotRequest[] = [];
  readonly committed: FakeSnapshot[] = [];

  constructor(shelf: FakeSnapshotDisk, answer: (answer: SnapshotResponse) => void) {
    this.snapshotDisk = shelf;
    this.#answer = answer;
  }

  begin(): void {
    this.#answer({
      kind: 'snapshots',
      snapshots: this.snapshotDisk.metas,
      partialCopy: this.snapshotDisk.partialCopy?.meta,
    });
  }

  /** How many snapshots are held open for peers. */
  get openReaders(): number {
    return this.#open.size;
  }

  save(whole: FakeSnapshot): void {
    this.snapshotDisk.snapshots.set(whole.meta.digest, whole);
    this.reportSnapshots();
  }

  discard(before: Slot): void {
    for (const [digest, { meta }] of this.snapshotDisk.snapshots) {
      if (meta.slot < before) this.snapshotDisk.snapshots.delete(digest);
    }
    this.reportSnapshots();
  }

  reportSnapshots(): void {
    this.#answer({ kind: 'snapshots', snapshots: this.snapshotDisk.metas });
  }

  handleRequest(order: SnapshotRequest): void {
    this.requests.push(order);
    switch (order.kind) {
      case 'membership-changed':
      case 'leadership-changed':
      case 'no-source':
      case 'diverged':
      case 'save-needed':
        return;
      case 'read':
        return this.#read(order);
      case 'release':
        this.#open.delete(order.digest);
        return;
      case 'copy':
        return this.#copy(order);
      case 'write':
        return this.#write(order.bytes);
      case 'commit':
        return this.#commit();
      case 'suspend-copy':
        this.#isWriting = false;
        return;
      case 'install':
        return this.#install(order.meta);
    }
  }

  #read({ bytesMax, digest, offset, requestId }: SnapshotRequest & { kind: 'read' }): void {
    const whole = this.#open.get(digest) ?? this.snapshotDisk.snapshots.get(digest);
    if (whole === undefined) {
      return this.#answer({ kind: 'read-failed', requestId, code: 'RSL_SNAPSHOT_GONE' });
    }
    this.#open.set(digest, whole);
    const bytes = whole.bytes.slice(offset, offset + bytesMax);
    if (this.corruptOnRead.has(digest)) bytes[0] = (bytes[0] as number) ^ 1;
    this.#answer({ kind: 'read', requestId, bytes });
  }

  #copy({ meta, requestId }: SnapshotRequest & { kind: 'copy' }): void {
    const { snapshotDisk } = this;
    if (snapshotDisk.partialCopy?.meta.digest !== meta.digest)
      snapshotDisk.partialCopy = { meta, bytes: new Uint8Array() };
    this.#isWriting = true;
    this.#requestId = requestId;
    this.#answer({
      kind: 'copying',
      bytes: snapshotDisk.partialCopy?.bytes.length ?? 0,
      requestId,
    });
  }

  #write(bytes: Uint8Array): void {
    const { partialCopy } = this.snapshotDisk;
    if (!this.#isWriting || partialCopy === undefined) return;
    if (bytes.length > this.snapshotDisk.bytesFree) return this.#failed('RSL_STORAGE_FULL');
    const all = new Uint8Array(partialCopy.bytes.length + bytes.length);
    all.set(partialCopy.bytes);
    all.set(bytes, partialCopy.bytes.length);
    this.snapshotDisk.partialCopy = { meta: partialCopy.meta, bytes: all };
    this.#answer({ kind: 'written', bytes: all.length, requestId: this.#requestId });
  }

  #commit(): void {
    const { partialCopy } = this.snapshotDisk;
    if (!this.#isWriting || partialCopy === undefined) return;
    this.snapshotDisk.partialCopy = undefined;
    if (digestOf(partialCopy.bytes) !== partialCopy.meta.digest)
      return this.#failed('RSL_SNAPSHOT_CORRUPT');
    this.#isWriting = false;
    this.committed.push(partialCopy);
    this.snapshotDisk.snapshots.set(partialCopy.meta.digest, partialCopy);
    this.reportSnapshots();
    this.#answer({ kind: 'copied', meta: partialCopy.meta, requestId: this.#requestId });
  }

  #install(meta: SnapshotMeta): void {
    const whole = this.snapshotDisk.snapshots.get(meta.digest);
    if (whole !== undefined && !this.unloadable.delete(meta.digest)) {
      const { membership, slot } = meta;
      return this.#answer({ kind: 'installed', slot, membership });
    }
    this.snapshotDisk.snapshots.delete(meta.digest);
    this.reportSnapshots();
    this.#answer({ kind: 'install-failed', code: 'RSL_SNAPSHOT_CORRUPT' });
  }

  #failed(code: string): void {
    this.#isWriting = false;
    this.#answer({ kind: 'copy-failed', code, requestId: this.#requestId });
  }
}
