/**
 * The time limit of queries and schemas. They run on one replica only, so a clock may end them.
 *
 * A call is ended in the application's own loops and functions, which a copy makes poll the limit.
 * A call that a client has *resent* may have hung another replica, so it runs under a timeout of
 * `vm` instead. That ends packages and regular expressions too, but is too slow for every call.
 */
import { type Context, createContext, Script } from 'node:vm';
import { currentPhase, refuse } from './determinism.ts';
import { GuardError } from './guard-error.ts';

/** A replica must answer before its client leaves, which is after 2 s. */
export const defaultQueryTimeoutMs = 1_500;
/** The polls between two readings of the clock. */
const pollsPerCheck = 16;
/** The resent calls that start within this time share one timeout, which is longer by as much. */
const sharedMs = 10;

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
  /** The clocks at the first check, which most calls never reach. */
  start: { readonly atMs: number; readonly cpu: NodeJS.CpuUsage } | undefined;
  /** Defined once the time is up. */
  error: GuardError | undefined;
}

/** V8 reads a field of a constant faster than a variable of a module. */
const running: { call: TimedCall | undefined } = { call: undefined };

export class TimeLimit {
  readonly limitMs: number;
  readonly #options: TimeLimitOptions;
  /** Polls are off meanwhile, or the timeout could interrupt the report of a poll's error. */
  #isUnderTimeout = false;

  constructor(options: TimeLimitOptions) {
    this.limitMs = options.limitMs;
    this.#options = options;
  }

  /** Calls `call`, which `name` identifies in errors. Throws RSL_TIME_LIMIT, or its own error. */
  run<T>(name: string, call: () => T, isResent = false): T {
    if (this.#isUnderTimeout) return call();
    if (isResent) return (this.runResent([{ name, run: call }])[0] as () => T)();
    const { limitMs, watchdog } = this.#options;
    const timed: TimedCall = {
      name,
      limitMs,
      pollsLeft: pollsPerCheck,
      start: undefined,
      error: undefined,
    };
    const isWatched = watchdog?.tryBeginCall(name, limitMs);
    running.call = timed;
    try {
      return call();
    } catch (error) {
      if (timed.error === undefined) throw error;
      this.#options.onExceeded(timed.error);
      throw timed.error;
    } finally {
      running.call = undefined;
      if (isWatched) watchdog?.endCall();
    }
  }

  /**
   * Makes resent calls, once each and in order. Returns a function for each, which returns its
   * result or throws its error. A timeout skips `finally` blocks, so a call must leave nothing half
   * done that `runAndRecover` does not repair.
   */
  runResent<T>(calls: readonly ResentCall<T>[]): (() => T)[] {
    const { limitMs, onExceeded, watchdog } = this.#options;
    const outcomes: (() => T)[] = [];
    let startedCount = 0;
    const runSome = (): void => {
      const endMs = performance.now() + sharedMs;
      do outcomes.push(outcomeOf((calls[startedCount++] as ResentCall<T>).run));
      while (startedCount < calls.length && performance.now() < endMs);
    };
    while (startedCount < calls.length) {
      const isWatched = watchdog?.tryBeginCall(calls[startedCount]?.name ?? '', limitMs);
      this.#isUnderTimeout = true;
      try {
        this.#options.runAndRecover(() => runWithTimeout(runSome, limitMs + sharedMs));
      } finally {
        this.#isUnderTimeout = false;
        if (isWatched) watchdog?.endCall();
      }
      if (outcomes.length === startedCount) continue;
      const error = timeLimitError(calls[outcomes.length]?.name ?? '', limitMs);
      onExceeded(error);
      outcomes.push(throwing(error));
    }
    return outcomes;
  }
}

export interface ResentCall<T> {
  readonly name: string;
  readonly run: () => T;
}

function outcomeOf<T>(call: () => T): () => T {
  try {
    const result = call();
    return () => result;
  } catch (error) {
    return throwing(error);
  }
}

const throwing = (error: unknown) => (): never => {
  throw error;
};

let caller: { readonly script: Script; readonly context: Context } | undefined;

/** Returns once `run` has, or has been ended. */
function runWithTimeout(run: () => void, timeout: number): void {
  if (isDebugged()) return run();
  const { context, script } = (caller ??= {
    script: new Script('run()'),
    context: createContext(),
  });
  context['run'] = run;
  try {
    script.runInContext(context, { timeout, displayErrors: false });
  } catch (error) {
    if ((error as { code?: unknown }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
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
  if (call !== undefined && (call.pollsLeft -= 1) < 0) check(call);
}

function check(call: TimedCall): void {
  // A file that the call is loading must not be left half evaluated.
  if (currentPhase() === 'local' && hasUsedItsTime(call))
    refuse(() => (call.error = timeLimitError(call.name, call.limitMs)));
  call.pollsLeft = pollsPerCheck;
}

/** The process must also have used that much CPU time, which it does not while it is paused. */
function hasUsedItsTime(call: TimedCall): boolean {
  const start = (call.start ??= { atMs: performance.now(), cpu: process.cpuUsage() });
  if (performance.now() - start.atMs <= call.limitMs) return false;
  const { system, user } = process.cpuUsage(start.cpu);
  return (system + user) / 1_000 > call.limitMs && !isDebugged();
}

const isDebugged = (): boolean =>
  process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined;
