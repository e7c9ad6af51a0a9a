/**
 * Keeps a record in the log while this replica's state may be wrong, so that a restart does not
 * end the refusal of reads and commands. See docs/decisions/0042.
 */
import type { RecordedDifference } from '../../paxos/log-record.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { EngineContext } from '../engine-context.ts';

/** Where a difference comes from. `verdict` stops the replica. A number is a layer's channel. */
type Source = 'earlier-run' | 'checksums' | 'verdict' | number;

export class DivergenceRecord {
  readonly #context: Pick<EngineContext, 'persist'>;
  readonly #differences = new Map<Source, RecordedDifference>();
  /** The state includes the effects that the slots up to this one had in an earlier run. */
  #restoredThrough: Slot = Infinity;

  constructor(context: Pick<EngineContext, 'persist'>, inherited: RecordedDifference | undefined) {
    this.#context = context;
    if (inherited !== undefined) this.#differences.set('earlier-run', inherited);
  }

  /** The difference that an earlier run recorded, while it may apply to the current state. */
  get inherited(): RecordedDifference | undefined {
    return this.#differences.get('earlier-run');
  }

  onRestored(through: Slot): void {
    this.#restoredThrough = through;
  }

  /** A state machine that persists its own state does not load a snapshot that it has passed. */
  onSnapshotInstalled(slot: Slot): void {
    if (slot > this.#restoredThrough) this.#restoredThrough = 0;
  }

  /**
   * Ends the inherited difference if the state has been cleared of it. `isConfirmed` tells whether
   * a quorum agrees with this replica's checksums from slot `after` or earlier through `slot`.
   */
  review(isConfirmed: (after: Slot, slot: Slot) => boolean): void {
    if (this.inherited === undefined) return;
    const { after, of, slot } = this.inherited;
    const isRebuilt = this.#restoredThrough <= after;
    if (!isRebuilt && of === 'state') return; // Checksums do not cover the whole state.
    // Any comparison suffices for a rebuilt state, as the peers may have lost their old checksums.
    if (isConfirmed(isRebuilt ? Infinity : after, slot)) this.set('earlier-run', undefined);
  }

  /** Sets or ends the difference that `source` found. Calls `then` once the change is durable. */
  set(source: Source, difference: RecordedDifference | undefined, then = (): void => {}): void {
    if (difference !== undefined) this.#differences.set(source, difference);
    else if (!this.#differences.delete(source)) return;
    const all = [...this.#differences.values()];
    const combined = all[0] && {
      after: Math.min(...all.map(({ after }) => after)),
      slot: Math.max(...all.map(({ slot }) => slot)),
      of: all.some(({ of }) => of === 'state') ? 'state' : all[0].of,
    };
    this.#context.persist({ kind: 'divergence', difference: combined }, then);
  }
}
