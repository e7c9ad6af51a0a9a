/**
 * The time limit of queries and schemas. They run on one replica only, so a clock may end them.
 *
 * A call is ended in the application's own loops and functions, which a copy makes poll the limit.
 * A call that a client has *resent* may have hung another replica, so it also runs under a timeout
 * of `vm`. That ends packages and regular expressions too, but is too slow for every call.
 */
import { type Context, createContext, Script } from 'node:vm';
import { currentPhase, refuse } from '../guards/determinism.ts';
import { runningCodeKind } from './global-patches.ts';
import { GuardError } from '../guards/guard-error.ts';

/** A replica must answer before its client leaves, which is after 2 s. */
export const defaultQueryTimeoutMs = 1_500;
/** The polls between two readings of the clock. */
const pollsPerCheck = 4;
/** The resent calls that start within this time share one timeout, which is longer by as much. */
const sharedMs = 10;
/** The timeout comes this much later than a poll would, because only a poll lets code clean up. */
const timeoutFactor = 1.1;

export interface TimeLimitOptions {
  readonly limitMs: number;
  /** Ends the process if a call that the limit cannot end goes on. */
  readonly watchdog: CallWatchdog | undefined;
  /** Calls `run`, and then does the clean-up that a timeout has skipped within it. */
  readonly runAndRecover: (run: () => void) => void;
  readonly onExceeded: (error: Error) => void;
}

export interface CallWatchdog {
  /** Starts to time a call that may take `limitMs`, unless it is a part of other timed work. */
  tryBeginCall(name: string, limitMs: number): boolean;
  /** Is called if `tryBeginCall` has returned true. */
  endCall(): void;
}

interface TimedCall {
  readonly name: string;
  readonly limitMs: number;
  pollsLeft: number;
  readonly startMs: number;
  /** The process's CPU time at the first check after a millisecond, which few calls reach. */
  startCpu: NodeJS.CpuUsage | undefined;
  /** Defined once the time is up. */
  error: GuardError | undefined;
}

/** V8 reads a field of a constant faster than a variable of a module. */
const running: { call: TimedCall | undefined } = { call: undefined };

export class TimeLimit {
  readonly limitMs: number;
  readonly #options: TimeLimitOptions;
  /** The errors of the resent calls that are running. A timeout must not interrupt their report. */
  #unreported: Error[] | undefined;

  constructor(options: TimeLimitOptions) {
    this.limitMs = options.limitMs;
    this.#options = options;
  }

  /** Calls `call`, which `name` identifies in errors. Throws RSL_TIME_LIMIT, or its own error. */
  run<T>(name: string, call: () => T): T {
    const { limitMs, onExceeded, watchdog } = this.#options;
    const timed: TimedCall = {
      name,
      limitMs,
      pollsLeft: pollsPerCheck,
      // Only a copy polls. In imported code, reading the patched clock would make a watch polled.
      startMs: runningCodeKind() === 'imported' ? 0 : performance.now(),
      startCpu: undefined,
      error: undefined,
    };
    const isWatched = !this.#unreported && watchdog?.tryBeginCall(name, limitMs);
    running.call = timed;
    try {
      return call();
    } catch (error) {
      if (timed.error === undefined) throw error;
      if (this.#unreported === undefined) onExceeded(timed.error);
      else this.#unreported.push(timed.error);
      throw timed.error;
    } finally {
      running.call = undefined;
      if (isWatched) watchdog?.endCall();
    }
  }

  /**
   * Makes the first of some resent calls, and those that then start within `sharedMs`, until one
   * fails. Returns a function for each that it has made, which returns its result or throws its
   * error. A timeout skips `finally` blocks, so a call must leave nothing half done that
   * `runAndRecover` does not repair.
   */
  runResent<T>(callAt: (index: number) => (() => T) | undefined): (() => T)[] {
    const { limitMs, onExceeded, watchdog } = this.#options;
    const outcomes: (() => T)[] = [];
    const runSome = (): void => {
      const endMs = performance.now() + sharedMs;
      for (let call; (call = callAt(outcomes.length)) !== undefined; ) {
        try {
          const result = call();
          outcomes.push(() => result);
        } catch (error) {
          // The next call may have to evaluate the copy again, which must not be interrupted.
          return void outcomes.push(throwing(error));
        }
        if (performance.now() >= endMs) return;
      }
    };
    const errors: Error[] = (this.#unreported = []);
    const isWatched = watchdog?.tryBeginCall('a resent query or schema', limitMs);
    let hasFinished = false;
    try {
      const timeoutMs = Math.ceil(timeoutFactor * limitMs) + sharedMs;
      this.#options.runAndRecover(() => (hasFinished = runWithTimeout(runSome, timeoutMs)));
      if (running.call !== undefined) {
        const error = timeLimitError(running.call.name, limitMs);
        errors.push(error);
        outcomes.push(throwing(error));
      } else if (!hasFinished) {
        // The library was running, as to encode a large result, and has no limit. Run it again.
        const call = callAt(outcomes.length);
        if (call !== undefined) outcomes.push(call);
      }
    } finally {
      running.call = this.#unreported = undefined;
      if (isWatched) watchdog?.endCall();
    }
    for (const error of errors) onExceeded(error);
    return outcomes;
  }
}

const throwing = (error: unknown) => (): never => {
  throw error;
};

let caller: { readonly script: Script; readonly context: Context } | undefined;

/** Returns false if `run` has been ended. */
function runWithTimeout(run: () => void, timeout: number): boolean {
  if (isDebugged()) {
    run();
    return true;
  }
  const { context, script } = (caller ??= {
    script: new Script('run()'),
    context: createContext(),
  });
  context['run'] = run;
  try {
    script.runInContext(context, { timeout, displayErrors: false });
    return true;
  } catch (error) {
    if ((error as { code?: unknown }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return false;
  } finally {
    context['run'] = undefined;
  }
}

const timeLimitError = (name: string, limitMs: number): GuardError =>
  new GuardError('timeout', `${name} ran for more than ${limitMs} ms`);

/** True if a poll has ended the running call. Its `finally` blocks have then failed too. */
export const isTimeUp = (): boolean => running.call?.error !== undefined;

/** Once the time is up, every further poll throws, so no `catch` can keep a loop going. */
export function pollTimeLimit(): void {
  const { call } = running;
  if (call !== undefined && (call.pollsLeft -= 1) <= 0) check(call);
}

function check(call: TimedCall): void {
  // A file that the call is loading must not be left half evaluated.
  if (currentPhase() === 'local' && hasUsedItsTime(call))
    refuse(() => (call.error = timeLimitError(call.name, call.limitMs)));
  call.pollsLeft = pollsPerCheck;
}

/** The process must also have used that much CPU time, which it does not while it is paused. */
function hasUsedItsTime(call: TimedCall): boolean {
  const elapsedMs = performance.now() - call.startMs;
  if (elapsedMs >= 1) call.startCpu ??= process.cpuUsage();
  if (elapsedMs <= call.limitMs) return false;
  const { system, user } = process.cpuUsage(call.startCpu);
  return (system + user) / 1_000 > call.limitMs && !isDebugged();
}

const isDebugged = (): boolean =>
  process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined;
