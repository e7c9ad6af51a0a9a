/**
 * Limits the log lines about exceptions in commands or queries, since any client can cause them. A
 * handler that throws all the time must not hide the exception of another handler.
 */

const intervalMs = 1_000;
const handlerIntervalMs = 60_000;
const handlersMax = 1_024;

/** Allows one line per second, and beyond that one line per minute for each handler. */
export class ExceptionLogLimit {
  #loggedAtMs = -Infinity;
  readonly #loggedAtMsByHandler = new Map<string | undefined, number>();

  /** Returns whether to log an exception of the handler `name`, and if so counts the line. */
  tryLog(name: string | undefined, nowMs: number): boolean {
    const byHandler = this.#loggedAtMsByHandler;
    const isTracked = byHandler.size < handlersMax || byHandler.has(name);
    const isDue = isTracked && nowMs - (byHandler.get(name) ?? -Infinity) >= handlerIntervalMs;
    if (!isDue && nowMs - this.#loggedAtMs < intervalMs) return false;
    this.#loggedAtMs = nowMs;
    if (isTracked) byHandler.set(name, nowMs);
    return true;
  }
}
