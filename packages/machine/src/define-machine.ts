/** `defineMachine`: checks a definition, from which each replica creates its own state machine. */
import util from 'node:util';
import {
  type CommandCodec,
  InvalidOptionError,
  type Releases,
  type Replica,
  type StateMachine,
} from '@rsl/core';
import { checkSameCopy } from '@rsl/core/internal';
import {
  checkInteger,
  checkOptionNames,
  coreModuleUrl,
  type OptionNames,
} from '@rsl/core/protocol';
import { checkDefinition } from './definition/check-definition.ts';
import type { ResentQuery } from './execution/query-runner.ts';
import { runningCodeKind } from './patches/global-patches.ts';
import { adaptComparisons } from './patches/view-adapters.ts';
import type {
  AnyDefinition,
  CommandCalls,
  MachineDefinition,
  QueryCalls,
  WatchCalls,
} from './definition/definition.ts';
import type { AfterError, Given, WithSlices } from './definition/inference.ts';
import type { Invocation } from './codec/machine-codec.ts';
import {
  type LoadedRelease,
  type ReleaseCopies,
  withoutCopies,
} from './releases/release-copies.ts';
import { RunningMachine } from './execution/running-machine.ts';
import type { ChangeFeed } from './state/read-sets.ts';
import type { EffectReplica, EffectRunner, RunEffectsOptions } from './effects/effect-runner.ts';
import type { EffectHandlers, Effects } from './definition/effect.ts';
import type {
  FailedWorkReplica,
  FailingEffects,
  LiftedBlock,
  SetAside,
} from './execution/failed-work.ts';

/**
 * A machine's definition. `S` is its state, `C` and `Q` are its command and query functions, and
 * `E` holds the payload types of its effects.
 */
export interface Machine<S = unknown, C = unknown, Q = unknown, E = unknown> {
  /**
   * Creates the state machine of one replica, to pass to `startReplica`. With a durable log, first
   * pass the machine through `keepReleases` from `@rsl/releases`. `startNode` does both for you.
   * Throws RSL_UNSUPPORTED_VALUE if the initial state is not serializable, and RSL_INVALID_OPTION
   * if `state()` throws or varies between calls.
   */
  create(options?: CreateMachineOptions<S>): MachineInstance<S, C, Q>;
  /** The definition's `effects`. */
  readonly effects: Effects<E>;
}

/** Options for `Machine.create`. */
export interface CreateMachineOptions<S = unknown> {
  /** Creates this replica's store. Required if the machine's state is `onDisk`. */
  readonly store?: () => S;
  /** If true, `runEffects` attempts no effect, and the replica has the alarm `effects-held`. */
  readonly holdEffects?: boolean | undefined;
  /**
   * A query, an evaluation of a watch or a schema fails with RSL_TIME_LIMIT once it has run for
   * this long. Defaults to 1,500. With a higher value, clients take that much longer to leave a
   * replica that has fallen silent. See "The time limit" in docs/reference/machines.md.
   */
  readonly queryTimeoutMs?: number | undefined;
}

/** The state machine of one replica. */
export interface MachineInstance<S = unknown, C = unknown, Q = unknown> extends StateMachine {
  readonly codec: CommandCodec<Invocation, unknown>;
  readonly releases: Releases;
  readonly changes: ChangeFeed;
  /** How long a query or a schema may run. Clients wait accordingly before they try elsewhere. */
  readonly queryTimeoutMs: number;
  /** For `@rsl/client`. Returns the name of an encoded query. */
  queryName(query: Uint8Array): string;
  /**
   * For `@rsl/client`. Runs the first query, and those that then start within 10 ms, so that the
   * time limit can end them anywhere. Returns a function for each, which returns its result or
   * throws its error. Call those before a slot executes. `queryAt` must have no side effects.
   */
  runResent(queryAt: (index: number) => ResentQuery | undefined): (() => Uint8Array)[];
  /** For tests and debugging: a new deep copy of a state in memory, or a state on disk itself. */
  readonly state: S;
  /**
   * Lets `edit` change the state in place, without replication, as `createSnapshot` does. Never
   * call it on the machine of a replica. Rejects with RSL_INVALID_OPTION if `edit` throws or
   * returns a new state.
   */
  editOffline(edit: (state: S) => unknown): Promise<void>;
  /** Returns the commands as functions that propose through a replica or one of its sessions. */
  commands(
    proposer: Pick<Replica<Invocation, unknown>, 'propose'> & Partial<Pick<Replica, 'internals'>>,
  ): C;
  /** Returns the queries as functions. Throws if `replica` runs a different instance. */
  queries(replica: Pick<Replica, 'barrier' | 'confirm'>): Q;
  /**
   * Runs the pending effects whenever `replica` leads, until it stops, logs the work that is set
   * aside, and reports the guilty handler of a skipped slot. `startNode` calls this method for you.
   * Throws RSL_INVALID_OPTION if a function is missing, or on a second call.
   */
  runEffects(replica: EffectReplica, options: RunEffectsOptions): EffectRunner;
  /** Returns the functions that list, retry and drop the work that is set aside. */
  setAside(replica: FailedWorkReplica): SetAside;
  /** Returns the functions that list and drop the side effects that are failing. */
  failingEffects(replica: FailedWorkReplica): FailingEffects;
  /**
   * Lifts the blocks that skipped slots have put on a command or timer, and resolves with them.
   * Rejects with RSL_INVALID_OPTION if it has none.
   */
  unblock(replica: FailedWorkReplica, name: string): Promise<LiftedBlock[]>;
}

/** The command functions of a machine, as in `Commands<typeof bank>`. */
export type Commands<M> = M extends Machine<unknown, infer C> ? C : never;
/** The query functions of a machine. */
export type Queries<M> = M extends Machine<unknown, unknown, infer Q> ? Q : never;
/** The functions that watch the queries of a machine. */
export type Watches<M> = WatchCalls<Queries<M>>;
/** The functions that an application must supply to run the effects of a machine. */
export type EffectsOf<M> =
  M extends Machine<unknown, infer C, unknown, infer E> ? EffectHandlers<E, C> : object;
/** The state of a machine. */
export type State<M> = M extends Machine<infer S> ? S : never;

/**
 * Defines a replicated state machine by its state, commands and queries. The library encodes the
 * arguments and results, and saves and restores the state; docs/guide/machines.md lists the values
 * that it supports. Throws RSL_INVALID_OPTION if the definition is invalid.
 *
 * @typeParam S - The state. All type arguments are inferred; see `MachineDefinition`.
 */
export function defineMachine<
  S,
  CN extends PropertyKey = never,
  QN extends PropertyKey = never,
  C = { [K in CN]: AfterError },
  Q = { [K in QN]: AfterError },
  V = Record<never, never>,
  E = Record<never, never>,
  T = Record<never, never>,
  L = Record<never, never>,
>(
  definition: MachineDefinition<S, CN, QN, C, Q, V, E, T, L>,
): Given<
  Machine<
    S,
    WithSlices<CommandCalls<C, V>, L, 'commands'>,
    WithSlices<QueryCalls<Q, V>, L, 'queries'>,
    WithSlices<E, L, 'effects'>
  >
>;
export function defineMachine(given: object): Machine {
  const definition = checkDefinition(given);
  adaptComparisons(() => runningCodeKind() !== undefined);
  collected?.push(definition);
  const { module } = definition;
  if (module === undefined || collected !== undefined) return machineOf(definition);
  if (countsInTick.size === 0) void Promise.resolve().then(() => countsInTick.clear());
  const place = { module, index: count(counts, module), indexInTick: count(countsInTick, module) };
  // Not enumerable: for `{ ...machine, create }`, a node would load the module and skip `create`.
  const source = { value: { ...place, callers: listCallers() } };
  return Object.freeze(Object.defineProperty({ ...machineOf(definition) }, 'source', source));
}

/** Where a machine was defined. */
export interface MachineSource {
  readonly module: string;
  /** How many machines had named the module before this one. */
  readonly index: number;
  /** How many of those in the same tick, which is how long one evaluation of a module lasts. */
  readonly indexInTick: number;
  /** The path or URL of each script on the stack, innermost first. Shows what loaded the module. */
  readonly callers: readonly string[];
}

/** 200 is the most that Node allows. Another runtime may lack the function. */
const listCallers = (): string[] =>
  util.getCallSites?.(200, { sourceMap: false }).map(({ scriptName }) => scriptName) ?? [];

const counts = new Map<string, number>();
const countsInTick = new Map<string, number>();
let collected: AnyDefinition[] | undefined;

/** Counts a machine, and returns the number of earlier ones. */
function count(byModule: Map<string, number>, module: string): number {
  const earlier = byModule.get(module) ?? 0;
  byModule.set(module, earlier + 1);
  return earlier;
}

/** Identifies this copy of @rsl/machine, whose functions work only with its own machines. */
const machineModuleUrl = (import.meta.url || 'bundle:/').replace(/\?.*/, '');

export function machineOf(definition: AnyDefinition, copies?: ReleaseCopies): Machine {
  const create = (options: CreateMachineOptions = {}): MachineInstance => {
    checkOptionNames(options, createOptionNames, '', { comparesWholeSaves: true });
    if (options.queryTimeoutMs !== undefined)
      checkInteger('queryTimeoutMs', options.queryTimeoutMs, 1, 1_000_000_000);
    if (options.holdEffects !== undefined && typeof options.holdEffects !== 'boolean')
      throw new InvalidOptionError('holdEffects', 'expected true or false');
    return new RunningMachine(copies ?? withoutCopies(definition), options);
  };
  const { effects = {} } = definition;
  return Object.freeze({ create, coreModuleUrl, machineModuleUrl, effects, definition, copies });
}

/** Throws RSL_DUPLICATE_CORE if `machine` is from another installed copy of this package. */
function internalField(machine: Machine, name: string): unknown {
  const otherUrl: unknown = Reflect.get(machine, 'machineModuleUrl');
  checkSameCopy('@rsl/machine', 'machine', { ownUrl: machineModuleUrl, otherUrl });
  return Reflect.get(machine, name);
}

/** Returns the definition that was passed to `defineMachine`, with its slices merged into it. */
export const definitionOf = (machine: Machine): AnyDefinition =>
  internalField(machine, 'definition') as AnyDefinition;

/** Returns a machine whose instances run `copies`. */
export const withCopies = <M extends Machine>(machine: M, copies: ReleaseCopies): M =>
  machineOf(definitionOf(machine), copies) as M;

/** Returns the code that a new instance of `machine` starts with. */
export function ownReleaseOf(machine: Machine): LoadedRelease {
  const copies = internalField(machine, 'copies') as ReleaseCopies | undefined;
  return copies?.load(copies.own) ?? { definition: definitionOf(machine), kind: 'imported' };
}

/** Returns undefined for a machine without a `module`. */
export const moduleOf = (machine: Machine): MachineSource | undefined =>
  internalField(machine, 'source') as MachineSource | undefined;

/** Returns the definitions that `run` passes to `defineMachine`, which `moduleOf` ignores. */
export function collectDefinitions(run: () => void): AnyDefinition[] {
  const outer = collected;
  const definitions: AnyDefinition[] = (collected = []);
  try {
    run();
  } finally {
    collected = outer;
  }
  return definitions;
}

const createOptionNames: OptionNames<CreateMachineOptions> = {
  holdEffects: true,
  queryTimeoutMs: true,
  store: true,
};
