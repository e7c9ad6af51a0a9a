/** What `@rsl/machine` needs from a replica to run the queries of local callers. */
import type { CallOptions, ReadLevel } from './api.ts';

export interface PacedQueries {
  /**
   * Like `Replica.barrier`, but then runs `query` in its turn, and resolves with its result.
   * Unless `level` is `local`, the result or error first waits for `Replica.confirm`.
   * Rejects with RSL_OVERLOADED if too many queries wait for their turn.
   */
  run<T>(level: ReadLevel, options: CallOptions, query: () => T): Promise<T>;
}
