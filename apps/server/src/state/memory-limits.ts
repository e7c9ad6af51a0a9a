/**
 * The limits that follow from the group's `memoryBytesMax`, the lowest `--max-memory` of any
 * member. Each slot carries that value, so a write succeeds or fails on all replicas alike.
 * Changing the numbers in this file requires a new `applicationVersion`.
 */

const MiB = 1024 * 1024;

/** A write may overshoot `--max-memory` by 12.5% or by this many bytes, whichever is more. */
const overshootBytesMin = MiB;

/** An undo log may add half of `--max-memory` or this many bytes, whichever is more. */
const undoLogBytesMin = 16 * MiB;

export class MemoryLimits {
  /** Infinity until the first slot after a start or a load. */
  readonly bytesMax: number;
  /** The hard limit, which no write may exceed: `bytesMax` plus the allowed overshoot. */
  readonly hardLimitBytes: number;
  /** How far the keys and the undo log of a script or transaction may exceed the hard limit. */
  readonly undoLogBytes: number;
  /**
   * The most that blocked commands may take, and likewise subscriptions. It has a fixed maximum,
   * because they are copied for a snapshot, and dropped with their server, without yielding.
   */
  readonly clientBytesMax: number;
  /** The size of each cache of scripts' sources, and of each cache of compiled scripts. */
  readonly scriptSourceBytesMax: number;
  readonly compiledScriptBytesMax: number;

  constructor(bytesMax = Infinity) {
    this.bytesMax = bytesMax;
    this.hardLimitBytes = hardLimitBytesOf(bytesMax);
    this.undoLogBytes = Math.max(undoLogBytesMin, bytesMax / 2);
    this.clientBytesMax = Math.min(64 * MiB, Math.floor(bytesMax / 8));
    this.scriptSourceBytesMax = Math.min(4 * MiB, Math.floor(bytesMax / 16));
    this.compiledScriptBytesMax = Math.min(16 * MiB, Math.floor(bytesMax / 8));
  }

  /**
   * How much blocked commands, or subscriptions, may take while all else takes `otherBytes`. They
   * get half of the free memory, so that idle clients do not make the group refuse writes. A little
   * remains even if memory is full, so that the clients that would free it can still wait for work.
   */
  clientBytesMaxBeside(otherBytes: number): number {
    const { bytesMax, clientBytesMax } = this;
    const bytes = Math.max(clientBytesMax / 8, (bytesMax - otherBytes) / 2);
    return Math.floor(Math.min(clientBytesMax, bytes));
  }
}

export const hardLimitBytesOf = (bytesMax: number): number =>
  bytesMax + Math.max(overshootBytesMin, Math.floor(bytesMax / 8));

/** Returns `maxmemory` for reports. As in Redis, 0 means none: the group has no limit yet. */
export const reportedMaxMemoryOf = ({ memoryBytesMax }: { memoryBytesMax: number }): number =>
  memoryBytesMax === Number.MAX_SAFE_INTEGER ? 0 : memoryBytesMax;
