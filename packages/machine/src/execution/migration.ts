/** Lets a release take over a state, within the transaction of a switch. */
import type { SlotContext } from '@rsl/core';
import { errorForLog, messageOf } from '@rsl/core/protocol';
import { createHookContext } from './context.ts';
import type { AnyDefinition } from '../definition/definition.ts';
import { enterHandler } from '../guards/determinism.ts';
import { checkChangedInPlace, createInitialState } from './initial-state.ts';
import { versionOf } from '../releases/release-copies.ts';
import { checkSynchronous } from '../definition/synchronous.ts';
import type { StagedWork } from '../work/staged-work.ts';

/** Returns why `definition` cannot take over data of `version`, if that is clear beforehand. */
export function findVersionProblem(definition: AnyDefinition, version: number): string | undefined {
  if (version > versionOf(definition))
    return (
      `the group has run migration ${version}, which this release lacks, so it is too old; a ` +
      'rollback must keep the migration, and its handlers must read and write the migrated data'
    );
  for (let next = version + 1; next <= versionOf(definition); next += 1)
    if (definition.migrate?.[next] === undefined)
      return `the data needs migration ${next}, which this release lacks`;
  return undefined;
}

interface MigrationOptions {
  readonly slot: SlotContext;
  readonly staged: StagedWork;
  /** The version of the state, and the last migration to run. */
  readonly version: number;
  readonly through: number;
  readonly onMigration: (version: number) => void;
}

/** The results of `state()` in the two releases of a switch. */
export interface InitialStates {
  readonly next: object;
  /** Undefined if the data comes from a backup that another release has saved. */
  readonly previous: object | undefined;
}

/** Returns undefined for a state on disk. */
export const initialStateOf = (definition: AnyDefinition | undefined): object | undefined =>
  typeof definition?.state === 'function' ? createInitialState(definition.state) : undefined;

const initialFields = new WeakMap<AnyDefinition, readonly string[]>();

/** Returns the top-level fields of `state()`, which runs only once, because it may be slow. */
export function initialFieldsOf(definition: AnyDefinition): readonly string[] {
  if (!initialFields.has(definition)) {
    const state = initialStateOf(definition) ?? [];
    initialFields.set(definition, Array.isArray(state) ? [] : Object.keys(state));
  }
  return initialFields.get(definition) ?? [];
}

/** `deleted` are the deleted fields that a backup names. They count if `previous` is unknown. */
export function addNewFields(
  state: object,
  { next, previous }: InitialStates,
  deleted: readonly string[],
): void {
  // If the state lacks a field of `previous`, a command has deleted it.
  const oldFields = new Set(previous === undefined ? deleted : Object.keys(previous));
  for (const [key, value] of Array.isArray(next) ? [] : Object.entries(next))
    if (!Object.hasOwn(state, key) && !oldFields.has(key)) Reflect.set(state, key, value);
}

const unusedFieldsMax = 32;

/** Returns the top-level fields that have data, but that `state()` no longer has. */
export function findUnusedFields(state: object, { next, previous }: InitialStates): string[] {
  // A state that starts without fields is a dictionary, whose keys are the application's data.
  if (Array.isArray(next) || Object.keys(previous ?? next).length === 0) return [];
  return Object.keys(previous ?? state)
    .filter((key) => !Object.hasOwn(next, key) && hasData(state, previous, key))
    .slice(0, unusedFieldsMax);
}

/** False if `parent[key]` is empty, or still as in `initial`. `depthMax` ends a cycle. */
function hasData(parent: object, initial: unknown, key: string, depthMax = 4): boolean {
  const value: unknown = Reflect.get(parent, key);
  const before: unknown = Reflect.get(Object(initial), key);
  if (value === undefined || value === null) return false;
  if (typeof value !== 'object') return !Object.is(value, before);
  if (value instanceof Map || value instanceof Set) return value.size > 0;
  if (Array.isArray(value)) return value.length > 0;
  if (depthMax === 0 || Object.getPrototypeOf(value) !== Object.prototype) return true;
  const isNew = (inner: string): boolean => !Object.hasOwn(Object(before), inner);
  return Object.keys(value).some(
    (inner) => isNew(inner) || hasData(value, before, inner, depthMax - 1),
  );
}

export function migrate(
  definition: AnyDefinition,
  state: object,
  { onMigration, slot, staged, through, version }: MigrationOptions,
): void {
  const pendingWork = staged.editorFor(definition);
  const context = { ...createHookContext(slot, staged.servicesOf(definition)), pendingWork };
  for (let next = version + 1; next <= through; next += 1) {
    // Commands use the streams from 0 on, and `sessionEnded` the odd negative ones.
    enterHandler(`migration ${next}`, slot, -2 * next);
    onMigration(next);
    const result = definition.migrate?.[next]?.call(definition, state, context);
    checkChangedInPlace(`migrate.${next}`, state, checkSynchronous('migrate', result));
  }
}

/** Describes a failed switch for its alarm. `exception` is that of the application. */
export function describeFailure(prefix: string, exception: unknown): string {
  const frames = (stackOf(exception).match(/^ +at .*/gm) ?? []).map((frame) => frame.trim());
  // The innermost frame may be in a package, as after a failed SQL statement.
  const place = frames.find(isApplicationFrame) ?? frames[0];
  const message = messageOf(errorForLog(exception, undefined));
  return `${prefix}: ${message.slice(0, 500)}${place ? ` (${place})` : ''}`;
}

const isApplicationFrame = (frame: string): boolean =>
  /:\d+\)?$/.test(frame) && !/[ (]node:|[/\\]node_modules[/\\]/.test(frame);

function stackOf(exception: unknown): string {
  try {
    return exception instanceof Error ? String(exception.stack) : '';
  } catch {
    return ''; // A revoked proxy, or a getter.
  }
}
