/**
 * Dispatches (passes) each decided slot to the state machine, exactly once and in order.
 * IDs such as (P7) refer to rules in docs/internals/protocol.md.
 */
import { ensures, old, requires } from '@rsl/contracts';
import type { Membership } from './membership.ts';
import type { Outbox } from './outbox.ts';
import type { ExecutionGate } from './settings.ts';
import type { Slot } from './slot.ts';
import { valueKindOf, type Value } from './value.ts';

export class Executor {
  readonly #membership: Membership;
  #dispatchedThrough: Slot;
  #executedThrough: Slot;
  #stoppedAt: Slot | undefined;
  /** True while the state machine loads a snapshot, and so must not be passed any slot. */
  isLoading = false;
  gate: ExecutionGate | undefined;
  #refusedSlot: Slot = 0;

  constructor(
    membership: Membership,
    dispatchedThrough: Slot,
    executedThrough = dispatchedThrough,
  ) {
    this.#membership = membership;
    this.#dispatchedThrough = dispatchedThrough;
    this.#executedThrough = executedThrough;
  }

  get dispatchedThrough(): Slot {
    return this.#dispatchedThrough;
  }

  /** The last slot that the state machine has reported as executed. */
  get executedThrough(): Slot {
    return this.#executedThrough;
  }

  /**
   * The slot at which this configuration ended, if any. No later slot is dispatched. A
   * configuration ends with a special value (a *stop*), or when a snapshot from a later
   * configuration is installed.
   */
  get stoppedAt(): Slot | undefined {
    return this.#stoppedAt;
  }

  /** True from when the gate refuses a slot until a snapshot covers it. */
  get isRefused(): boolean {
    return this.#refusedSlot > this.#dispatchedThrough;
  }

  get isPaused(): boolean {
    return this.isLoading || this.isRefused;
  }

  /** Returns whether the next slot may be dispatched. */
  tryAdmit(slot: Slot, value: Value): boolean {
    if (this.gate?.tryAdmit(slot, value) === false) this.#refusedSlot = slot;
    return !this.isRefused;
  }

  /** Dispatches the next slot. The caller must know that `value` is decided there. */
  dispatch(slot: Slot, value: Value, out: Outbox): void {
    requires(() => slot === this.#dispatchedThrough + 1, 'execute-1: slots are in order (P7)');
    requires(() => this.#stoppedAt === undefined, 'execute-2: nothing runs after a stop (R9)');
    this.#dispatchedThrough = slot;
    out.add({ kind: 'execute', slot, value, membership: this.#membership });
    // A member that is catching up also dispatches the stops of earlier configurations. Those do
    // not end this configuration.
    if (valueKindOf(value) === 'stop' && slot >= this.#membership.firstSlot) {
      this.#stoppedAt = slot;
      out.add({ kind: 'stopped', slot });
    }
  }

  onExecuted(through: Slot): void {
    requires(() => through <= this.#dispatchedThrough, 'execute-3: the slots were dispatched (P7)');
    const before = old(() => this.#executedThrough);
    this.#executedThrough = Math.max(this.#executedThrough, through);
    ensures(() => this.#executedThrough >= before, 'execute-4: progress is never undone (P7)');
  }

  /** Ends this configuration if `next`, the configuration of an installed snapshot, is newer. */
  onSnapshotMembership(next: Membership, out: Outbox): void {
    if (next.number <= this.#membership.number) return;
    this.#stoppedAt = this.#dispatchedThrough;
    out.persist([{ kind: 'configuration', membership: next }]);
  }

  /** Skips ahead to `slot` after the state machine has loaded a snapshot of that slot. */
  onSnapshotInstalled(slot: Slot): void {
    if (slot <= this.#dispatchedThrough) return;
    const before = old(() => this.#executedThrough);
    this.#dispatchedThrough = slot;
    this.#executedThrough = slot;
    ensures(() => this.#executedThrough > before, 'install-3: a snapshot only moves forward (P7)');
  }
}
