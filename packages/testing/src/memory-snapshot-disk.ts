/** The simulated disk behind `memorySnapshots`, with hooks for injecting faults. */
import type { RslError, Slot } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';

/** An immutable snapshot. Corrupting it replaces it with a modified copy. */
export interface MemorySnapshot {
  readonly meta: SnapshotMeta;
  readonly bytes: Uint8Array;
  /** Offsets of the bytes that differ from those committed. */
  readonly corruptOffsets?: readonly number[];
}

export type SnapshotDiskFault = 'corruption' | 'full' | 'failure' | 'readError' | 'crash';
/** `copy` is the download of a snapshot from a peer. */
export type SnapshotDiskOperation = 'save' | 'copy' | 'read' | 'removal';
export type RemovalReason = 'discarded' | 'quarantined';

/** Lets a checker observe a snapshot disk. */
export interface SnapshotDiskEvents {
  /** A snapshot has become durable and visible. */
  readonly committed: (operation: 'save' | 'copy') => void;
  /** These snapshots are about to be removed. */
  readonly removing: (slots: readonly Slot[], reason: RemovalReason) => void;
  /** An injected fault has affected an operation. */
  readonly faultHit: (fault: SnapshotDiskFault, operation: SnapshotDiskOperation) => void;
}

/**
 * Holds the data of an in-memory snapshot store, even after the store is closed. To restart a
 * replica, reuse its disk.
 */
export class MemorySnapshotDisk {
  readonly snapshots = new Map<Slot, MemorySnapshot>();
  /** The metadata and the first bytes of a snapshot that is being copied from a peer. */
  partialCopy: MemorySnapshot | undefined;
  /** Test hook: how many more bytes can be written. */
  bytesFree = Infinity;
  /** Test hook: the size of the disk. Unlike with `bytesFree`, removing a snapshot makes room. */
  capacityBytes = Infinity;
  /** Test hook: while set, writes, commits and removals fail with this error. */
  failure: RslError | undefined;
  /** Test hook: if true, a failed commit still takes effect, and is visible after the next open. */
  commitsDespiteFailure = false;
  /** Test hook: while set, reads fail with this error. */
  readFailure: RslError | undefined;
  /** Test hook: extra latency for an operation that starts now. Applied by the simulator. */
  extraLatencyMs: () => number = () => 0;
  /** Test hook: called when a commit starts, so that the test can crash the process during it. */
  onCommit: () => void = () => {};
  on: SnapshotDiskEvents = { committed: () => {}, removing: () => {}, faultHit: () => {} };
  /** Incremented on each crash. A store that was opened before the crash can no longer write. */
  generation = 0;
  /** True once a store has been opened on this disk. */
  wasOpened = false;
  /** The number of snapshots that the replica is configured to retain. Only checkers read it. */
  snapshotsMax = Infinity;
  /** How many snapshots beyond `snapshotsMax` may exist due to restarts and failed removals. */
  extraSnapshotsAllowed = 0;
  /** For each open reader, the slot of the snapshot that it reads. */
  openSlots: readonly Slot[] = [];
  /** Commits in progress. After a crash, each may or may not be durable. */
  readonly committing = new Set<MemorySnapshot>();
  /** Snapshots that are durable, but not visible until the next open. */
  #hiddenUntilOpen: MemorySnapshot[] = [];
  /** The originals of corrupted snapshots. */
  readonly #originals = new Map<Slot, MemorySnapshot>();
  readonly #repaired = new WeakSet<MemorySnapshot>();
  /** True if any snapshot on this disk was ever corrupted. */
  wasDamaged = false;
  /** Test hook: true if the test corrupted every snapshot, so checkers must not report the loss. */
  isLossExpected = false;

  /** Makes every durable snapshot visible. Returns the current generation. */
  open(): number {
    this.wasOpened = true;
    this.extraSnapshotsAllowed += 1;
    for (const snapshot of this.#hiddenUntilOpen.splice(0)) this.put(snapshot);
    return this.generation;
  }

  /**
   * Simulates a process crash. The random source `nextInt` decides whether each commit in progress
   * survives, and whether `partialCopy` is truncated. By default, the commits are lost and
   * `partialCopy` stays intact.
   */
  crash(nextInt: (limit: number) => number = () => 0): void {
    this.generation += 1;
    for (const snapshot of this.committing) {
      const isCopy = this.partialCopy?.meta.digest === snapshot.meta.digest;
      this.on.faultHit('crash', isCopy ? 'copy' : 'save');
      if (nextInt(2) === 1) this.#hiddenUntilOpen.push(snapshot);
    }
    this.committing.clear();
    this.openSlots = [];
    const { partialCopy } = this;
    if (partialCopy === undefined || nextInt(3) !== 1) return;
    this.partialCopy = {
      meta: partialCopy.meta,
      bytes: partialCopy.bytes.slice(0, nextInt(partialCopy.bytes.length + 1)),
    };
  }

  /** Stores a committed snapshot, replacing any other for the same slot. */
  put(snapshot: MemorySnapshot): void {
    this.#originals.delete(snapshot.meta.slot);
    this.snapshots.set(snapshot.meta.slot, snapshot);
  }

  /** Records a failed commit, which still takes effect if `commitsDespiteFailure` is set. */
  failCommit(snapshot: MemorySnapshot): void {
    if (this.commitsDespiteFailure) this.#hiddenUntilOpen.push(snapshot);
  }

  /** Removes snapshots. Readers that already have them open can still read them. */
  remove(slots: readonly Slot[], reason: RemovalReason): void {
    // Ignore a request to quarantine a corrupt snapshot if `repair` has since fixed it.
    const removed =
      reason === 'quarantined' ? slots.filter((slot) => !this.#wasRepaired(slot)) : slots;
    this.on.removing(removed, reason);
    for (const slot of removed) {
      this.snapshots.delete(slot);
      this.#originals.delete(slot);
    }
    if (reason === 'discarded') this.extraSnapshotsAllowed = 0;
  }

  /** Flips one bit of a snapshot's content. Returns false if there is no content to corrupt. */
  damage(slot: Slot, bit: number): boolean {
    const snapshot = this.snapshots.get(slot);
    if (snapshot === undefined || snapshot.bytes.length === 0) return false;
    const bytes = new Uint8Array(snapshot.bytes);
    const offset = Math.floor(bit / 8) % bytes.length;
    bytes[offset] = (bytes[offset] as number) ^ (1 << (bit % 8));
    if (snapshot.corruptOffsets === undefined) this.#originals.set(slot, snapshot);
    const corruptOffsets = [...(snapshot.corruptOffsets ?? []), offset];
    this.snapshots.set(slot, { meta: snapshot.meta, bytes, corruptOffsets });
    this.wasDamaged = true;
    return true;
  }

  /** Undoes `damage`. */
  repair(slot: Slot): void {
    const original = this.#originals.get(slot);
    if (original === undefined) return;
    this.#repaired.add(original);
    this.put(original);
  }

  /** The slots of snapshots that are not corrupt. */
  get intactSlots(): readonly Slot[] {
    return [...this.snapshots.values()]
      .filter(({ corruptOffsets }) => corruptOffsets === undefined)
      .map(({ meta }) => meta.slot);
  }

  /** Returns a point-in-time copy of the disk, for simulating a restore from backup. */
  copy(): MemorySnapshotDisk {
    const copy = new MemorySnapshotDisk();
    for (const [slot, snapshot] of this.snapshots) copy.snapshots.set(slot, snapshot);
    for (const [slot, snapshot] of this.#originals) copy.#originals.set(slot, snapshot);
    copy.#hiddenUntilOpen = [...this.#hiddenUntilOpen];
    copy.partialCopy = this.partialCopy;
    copy.wasOpened = this.wasOpened;
    copy.snapshotsMax = this.snapshotsMax;
    copy.extraSnapshotsAllowed = this.extraSnapshotsAllowed;
    copy.wasDamaged = this.wasDamaged;
    copy.isLossExpected = this.isLossExpected;
    return copy;
  }

  /** The total size of the snapshots and the partial copy. */
  get bytes(): number {
    let bytes = this.partialCopy?.bytes.length ?? 0;
    for (const snapshot of this.snapshots.values()) bytes += snapshot.bytes.length;
    return bytes;
  }

  #wasRepaired(slot: Slot): boolean {
    const snapshot = this.snapshots.get(slot);
    return snapshot !== undefined && this.#repaired.has(snapshot);
  }
}
