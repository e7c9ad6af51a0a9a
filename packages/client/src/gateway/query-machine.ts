/** The part of a state machine that answers the queries and watches of clients. */
import { isNativeError } from 'node:util/types';
import { type Clock, type Logger, QueryFailedError, RslError, type StateMachine } from '@rsl/core';
import { ExceptionLogLimit } from '@rsl/core/protocol';
import type { MachineInstance } from '@rsl/machine';

/** The optional members exist only in a machine from `defineMachine`. */
export type QueryMachine = Pick<StateMachine, 'query' | 'queryRole'> &
  Partial<Pick<MachineInstance, 'changes' | 'queryTimeoutMs'>>;

export type Query = NonNullable<StateMachine['query']>;

/**
 * Logs the exceptions of `runQuery`, because a client receives no stack. An RslError is a refusal,
 * and is not logged unless a handler caused it.
 */
export function withExceptionLog(runQuery: Query, logger: Logger, clock: Clock): Query {
  const limit = new ExceptionLogLimit();
  return (bytes, isResent) => {
    try {
      return runQuery(bytes, isResent);
    } catch (error) {
      const { cause, query } = error instanceof QueryFailedError ? error : {};
      const isException = query !== undefined || !(error instanceof RslError);
      if (isException && limit.tryLog(query, clock.nowMs())) {
        const err = isNativeError(cause) ? cause : error;
        logger.warn({ query, err }, 'a query failed with an exception');
      }
      throw error;
    }
  };
}
