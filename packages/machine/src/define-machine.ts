/** `defineMachine`: checks a definition, from which each replica creates its own state machine. */
import { inspect, types } from 'node:util';
import {
  type CommandCodec,
  InvalidOptionError,
  type Releases,
  type Replica,
  type StateMachine,
} from '@rsl/core';
import { applicationVersionMax, checkSameCopy, suggestName } from '@rsl/core/internal';
import {
  checkInteger,
  checkOptionNames,
  coreModuleUrl,
  type OptionNames,
  roles as allRoles,
} from '@rsl/core/protocol';
import { isEncodedLosslessly } from './values/tokens.ts';
import type {
  AnyDefinition,
  CommandCalls,
  CommandHandlers,
  MachineDefinition,
  QueryCalls,
  QueryHandlers,
  Schema,
  WatchCalls,
} from './definition/definition.ts';
import { nameBytesMax } from './definition/handler-table.ts';
import type { Invocation } from './codec/machine-codec.ts';
import {
  type LoadedRelease,
  type ReleaseCopies,
  withoutCopies,
} from './releases/release-copies.ts';
import { RunningMachine } from './execution/running-machine.ts';
import type { ChangeFeed } from './state/read-sets.ts';
import type { EffectReplica, EffectRunner, RunEffectsOptions } from './work/effect-runner.ts';
import { effect, type EffectHandlers, type Effects } from './work/effect.ts';
import type { FailedWorkReplica, FailingEffects, SetAside } from './work/failed-work.ts';

/**
 * A machine's definition. `S` is its state, `C` and `Q` are its command and query functions, and
 * `E` holds the payload types of its effects.
 */
export interface Machine<S = unknown, C = unknown, Q = unknown, E = unknown> {
  /**
   * Creates the state machine of one replica, to pass to `startReplica`. `startNode` calls this
   * method for you, and only then does the instance run copies of its releases. Throws
   * RSL_UNSUPPORTED_VALUE if the initial state is not serializable, and RSL_INVALID_OPTION if
   * `state()` throws or varies between calls.
   */
  create(options?: CreateMachineOptions<S>): MachineInstance<S, C, Q>;
  /** The definition's `effects`. */
  readonly effects: Effects<E>;
}

/** Options for `Machine.create`. */
export interface CreateMachineOptions<S = unknown> {
  /** Creates this replica's store. Required if the machine's state is `onDisk`. */
  readonly store?: () => S;
}

/** The state machine of one replica. */
export interface MachineInstance<S = unknown, C = unknown, Q = unknown> extends StateMachine {
  readonly codec: CommandCodec<Invocation, unknown>;
  readonly releases: Releases;
  readonly changes: ChangeFeed;
  /** The kind of code that the active release can call, and no time limit interrupts. */
  nativeCode(): 'addon' | 'built-in' | undefined;
  /** For tests and debugging: a new deep copy of a state in memory, or a state on disk itself. */
  readonly state: S;
  /**
   * Lets `edit` change the state in place, without replication, as `createSnapshot` does. Never
   * call it on the machine of a replica. Rejects with RSL_INVALID_OPTION if `edit` throws or
   * returns a new state.
   */
  editOffline(edit: (state: S) => unknown): Promise<void>;
  /** Returns the commands as functions that propose through a replica or one of its sessions. */
  commands(proposer: Pick<Replica<Invocation, unknown>, 'propose'>): C;
  /** Returns the queries as functions. Throws if `replica` runs a different instance. */
  queries(replica: Pick<Replica, 'barrier'>): Q;
  /**
   * Runs the pending effects whenever `replica` leads, until it stops, and logs the work that is
   * set aside. `startNode` calls this method for you. Throws RSL_INVALID_OPTION if a function is
   * missing, or on a second call.
   */
  runEffects(replica: EffectReplica, options: RunEffectsOptions): EffectRunner;
  /** Returns the functions that list, retry and drop the work that is set aside. */
  setAside(replica: FailedWorkReplica): SetAside;
  /** Returns the functions that list and drop the side effects that are failing. */
  failingEffects(replica: FailedWorkReplica): FailingEffects;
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
 * @typeParam S - The state. All type arguments are inferred from the definition.
 * @typeParam C - The handlers of the commands.
 * @typeParam Q - The handlers of the queries.
 * @typeParam V - The schemas.
 * @typeParam E - The payloads of the effects.
 * @typeParam T - The arguments of the timers.
 */
export function defineMachine<
  S,
  C extends CommandHandlers<S, V, E, T>,
  Q extends QueryHandlers<S, V>,
  V extends Readonly<Record<string, Schema>> = Record<never, never>,
  E = Record<never, never>,
  T = Record<never, never>,
>(
  // A schema that belongs to no command must belong to a query.
  definition: MachineDefinition<S, C, Q, V, E, T> &
    NoInfer<
      keyof V extends keyof C ? unknown : { queries: Record<Exclude<keyof V, keyof C>, unknown> }
    >,
): Machine<
  S,
  CommandCalls<C, V>,
  string extends keyof Q ? Record<never, never> : QueryCalls<Q, V>,
  E
>;
export function defineMachine(definition: AnyDefinition): Machine {
  checkDefinition(definition);
  collected?.push(definition);
  const { module } = definition;
  if (module === undefined || collected !== undefined) return machineOf(definition);
  if (countsInTick.size === 0) void Promise.resolve().then(() => countsInTick.clear());
  const place = { module, index: count(counts, module), indexInTick: count(countsInTick, module) };
  // Not enumerable: for `{ ...machine, create }`, a node would load the module and skip `create`.
  const source = { value: place };
  return Object.freeze(Object.defineProperty({ ...machineOf(definition) }, 'source', source));
}

/** Where a machine was defined. */
export interface MachineSource {
  readonly module: string;
  /** How many machines had named the module before this one. */
  readonly index: number;
  /** How many of those in the same tick, which is how long one evaluation of a module lasts. */
  readonly indexInTick: number;
}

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

/** Returns the definition that was passed to `defineMachine`. */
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

const createOptionNames: OptionNames<CreateMachineOptions> = { store: true };

const optionNames: OptionNames<AnyDefinition> = {
  module: true,
  external: true,
  state: true,
  schemas: true,
  commands: true,
  queries: true,
  effects: true,
  timers: true,
  roles: true,
  freesMemory: true,
  migrate: true,
  sessionEnded: true,
};

function checkDefinition(definition: AnyDefinition): void {
  checkOptionNames(definition, optionNames);
  const { commands, module, queries = {}, schemas = {}, sessionEnded, state } = definition;
  if (typeof module !== 'string' && Object.hasOwn(definition, 'module'))
    throw new InvalidOptionError('module', 'expected import.meta.url, or __filename in CommonJS');
  if (typeof state !== 'object' || state?.kind !== 'on-disk') checkFunction('state', state);
  if (sessionEnded !== undefined) checkFunction('sessionEnded', sessionEnded);
  checkHandlers('commands', commands);
  checkHandlers('queries', queries);
  checkTable('schemas', schemas, 'schema');
  for (const [name, schema] of Object.entries(schemas)) {
    checkHandlerExists(`schemas.${name}`, name, Object.keys({ ...commands, ...queries }));
    if (Object.hasOwn(commands, name) && Object.hasOwn(queries, name))
      throw new InvalidOptionError(
        `schemas.${name}`,
        'both a command and a query have this name; rename one of them',
      );
    if (typeof schema?.['~standard']?.validate !== 'function')
      throw new InvalidOptionError(
        `schemas.${name}`,
        'expected a Standard Schema, such as a Zod schema',
      );
  }
  checkExternal(definition);
  checkMigrations(definition);
  checkEffects(definition);
  checkTimers(definition);
  checkRoles(definition);
  checkFreesMemory(definition);
}

function checkExternal({ external = [] }: AnyDefinition): void {
  const isName = (name: unknown): boolean =>
    typeof name === 'string' && /^(@[\w.-]+\/)?[\w-][\w.-]*$/.test(name);
  if (Array.isArray(external) && external.every(isName)) return;
  const expected = "expected a list of whole packages, such as ['pino']";
  throw new InvalidOptionError('external', `${expected}, got ${inspect(external)}`);
}

/**
 * Throws unless `table` is a plain object. The entries of a map, an array or a class instance would
 * be silently ignored.
 */
function checkTable(option: string, table: unknown, entry: string): asserts table is object {
  if (typeof table === 'object' && table !== null) {
    const prototype = Reflect.getPrototypeOf(table);
    const isPlain = prototype === null || Reflect.getPrototypeOf(prototype) === null;
    if (isPlain) return;
  }
  throw new InvalidOptionError(option, `expected a plain object with one ${entry} for each name`);
}

function checkHandlers(option: string, handlers: unknown): void {
  checkTable(option, handlers, 'function');
  for (const [name, handler] of Object.entries(handlers)) {
    checkFunction(`${option}.${name}`, handler);
    if (name === 'then' || name === 'toJSON') {
      const caller = name === 'then' ? 'await' : 'JSON.stringify';
      const reason = `${caller} would call it implicitly; give the handler another name`;
      throw new InvalidOptionError(`${option}.${name}`, reason);
    }
    checkName(`${option}.${name}`, name);
  }
}

function checkName(option: string, name: string): void {
  if (name === '' || !isEncodedLosslessly(name))
    throw new InvalidOptionError(option, 'the name is empty, or is not well-formed text');
  if (Buffer.byteLength(name) > nameBytesMax)
    throw new InvalidOptionError(option, `the name exceeds ${nameBytesMax} bytes`);
}

function checkFunction(option: string, value: unknown): void {
  if (typeof value !== 'function')
    throw new InvalidOptionError(option, `expected a function, got ${typeof value}`);
  if (!types.isAsyncFunction(value) && !types.isGeneratorFunction(value)) return;
  const reason =
    'must be synchronous, because every replica has to run it to the end in log order. ' +
    'Do the I/O in the caller, and pass its result as an argument';
  throw new InvalidOptionError(option, reason);
}

function checkHandlerExists(option: string, name: string, defined: readonly string[]): void {
  if (defined.includes(name)) return;
  throw new InvalidOptionError(option, `no handler has this name; ${suggestName(name, defined)}`);
}

function checkMigrations({ migrate = {} }: AnyDefinition): void {
  if (typeof migrate !== 'object' || migrate === null)
    throw new InvalidOptionError('migrate', 'expected functions by version, as in { 2(state) {} }');
  checkTable('migrate', migrate, 'function');
  for (const [target, migration] of Object.entries(migrate)) {
    const option = `migrate.${target}`;
    checkInteger(option, Number(target), 2, applicationVersionMax);
    checkFunction(option, migration);
  }
}

function checkEffects({ effects = {} }: AnyDefinition): void {
  checkTable('effects', effects, 'effect()');
  for (const [name, declared] of Object.entries(effects)) {
    checkName(`effects.${name}`, name);
    if (
      typeof declared !== 'object' ||
      Object.keys(effect()).some((key) => !(key in (declared ?? {})))
    ) {
      const reason = 'expected effect(). Pass the function that runs the effect to startNode';
      throw new InvalidOptionError(`effects.${name}`, reason);
    }
    effect(declared);
  }
}

function checkTimers({ commands, timers = {} }: AnyDefinition): void {
  checkTable('timers', timers, 'timer()');
  for (const [name, declared] of Object.entries(timers)) {
    if (declared?.kind !== 'timer') {
      const reason = 'expected timer(). The command of the same name is what the timer runs';
      throw new InvalidOptionError(`timers.${name}`, reason);
    }
    checkHandlerExists(`timers.${name}`, name, Object.keys(commands));
  }
}

function checkRoles({ commands, queries = {}, roles = {} }: AnyDefinition): void {
  checkTable('roles', roles, 'role');
  for (const [name, role] of Object.entries(roles)) {
    checkHandlerExists(`roles.${name}`, name, Object.keys({ ...commands, ...queries }));
    if (role === 'internal' && Object.hasOwn(queries, name))
      throw new InvalidOptionError(`roles.${name}`, 'only a command can be internal, not a query');
    if (role !== 'internal' && (role === undefined || !allRoles.includes(role)))
      throw new InvalidOptionError(`roles.${name}`, `expected ${allRoles.join(', ')} or internal`);
    if (role === 'read-only' && Object.hasOwn(commands, name))
      throw new InvalidOptionError(`roles.${name}`, 'a command needs the role read-write or admin');
  }
}

function checkFreesMemory({ commands, freesMemory = [] }: AnyDefinition): void {
  if (!Array.isArray(freesMemory))
    throw new InvalidOptionError('freesMemory', "expected names of commands, as in ['remove']");
  for (const name of freesMemory.map(String))
    checkHandlerExists(`freesMemory.${name}`, name, Object.keys(commands));
}
