/** Declares a machine's side effects, and types the functions that record them and run them. */
import { checkInteger, checkOptionNames, type OptionNames } from '@rsl/core/internal';

/** Options for `effect`. A deploy may change any of them. */
export interface EffectOptions {
  /**
   * While this many effects of the kind are pending, or 64 MiB of them, the commands that recorded
   * them fail with RSL_EFFECT_BACKLOG_FULL before they start. 1 to 1,000,000, default 10,000.
   */
  readonly backlogMax?: number;
  /** How many effects of the kind run at a time: 1 to 10,000, default 16. */
  readonly concurrencyMax?: number;
  /** An attempt that takes this long is aborted, and counts as failed. Default: 30,000. */
  readonly timeoutMs?: number;
  /** The wait after a failed attempt doubles from 100 ms up to this limit. Default: 60,000. */
  readonly backoffMsMax?: number;
}

/** A kind of side effect, as `effect` declares it. */
export interface Effect<Payload = unknown> extends Required<EffectOptions> {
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
  /** Counts from 1, and starts over on a new leader. */
  readonly attempt: number;
  /** The replicated time at which the effect was recorded, in Unix milliseconds. */
  readonly recordedAtMs: number;
  /** Aborts after `timeoutMs`, and when this node stops leading or closes. That is a failure. */
  readonly signal: AbortSignal;
  /** Commands with which the function can store its outcome, even while a backlog is full. */
  readonly commands: C;
}

/** The functions that run effects. An effect is complete once its function has resolved. */
export type EffectHandlers<E, C = unknown> = {
  readonly [K in keyof E]: (payload: E[K], context: EffectContext<C>) => unknown;
};

/**
 * Where a machine with `open` keeps its pending effects, such as a table of its database. The
 * library writes to it just before `commit`, so the writes commit together with the slot.
 */
export interface EffectStore {
  /** Returns all stored values, in any order. Called after `open`. */
  values(): Iterable<Uint8Array>;
  /** Stores a value, replacing any with the same key. */
  set(key: string, value: Uint8Array): unknown;
  /** Removes a value, if there is one. */
  delete(key: string): unknown;
  /** Removes all values. */
  clear(): unknown;
}

/** The highest `backlogMax`. Part of the protocol, since it applies while voters disagree. */
export const highestBacklogMax = 1_000_000;

const optionNames: OptionNames<EffectOptions> = {
  backlogMax: true,
  concurrencyMax: true,
  timeoutMs: true,
  backoffMsMax: true,
};

/**
 * Declares a side effect for the `effects` of a machine, as in `{ sendEmail: effect<Email>() }`.
 * A command or hook records one with `context.effects.sendEmail(email)`. The group keeps it in its
 * replicated state, and the leader runs it at least once; see docs/guide/effects.md. This is the
 * transactional outbox pattern. Throws RSL_INVALID_OPTION.
 */
export function effect<Payload = void>(options: EffectOptions = {}): Effect<Payload> {
  checkOptionNames(options, optionNames);
  const { backlogMax = 10_000, backoffMsMax = 60_000 } = options;
  const { concurrencyMax = 16, timeoutMs = 30_000 } = options;
  checkInteger('backlogMax', backlogMax, 1, highestBacklogMax);
  checkInteger('concurrencyMax', concurrencyMax, 1, 10_000);
  checkInteger('timeoutMs', timeoutMs, 1, 2 ** 31 - 1);
  checkInteger('backoffMsMax', backoffMsMax, 1, 2 ** 31 - 1);
  return Object.freeze({ backlogMax, concurrencyMax, timeoutMs, backoffMsMax });
}
