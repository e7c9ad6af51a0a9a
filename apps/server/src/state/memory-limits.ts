/**
 * The `--max-memory` of each member, as replicated state. A write must succeed or fail on all
 * replicas alike, whatever their local options and heaps. Each member therefore proposes its limit
 * to the log, and all replicas enforce the lowest limit.
 */

/** A write may overshoot `--max-memory` by 12.5% or by this many bytes, whichever is more. */
const overshootBytesMin = 1024 * 1024;

/** An undo log may add half of `--max-memory` or this many bytes, whichever is more. */
const undoLogBytesMin = 16 * 1024 * 1024;

/** The members' limits. Immutable, so that a snapshot in progress can share the object. */
export class MemoryLimits {
  /** Each member's limit in bytes, in ascending order of member ID. */
  readonly byMember: ReadonlyMap<number, number>;
  /** The lowest limit of any member, or Infinity if the log has no limit yet. */
  readonly bytesMax: number;
  /** The hard limit, which no write may exceed: `bytesMax` plus the allowed overshoot. */
  readonly hardLimitBytes: number;
  /** How far the keys and the undo log of a script or transaction may exceed the hard limit. */
  readonly undoLogBytes: number;

  constructor(limits: Iterable<readonly [member: number, bytes: number]> = []) {
    this.byMember = new Map([...new Map(limits)].sort(([a], [b]) => a - b));
    this.bytesMax = [...this.byMember.values()].reduce((a, b) => Math.min(a, b), Infinity);
    this.hardLimitBytes = hardLimitBytesOf(this.bytesMax);
    this.undoLogBytes = Math.max(undoLogBytesMin, this.bytesMax / 2);
  }

  /** The limit to report to clients. As in Redis, 0 means no limit. */
  get reportedBytesMax(): number {
    return this.byMember.size === 0 ? 0 : this.bytesMax;
  }

  /** Returns a copy in which `member` has the limit `bytes`. Drops the limits of former members. */
  withMemberLimit(member: number, bytes: number, currentMembers: readonly number[]): MemoryLimits {
    const kept = [...this.byMember].filter(([id]) => currentMembers.includes(id));
    return new MemoryLimits([...kept, [member, bytes]]);
  }
}

export const hardLimitBytesOf = (bytesMax: number): number =>
  bytesMax + Math.max(overshootBytesMin, Math.floor(bytesMax / 8));
