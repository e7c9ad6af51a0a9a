/** Logs the exceptions of remote queries, because a client receives no stack. */
import { isNativeError } from 'node:util/types';
import { type Clock, type Logger, QueryFailedError, RslError } from '@rsl/core';
import { ExceptionLogLimit } from '@rsl/core/protocol';

type Query = (bytes: Uint8Array) => Uint8Array;

/** Wraps `runQuery`. An RslError is a refusal, and is not logged, unless a handler caused it. */
export function withExceptionLog(runQuery: Query, logger: Logger, clock: Clock): Query {
  const limit = new ExceptionLogLimit();
  return (bytes) => {
    try {
      return runQuery(bytes);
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
