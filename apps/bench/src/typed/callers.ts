/** The closed loop of concurrent callers that generates each load of `rsl-bench --api typed`. */
import type { CallOptions } from '@rsl/core';
import { LoadStats } from '../load/load-generator.ts';
import type { Measurement } from '../workload.ts';

export type OptionsKind = 'none' | 'timeout' | 'signal' | 'unusedSignal';

/** Returns a function that creates the options of each call that `callerCount` callers make. */
export function optionsFactory(
  kind: OptionsKind,
  callerCount: number,
): () => CallOptions | undefined {
  if (kind === 'none') return () => undefined;
  if (kind === 'timeout') return () => ({ timeoutMs: 5_000 });
  // Creating and collecting a signal can take longer than a call. So the control, `unusedSignal`,
  // creates one too. Both keep the controller during the call, as any caller that may abort does.
  const controllers: AbortController[] = [];
  let count = 0;
  return () => {
    const { signal } = (controllers[count % callerCount] = new AbortController());
    count += 1;
    return kind === 'signal' ? { signal } : undefined;
  };
}

export interface Callers {
  /** What the commands of these callers have added to the balance of each account. */
  readonly balances: [id: string, balance: number][];
  measureWrites(ms: number, options?: OptionsKind): Promise<Measurement>;
  measureQueries(ms: number): Promise<Measurement>;
}

/**
 * Runs all callers for `ms`. Each caller makes sequential calls, and makes at least one call. A
 * caller stops with an error if a call or `checkResult` throws.
 */
export async function measureCallers<C, R>(
  callers: readonly C[],
  ms: number,
  call: (caller: C) => Promise<R>,
  checkResult?: (caller: C, result: R) => void,
): Promise<Measurement> {
  const stats = new LoadStats();
  const endMs = performance.now() + ms;
  const runCaller = async (caller: C): Promise<void> => {
    let nowMs = performance.now();
    do {
      const result = await call(caller);
      checkResult?.(caller, result);
      nowMs = stats.recordSuccess(nowMs);
    } while (nowMs < endMs);
  };
  const recordError = (error: unknown): void => stats.recordError(String(error));
  await Promise.all(callers.map((caller) => runCaller(caller).catch(recordError)));
  return stats.measurement;
}
