/** A timer for the timeout of a blocking command, which can be longer than `setTimeout` allows. */

/** The longest delay that `setTimeout` supports. With a longer delay, the timer fires at once. */
const timerMsMax = 2 ** 31 - 1;

export class LongTimer {
  #timer: NodeJS.Timeout | undefined;

  /** Replaces any earlier call. */
  start(delayMs: number, onTimeout: () => void): void {
    const restart = (): void => this.start(delayMs - timerMsMax, onTimeout);
    this.stop();
    this.#timer = setTimeout(
      delayMs > timerMsMax ? restart : onTimeout,
      Math.min(delayMs, timerMsMax),
    );
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
