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
  key:
    'use a Map for keys that come from callers, or check them first. Use `Reflect.get` if you ' +
    'mean the method',
  variable:
    'keep changing data in the state, and copy a constant with `structuredClone` before you ' +
    'change it. If no result depends on the data, declare it with `cache(...)`, as in ' +
    '`const seen = cache(new Map())` or `const lazy = cache({ value: undefined })`',
  timeout:
    'make sure that every loop ends, and that no regular expression backtracks. If the call ' +
    'just has much to do, split it, or raise `queryTimeoutMs` on every node',
  workSize: 'make sure that every loop ends, or add them in several calls',
  // Only a release that commit 0fd7b2993 of RSL has stored makes these two.
  steps: 'make sure that every loop ends, or spread the work over several calls',
  blocked: 'make sure that every loop ends, and deploy that code',
};

export type Mistake = keyof typeof advice;

/** For a mistake that a check has found in a copy from a later version of RSL. */
const laterAdvice = 'see the reference of the version of RSL that has deployed this release';

const inCaller = 'use the package in the caller, and pass the result as an argument';

/** What to do instead if the mistake is in a package, whose code the application cannot change. */
const adviceForPackage: Partial<Record<Mistake, string>> = {
  time: "pass the package `now` from a command's context",
  uptime: "turn off the package's option that measures time, and use `timeMs` from the context",
  random: `unless an option lets you supply the context's \`random\`, ${inCaller}`,
  environment: `unless an option lets you supply that value, ${inCaller}`,
  import: inCaller,
  async:
    'use a synchronous function of the package, turn off its background work in its options, ' +
    'or use it in the caller',
  exit: 'use an option of the package that makes it throw instead, or use it in the caller',
};

/** An external package is not guarded. Returns a sentence on whether that would help. */
function adviceOnExternal(mistake: Mistake, name: string): string {
  if (mistake === 'exit') return '';
  if (mistake === 'random' || mistake === 'time')
    return `. Do not list ${name} under \`external\`, which would let the replicas differ`;
  return (
    ". If it cannot affect the state or a command's result, as with a logger or a cache of a " +
    `pure function, list ${name} under \`external\``
  );
}

/** Where a mistake was made. This comes from a stack, so it must not reach a command's result. */
export interface Origin {
  /** The file and the line, as in `machine.ts:12`. */
  readonly place: string | undefined;
  /** For a mistake in a package: that package, and the one that the application has called. */
  readonly packages: { readonly inner: string; readonly outer: string } | undefined;
  /** False if the text that follows the message offers `external`. */
  readonly mentionsExternal: boolean;
}

/** Returns undefined unless `mistake` is a kind that this version knows. */
export const adviceFor = (mistake: unknown): string | undefined =>
  typeof mistake === 'string' && Object.hasOwn(advice, mistake)
    ? advice[mistake as Mistake]
    : undefined;

export class GuardError extends RslError {
  readonly mistake: Mistake;
  readonly #problem: string;
  readonly #action: string;

  constructor(mistake: Mistake, problem: string, action = adviceFor(mistake) ?? laterAdvice) {
    super(
      mistake === 'timeout' ? 'RSL_TIME_LIMIT' : 'RSL_INVALID_MACHINE',
      `${problem}; ${action}`,
    );
    this.mistake = mistake;
    this.#problem = problem;
    this.#action = action;
  }

  /** Rewrites the message, also in the stack, to name `origin` and to give advice that fits it. */
  locate({ mentionsExternal, packages, place }: Origin): void {
    let problem = place === undefined ? this.#problem : `${place}: ${this.#problem}`;
    let action = this.#action;
    if (packages !== undefined) {
      const { inner, outer } = packages;
      problem += ` (in the package ${inner}${inner === outer ? '' : `, which ${outer} uses`})`;
      const remedy = adviceForPackage[this.mistake];
      if (remedy !== undefined)
        action = remedy + (mentionsExternal ? adviceOnExternal(this.mistake, outer) : '');
    }
    const message = `${problem}; ${action}`;
    if (this.stack !== undefined) this.stack = this.stack.replace(this.message, () => message);
    this.message = message;
  }
}

/** Thrown if a state machine uses a source of values that differ between replicas. */
export class NondeterminismError extends GuardError {}
