/** Node's timers, on the clock of a simulated process. */
import type { HostProcess } from './host.ts';

/** The result of `setTimeout` and `setImmediate`. */
export class SimTimer {
  readonly #process: HostProcess;
  readonly #delayMs: number;
  readonly #run: () => void;
  /** Incremented to cancel the event that is scheduled. */
  #generation = 0;

  constructor(process: HostProcess, delayMs: number, run: () => void) {
    this.#process = process;
    this.#delayMs = delayMs;
    this.#run = run;
    this.refresh();
  }

  refresh(): this {
    const generation = ++this.#generation;
    const process = this.#process;
    process.schedule(this.#delayMs / process.host.clock.rate, () => {
      if (generation === this.#generation) this.#run();
    });
    return this;
  }

  close(): void {
    this.#generation += 1;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

/** The result of `setInterval`. Its process counts it until it is closed. */
export class SimInterval extends SimTimer {
  #owner: HostProcess | undefined;

  constructor(process: HostProcess, periodMs: number, run: () => void) {
    super(process, periodMs, () => {
      this.refresh();
      run();
    });
    this.#owner = process;
    process.intervalCount += 1;
  }

  override close(): void {
    super.close();
    if (this.#owner !== undefined) this.#owner.intervalCount -= 1;
    this.#owner = undefined;
  }
}

/** `setTimeout` of `node:timers/promises`. */
export function sleep(
  process: HostProcess,
  delayMs: number,
  value?: unknown,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const abort = (): void =>
      reject(Object.assign(new Error('The operation was aborted'), abortErrorFields));
    if (signal?.aborted === true) return abort();
    signal?.addEventListener('abort', abort);
    process.schedule(delayMs / process.host.clock.rate, () => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
  });
}

const abortErrorFields = { name: 'AbortError', code: 'ABORT_ERR' };
