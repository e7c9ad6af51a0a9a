/** Lets requests share one call of a costly function, without ever serving a cached result. */
import { setTimeout as sleep } from 'node:timers/promises';

const intervalMsMin = 100;

/**
 * Returns a function that calls `run` at most once per 100 ms. Callers that arrive in between share
 * the next run, so every caller gets the result of a run that began after its call.
 */
export function coalesce<T>(run: () => Promise<T>): () => Promise<T> {
  let next: Promise<T> | undefined;
  let startedAtMs = -Infinity;
  const start = (): Promise<T> => {
    next = undefined;
    startedAtMs = performance.now();
    return run();
  };
  return () => {
    const waitMs = startedAtMs + intervalMsMin - performance.now();
    if (next === undefined && waitMs <= 0) return start();
    return (next ??= sleep(waitMs).then(start));
  };
}
