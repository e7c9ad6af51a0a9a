/** Declares a machine's side effects, and types the functions that record them and run them. */
import { InvalidOptionError } from '@rsl/core';
import { checkInteger, checkOptionNames, type OptionNames } from '@rsl/core/protocol';

/** Options for `effect`. */
export interface EffectOptions<Payload = unknown> {
  /**
   * While calls have this many effects of the kind pending, or 64 MiB of them (less with a small
   * heap), a call that records another is undone, and fails with RSL_EFFECT_BACKLOG_FULL. Timers
   * may have as many pending, and then wait. 1 to 1,000,000, default 10,000.
   */
  readonly backlogMax?: number;
  /** How many effects of the kind run at a time: 1 to 10,000, default 16. */
  readonly concurrencyMax?: number;
  /** An attempt that takes this long is aborted, and counts as failed. Default: 30,000. */
  readonly timeoutMs?: number;
  /**
   * Returns an effect's destination, such as a customer or a host. The effects of one destination
   * take at most a quarter of `concurrencyMax`, rounded up. It runs only on the leader.
   */
  key?(this: void, payload: Payload): string | number | bigint;
}

/** A kind of side effect, as `effect` declares it. */
export interface Effect<Payload = unknown> extends Required<Omit<EffectOptions, 'key'>> {
  /** See `EffectOptions.key`. */
  key?(this: void, payload: Payload): string | number | bigint;
  /** Never present. It only carries the type. */
  readonly payload?: Payload;
}

/** The effects of a machine whose payload types are `E`, by name. */
export type Effects<E> = { readonly [K in keyof E]: Effect<E[K]> };

/**
 * The functions in `context.effects`. Each copies its payload, as a command's argument is copied.
 */
export type EffectRecorders<E> = { readonly [K in keyof E]: (payload: E[K]) => void };

/** The second argument of the function that runs an effect. `C` are the machine's commands. */
export interface EffectContext<C = unknown> {
  /**
   * The same in every attempt on every node, also after a restore under the same group name, and
   * different for every other effect. Pass it on as an idempotency key. At most 64 characters from
   * `0-9a-z.-`.
   */
  readonly id: string;
  /**
   * Counts from 1, across leaders. If the leader changes, a first attempt may go uncounted, and a
   * number may be skipped.
   */
  readonly attempt: number;
  /** The replicated time at which the effect was recorded, in Unix milliseconds. */
  readonly recordedAtMs: number;
  /** Aborts after `timeoutMs`, and when this node stops leading or closes. That is a failure. */
  readonly signal: AbortSignal;
  /** Commands with which the function can store its outcome, even if a backlog or heap is full. */
  readonly commands: C;
}

/** The functions that run effects. An effect is complete once its function has resolved. */
export type EffectHandlers<E, C = unknown> = {
  readonly [K in keyof E]: (payload: E[K], context: EffectContext<C>) => unknown;
};

/** The highest `backlogMax`. */
const highestBacklogMax = 1_000_000;

const optionNames: OptionNames<EffectOptions> = {
  backlogMax: true,
  concurrencyMax: true,
  timeoutMs: true,
  key: true,
};

/**
 * Declares a side effect for the `effects` of a machine, as in `{ sendEmail: effect<Email>() }`.
 * A command or hook records one with `context.effects.sendEmail(email)`. The group keeps it in its
 * replicated state, and the leader runs it at least once; see docs/guide/effects.md. This is the
 * transactional outbox pattern. Throws RSL_INVALID_OPTION.
 */
export function effect<Payload = void>(options: EffectOptions<Payload> = {}): Effect<Payload> {
  checkOptionNames(options, optionNames, '', { backoffMsMax: true });
  const { backlogMax = 10_000, concurrencyMax = 16, key, timeoutMs = 30_000 } = options;
  checkInteger('backlogMax', backlogMax, 1, highestBacklogMax);
  checkInteger('concurrencyMax', concurrencyMax, 1, 10_000);
  checkInteger('timeoutMs', timeoutMs, 1, 2 ** 31 - 1);
  if (key !== undefined && typeof key !== 'function')
    throw new InvalidOptionError('key', 'expected a function, as in (mail) => mail.customer');
  return Object.freeze({ ...options, backlogMax, concurrencyMax, timeoutMs });
}
