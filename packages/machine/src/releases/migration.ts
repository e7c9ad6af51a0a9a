/** Lets a release take over a state, within the transaction of a switch. */
import type { SlotContext } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { createHookContext } from '../execution/context.ts';
import type { AnyDefinition } from '../definition/definition.ts';
import { enterHandler } from '../guards/determinism.ts';
import { checkChangedInPlace, createInitialState } from '../execution/initial-state.ts';
import { versionOf } from './release-copies.ts';
import { checkSynchronous } from '../definition/synchronous.ts';
import type { StagedWork } from '../work/staged-work.ts';

/** Returns why `definition` cannot take over data of `version`, if that is clear beforehand. */
export function findVersionProblem(definition: AnyDefinition, version: number): string | undefined {
  if (version > versionOf(definition))
    return `the group has run migration ${version}, which this release lacks, so it is too old`;
  for (let next = version + 1; next <= versionOf(definition); next += 1)
    if (definition.migrate?.[next] === undefined)
      return `the data needs migration ${next}, which this release lacks`;
  return undefined;
}

interface MigrationOptions {
  readonly slot: SlotContext;
  readonly staged: StagedWork;
  /** The version of the state. */
  readonly version: number;
  /** The release that the group leaves, unless the data comes from a backup. */
  readonly previous: AnyDefinition | undefined;
  readonly onMigration: (version: number) => void;
}

/** Adds the new top-level fields of `state()`, and runs the newer migrations. */
export function migrate(
  definition: AnyDefinition,
  state: object,
  { onMigration, previous, slot, staged, version }: MigrationOptions,
): void {
  if (typeof definition.state === 'function') {
    const initial = createInitialState(definition.state);
    // If the state lacks one of these fields, a command has deleted it.
    const known = typeof previous?.state === 'function' ? createInitialState(previous.state) : {};
    for (const [key, value] of Array.isArray(initial) ? [] : Object.entries(initial))
      if (!Object.hasOwn(state, key) && !Object.hasOwn(known, key)) Reflect.set(state, key, value);
  }
  const pendingWork = staged.editorFor(definition);
  const context = { ...createHookContext(slot, staged.servicesOf(definition)), pendingWork };
  for (let next = version + 1; next <= versionOf(definition); next += 1) {
    // Commands use the streams from 0 on, and `sessionEnded` the odd negative ones.
    enterHandler(`migration ${next}`, slot, -2 * next);
    onMigration(next);
    const result = definition.migrate?.[next]?.call(definition, state, context);
    checkChangedInPlace(`migrate.${next}`, state, checkSynchronous('migrate', result));
  }
}

/** Describes a failed switch for its alarm. `exception` is that of the application. */
export function describeFailure(prefix: string, exception: unknown): string {
  const place = /\n\s*(at .*)/.exec(stackOf(exception))?.[1];
  return `${prefix}: ${messageOf(exception).slice(0, 500)}${place ? ` (${place})` : ''}`;
}

function stackOf(exception: unknown): string {
  try {
    return exception instanceof Error ? String(exception.stack) : '';
  } catch {
    return ''; // A revoked proxy, or a getter.
  }
}
