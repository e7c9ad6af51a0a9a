/** Runs each call of a machine as a transaction, on a state in memory or on disk. */
import { isRslError, QueryFailedError, RslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import type { Store } from '../definition/store.ts';
import { checkSynchronous } from '../definition/synchronous.ts';
import type { Scan } from './scan.ts';

export interface Transactions {
  /** How often the latest transaction has written, if that is known. */
  readonly writeCount?: number;
  /** Starts a transaction under the group's limit, and returns the state for its handler. */
  begin(memoryBytesMax: number): object;
  /** If present, replaces `begin` for a switch of releases. */
  beginMigration?(): object;
  /**
   * Keeps the changes, and returns their checksum, which is 0 for a store unless `hashesStore`. If
   * this throws, the caller must roll back.
   */
  commit(hashesStore: boolean): number;
  /** Discards the changes of a handler that has thrown `exception`. May throw StoreFaultError. */
  rollBack(exception: unknown): void;
  /**
   * Runs `query`, which cannot change the state. Its result must not hold parts of the state. With
   * `scan`, it may get frozen copies in place of views.
   */
  read<T>(query: (state: object) => T, memoryBytesMax: number, scan?: Scan): T;
  /** Ends a `read` whose `finally` blocks a timeout has skipped, if there is one. */
  endInterruptedRead(): void;
  /** Frees what the transactions of a slot have used, once their results are encoded. */
  endSlot(): void;
}

/** The store of a state on disk has failed on this node only, so the node must stop. */
export class StoreFaultError extends RslError {
  constructor(cause: unknown) {
    const problem = `the store of the state has failed: ${messageOf(cause)}`;
    const advice = 'repair the disk or free some space, and restart this node';
    const hasAdvice = isRslError(cause, 'RSL_STORAGE_FAILED');
    super('RSL_STORAGE_FAILED', hasAdvice ? problem : `${problem}; ${advice}`, { cause });
  }
}

/** Drives the savepoints of a state on disk. */
export class StoreTransactions implements Transactions {
  readonly #store: Store;
  /** After a fault, the store may hold changes that were to be undone, so all calls fail. */
  #fault: StoreFaultError | undefined;
  #onFault: ((error: RslError) => void) | undefined;
  #isMigrating = false;
  /** Where a `read` is. The store must not be interrupted while it begins or rolls back. */
  #readPhase: 'none' | 'in-store' | 'in-query' = 'none';

  constructor(store: Store) {
    this.#store = store;
  }

  /** See `StateMachine.watchStore`. */
  watch(onFault: (error: RslError) => void): void {
    this.#onFault = onFault;
    this.#store.watch?.((cause) => this.#fail(cause));
  }

  #fail(cause: unknown): StoreFaultError {
    this.#fault ??= new StoreFaultError(cause);
    this.#onFault?.(this.#fault);
    return this.#fault;
  }

  begin(): object {
    this.#isMigrating = false;
    this.#call('begin');
    return this.#store.facade ?? this.#store;
  }

  beginMigration(): object {
    this.#isMigrating = true;
    this.#call(this.#store.beginMigration === undefined ? 'begin' : 'beginMigration');
    return this.#store.facade ?? this.#store;
  }

  commit(hashesStore: boolean): number {
    if (this.#isMigrating) checkSynchronous('store.checkMigration', this.#store.checkMigration?.());
    const checksum = hashesStore ? (this.#store.writeChecksum?.() ?? 0) : 0;
    this.#call('release');
    return checksum;
  }

  rollBack(exception: unknown): void {
    this.#noteIfFault(exception);
    this.#call('rollBack');
  }

  #noteIfFault(exception: unknown): void {
    try {
      if (this.#fault === undefined && this.#store.isStoreFault(exception)) throw exception;
    } catch (cause) {
      this.#fail(cause);
    }
  }

  read<T>(query: (state: object) => T): T {
    this.#readPhase = 'in-store';
    const state = this.begin();
    this.#readPhase = 'in-query';
    try {
      return query(state);
    } catch (error) {
      if (error instanceof QueryFailedError) this.#noteIfFault(error.cause);
      throw error;
    } finally {
      this.#endRead();
    }
  }

  #endRead(): void {
    this.#readPhase = 'in-store';
    this.#call('rollBack');
    this.#readPhase = 'none';
  }

  endInterruptedRead(): void {
    if (this.#readPhase === 'in-query') this.#endRead();
    else if (this.#readPhase === 'in-store') {
      const message = 'the time limit of a query interrupted it during a pause; restart this node';
      this.#fail(new RslError('RSL_STORAGE_FAILED', message));
    }
  }

  endSlot(): void {
    if (this.#fault !== undefined) throw this.#fault;
  }

  #call(name: 'begin' | 'beginMigration' | 'release' | 'rollBack'): void {
    if (this.#fault !== undefined) throw this.#fault;
    try {
      checkSynchronous(`store.${name}`, this.#store[name]?.());
    } catch (cause) {
      throw this.#fail(cause);
    }
  }
}
