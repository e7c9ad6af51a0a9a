import { ensures, old, requires } from '@rsl/contracts';
import type { Membership } from './membership.ts';
import type { Outbox } from './outbox.ts';
import type { Slot } from './slot.ts';
import { valueKindOf, type Value } from './value.ts';

/** Slot order, each slot once (P7), and nothing past a stop (R9). */
export class Executor {
  readonly #membership: Membership;
  #dispatchedThrough: Slot;
  #executedThrough: Slot;
  #stoppedAt: Slot | undefined;

  constructor(
    membership: Membership,
    dispatchedThrough: Slot,
    executedThrough = dispatchedThrough,
  ) {
    this.#membership = membership;
    this.#dispatchedThrough = dispatchedThrough;
    this.#executedThrough = executedThrough;
  }

  /** Handed to the state machine. */
  get dispatchedThrough(): Slot {
    return this.#dispatchedThrough;
  }

  /** Reported back by the state machine. */
  get executedThrough(): Slot {
    return this.#executedThrough;
  }

  /** The slot of this configuration's stop, once it is released; or of a snapshot past it. */
  get stoppedAt(): Slot | undefined {
    return this.#stoppedAt;
  }

  /** Releases the next slot. The caller knows that `value` is decided there. */
  dispatch(slot: Slot, value: Value, out: Outbox): void {
    requires(
      () => slot === this.#dispatchedThrough + 1,
      'execute-1 slots are released in their order (P7)',
    );
    requires(() => this.#stoppedAt === undefined, 'execute-2 nothing is released past a stop (R9)');
    this.#dispatchedThrough = slot;
    out.add({ kind: 'execute', slot, value, membership: this.#membership });
    if (valueKindOf(value) === 'stop' && slot >= this.#membership.firstSlot) {
      this.#stoppedAt = slot;
      out.add({ kind: 'stopped', slot });
    }
  }

  onExecuted(through: Slot): void {
    requires(
      () => through <= this.#dispatchedThrough,
      'execute-3 only what was released is executed (P7)',
    );
    const before = old(() => this.#executedThrough);
    this.#executedThrough = Math.max(this.#executedThrough, through);
    ensures(
      () => this.#executedThrough >= before,
      'execute-4 what is executed stays executed (P7)',
    );
  }

  /**
   * The state is that of a snapshot which goes on in `next`. If that is a later configuration, the
   * stop of this one is in the snapshot and is never released: it has ended all the same (R2, R9).
   */
  onSnapshotMembership(next: Membership, out: Outbox): void {
    if (next.number <= this.#membership.number) return;
    this.#stoppedAt = this.#dispatchedThrough;
    out.persist([{ kind: 'configuration', membership: next }]);
  }

  /** The state machine was restored to exactly `slot`. */
  onInstalled(slot: Slot): void {
    if (slot <= this.#dispatchedThrough) return;
    const before = old(() => this.#executedThrough);
    this.#dispatchedThrough = slot;
    this.#executedThrough = slot;
    ensures(
      () => this.#executedThrough > before,
      'install-3 a snapshot takes the state machine forward only (P7)',
    );
  }
}
