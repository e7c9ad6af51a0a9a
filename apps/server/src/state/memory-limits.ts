/**
 * The `--max-memory` of each member, as replicated state. Whether a write fails must not depend on
 * the options or the heap of the replica that executes it, so each member proposes its limit.
 */

/** The first write that passes the limit may pass it by an eighth of it, or by this if more. */
const overshootBytesMin = 1024 * 1024;

/** Immutable, so that a snapshot in progress can share it. */
export class MemoryLimits {
  /** In bytes, in ascending order of member ID. */
  readonly byMember: ReadonlyMap<number, number>;
  /** The lowest limit of any member. Infinity until the first one is in the log. */
  readonly bytesMax: number;
  /** No write takes the keyspace past this. */
  readonly overshootBytesMax: number;

  constructor(limits: Iterable<readonly [member: number, bytes: number]> = []) {
    this.byMember = new Map([...new Map(limits)].sort(([a], [b]) => a - b));
    this.bytesMax = Math.min(...this.byMember.values());
    this.overshootBytesMax = overshootBytesMaxOf(this.bytesMax);
  }

  /** Redis reports 0 if there is no limit. */
  get reportedBytesMax(): number {
    return this.byMember.size === 0 ? 0 : this.bytesMax;
  }

  /** Sets the limit of `member`, and drops the limits of other replicas that are not `members`. */
  with(member: number, bytes: number, members: readonly number[]): MemoryLimits {
    const kept = [...this.byMember].filter(([id]) => members.includes(id));
    return new MemoryLimits([...kept, [member, bytes]]);
  }
}

export const overshootBytesMaxOf = (bytesMax: number): number =>
  bytesMax + Math.max(overshootBytesMin, Math.floor(bytesMax / 8));
