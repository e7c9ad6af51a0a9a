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

/**
 * Holds the data of an in-memory snapshot store, even after the store is closed. To restart a
 * replica, reuse its disk.
 */
export class MemorySnapshotDisk {
  /** The name of the group that first opened the disk. No other may open it. */
  group: string | undefined;
  readonly snapshots = new Map<Slot, MemorySnapshot>();
  /** The metadata and the first bytes of a snapshot that is being copied from a peer. */
  partialCopy: MemorySnapshot | undefined;
  /** Test hook: how many more bytes can be written. */
  bytesFree = Infinity;
  /** Test hook: the size of the disk. Unlike with `bytesFree`, removing a snapshot makes room. */
  capacityBytes = Infinity;
  /** Test hook: while set, writes, commits and removals fail with this error. */
  failure: RslError | undefined;
  /** Test hook: while set, reads fail with this error. */
  readFailure: RslError | undefined;

  /** Flips one bit of a snapshot's content. Returns false if there is no content to corrupt. */
  damage(slot: Slot, bit: number): boolean {
    const snapshot = this.snapshots.get(slot);
    if (snapshot === undefined || snapshot.bytes.length === 0) return false;
    const bytes = new Uint8Array(snapshot.bytes);
    const offset = Math.floor(bit / 8) % bytes.length;
    bytes[offset] = (bytes[offset] as number) ^ (1 << (bit % 8));
    const corruptOffsets = [...(snapshot.corruptOffsets ?? []), offset];
    this.snapshots.set(slot, { meta: snapshot.meta, bytes, corruptOffsets });
    return true;
  }

  /** The slots of snapshots that are not corrupt. */
  get intactSlots(): readonly Slot[] {
    return [...this.snapshots.values()]
      .filter(({ corruptOffsets }) => corruptOffsets === undefined)
      .map(({ meta }) => meta.slot);
  }

  /** The total size of the snapshots and the partial copy. */
  get bytes(): number {
    let bytes = this.partialCopy?.bytes.length ?? 0;
    for (const snapshot of this.snapshots.values()) bytes += snapshot.bytes.length;
    return bytes;
  }
}
