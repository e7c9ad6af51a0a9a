/** The types of `testMachine`, which runs a machine in a unit test. */
import type { SessionId } from '@rsl/core';
import type { Commands, EffectsOf, Machine, Queries, State, Watches } from '../define-machine.ts';
import type { SetAside } from '../execution/failed-work.ts';
import type { TimerId } from '../definition/timer.ts';

/** Options for `testMachine`. `S` is the machine's state. */
export interface TestMachineOptions<S = unknown> {
  /** The replicated time at the start, in Unix milliseconds. Default: 2030-01-01T00:00:00Z. */
  readonly timeMs?: number;
  /** Changes the initial state in place. The test starts from a copy. */
  readonly edit?: (state: S) => unknown;
  /** Creates the store of a state on disk, at the start and at each `restart`. */
  readonly store?: () => S;
}

/** A pending effect of machine `M`. Its `name` determines the type of its `payload`. */
export type TestEffect<M> =
  M extends Machine<unknown, unknown, unknown, infer E>
    ? { [K in keyof E]: { readonly name: K; readonly payload: E[K]; readonly id: string } }[keyof E]
    : never;

/** A pending timer. */
export interface TestTimer {
  readonly id: TimerId;
  /** The name of its command. */
  readonly name: string;
  readonly args: unknown;
  /** In Unix milliseconds. */
  readonly dueAtMs: number;
}

/** A session of a `TestMachine`. It does not expire. */
export interface TestSession<M> {
  readonly id: SessionId;
  /** The handlers receive `id`. Once the session is closed, calls fail with RSL_SESSION_EXPIRED. */
  readonly commands: Commands<M>;
  /** Runs the `sessionEnded` hook, as a close or an expiry does. A second call has no effect. */
  close(): Promise<void>;
}

/**
 * Machine `M`, running alone in a unit test.
 *
 * If a timer or `sessionEnded` throws, it is set aside, as on a node. So that a test cannot miss
 * that, the call in which it ran rejects with RSL_STATE_MACHINE_FAILED, whose `cause` is the
 * exception. The machine remains usable. It does not after a handler has overflowed the stack,
 * which stops a node: that call and all later ones reject with RSL_STATE_MACHINE_FAILED.
 */
export interface TestMachine<M> extends AsyncDisposable {
  /**
   * Each call executes at once, in a slot of its own, after any timers that are due. It still
   * returns a promise, because these functions have the types, results and errors of
   * `node.commands`. You can therefore pass them to application code that is written for a node.
   */
  readonly commands: Commands<M>;
  /** Like `node.queries`. */
  readonly queries: Queries<M>;
  /** Like `node.watch`, but never times out. A watch continues after a `restart`. */
  readonly watch: Watches<M>;
  /** A new deep copy of the state, or a state on disk itself. */
  readonly state: State<M>;
  /** The replicated time in Unix milliseconds. Only `advanceTime` and `resetTime` change it. */
  readonly timeMs: number;
  /** Copies of the pending effects, oldest first. */
  readonly effects: TestEffect<M>[];
  /** Copies of the pending timers, in the order of their times. */
  readonly timers: TestTimer[];
  /** Like `node.setAside`. A timer that is retried runs with the next command or `advanceTime`. */
  readonly setAside: SetAside;
  /**
   * Moves the time forward by `ms`, and runs the timers that fall due, each at its own time. Pass 0
   * to run only those that are already due. If a timer throws, the time stops there. Rejects with
   * RSL_INVALID_MACHINE after 100,000 slots.
   */
  advanceTime(ms: number): Promise<void>;
  /** Moves the time back to `timeMs`, and the delayed timers with it; see `Replica.resetTime`. */
  resetTime(timeMs: number): Promise<void>;
  /**
   * Makes one attempt at each pending effect, one at a time and oldest first. `handlers` is the
   * `effects` option of `startNode`. An effect whose function fails stays pending, and the call
   * then rejects with the first such error. Effects that are recorded meanwhile stay pending too.
   */
  runEffects(handlers: EffectsOf<M>): Promise<void>;
  /** Removes pending effects without running them, by default all. */
  completeEffects(effects?: readonly { readonly id: string }[]): Promise<void>;
  /** Opens a session. */
  openSession(): Promise<TestSession<M>>;
  /**
   * Saves a snapshot, closes the machine, and loads the snapshot into a new instance. The time, the
   * pending work and the sessions remain. Other calls are refused until it has finished.
   */
  restart(): Promise<void>;
  /** Ends all watches, and closes a state on disk. Later calls reject with RSL_CLOSED. */
  close(): Promise<void>;
}
