/** Implements the server's snapshot commands: saving, pausing, and reading for `snapshot copy`. */
import { type Logger, OverloadedError } from '@rsl/core';
import { snapshotGoneError, type SnapshotMeta, type SnapshotReader } from '@rsl/core/protocol';
import type { SnapshotProgress, SavedSnapshot, Snapshots } from '@rsl/snapshot';
import { SnapshotTracker, type SnapshotStatus } from './snapshot-tracker.ts';

/** The number of distinct snapshots that clients may read concurrently. */
const readersMax = 4;
const readerIdleTimeoutMs = 60_000;

interface OpenSnapshot {
  readonly reader: Promise<SnapshotReader>;
  /** Settles after the last queued read. Reads are queued because a reader allows one at a time. */
  lastRead: Promise<unknown>;
  lastUsedMs: number;
  /** True once a client has read to the end. The reader may then be closed to make room. */
  isFullyRead: boolean;
}

export class SnapshotAdmin {
  readonly #tracker: SnapshotTracker;
  readonly #logger: Logger;
  readonly #openByDigest = new Map<string, OpenSnapshot>();
  #snapshots: Snapshots | undefined;
  #isPaused = false;

  constructor(logger: Logger) {
    this.#logger = logger;
    this.#tracker = new SnapshotTracker(logger);
    setInterval(() => this.#closeIdleReaders(), readerIdleTimeoutMs / 2).unref();
  }

  /** Pass this as the `onProgress` option of `snapshots()`. */
  readonly onProgress = (progress: SnapshotProgress): void => this.#tracker.onProgress(progress);

  /** Call this with the result of `snapshots()`. */
  attach(snapshots: Snapshots): void {
    this.#snapshots = snapshots;
  }

  get status(): SnapshotStatus {
    return this.#tracker.getStatus(this.#snapshots, this.#isPaused);
  }

  /** The stored snapshots, newest first. */
  get list(): readonly SnapshotMeta[] {
    return this.#snapshots?.list ?? [];
  }

  /** The wall-clock time of the last save since startup, or 0. */
  get lastSaveMs(): number {
    return this.#tracker.lastSaveMs;
  }

  /** Resolves once the snapshot is durable. Rejects with a storage error or RSL_CLOSED. */
  async save(): Promise<SavedSnapshot> {
    return this.#attachedSnapshots.saveNow();
  }

  /** Downloads a newer snapshot. Resolves with undefined if no connected member has one. */
  async fetch(): Promise<SavedSnapshot | undefined> {
    return this.#attachedSnapshots.fetchNow();
  }

  pause(): void {
    this.#attachedSnapshots.pauseSaving();
    this.#isPaused = true;
    this.#logger.warn({ event: 'snapshots-paused' }, 'automatic snapshots paused');
  }

  resume(): void {
    this.#attachedSnapshots.resumeSaving();
    this.#isPaused = false;
    this.#logger.info({ event: 'snapshots-resumed' }, 'automatic snapshots resumed');
  }

  /**
   * Reads part of a snapshot and verifies its checksums. A partly read snapshot stays readable for
   * a minute after each call, even if it is deleted. Rejects with RSL_SNAPSHOT_GONE or
   * RSL_SNAPSHOT_CORRUPT, or with RSL_OVERLOADED if `readersMax` other snapshots are being read.
   */
  async read(digest: string, offset: number, bytesMax: number): Promise<Uint8Array> {
    const entry = this.#openByDigest.get(digest) ?? this.#open(digest);
    entry.lastUsedMs = performance.now();
    const reader = await entry.reader;
    const read = entry.lastRead.then(() => reader.read(offset, bytesMax));
    entry.lastRead = read.catch(() => undefined);
    const bytes = await read;
    entry.isFullyRead ||= offset + bytes.length >= reader.meta.bytes;
    return bytes;
  }

  get #attachedSnapshots(): Snapshots {
    if (this.#snapshots === undefined) throw new Error('the snapshot layer is not attached yet');
    return this.#snapshots;
  }

  #open(digest: string): OpenSnapshot {
    const meta = this.list.find((snapshot) => snapshot.digest === digest);
    if (meta === undefined) throw snapshotGoneError({ digest });
    if (this.#openByDigest.size >= readersMax) this.#closeOneFinishedReader();
    if (this.#openByDigest.size >= readersMax) {
      throw new OverloadedError('readersMax', `${readersMax} snapshots are already being copied`);
    }
    const reader = this.#attachedSnapshots.open(meta);
    const lastRead = Promise.resolve();
    const entry: OpenSnapshot = {
      reader,
      lastRead,
      lastUsedMs: performance.now(),
      isFullyRead: false,
    };
    this.#openByDigest.set(digest, entry);
    reader.catch(() => this.#openByDigest.delete(digest));
    return entry;
  }

  #close(digest: string): void {
    const entry = this.#openByDigest.get(digest);
    this.#openByDigest.delete(digest);
    if (entry === undefined) return;
    const close = async (): Promise<void> => (await entry.reader).close();
    entry.lastRead.then(close).catch((err: unknown) => {
      this.#logger.warn({ err }, 'failed to close a snapshot reader');
    });
  }

  #closeOneFinishedReader(): void {
    const finished = [...this.#openByDigest].find(([, { isFullyRead }]) => isFullyRead);
    if (finished !== undefined) this.#close(finished[0]);
  }

  #closeIdleReaders(): void {
    const nowMs = performance.now();
    for (const [digest, { lastUsedMs }] of this.#openByDigest) {
      if (nowMs - lastUsedMs >= readerIdleTimeoutMs) this.#close(digest);
    }
  }
}
