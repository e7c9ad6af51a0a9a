/** Declares a machine's timers, and types the functions that schedule and cancel them. */

/** Identifies a timer. A group never uses an ID twice, and the state may hold it. */
export type TimerId = number;

/** A command that can be scheduled, as `timer` declares it. */
export interface Timer<Args = unknown> {
  readonly kind: 'timer';
  /** Never present. It only carries the type. */
  readonly args?: Args;
}

/** One function for each of a machine's `timers`. Each copies its argument. No schema runs. */
export type Schedulers<T> = { readonly [K in keyof T]: (args: T[K]) => TimerId };

/**
 * The value of `context.timers`. `T` maps the names of the machine's timers to their arguments.
 * Scheduling and canceling are part of the handler's transaction. If too many timers are pending,
 * the transaction is undone, and fails with RSL_TIMER_BACKLOG_FULL; see docs/guide/effects.md.
 */
export interface Timers<T = unknown> {
  /**
   * Schedules a command after a delay, as in `timers.after(60_000).release(id)`. If an operator
   * sets the time back, the timer keeps its remaining delay.
   */
  readonly after: (delayMs: number) => Schedulers<T>;
  /**
   * Schedules a command for a date, or a time in Unix milliseconds. A time in the past is due at
   * once. If an operator sets the time back, the timer keeps its time.
   */
  readonly at: (time: Date | number) => Schedulers<T>;
  /** Cancels a timer that is pending or set aside. Returns false if there is no such timer. */
  readonly cancel: (id: TimerId | undefined) => boolean;
}

/**
 * Declares, in the `timers` of a machine, that handlers can schedule the command of the same name
 * with an argument of type `Args`, as in `{ release: timer<string>() }`. Each timer runs once, as a
 * transaction of its own. One that throws is undone and set aside; see docs/guide/effects.md.
 */
export const timer = <Args = void>(): Timer<NoInfer<Args>> => Object.freeze({ kind: 'timer' });
