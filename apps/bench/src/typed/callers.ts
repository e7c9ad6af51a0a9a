/** The concurrent callers that generate each load of `rsl-bench --api typed`. */
import { setTimeout as sleep } from 'node:timers/promises';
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
  measureWrites(ms: number, options?: OptionsKind, perSecond?: number): Promise<Measurement>;
  measureQueries(ms: number, perSecond?: number): Promise<Measurement>;
}

/** Returns the target of each of `count` callers. */
export const spreadCallers = <T>(targets: readonly T[], count: number): T[] =>
  Array.from({ length: count }, (_, i) => targets[i % targets.length] as T);

interface CallerOptions<C, R> {
  /** Makes the callers take turns at this rate. Latency then counts from when a call was due. */
  readonly perSecond?: number | undefined;
  readonly checkResult?: (caller: C, result: R) => void;
  /** False while the caller must continue although the time is over. */
  readonly canStop?: (caller: C) => boolean;
}

/**
 * Runs all callers for `ms`. Each caller makes sequential calls, and at least one call is made.
 * A caller stops with an error if a call or `checkResult` throws.
 */
export async function measureCallers<C, R>(
  callers: readonly C[],
  ms: number,
  call: (caller: C) => Promise<R>,
  { canStop, checkResult, perSecond }: CallerOptions<C, R> = {},
): Promise<Measurement> {
  const stats = new LoadStats();
  const endMs = performance.now() + ms;
  let scheduledCount = 0;
  const runCaller = async (caller: C): Promise<void> => {
    let nowMs = performance.now();
    do {
      if (perSecond !== undefined) {
        nowMs = endMs - ms + (1_000 * scheduledCount) / perSecond;
        if (nowMs > endMs) return;
        scheduledCount += 1;
        // A timer may fire slightly early.
        while (performance.now() < nowMs) await sleep(Math.max(0, nowMs - performance.now()));
      }
      const result = await call(caller);
      checkResult?.(caller, result);
      nowMs = stats.recordSuccess(nowMs);
    } while (nowMs < endMs || canStop?.(caller) === false);
  };
  const recordError = (error: unknown): void => stats.recordError(String(error));
  await Promise.all(callers.map((caller) => runCaller(caller).catch(recordError)));
  return stats.measurement;
}
