/** The closed loop of concurrent callers that generates each load of `rsl-bench --api typed`. */
import type { CallOptions } from '@rsl/core';
import { LoadStats } from '../load/load-generator.ts';
import type { Measurement } from '../workload.ts';

/** Keeps the compiler from optimizing away the signals of the control. */
const unused: { signal?: AbortSignal } = {};

/** Each function returns the options of one call. */
export const callOptions = {
  none: () => undefined,
  timeout: () => ({ timeoutMs: 5_000 }),
  signal: () => ({ signal: new AbortController().signal }),
  /** The control for `signal`: creating a signal can take longer than a whole call. */
  unusedSignal: () => void (unused.signal = new AbortController().signal),
} satisfies Record<string, () => CallOptions | undefined>;
export type OptionsKind = keyof typeof callOptions;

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
export async function measureCallers<C>(
  callers: readonly C[],
  ms: number,
  call: (caller: C) => Promise<number>,
  checkResult?: (caller: C, result: number) => void,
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
