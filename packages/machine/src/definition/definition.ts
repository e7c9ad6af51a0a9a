/** The types for `defineMachine`: a state machine's definition, and the calls derived from it. */
import type { CallOptions, ProposeOptions, ReadLevel, Role, SessionId, Slot } from '@rsl/core';
import type { OnDisk } from './store.ts';
import type {
  AfterError,
  CheckedSlices,
  Given,
  Infer,
  TimersWithCommand,
  WithSlices,
} from './inference.ts';
import type { NotPromise } from './synchronous.ts';
import type { EffectRecorders, Effects } from './effect.ts';
import type { PendingWorkEditor } from './pending-work-editor.ts';
import type { Timer, Timers } from './timer.ts';

/**
 * Describes the executing slot to `sessionEnded` or a migration, in the same way on every replica.
 * `E` and `T` map the names of the machine's effects and timers to their payloads and arguments.
 */
export interface MachineContext<E = unknown, T = unknown> {
  /** Replicated time: the leader's clock when it proposed the slot. `new Date()` is the same. */
  readonly now: Date;
  /** `now` in Unix milliseconds. It never decreases, unless `replica.resetTime()` is called. */
  readonly timeMs: number;
  /** The same as `Math.random` in a handler. It is predictable, so never use it for secrets. */
  readonly random: () => number;
  /** The position in the log. One slot can hold many commands. */
  readonly slot: Slot;
  /** One function for each of `effects`. If the command then throws, its effects are discarded. */
  readonly effects: EffectRecorders<E>;
  /** Schedules the commands in `timers`. If the command then throws, that is undone too. */
  readonly timers: Timers<T>;
  /** Makes every replica save a snapshot of the state at the end of this slot. */
  readonly requestSnapshot: () => void;
}

/** The third argument of a command's handler. */
export interface CommandContext<E = unknown, T = unknown> extends MachineContext<E, T> {
  /** The command's index within its slot. `(slot, offset)` orders all commands. */
  readonly offset: number;
  /** The session that sent the command. Remote clients always have one, and timers never. */
  readonly session: SessionId | undefined;
}

/** The second argument of a migration. */
export interface MigrationContext<E = unknown, T = unknown> extends MachineContext<E, T> {
  readonly pendingWork: PendingWorkEditor;
}

/** A validator from any library that implements https://standardschema.dev, such as zod. */
export interface Schema<Input = unknown, Output = unknown> {
  readonly '~standard': {
    readonly version?: number;
    readonly vendor?: string;
    /** Must return its result synchronously. */
    readonly validate: (value: unknown) => SchemaResult<Output> | Promise<SchemaResult<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

/** What a `Schema` returns: the valid value, or what is wrong with the input. */
export type SchemaResult<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | {
      readonly issues: readonly {
        readonly message: string;
        readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
      }[];
    };

/** What the schema of the handler `K` returns; `never` if there is no such schema in `V`. */
type OutputOf<V, K> = K extends keyof V
  ? V[K] extends Schema<unknown, infer Output>
    ? Output
    : AfterError
  : never;

/** What the handler `K` of the table `H` may return: anything but a promise. */
type Synchronous<H, K> = K extends keyof H
  ? 0 extends 1 & ResultOf<H[K]> // True only if the result is `any`.
    ? unknown
    : [Extract<ResultOf<H[K]>, PromiseLike<unknown>>] extends [never]
      ? unknown
      : 'a handler must be synchronous, so it cannot be async or return a promise'
  : unknown;

/**
 * The handlers and declarations of a slice, or those that a machine defines itself.
 *
 * `S` is the type of the state. `CN` and `QN` are the names of the commands and the queries. `C`,
 * `Q` and `V` are the types of `commands`, `queries` and `schemas`. `E` holds the payload types of
 * `effects`, and `T` the argument types of `timers`. `L` is the type of a machine's `slices`.
 */
export interface SliceDefinition<
  S,
  CN extends PropertyKey,
  QN extends PropertyKey,
  C,
  Q,
  V,
  E,
  T,
  L = unknown,
> {
  /**
   * Validators for the arguments of commands and queries, by name. A replica runs the validator
   * before a command enters the log or a query runs, also for a watch. An invalid call fails with
   * RSL_INVALID_ARGUMENT, and one that is too expensive to check with RSL_COMMAND_TOO_LARGE.
   */
  readonly schemas?: Infer<V> &
    NoInfer<{
      readonly [K in keyof V]: K extends CN | QN ? Schema : 'no command or query has this name';
    }>;
  /**
   * The functions that change the state: `(state, args, context) => result`. Throw an
   * ApplicationError to give the caller an error. Each call is a transaction: if it throws, its
   * changes, effects and timers are undone. Without a schema or a timer, annotate `args`.
   */
  readonly commands?: Infer<C> &
    ThisType<C> & {
      readonly [K in CN]: (
        state: Given<S>,
        args: Given<OutputOf<V, K> | (K extends keyof T ? T[K] : never)>,
        context: Given<CommandContext<WithSlices<E, L, 'effects'>, WithSlices<T, L, 'timers'>>>,
      ) => Synchronous<C, K>;
    };
  /** The functions that read the state: `(state, args) => result`. They cannot change it. */
  readonly queries?: Infer<Q> &
    ThisType<Q> & {
      readonly [K in QN]: (state: Given<S>, args: Given<OutputOf<V, K>>) => Synchronous<Q, K>;
    };
  /**
   * The side effects that commands and hooks can record, as in `{ sendEmail: effect<Email>() }`.
   */
  readonly effects?: Effects<E>;
  /**
   * The commands that handlers can schedule, as in `{ release: timer<string>() }`. Several slices
   * can list the same timer or effect, if they import one declaration of it.
   */
  readonly timers?: { readonly [K in keyof T]: Timer<T[K]> };
  /**
   * The role that a remote client needs for a command or query, as in `{ reset: 'admin' }`. By
   * default a command needs `read-write`, and a query `read-only`. No client may call a command
   * that is `internal`, such as one that is meant for a timer. Local calls are not checked.
   */
  readonly roles?: NoInfer<
    [CN | QN] extends [never]
      ? ByName<'a role belongs next to its handler'>
      : { readonly [K in CN | QN]?: Role | 'internal' }
  >;
  /**
   * The commands that free memory, as in `['remove', 'clear']`. While a member is running out of
   * heap, a `startNode` group refuses all other commands with RSL_HEAP_FULL.
   */
  readonly freesMemory?: readonly NoInfer<CN>[];
}

/**
 * The argument of `defineMachine`. Every function in it must be synchronous and deterministic: it
 * may depend only on its arguments. It needs `commands` or `slices`. `SliceDefinition` describes
 * the type parameters.
 */
export interface MachineDefinition<
  S,
  CN extends PropertyKey,
  QN extends PropertyKey,
  C,
  Q,
  V,
  E,
  T,
  L,
> extends SliceDefinition<S, CN, QN, C, Q, V, E, T, L> {
  /**
   * `import.meta.url`, or the path of the file that calls `defineMachine`. Each node keeps a copy
   * of that module and of everything that it imports, so that you can edit it and deploy; see
   * docs/guide/upgrades.md. The module must not start a node or a replica. Without `module`, the
   * machine is only for tests.
   */
  readonly module?: string;
  /**
   * The packages to leave out of the copy, such as `['pino']`. List only loggers and addons: all
   * releases share the installed version with the application, and few guards apply to it.
   */
  readonly external?: readonly string[];
  /**
   * Creates the state of a new group. Every call must return the same data, which the library
   * copies. A new top-level field is added to an existing group when it switches to this code.
   * For a state on disk, pass `onDisk<MyStore>()` instead.
   */
  readonly state: (() => S) | OnDisk<S>;
  /**
   * The results of `defineSlice`, as in `{ orders, invoices }`. The machine gets their handlers,
   * timers and effects under the same names, which must not clash. The keys appear only in errors.
   */
  readonly slices?: Infer<L> & NoInfer<CheckedSlices<L, S, CN | QN, keyof T & CN>>;
  /** The commands that handlers can schedule, as in `{ release: timer<string>() }`. */
  readonly timers?: { readonly [K in keyof T]: Timer<T[K]> } & NoInfer<{
    readonly [K in Exclude<
      keyof T,
      CN | TimersWithCommand<L[keyof L]>
    >]: 'no command has this name';
  }>;
  /**
   * Changes existing data in place, when the group switches to this code. Number the migrations 2,
   * 3 and so on; the group runs those that it has not run yet, as one transaction. If one throws,
   * the group keeps its previous release. A new group runs them only if its state is on disk.
   */
  readonly migrate?: Readonly<
    Record<
      number,
      (
        state: S,
        context: Given<MigrationContext<WithSlices<E, L, 'effects'>, WithSlices<T, L, 'timers'>>>,
      ) => NotPromise
    >
  >;
  /**
   * Runs when a session is closed or expires, so that state tied to it can be deleted. If many end
   * together, some calls run in later slots. A call that throws is undone and set aside.
   */
  readonly sessionEnded?: (
    state: S,
    session: SessionId,
    context: Given<MachineContext<WithSlices<E, L, 'effects'>, WithSlices<T, L, 'timers'>>>,
  ) => NotPromise;
}

type ByName<Value> = Readonly<Record<string, Value>>;

/** A slice's definition whose types have been erased. */
export interface AnySliceDefinition {
  readonly schemas?: ByName<Schema>;
  readonly commands?: ByName<(state: unknown, args: unknown, context: CommandContext) => unknown>;
  readonly queries?: ByName<(state: unknown, args: unknown) => unknown>;
  readonly effects?: Effects<Record<string, unknown>>;
  readonly timers?: ByName<Timer>;
  readonly roles?: ByName<Role | 'internal' | undefined>;
  readonly freesMemory?: readonly string[];
}

/** A definition whose slices have been merged and whose types erased, as the library uses it. */
export interface AnyDefinition
  extends AnySliceDefinition,
    Omit<
      MachineDefinition<
        unknown,
        string,
        string,
        unknown,
        unknown,
        unknown,
        ByName<unknown>,
        ByName<unknown>,
        unknown
      >,
      keyof AnySliceDefinition | 'slices'
    > {
  readonly commands: NonNullable<AnySliceDefinition['commands']>;
}

/** A call of a command or query: its name and its argument. */
export interface Invocation {
  readonly name: string;
  readonly args?: unknown;
}

/** Options for a query. */
export interface QueryCallOptions extends CallOptions {
  /** Defaults to `linearizable`. */
  readonly consistency?: ReadLevel;
}

/**
 * A function `(args, options?)` that calls a handler. `args` is optional if it may be undefined.
 */
export type Call<Args, Result, Options> = [Args] extends [never]
  ? (args?: undefined, options?: Options) => Promise<Result>
  : undefined extends Args
    ? (args?: Args, options?: Options) => Promise<Result>
    : (args: Args, options?: Options) => Promise<Result>;

/** The type of a handler's argument; `never` if it takes none. */
export type ArgumentOf<H> = H extends (state: never, ...rest: infer P) => unknown
  ? P extends readonly []
    ? never
    : P[0]
  : never;

/** The type of a handler's result. */
export type ResultOf<H> = H extends (...args: never) => infer R ? R : AfterError;

/** What a caller passes to the handler `H` of the name `K`: its schema's input, if `V` has one. */
type InputOf<H, V, K> = K extends keyof V
  ? V[K] extends Schema<infer Input, infer Output>
    ? H extends (state: never, args: Output, context: never) => unknown
      ? Input
      : AfterError
    : AfterError
  : ArgumentOf<H>;

/** The functions that call the command handlers `C`, whose schemas are `V`. */
export type CommandCalls<C, V> = {
  readonly [K in keyof C]: Call<InputOf<C[K], V, K>, ResultOf<C[K]>, ProposeOptions>;
};

/**
 * The results of a watched query: first the current one, and then each one that differs from the
 * last. It skips results while its consumer is busy, and never yields an older state after a newer
 * one. It starts with the first call of `next`, and ends on `return`, as when a `for await` loop is
 * left, or when its node or client is closed. It fails with:
 *
 * - the errors of the query, including an ApplicationError.
 * - RSL_ABORTED if `signal` aborts.
 * - RSL_NOT_LEADER or RSL_UNREACHABLE if, for `timeoutMs` plus 2 s, no quorum has confirmed
 *   that the last result is current. A client tries other nodes during that time.
 * - RSL_DIVERGED, on a node, if that is why the result could not be confirmed.
 * - RSL_TIME_LIMIT if an evaluation takes longer than `queryTimeoutMs`.
 * - RSL_QUERY_FAILED if the group is restored from a backup.
 * - RSL_OVERLOADED if the node has no memory left for it, and RSL_CLOSED if its node fails.
 */
export interface Watch<Result> extends AsyncIterableIterator<Result> {
  /** Waits for a result that differs from the last one. */
  next(): Promise<IteratorResult<Result, undefined>>;
  /** Ends the watch at once, even while `next` is waiting. */
  return(): Promise<IteratorResult<Result, undefined>>;
}

/** A function `(args, options?)` that watches, for each of the query functions `Q`. */
export type WatchCalls<Q> = {
  readonly [K in keyof Q]: Q[K] extends (...args: infer A extends unknown[]) => Promise<infer R>
    ? undefined extends A[0]
      ? (args?: A[0], options?: CallOptions) => Watch<R>
      : (args: A[0], options?: CallOptions) => Watch<R>
    : never;
};

/** The functions that call the query handlers `Q`, whose schemas are `V`. */
export type QueryCalls<Q, V = unknown> = {
  readonly [K in keyof Q]: Call<InputOf<Q[K], V, K>, ResultOf<Q[K]>, QueryCallOptions>;
};

/** The parts of a context that belong to the machine instead of the slot. */
export type ContextServices = Pick<
  MachineContext<Record<string, unknown>, Record<string, unknown>>,
  'effects' | 'timers'
>;
