/** Polls a user's callback (hook). Keeps the last answer if the hook throws or hangs. */
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';

/** If a call has been pending for this long, the next poll starts a new call anyway. */
const answerTimeoutMs = 5_000;

export interface PolledHookOptions<T> {
  readonly name: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The answer to use until the hook first answers. */
  readonly initial: T;
  readonly call: () => Promise<T>;
  readonly onAnswer: () => void;
}

export class PolledHook<T> {
  readonly #options: PolledHookOptions<T>;
  #answer: T;
  #callCount = 0;
  /** The number of the call that gave `#answer`. Late answers from earlier calls are ignored. */
  #answeredCallNumber = 0;
  #running: { readonly sinceMs: number; readonly done: Promise<void> } | undefined;
  #isFailing = false;

  constructor(options: PolledHookOptions<T>) {
    this.#options = options;
    this.#answer = options.initial;
  }

  get answer(): T {
    return this.#answer;
  }

  /** Calls the hook unless a call is running. Resolves when that call ends, and never rejects. */
  poll(): Promise<void> {
    const nowMs = this.#options.clock.nowMs();
    const running = this.#running;
    if (running !== undefined && nowMs - running.sinceMs < answerTimeoutMs) return running.done;
    if (running !== undefined) this.#onFailure(new Error(`no answer within ${answerTimeoutMs} ms`));
    this.#callCount += 1;
    this.#running = { sinceMs: nowMs, done: this.#call(this.#callCount) };
    return this.#running.done;
  }

  async #call(callNumber: number): Promise<void> {
    try {
      const answer = await this.#options.call();
      if (callNumber < this.#answeredCallNumber) return;
      this.#answeredCallNumber = callNumber;
      this.#answer = answer;
      this.#isFailing = false;
      this.#options.onAnswer();
    } catch (error) {
      this.#onFailure(error);
    } finally {
      if (callNumber === this.#callCount) this.#running = undefined;
    }
  }

  #onFailure(err: unknown): void {
    const { logger, name } = this.#options;
    if (!this.#isFailing) logger.warn({ err, hook: name }, 'a hook failed; using its last answer');
    this.#isFailing = true;
  }
}
