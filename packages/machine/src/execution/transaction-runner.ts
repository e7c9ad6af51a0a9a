/**
 * Joins a handler's changes to the state and to the pending work in one transaction, and sums up
 * the transactions of each slot in a checksum.
 */
import type { SlotContext } from '@rsl/core';
import { restoreBuiltIns } from '../guards/built-ins.ts';
import { callRefusal, leaveHandler } from '../guards/determinism.ts';
import { findLimitError, throwIfLimit } from '../guards/runtime-limits.ts';
import { describeFailure } from './migration.ts';
import { mix, mixPrimitive } from '../state/checksum.ts';
import type { Transactions } from '../state/transactions.ts';
import type { Origin, StagedWork } from '../work/staged-work.ts';
import { mistakeOf } from './command-errors.ts';

function handlerRefusal(): Error | undefined {
  restoreBuiltIns();
  return callRefusal();
}

/** Returns why a handler has failed. It may have caught a refusal, and thrown something else. */
export const failureOf = (thrown: unknown): unknown => handlerRefusal() ?? thrown;

type OnThrown = (exception: unknown, hasCaller: boolean) => void;

export class TransactionRunner {
  readonly #state: Transactions;
  readonly staged: StagedWork;
  readonly #onThrown: OnThrown;
  /** The checksum of the current slot's transactions so far. */
  checksum = 0;
  /** See `LoadedRelease.hashesSql`. */
  hashesStore = false;

  constructor(state: Transactions, staged: StagedWork, onThrown: OnThrown) {
    this.#onThrown = onThrown;
    this.#state = state;
    this.staged = staged;
  }

  get writeCount(): number | undefined {
    return this.#state.writeCount;
  }

  /** Returns the state for the handler. */
  begin(origin: Origin, { memoryBytesMax, timeMs }: SlotContext): object {
    const state =
      origin === 'migration' && this.#state.beginMigration !== undefined
        ? this.#state.beginMigration()
        : this.#state.begin(memoryBytesMax);
    this.staged.begin(origin, timeMs, memoryBytesMax);
    return state;
  }

  /** `summary` is a primitive that stands for the result. If this throws, roll back. */
  commit(summary: unknown): void {
    const refusal = handlerRefusal();
    if (refusal !== undefined) throw refusal;
    leaveHandler();
    this.staged.throwIfRefused();
    const writes = this.#state.commit(this.hashesStore);
    this.addToChecksum(this.staged.commit(mixPrimitive(writes, summary)));
  }

  /** Throws StoreFaultError if `exception` is a fault of the store. */
  rollBack(exception: unknown, hasCaller = true): void {
    const failure = failureOf(exception);
    leaveHandler();
    this.#onThrown(failure, hasCaller);
    this.staged.discard();
    this.#state.rollBack(exception);
  }

  /**
   * Throws if the handler `name` has reached a limit of the runtime, such as the size of the stack.
   * Another replica may get further, so the slot must end without a result.
   */
  stopAtLimit(exception: unknown, name: string): void {
    const cause = findLimitError(exception);
    if (cause === undefined) return;
    this.#onThrown(cause, /* hasCaller */ false);
    throw new Error(describeFailure(`${name} reached a limit of this process`, cause), { cause });
  }

  /** Follows a slot that has thrown. Restores what this machine shares with the process. */
  abandonSlot(): void {
    leaveHandler();
    this.endSlot();
  }

  /**
   * Runs a transaction that has no caller. If `run` throws, this throws too, and the transaction is
   * undone unless it has reached a limit of the runtime.
   */
  run(origin: Origin, slot: SlotContext, run: (state: object) => void): void {
    const state = this.begin(origin, slot);
    try {
      run(state);
      this.commit(undefined);
    } catch (thrown) {
      throwIfLimit(thrown);
      const exception = failureOf(thrown);
      this.rollBack(thrown, /* hasCaller */ false);
      if (mistakeOf(exception) !== 'steps') this.staged.throwIfRefused();
      throw exception;
    }
  }

  addToChecksum(checksum: number): void {
    this.checksum = mix(this.checksum, checksum);
  }

  endSlot(): void {
    this.checksum = 0;
    this.#state.endSlot();
  }
}
