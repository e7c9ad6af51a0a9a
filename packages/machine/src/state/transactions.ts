/** Runs each call of a machine as a transaction, on a state in memory or on disk. */
import { QueryFailedError, RslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import type { Savepoints } from '../definition.ts';
import { checkSynchronous } from '../synchronous.ts';
import { mixValue } from './checksum.ts';

export interface Transactions {
  /** Starts a transaction, and returns the state for its handler. */
  begin(): object;
  /**
   * Keeps the changes, and returns a checksum of them and of the handler's result. If this throws,
   * the caller must roll back.
   */
  commit(result: unknown): number;
  /** Discards the changes of a handler that has thrown `exception`. May throw StoreFaultError. */
  rollBack(exception: unknown): void;
  /** Runs `query`, which cannot change the state. Its result must not hold parts of the state. */
  read<T>(query: (state: object) => T): T;
  /** Frees what the transactions of a slot have used, once their results are encoded. */
  endSlot(): void;
}

/** The store of a state on disk has failed on this node only, so the node must stop. */
export class StoreFaultError extends RslError {
  constructor(cause: unknown) {
    const problem = `the store of the state has failed: ${messageOf(cause)}`;
    const advice = 'repair the disk or free some space, and restart this node';
    super('RSL_STORAGE_FAILED', `${problem}; ${advice}`, { cause });
  }
}

/** Drives the savepoints that a machine with a state on disk supplies. */
export class StoreTransactions implements Transactions {
  readonly #state: object;
  readonly #savepoints: Savepoints<unknown>;
  /** After a fault, the store may hold changes that were to be undone, so all calls fail. */
  #fault: StoreFaultError | undefined;

  constructor(state: object, savepoints: Savepoints<unknown>) {
    this.#state = state;
    this.#savepoints = savepoints;
  }

  begin(): object {
    this.#call('begin');
    return this.#state;
  }

  commit(result: unknown): number {
    this.#call('release');
    return mixValue(0, result);
  }

  rollBack(exception: unknown): void {
    this.#noteIfFault(exception);
    this.#call('rollBack');
  }

  #noteIfFault(exception: unknown): void {
    try {
      if (this.#fault === undefined && this.#savepoints.isStoreFault(exception)) throw exception;
    } catch (cause) {
      this.#fault = new StoreFaultError(cause);
    }
  }

  read<T>(query: (state: object) => T): T {
    const state = this.begin();
    try {
      return query(state);
    } catch (error) {
      if (error instanceof QueryFailedError) this.#noteIfFault(error.cause);
      throw error;
    } finally {
      this.#call('rollBack');
    }
  }

  endSlot(): void {
    if (this.#fault !== undefined) throw this.#fault;
  }

  #call(name: 'begin' | 'release' | 'rollBack'): void {
    if (this.#fault !== undefined) throw this.#fault;
    try {
      checkSynchronous(`savepoints.${name}`, this.#savepoints[name](this.#state));
    } catch (cause) {
      throw (this.#fault = new StoreFaultError(cause));
    }
  }
}
