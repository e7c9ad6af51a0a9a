/** The pending `fetchNow` call. Calls that overlap share one fetch. */
import { RslError, type RslErrorCode } from '@rsl/core';
import type { SnapshotStore } from '@rsl/core/protocol';
import type { FetchOutcome } from '../messages.ts';
import type { SavedSnapshot } from './snapshot-saver.ts';

type Result = SavedSnapshot | undefined;

export class FetchCall {
  readonly #store: Pick<SnapshotStore, 'locationOf'>;
  #result: Promise<Result> | undefined;
  #settle: ((result: Result | RslError) => void) | undefined;

  constructor(store: Pick<SnapshotStore, 'locationOf'>) {
    this.#store = store;
  }

  /** Returns the result of the running fetch. If none is running, calls `begin` to start one. */
  join(begin: () => void): Promise<Result> {
    if (this.#result !== undefined) return this.#result;
    const result = new Promise<Result>((resolve, reject) => {
      this.#settle = (value) => (value instanceof RslError ? reject(value) : resolve(value));
    });
    this.#result = result;
    begin();
    return result;
  }

  onFetchEnded(outcome: FetchOutcome): void {
    if (outcome.kind === 'nothing-newer') return this.#end(undefined);
    if (outcome.kind === 'copied')
      return this.#end({ meta: outcome.meta, location: this.#store.locationOf(outcome.meta) });
    if (outcome.kind === 'no-source') {
      const message = 'no member served a snapshot in time; check the other replicas';
      return this.#end(new RslError('RSL_UNREACHABLE', message));
    }
    const message = `failed to store the fetched snapshot (${outcome.code}); check the disks`;
    this.#end(new RslError(outcome.code as RslErrorCode, message, { outcome: 'none' }));
  }

  close(): void {
    this.#end(new RslError('RSL_CLOSED', 'cannot fetch a snapshot: the replica is closed'));
  }

  #end(result: Result | RslError): void {
    this.#settle?.(result);
    this.#result = undefined;
    this.#settle = undefined;
  }
}
