/** The part of a state machine that answers the queries and watches of clients. */
import { isNativeError } from 'node:util/types';
import { type Clock, type Logger, QueryFailedError, RslError, type StateMachine } from '@rsl/core';
import { workSliceMs } from '@rsl/core/internal';
import { argumentOf, errorForLog, LogLimit } from '@rsl/core/protocol';
import type { MachineInstance, ResentQuery } from '@rsl/machine';
import { checkQueryResult } from '../protocol/query-batch.ts';

/** The optional members exist only in a machine from `defineMachine`. */
export type QueryMachine = Pick<StateMachine, 'query' | 'queryRole'> &
  Partial<Pick<MachineInstance, 'changes' | 'queryName' | 'queryTimeoutMs' | 'runResent'>>;

/** Returns the result of a query that has run, or throws its error. */
export type QueryOutcome = () => Uint8Array;

/** Runs the queries of a machine, and logs their exceptions, because a client receives no stack. */
export class Queries {
  readonly #machine: QueryMachine;
  readonly #logger: Logger;
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #logLimit = new LogLimit({ intervalMs: 1_000 });
  /** The names of the queries that have been logged as scans. */
  readonly #scanNames = new Set<string | undefined>();

  constructor(machine: QueryMachine, logger: Logger, clock: Pick<Clock, 'nowMs'>) {
    this.#machine = machine;
    this.#logger = logger;
    this.#clock = clock;
  }

  /** False for a machine without a time limit, which runs a resent query like any other. */
  get canRunResent(): boolean {
    return this.#machine.runResent !== undefined;
  }

  /** The next query may reuse the buffer of the result. */
  run(bytes: Uint8Array): Uint8Array {
    try {
      return checkQueryResult(this.#machine.query?.(bytes) as Uint8Array);
    } catch (error) {
      return this.#logAndThrow(error);
    }
  }

  /** Runs as many of `queries` as fit into a slice of work; see `MachineInstance.runResent`. */
  runResent(queries: readonly ResentQuery[]): QueryOutcome[] {
    const endMs = this.#clock.nowMs() + workSliceMs;
    const queryAt = (i: number) =>
      i === 0 || this.#clock.nowMs() < endMs ? queries[i] : undefined;
    const outcomes = this.#machine.runResent?.(queryAt) ?? [];
    return outcomes.map((outcome) => () => {
      try {
        return outcome();
      } catch (error) {
        return this.#logAndThrow(error);
      }
    });
  }

  /** Logs once for each query that a watch of it scans the state; see `WatchEntry.isScan`. */
  logScan(bytes: Uint8Array): void {
    const query = this.#machine.queryName?.(bytes);
    if (this.#scanNames.has(query)) return;
    this.#scanNames.add(query);
    this.#logger.warn(
      { query, advice: 'read less, through an index or a stored total; see docs/guide/indexes.md' },
      'a watch reads too much, so its results are delayed to leave time for the other watches',
    );
  }

  /** An RslError is a refusal, and is not logged unless a handler caused it. */
  #logAndThrow(error: unknown): never {
    const { cause, query } = error instanceof QueryFailedError ? error : {};
    const isException = query !== undefined || !(error instanceof RslError);
    if (isException && this.#logLimit.tryLog(query, this.#clock.nowMs()) !== undefined) {
      const err = errorForLog(isNativeError(cause) ? cause : error, argumentOf(error));
      this.#logger.warn({ query, err }, 'a query failed with an exception');
    }
    throw error;
  }
}
