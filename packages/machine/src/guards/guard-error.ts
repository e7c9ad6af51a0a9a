/** The error with which a guard fails a call of a machine's code. */
import { RslError } from '@rsl/core';

/**
 * What to do about each kind of mistake. The key is part of a command's result, which must be the
 * same on all replicas, and so has neither this text nor a line of the source.
 */
const advice = {
  time: 'use `now` or `timeMs` from the context',
  uptime: 'use `now` or `timeMs` from the context',
  random: 'use `random()` from the context, or pass the value as an argument',
  environment: 'pass the value as an argument of a command',
  import: 'import the file by a literal name, or list the package that needs it under `external`',
  async:
    'keep the handler and its helpers synchronous. Use `timers` from the context to run later, ' +
    'and do I/O in an effect or in the caller. List a logger under `external`',
  exit: 'throw an error instead of acting on the process',
  key: 'use a Map for keys that come from callers, or `Reflect.get` if you mean the method',
  variable: 'keep changing data in the state, and make a cached value a top-level constant',
  timeout:
    'make sure that every loop ends, and that no regular expression backtracks. If the call ' +
    'just has much to do, split it, or raise `queryTimeoutMs` on every node',
  workSize: 'make sure that every loop ends, or add them in several calls',
};

export type Mistake = keyof typeof advice;

/** Returns undefined unless `mistake` is a kind that this version knows. */
export const adviceFor = (mistake: unknown): string | undefined =>
  typeof mistake === 'string' && Object.hasOwn(advice, mistake)
    ? advice[mistake as Mistake]
    : undefined;

export class GuardError extends RslError {
  readonly mistake: Mistake;

  constructor(mistake: Mistake, problem: string, action = advice[mistake]) {
    super(
      mistake === 'timeout' ? 'RSL_TIME_LIMIT' : 'RSL_INVALID_MACHINE',
      `${problem}; ${action}`,
    );
    this.mistake = mistake;
  }
}

/** Thrown if a state machine uses a source of values that differ between replicas. */
export class NondeterminismError extends GuardError {}
