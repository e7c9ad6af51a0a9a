/**
 * Passes appends to the log, and retries those that the log rejects for lack of space. To the rest
 * of the replica a full disk then looks like a stalled one: appends complete late, but in order.
 */
import type { RslError } from '../../errors/errors.ts';
import type { LogRecord } from '../../paxos/log-record.ts';
import type { LogStore } from '../../ports/log-store.ts';
import type { Lifecycle } from '../lifecycle.ts';
import type { Quiescence } from '../quiescence.ts';

const retryIntervalMs = 100;
/** With this many appends waiting for space, the replica must stop appending. */
const waitingAppendsMax = 4_096;

interface Append {
  readonly records: readonly LogRecord[];
  readonly done: (error?: RslError) => void;
}

export class AppendQueue {
  readonly #log: Pick<LogStore, 'append'>;
  readonly #quiescence: Pick<Quiescence, 'wake'>;
  /** The appends that have not completed, oldest first. */
  readonly #appends: Append[] = [];
  /** The number of appends that were passed to the log and have not called back yet. */
  #inFlightCount = 0;
  /** True from a rejection until the retry, so that no append overtakes the rejected one. */
  #isAwaitingRetry = false;
  #retriedAtMs = -Infinity;
  /** The log's RSL_STORAGE_FULL error, while the oldest append is waiting for space. */
  rejection: RslError | undefined;
  /** The number of appends with records that have become durable. */
  durableCount = 0;

  constructor(log: Pick<LogStore, 'append'>, quiescence: Pick<Quiescence, 'wake'>) {
    this.#log = log;
    this.#quiescence = quiescence;
  }

  /** True if the log has been given records that are not durable yet. */
  get isWriting(): boolean {
    return this.#inFlightCount > 0 && this.#appends.some(({ records }) => records.length > 0);
  }

  get isOverfull(): boolean {
    return this.rejection !== undefined && this.#appends.length >= waitingAppendsMax;
  }

  /** Like `LogStore.append`, but `done` never receives RSL_STORAGE_FULL. */
  append(records: readonly LogRecord[], done: (error?: RslError) => void): void {
    this.#appends.push({ records, done });
    if (!this.#isAwaitingRetry) this.#submit(records);
  }

  /** Retries all incomplete appends after a rejection, once none is still in flight. */
  retryIfDue(nowMs: number): void {
    if (!this.#isAwaitingRetry || this.#inFlightCount > 0) return;
    if (nowMs - this.#retriedAtMs < retryIntervalMs) return;
    this.#retriedAtMs = nowMs;
    this.#isAwaitingRetry = false;
    for (const { records } of this.#appends) this.#submit(records);
  }

  #submit(records: readonly LogRecord[]): void {
    this.#inFlightCount += 1;
    this.#log.append(records, this.#onDone);
  }

  readonly #onDone = (error?: RslError): void => {
    this.#inFlightCount -= 1;
    if (error?.code === 'RSL_STORAGE_FULL') {
      this.#isAwaitingRetry = true;
      this.rejection = error;
      return this.#quiescence.wake(); // The retry needs ticks, which an idle group stops.
    }
    // Ignore the success of an append that followed a rejected one. Both will be retried in order.
    if (this.#isAwaitingRetry && error === undefined) return;
    this.rejection = undefined;
    const append = this.#appends.shift();
    if (error === undefined && append !== undefined && append.records.length > 0)
      this.durableCount += 1;
    append?.done(error);
  };
}

/**
 * Appends a record at once, without batching it with the protocol's records. Calls `then` once the
 * record is durable, and stops the replica if `then` throws.
 */
export type Persist = (record: LogRecord, then: () => void) => void;

export function createPersist(appends: AppendQueue, lifecycle: Lifecycle): Persist {
  return (record, then) => {
    if (lifecycle.isRolledBack) return; // Changing the log's ID must be its last operation.
    appends.append([record], (error) => {
      if (error !== undefined) lifecycle.fail(error);
      else if (!lifecycle.isStopped) lifecycle.runOrFail(then);
    });
  };
}
