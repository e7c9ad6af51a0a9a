/** An in-memory fake of the snapshot service, for protocol tests. */
import { createHash } from 'node:crypto';
import type { Membership, Slot } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import { imageLayout } from '../../src/image-layout.ts';
import type { SnapshotResponse, SnapshotRequest } from '../../src/messages.ts';

export interface FakeSnapshot {
  readonly meta: SnapshotMeta;
  readonly bytes: Uint8Array;
}

/** The content is deterministic, so every replica saves the same bytes for a slot. */
export function createFakeSnapshot(
  slot: Slot,
  size: number,
  membership: Membership,
  seed = 0,
): FakeSnapshot {
  const bytes = new Uint8Array(size);
  for (let i = 0; i < size; i += 1) bytes[i] = (i * 31 + slot * 7 + seed + (i >> 8)) & 255;
  return {
    bytes,
    meta: { slot, membership, layout: imageLayout, bytes: size, digest: digestOf(bytes) },
  };
}

export const digestOf = (bytes: Uint8Array): string =>
  createHash('sha256').update(bytes).digest('hex');

/** The state that survives a restart. */
export class FakeSnapshotDisk {
  readonly snapshots = new Map<string, FakeSnapshot>();
  partialCopy: FakeSnapshot | undefined;
  bytesFree = Infinity;

  get metas(): SnapshotMeta[] {
    return [...this.snapshots.values()].map(({ meta }) => meta).sort((a, b) => b.slot - a.slot);
  }
}

/** Handles each request synchronously, with the same semantics as the real stores. */
export class FakeSnapshotService {
  readonly snapshotDisk: FakeSnapshotDisk;
  readonly #respond: (response: SnapshotResponse) => void;
  readonly #open = new Map<string, FakeSnapshot>();
  #isWriting = false;
  #requestId = 0;
  /** Digests of snapshots whose reads return one corrupt byte, as on faulty hardware. */
  readonly corruptOnRead = new Set<string>();
  /** Fails every read, like a replica whose state is in doubt. */
  refusesReads = false;
  /** Digests of snapshots whose next install fails. */
  readonly unloadable = new Set<string>();
  /** Every request received, oldest first. */
  readonly requests: SnapshotRequest[] = [];
  readonly committed: FakeSnapshot[] = [];

  constructor(snapshotDisk: FakeSnapshotDisk, respond: (response: SnapshotResponse) => void) {
    this.snapshotDisk = snapshotDisk;
    this.#respond = respond;
  }

  start(): void {
    this.#respond({
      kind: 'snapshots',
      snapshots: this.snapshotDisk.metas,
      partialCopy: this.snapshotDisk.partialCopy?.meta,
    });
  }

  /** How many snapshots are held open for peers. */
  get openReaders(): number {
    return this.#open.size;
  }

  save(snapshot: FakeSnapshot): void {
    this.snapshotDisk.snapshots.set(snapshot.meta.digest, snapshot);
    this.reportSnapshots();
  }

  discard(before: Slot): void {
    for (const [digest, { meta }] of this.snapshotDisk.snapshots) {
      if (meta.slot < before) this.snapshotDisk.snapshots.delete(digest);
    }
    this.reportSnapshots();
  }

  reportSnapshots(): void {
    this.#respond({ kind: 'snapshots', snapshots: this.snapshotDisk.metas });
  }

  handleRequest(request: SnapshotRequest): void {
    this.requests.push(request);
    switch (request.kind) {
      case 'membership-changed':
      case 'leadership-changed':
      case 'no-source':
      case 'diverged':
      case 'divergence-ended':
      case 'save-needed':
      case 'space-needed':
      case 'recovery-point-lost':
      case 'verify-newest':
      case 'fetch-ended':
        return;
      case 'check-snapshots':
        return this.#respond({ kind: 'snapshots-checked' });
      case 'read':
        return this.#read(request);
      case 'release':
        this.#open.delete(request.digest);
        return;
      case 'copy':
        return this.#copy(request);
      case 'write':
        return this.#write(request.bytes);
      case 'commit':
        return this.#commit();
      case 'suspend-copy':
        this.#isWriting = false;
        return;
      case 'install':
        return this.#install(request.meta);
    }
  }

  #read({ bytesMax, digest, offset, requestId }: SnapshotRequest & { kind: 'read' }): void {
    if (this.refusesReads)
      return this.#respond({ kind: 'read-failed', requestId, code: 'RSL_DIVERGED' });
    const snapshot = this.#open.get(digest) ?? this.snapshotDisk.snapshots.get(digest);
    if (snapshot === undefined) {
      return this.#respond({ kind: 'read-failed', requestId, code: 'RSL_SNAPSHOT_GONE' });
    }
    this.#open.set(digest, snapshot);
    const bytes = snapshot.bytes.slice(offset, offset + bytesMax);
    if (this.corruptOnRead.has(digest)) bytes[0] = (bytes[0] as number) ^ 1;
    this.#respond({ kind: 'read', requestId, bytes });
  }

  #copy({ meta, requestId }: SnapshotRequest & { kind: 'copy' }): void {
    const { snapshotDisk } = this;
    if (snapshotDisk.partialCopy?.meta.digest !== meta.digest)
      snapshotDisk.partialCopy = { meta, bytes: new Uint8Array() };
    this.#isWriting = true;
    this.#requestId = requestId;
    this.#respond({
      kind: 'copying',
      bytes: snapshotDisk.partialCopy?.bytes.length ?? 0,
      requestId,
    });
  }

  #write(bytes: Uint8Array): void {
    const { partialCopy } = this.snapshotDisk;
    if (!this.#isWriting || partialCopy === undefined) return;
    if (bytes.length > this.snapshotDisk.bytesFree) return this.#failCopy('RSL_STORAGE_FULL');
    const combined = new Uint8Array(partialCopy.bytes.length + bytes.length);
    combined.set(partialCopy.bytes);
    combined.set(bytes, partialCopy.bytes.length);
    this.snapshotDisk.partialCopy = { meta: partialCopy.meta, bytes: combined };
    this.#respond({ kind: 'written', bytes: combined.length, requestId: this.#requestId });
  }

  #commit(): void {
    const { partialCopy } = this.snapshotDisk;
    if (!this.#isWriting || partialCopy === undefined) return;
    this.snapshotDisk.partialCopy = undefined;
    if (digestOf(partialCopy.bytes) !== partialCopy.meta.digest)
      return this.#failCopy('RSL_SNAPSHOT_CORRUPT');
    this.#isWriting = false;
    this.committed.push(partialCopy);
    this.snapshotDisk.snapshots.set(partialCopy.meta.digest, partialCopy);
    this.reportSnapshots();
    this.#respond({ kind: 'copied', meta: partialCopy.meta, requestId: this.#requestId });
  }

  #install(meta: SnapshotMeta): void {
    const snapshot = this.snapshotDisk.snapshots.get(meta.digest);
    if (snapshot !== undefined && !this.unloadable.delete(meta.digest)) {
      const { membership, slot } = meta;
      return this.#respond({ kind: 'installed', slot, membership });
    }
    this.snapshotDisk.snapshots.delete(meta.digest);
    this.reportSnapshots();
    this.#respond({ kind: 'install-failed', code: 'RSL_SNAPSHOT_CORRUPT' });
  }

  #failCopy(code: string): void {
    this.#isWriting = false;
    this.#respond({ kind: 'copy-failed', code, requestId: this.#requestId });
  }
}
