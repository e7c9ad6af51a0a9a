/** Prevents exceptions in the user's logger and event listeners from affecting the replica. */
import type { Logger } from '../ports/logger.ts';

/** Calls `run`. If it throws or rejects, calls `onFailure`. Otherwise calls `onSuccess`. */
function callGuarded(
  run: () => unknown,
  onFailure: (error: unknown) => void,
  onSuccess?: () => void,
): void {
  try {
    const result = run() as Partial<PromiseLike<unknown>> | undefined;
    if (typeof result?.then === 'function') {
      void result.then(onSuccess, onFailure);
      return;
    }
  } catch (error) {
    return onFailure(error);
  }
  onSuccess?.();
}

/** Calls an event listener of `emitter`. If it throws or rejects, logs the error. */
export function callListener(
  logger: Logger,
  emitter: object,
  event: string,
  listener: object,
  args: readonly unknown[],
): void {
  callGuarded(
    () => Reflect.apply(listener as () => unknown, emitter, args),
    (err) => logger.error({ err, listener: event }, 'an event listener failed'),
  );
}

class GuardedLogger implements Logger {
  readonly #logger: Logger;
  #failedCount = 0;
  #unreportedCount = 0;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get droppedLines(): number {
    return this.#failedCount + (this.#logger.droppedLines ?? 0);
  }

  readonly debug = this.#guard('debug');
  readonly info = this.#guard('info');
  readonly warn = this.#guard('warn');
  readonly error = this.#guard('error');

  #guard(level: 'debug' | 'error' | 'info' | 'warn'): Logger['warn'] {
    const onSuccess = (): void => this.#reportDropped();
    const log: Logger['warn'] = (fields, message) => {
      const onFailure = (): void => {
        // Retry without the `err` field, whose arbitrary value may be what made the logger fail.
        const { err: _, ...otherFields } = fields as { readonly err?: unknown };
        if ('err' in fields) return log(otherFields, message);
        this.#failedCount += 1;
        this.#unreportedCount += 1;
      };
      callGuarded(() => this.#logger[level](fields, message), onFailure, onSuccess);
    };
    return log;
  }

  #reportDropped(): void {
    const dropped = this.#unreportedCount;
    if (dropped === 0) return;
    this.#unreportedCount = 0;
    const fields = { event: 'log-lines-dropped', dropped };
    callGuarded(
      () => this.#logger.warn(fields, 'log lines were dropped, because the logger failed'),
      () => (this.#unreportedCount += dropped),
    );
  }
}

/**
 * Returns a logger that never throws. If `logger` throws or rejects, the line is counted in
 * `droppedLines`. A warning reports the dropped lines once `logger` works again.
 */
export const guardLogger = (logger: Logger): Logger =>
  logger instanceof GuardedLogger ? logger : new GuardedLogger(logger);
