/**
 * Persists the fact that this replica's state differs from another member's, and may be wrong. Such
 * a replica refuses reads and commands, and the log record makes it continue to refuse them after a
 * restart. See docs/decisions/member-status.md.
 */
import type { RecordedDivergence } from '../../paxos/log-record.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Persist } from '../space/append-queue.ts';

/**
 * What reported a difference:
 * - `earlier-run`: the log record that was read at startup.
 * - `checksums`: a comparison of checksums with other members.
 * - `verdict`: the conclusion that a quorum disagrees with this replica, which then stops.
 * - `digests`: a comparison of digests of the whole state.
 */
type Source = 'earlier-run' | 'checksums' | 'verdict' | 'digests';

export class DivergenceRecord {
  readonly #persist: Persist;
  readonly #differences = new Map<Source, RecordedDivergence>();
  /**
   * The state up to this slot was loaded from disk at startup, so it may carry errors from the
   * earlier run. Until `onRestored` is called, `Infinity` treats all of the state that way. The
   * value drops to 0 when a snapshot replaces the loaded state.
   */
  #restoredThrough: Slot = Infinity;

  constructor(persist: Persist, fromEarlierRun: RecordedDivergence | undefined) {
    this.#persist = persist;
    if (fromEarlierRun !== undefined) this.#differences.set('earlier-run', fromEarlierRun);
  }

  get isEmpty(): boolean {
    return this.#differences.size === 0;
  }

  has(source: Source): boolean {
    return this.#differences.has(source);
  }

  onRestored(through: Slot): void {
    this.#restoredThrough = through;
  }

  /**
   * Records that a snapshot has replaced the restored state, but only if the snapshot is newer. A
   * state machine that persists its own state skips a snapshot of a slot that it already has.
   */
  onSnapshotInstalled(slot: Slot): void {
    if (slot > this.#restoredThrough) this.#restoredThrough = 0;
  }

  /**
   * Clears the earlier run's difference once the current state is known to be unaffected.
   * `isConfirmed` tells whether a quorum agrees with this replica's checksums over a range of slots
   * that starts no later than `latestStart` and reaches `slot`.
   */
  clearIfResolved(isConfirmed: (latestStart: Slot, slot: Slot) => boolean): void {
    const difference = this.#differences.get('earlier-run');
    if (difference === undefined) return;
    const { suspectAfter, subject, slot } = difference;
    // For example, suppose that slots 17 to 32 are suspect. A replica that restored its state
    // through slot 10 executes them again, which rebuilds the state. A replica that restored it
    // through slot 40 still has their old effects.
    const isRebuilt = this.#restoredThrough <= suspectAfter;
    if (!isRebuilt && subject === 'state') return; // Checksums do not cover the whole state.
    // A state that was not rebuilt needs matching checksums for all the suspect slots. For a
    // rebuilt state, the match may start at any slot: peers may have discarded older checksums.
    const latestStart = isRebuilt ? Infinity : suspectAfter;
    if (isConfirmed(latestStart, slot)) this.set('earlier-run', undefined);
  }

  /** Sets or clears the difference that `source` found. Calls `then` once the change is durable. */
  set(source: Source, difference: RecordedDivergence | undefined, then = (): void => {}): void {
    if (difference !== undefined) this.#differences.set(source, difference);
    else if (!this.#differences.delete(source)) return;
    const all = [...this.#differences.values()];
    const combined = all[0] && {
      suspectAfter: Math.min(...all.map(({ suspectAfter }) => suspectAfter)),
      slot: Math.max(...all.map(({ slot }) => slot)),
      subject: all.some(({ subject }) => subject === 'state') ? 'state' : all[0].subject,
      ...(all.some(({ isOutvoted }) => isOutvoted) && { isOutvoted: true as const }),
    };
    this.#persist({ kind: 'divergence', difference: combined }, then);
  }
}
