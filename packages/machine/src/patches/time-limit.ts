/**
 * The time limit of queries and schemas. They run on one replica only, so a clock may end them.
 *
 * A call is ended in the application's own loops and functions, which a copy makes poll the limit.
 * A call that a client has *resent* may have hung another replica, so it also runs under a timeout
 * of `vm`. That ends packages and regular expressions too, but is too slow for every call.
 *
 * Reading the clock costs more than an iteration of a fast loop, so such a loop reads it rarely. In
 * case the loop turns slow, the watchdog's thread regularly makes the next poll read the clock.
 */
import { type Context, createContext, Script } from 'node:vm';
import { currentPhase, refuse } from '../guards/determinism.ts';
import { runningCodeKind } from './global-patches.ts';
import { GuardError } from '../guards/guard-error.ts';

/** A replica must answer before its client leaves, which is after 2 s. */
export const defaultQueryTimeoutMs = 1_500;
/** The polls between two readings of the clock double while those are less than this far apart. */
const checkIntervalMsMin = 0.1;
const pollsPerCheckMin = 4;
const pollsPerCheckMax = 1_024;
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

/** Counts the polls until the next reading of the clock. The watchdog's thread sets it to 0. */
export const pollsLeft: Int32Array = /* @__PURE__ */ createSharedInteger();
/** The watchdog's thread sets this to 1 once it runs. */
export const hasWatchdogThread: Int32Array = /* @__PURE__ */ createSharedInteger();

function createSharedInteger(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(4));
}

interface TimedCall {
  readonly name: string;
  readonly limitMs: number;
  /** `limitMs`, plus the time that does not count against it. */
  allowedMs: number;
  readonly hasWatchdog: boolean;
  pollsPerCheck: number;
  readonly startMs: number;
  /** The time from the start to the latest check. */
  elapsedMs: number;
  /** The process's CPU time at the first check after a millisecond, which few calls reach. */
  startCpu: NodeJS.CpuUsage | undefined;
  /** Defined once the time is up. */
  error: GuardError | undefined;
}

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

  /** How far the library should extend a call's limit at most. A resent call's timeout is fixed. */
  get extensionMsMax(): number {
    return this.#unreported === undefined ? this.limitMs / 3 : 0;
  }

  /** Calls `call`, which `name` identifies in errors. Throws RSL_TIME_LIMIT, or its own error. */
  run<T>(name: string, call: () => T): T {
    const { limitMs, onExceeded, watchdog } = this.#options;
    const timed: TimedCall = {
      name,
      limitMs,
      allowedMs: limitMs,
      hasWatchdog: watchdog !== undefined && hasWatchdogThread[0] === 1,
      pollsPerCheck: pollsPerCheckMin,
      // Only a copy polls. In imported code, reading the patched clock would make a watch polled.
      startMs: runningCodeKind() === 'imported' ? 0 : performance.now(),
      elapsedMs: 0,
      startCpu: undefined,
      error: undefined,
    };
    const isWatched = !this.#unreported && watchdog?.tryBeginCall(name, limitMs);
    pollsLeft[0] = pollsPerCheckMin;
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
      for (let call; (call = callAt(outcomes.length)) !== undefined;) {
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

/** Keeps `ms`, which the library has spent within the running call, from counting against it. */
export function extendTimeLimit(ms: number): void {
  if (running.call !== undefined) running.call.allowedMs += ms;
}

/** Once the time is up, every further poll throws, so no `catch` can keep a loop going. */
export const pollTimeLimit: () => void = /* @__PURE__ */ createPoll(running, pollsLeft);

/** V8 treats the parameters as constants, unlike the variables of a bundled module. */
function createPoll(current: typeof running, polls: Int32Array): () => void {
  return () => {
    const { call } = current;
    if (call !== undefined && ((polls[0] as number) -= 1) <= 0) check(call);
  };
}

function check(call: TimedCall): void {
  const previousMs = call.elapsedMs;
  // A file that the call is loading must not be left half evaluated.
  const isLocal = currentPhase() === 'local';
  if (isLocal && hasUsedItsTime(call))
    refuse(() => (call.error = timeLimitError(call.name, call.limitMs)));
  const isFast = isLocal && call.hasWatchdog && call.elapsedMs - previousMs < checkIntervalMsMin;
  const next = isFast ? Math.min(2 * call.pollsPerCheck, pollsPerCheckMax) : pollsPerCheckMin;
  pollsLeft[0] = call.pollsPerCheck = next;
}

/** The process must also have used that much CPU time, which it does not while it is paused. */
function hasUsedItsTime(call: TimedCall): boolean {
  const elapsedMs = (call.elapsedMs = performance.now() - call.startMs);
  if (elapsedMs >= 1) call.startCpu ??= process.cpuUsage();
  if (elapsedMs <= call.allowedMs) return false;
  const { system, user } = process.cpuUsage(call.startCpu);
  return (system + user) / 1_000 > call.allowedMs && !isDebugged();
}

const isDebugged = (): boolean =>
  process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined;
