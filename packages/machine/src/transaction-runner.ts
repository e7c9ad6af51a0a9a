/**
 * Joins a handler's changes to the state and to the pending work in one transaction, and sums up
 * the transactions of each slot in a checksum.
 */
import type { SlotContext } from '@rsl/core';
import { mix, mixValue } from './state/checksum.ts';
import type { Transactions } from './state/transactions.ts';
import type { Origin, StagedWork } from './work/staged-work.ts';

/** The checksum of a transaction without writes and without a result. */
const unchangedChecksum = mixValue(0, undefined);

export class TransactionRunner {
  readonly #state: Transactions;
  readonly staged: StagedWork;
  #checksum = 0;

  constructor(state: Transactions, staged: StagedWork) {
    this.#state = state;
    this.staged = staged;
  }

  /** Returns the state for the handler. */
  begin(origin: Origin, { timeMs }: SlotContext): object {
    const state = this.#state.begin();
    this.staged.begin(origin, timeMs);
    return state;
  }

  /** If this throws, the caller must roll back. */
  commit(result: unknown): void {
    this.addToChecksum(this.#commit(result));
  }

  #commit(result: unknown): number {
    this.staged.throwIfRefused();
    return this.staged.commit(this.#state.commit(result));
  }

  /** Throws StoreFaultError if `exception` is a fault of the store. */
  rollBack(exception: unknown): void {
    this.staged.discard();
    this.#state.rollBack(exception);
  }

  /** Runs a transaction that has no caller. If `run` throws, it is undone, and this throws too. */
  run(origin: Origin, slot: SlotContext, run: (state: object) => void): void {
    const state = this.begin(origin, slot);
    try {
      run(state);
      const checksum = this.#commit(undefined);
      // A release may add a hook that does nothing.
      if (checksum !== unchangedChecksum) this.addToChecksum(checksum);
    } catch (exception) {
      this.rollBack(exception);
      this.staged.throwIfRefused();
      throw exception;
    }
  }

  addToChecksum(checksum: number): void {
    this.#checksum = mix(this.#checksum, checksum);
  }

  /** Returns the slot's checksum. */
  endSlot(): number {
    const checksum = this.#checksum;
    this.#checksum = 0;
    this.#state.endSlot();
    return checksum;
  }
}
