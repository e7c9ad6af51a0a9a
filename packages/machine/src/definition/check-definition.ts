/** Checks the definition of a machine or a slice. Each check throws RSL_INVALID_OPTION. */
import { inspect, types } from 'node:util';
import { InvalidOptionError } from '@rsl/core';
import { applicationVersionMax, suggestName } from '@rsl/core/internal';
import {
  checkInteger,
  checkOptionNames,
  type OptionNames,
  roles as allRoles,
} from '@rsl/core/protocol';
import { isEncodedLosslessly } from '../values/tokens.ts';
import { effect } from './effect.ts';
import type { AnyDefinition, AnySliceDefinition } from './definition.ts';
import { nameBytesMax } from './handler-table.ts';
import { mergeSlices } from './merge-slices.ts';

type GivenDefinition = AnyDefinition & { readonly slices?: unknown };

const sliceOptionNames: OptionNames<AnySliceDefinition> = {
  schemas: true,
  commands: true,
  queries: true,
  effects: true,
  timers: true,
  roles: true,
  freesMemory: true,
};

const optionNames: OptionNames<GivenDefinition> = {
  module: true,
  external: true,
  state: true,
  ...sliceOptionNames,
  slices: true,
  migrate: true,
  sessionEnded: true,
};

const sliceAdvice = ' (if it is in another part of the machine, move this entry next to it)';

/** Returns the definition of a machine, with its slices merged into it. */
export function checkDefinition(given: object): AnyDefinition {
  const own = given as GivenDefinition;
  checkOptionNames(own, optionNames);
  const { commands, module, sessionEnded, slices, state } = own;
  if (typeof module !== 'string' && Object.hasOwn(own, 'module'))
    throw new InvalidOptionError('module', 'expected import.meta.url, or __filename in CommonJS');
  checkState(state);
  if (sessionEnded !== undefined) checkFunction('sessionEnded', sessionEnded);
  if (slices === undefined) checkTable('commands', commands, 'function');
  else checkTable('slices', slices, 'slice');
  checkTables(own, slices === undefined ? '' : sliceAdvice);
  checkExternal(own);
  checkMigrations(own);
  const definition =
    slices === undefined ? own : mergeSlices(copyOptions(own, optionNames), slices);
  // A slice may schedule a command of another slice, so only the whole machine can be checked.
  const advice = slices === undefined ? '' : ' (if a slice has it, add that slice to `slices`)';
  for (const name of Object.keys(definition.timers ?? {}))
    checkHandlerExists(`timers.${name}`, name, definition.commands, advice);
  return definition;
}

/** Returns a copy of the definition. */
export function checkSlice(state: unknown, definition: AnySliceDefinition): AnySliceDefinition {
  checkState(state);
  checkOptionNames(definition, sliceOptionNames);
  checkTables(definition, sliceAdvice);
  return copyOptions(definition, sliceOptionNames);
}

/** Unlike a spread, this keeps the options that are inherited, such as the getters of a class. */
function copyOptions<T extends object>(options: T, names: OptionNames<T>): T {
  const given = Object.keys(names).filter((name) => name in options);
  return Object.fromEntries(given.map((name) => [name, Reflect.get(options, name)])) as T;
}

function checkState(state: unknown): void {
  const isOnDisk = typeof state === 'object' && Reflect.get(state ?? {}, 'kind') === 'on-disk';
  if (!isOnDisk) checkFunction('state', state);
}

/** `advice` ends the error for an entry that names no handler. */
function checkTables(definition: AnySliceDefinition, advice: string): void {
  const { commands = {}, queries = {} } = definition;
  checkHandlers('commands', commands);
  checkHandlers('queries', queries);
  checkSchemas(definition, advice);
  checkEffects(definition);
  checkTimers(definition);
  checkRoles(definition, advice);
  checkFreesMemory(definition, advice);
}

function checkSchemas(
  { commands = {}, queries = {}, schemas = {} }: AnySliceDefinition,
  advice: string,
): void {
  checkTable('schemas', schemas, 'schema');
  for (const [name, schema] of Object.entries(schemas)) {
    checkHandlerExists(`schemas.${name}`, name, { ...commands, ...queries }, advice);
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

function checkHandlerExists(option: string, name: string, handlers: object, advice: string): void {
  const defined = Object.keys(handlers);
  if (defined.includes(name)) return;
  const reason = `no handler has this name; ${suggestName(name, defined)}${advice}`;
  throw new InvalidOptionError(option, reason);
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

function checkEffects({ effects = {} }: AnySliceDefinition): void {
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

function checkTimers({ timers = {} }: AnySliceDefinition): void {
  checkTable('timers', timers, 'timer()');
  for (const [name, declared] of Object.entries(timers)) {
    if (declared?.kind !== 'timer') {
      const reason = 'expected timer(). The command of the same name is what the timer runs';
      throw new InvalidOptionError(`timers.${name}`, reason);
    }
  }
}

function checkRoles(
  { commands = {}, queries = {}, roles = {} }: AnySliceDefinition,
  advice: string,
): void {
  checkTable('roles', roles, 'role');
  for (const [name, role] of Object.entries(roles)) {
    checkHandlerExists(`roles.${name}`, name, { ...commands, ...queries }, advice);
    if (role === 'internal' && Object.hasOwn(queries, name))
      throw new InvalidOptionError(`roles.${name}`, 'only a command can be internal, not a query');
    if (role !== 'internal' && (role === undefined || !allRoles.includes(role)))
      throw new InvalidOptionError(`roles.${name}`, `expected ${allRoles.join(', ')} or internal`);
    if (role === 'read-only' && Object.hasOwn(commands, name))
      throw new InvalidOptionError(`roles.${name}`, 'a command needs the role read-write or admin');
  }
}

function checkFreesMemory(
  { commands = {}, freesMemory = [] }: AnySliceDefinition,
  advice: string,
): void {
  if (!Array.isArray(freesMemory))
    throw new InvalidOptionError('freesMemory', "expected names of commands, as in ['remove']");
  for (const name of freesMemory.map(String))
    checkHandlerExists(`freesMemory.${name}`, name, commands, advice);
}
