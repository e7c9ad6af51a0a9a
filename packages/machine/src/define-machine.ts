/** `defineMachine`: checks a definition, from which each replica creates its own state machine. */
import { types } from 'node:util';
import { contractsEnabled } from '@rsl/contracts';
import {
  type CommandCodec,
  InvalidOptionError,
  type Release,
  type Replica,
  type StateMachine,
} from '@rsl/core';
import {
  applicationVersionMax,
  checkInteger,
  checkOptionNames,
  type OptionNames,
  suggestName,
} from '@rsl/core/internal';
import { coreModuleUrl, roles as allRoles } from '@rsl/core/protocol';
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
} from './definition.ts';
import { nameBytesMax } from './handler-table.ts';
import type { Invocation } from './machine-codec.ts';
import { RunningMachine } from './running-machine.ts';
import type { ChangeFeed } from './state/read-sets.ts';
import type { EffectReplica, EffectRunner, RunEffectsOptions } from './work/effect-runner.ts';
import { effect, type EffectHandlers, type Effects } from './work/effect.ts';
import type { SetAside, SetAsideReplica } from './work/set-aside.ts';

/**
 * A machine's definition. `S` is its state, `C` and `Q` are its command and query functions, and
 * `E` holds the payload types of its effects.
 */
export interface Machine<S = unknown, C = unknown, Q = unknown, E = unknown> {
  /**
   * Creates the state machine of one replica, to pass to `startReplica`. `startNode` calls this
   * method for you. Throws RSL_UNSUPPORTED_VALUE if the initial state is not serializable, and
   * RSL_INVALID_OPTION if `state()` throws or varies between calls.
   */
  create(options?: CreateMachineOptions): MachineInstance<S, C, Q>;
  /** The definition's `effects`. */
  readonly effects: Effects<E>;
}

/** Options for `Machine.create`. */
export interface CreateMachineOptions {
  /**
   * Makes clocks and random sources throw in commands and hooks, which is slow. Defaults to true in
   * the development build (`node -C development`), and to false in the production build.
   */
  readonly checks?: boolean;
}

/** The state machine of one replica. */
export interface MachineInstance<S = unknown, C = unknown, Q = unknown> extends StateMachine {
  readonly codec: CommandCodec<Invocation, unknown>;
  readonly release: Release;
  readonly changes: ChangeFeed;
  /** For tests and debugging: a new deep copy of a state in memory, or a state on disk itself. */
  readonly state: S;
  /**
   * Lets `edit` change the state in place, without replication, as `createSnapshot` does. Never
   * call it on the machine of a replica. Rejects with RSL_INVALID_OPTION if `edit` throws or
   * returns a new state.
   */
  editOffline(edit: (state: S) => unknown): Promise<void>;
  /** Maps the name of each command to the last slot in which this instance ran it, or to 0. */
  lastSlotsOfCommands(): ReadonlyMap<string, number>;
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
  setAside(replica: SetAsideReplica): SetAside;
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
  Q extends QueryHandlers<S>,
  V extends Readonly<Record<string, Schema>> = Record<never, never>,
  E = Record<never, never>,
  T = Record<never, never>,
>(
  definition: MachineDefinition<S, C, Q, V, E, T>,
): Machine<S, CommandCalls<C, V>, string extends keyof Q ? Record<never, never> : QueryCalls<Q>, E>;
export function defineMachine(definition: AnyDefinition): Machine {
  checkDefinition(definition);
  const create = (options: CreateMachineOptions = {}): MachineInstance => {
    checkOptionNames(options, createOptionNames);
    return new RunningMachine(definition, options.checks ?? contractsEnabled);
  };
  const { effects = {} } = definition;
  return Object.freeze({ create, coreModuleUrl, effects });
}

const createOptionNames: OptionNames<CreateMachineOptions> = { checks: true };

/** All option names. `true` marks the options that must be synchronous functions. */
const optionNames: OptionNames<AnyDefinition> = {
  state: true,
  schemas: false,
  commands: false,
  queries: false,
  effects: false,
  timers: false,
  workStore: true,
  version: false,
  roles: false,
  freesMemory: false,
  migrate: false,
  sessionEnded: true,
  open: false,
  savepoints: false,
  commit: true,
  save: false,
  load: false,
  close: false,
};

function checkDefinition(definition: AnyDefinition): void {
  checkOptionNames(definition, optionNames);
  const { commands, queries = {}, schemas = {} } = definition;
  for (const [name, isFunction] of Object.entries(optionNames)) {
    const value: unknown = definition[name as keyof AnyDefinition];
    if (isFunction === true && (value !== undefined || name === 'state'))
      checkFunction(name, value);
  }
  checkHandlers('commands', commands);
  checkHandlers('queries', queries);
  checkTable('schemas', schemas, 'schema');
  for (const [name, schema] of Object.entries(schemas)) {
    checkHandlerExists(`schemas.${name}`, name, Object.keys(commands));
    if (typeof schema?.['~standard']?.validate !== 'function')
      throw new InvalidOptionError(
        `schemas.${name}`,
        'expected a Standard Schema, such as a Zod schema',
      );
  }
  checkVersions(definition);
  checkEffects(definition);
  checkTimers(definition);
  checkWorkStore(definition);
  checkRoles(definition);
  checkFreesMemory(definition);
  checkStorage(definition);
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
  if (!isEncodedLosslessly(name))
    throw new InvalidOptionError(option, 'the name is not well-formed text');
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

function checkVersions(definition: AnyDefinition): void {
  const { migrate = {}, version = 1 } = definition;
  checkInteger('version', version, 1, applicationVersionMax);
  if (typeof migrate !== 'object' || migrate === null)
    throw new InvalidOptionError('migrate', 'expected functions by version, as in { 2(state) {} }');
  checkTable('migrate', migrate, 'function');
  for (const [target, migration] of Object.entries(migrate)) {
    const option = `migrate.${target}`;
    if (Number(target) > version)
      throw new InvalidOptionError(option, `is above version ${version}; raise \`version\``);
    checkInteger(option, Number(target), 2, version);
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

function checkWorkStore({ effects, open, sessionEnded, timers, workStore }: AnyDefinition): void {
  if (workStore !== undefined && open === undefined)
    throw new InvalidOptionError('workStore', 'is only for a machine with `open`');
  const hasWork = Object.keys({ ...effects, ...timers }).length > 0 || sessionEnded !== undefined;
  if (workStore !== undefined || open === undefined || !hasWork) return;
  const reason =
    'is required with `open` and any of `effects`, `timers` and `sessionEnded`, because a ' +
    'restart does not execute the stored slots again, and would lose their work; see ' +
    'docs/guide/effects.md';
  throw new InvalidOptionError('workStore', reason);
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

function checkStorage({ close, commit, load, open, save, savepoints }: AnyDefinition): void {
  for (const [name, value] of Object.entries({ open, save, load, close })) {
    if (value !== undefined && typeof value !== 'function')
      throw new InvalidOptionError(name, `expected a function, got ${typeof value}`);
  }
  if (types.isAsyncFunction(save)) {
    const reason =
      'cannot be async, because commands execute during an await. Open a point-in-time view in ' +
      'an ordinary function, and return an async iterable that reads the view';
    throw new InvalidOptionError('save', reason);
  }
  if (types.isGeneratorFunction(load))
    throw new InvalidOptionError('load', 'cannot be a generator; make it an async function');
  for (const [name, value] of Object.entries({ savepoints, commit, save, load })) {
    if (open !== undefined && value === undefined)
      throw new InvalidOptionError(name, 'is required with `open`; see docs/guide/large-state.md');
    if (open === undefined && value !== undefined) {
      const reason =
        'is only for a machine with `open`. The library saves a state in memory itself';
      throw new InvalidOptionError(name, reason);
    }
  }
  if (savepoints === undefined) return;
  checkOptionNames(savepoints, savepointNames, 'savepoints.');
  for (const name of Object.keys(savepointNames))
    checkFunction(`savepoints.${name}`, Reflect.get(savepoints, name));
}

const savepointNames = { begin: true, release: true, rollBack: true, isStoreFault: true };
