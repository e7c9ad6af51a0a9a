/**
 * Lists what a definition defines, and checks it against what a group has adopted. The entries of a
 * manifest are stored in logs and snapshots, so their text must never change.
 *
 * - Features: `command add`, `query total`, `effect sendEmail 10000`.
 * - Requirements: `hook save`, `migration 2`, and `field state.total: number #1x2y3z` for each
 *   field of the initial state, as the migrations up to the manifest's version leave it.
 * - A later release of this package may add the requirement `encoding 2`. The group then adopts it
 *   like any other, once all voters have it. Without it, the encoding has version 1.
 */
import { InvalidOptionError, type Manifest, RslError, type SlotContext } from '@rsl/core';
import { newerFormatError } from '@rsl/core/protocol';
import { runDeterministically } from '../determinism.ts';
import { createHookContext } from '../context.ts';
import type { AnyDefinition } from '../definition.ts';
import { checkChangedInPlace } from '../initial-state.ts';
import { checkSynchronous } from '../synchronous.ts';
import { copyValue } from '../values/value-codec.ts';
import { effectFeaturesOf } from '../work/pending-work.ts';
import { createServices } from '../work/staged-work.ts';
import {
  conformFields,
  describeFields,
  type FieldChange,
  type Fields,
  findChanges,
} from './state-fields.ts';

export const sessionHookEntry = 'hook sessionEnded';
export const upgradeGuide = 'see docs/guide/upgrades.md';
/** The version of the encoding of values, calls, results, effects and saved states. */
const encodingVersion = 1;
const fieldPrefix = 'field ';
const customSave = 'hook save';
const workStore = 'hook workStore';

/** Returns the entries of one kind, such as `field`, without that prefix. */
const namesOf = (entries: readonly string[], kind: string): string[] =>
  entries.filter((entry) => entry.startsWith(`${kind} `)).map((e) => e.slice(kind.length + 1));

function fieldsOf({ requirements }: Manifest): Fields {
  const split = (entry: string, at: number) => [entry.slice(0, at), entry.slice(at + 2)] as const;
  return new Map(namesOf(requirements, 'field').map((e) => split(e, e.lastIndexOf(': '))));
}

export class DefinitionManifest {
  readonly #definition: AnyDefinition;
  readonly features: readonly string[];

  constructor(definition: AnyDefinition) {
    this.#definition = definition;
    this.features = [
      ...Object.keys(definition.commands).map((name) => `command ${name}`),
      ...Object.keys(definition.queries ?? {}).map((name) => `query ${name}`),
      ...effectFeaturesOf(definition),
    ];
  }

  /** Throws RSL_INVALID_OPTION if a migration fails on the initial state. */
  at(version: number): Manifest {
    const requirements = this.#functionsAt(version);
    // A state on disk holds handles instead of data.
    if (this.#definition.save === undefined) {
      for (const [path, type] of describeFields(this.#initialStateAt(version)))
        requirements.push(`${fieldPrefix}${path}: ${type}`);
    }
    return { features: this.features, requirements };
  }

  #functionsAt(version: number): string[] {
    const definition = this.#definition;
    const migrations = Object.keys(definition.migrate ?? {}).filter((n) => Number(n) <= version);
    return [
      ...(definition.sessionEnded === undefined ? [] : [sessionHookEntry]),
      ...(definition.save === undefined ? [] : [customSave]),
      ...(definition.workStore === undefined ? [] : [workStore]),
      ...migrations.map((n) => `migration ${n}`),
    ];
  }

  /** Throws RSL_INCOMPATIBLE unless this code can run a group with `group` at `version`. */
  check(group: Manifest, version: number): void {
    const encoding = Number(namesOf(group.requirements, 'encoding')[0] ?? 1);
    if (encoding > encodingVersion)
      throw newerFormatError("the group's data", 'value encoding', encoding, encodingVersion);
    const own = this.#functionsAt(version);
    const required = group.requirements.filter((entry) => !entry.startsWith(fieldPrefix));
    const missing = required.find((entry) => !own.includes(entry));
    if (missing === customSave || (own.includes(customSave) && !required.includes(customSave)))
      throw incompatible(
        'this code moves the state between memory and disk',
        'a release cannot do that',
      );
    if (missing === workStore) {
      const problem = 'this code lacks `workStore`, and would lose any work that is stored';
      throw incompatible(
        problem,
        'restore it, even if the machine has no timers or effects any more',
      );
    }
    if (missing?.startsWith('hook') === true) {
      const advice = 'restore it. To retire it, raise `version`, and return early from then on';
      throw incompatible(`the group runs the ${missing}, which this code lacks`, advice);
    }
    if (missing !== undefined) {
      const advice = 'restore it, because new members and new groups run all migrations';
      throw incompatible(`the group has run ${missing}, which this code lacks`, advice);
    }
    const late = own.find((entry) => entry.startsWith('migration') && !required.includes(entry));
    if (late !== undefined) {
      const problem = `this code has ${late}, but the group reached that version without it`;
      throw incompatible(problem, `make it migration ${version + 1}, and raise \`version\``);
    }
    if (this.#definition.save === undefined) this.#checkFields(fieldsOf(group), version);
  }

  /** `state()` may have a field that the group lacks, but only if a later migration adds it. */
  #checkFields(fields: Fields, version: number): void {
    const codeVersion = this.#definition.version ?? 1;
    let state = this.#initialStateAt(version);
    const changes = findChanges(state, fields);
    const change = changes.find(({ kind }) => kind === 'removed' || kind === 'type');
    if (change !== undefined) throw this.#fieldError(change, version);
    const added = changes.filter(({ kind }) => kind === 'added');
    if (added[0] === undefined) return;
    const inNewGroup = describeFields(this.#initialStateAt(codeVersion));
    conformFields(state, fields, added);
    try {
      state = this.#migrate(state, version, codeVersion);
    } catch (cause) {
      const problem = 'is new, and a new migration fails without it';
      throw this.#fieldError({ ...added[0], problem }, version, { cause });
    }
    const missing = findChanges(state, inNewGroup).find(({ kind }) => kind === 'removed');
    const problem = 'is new, and no new migration adds it';
    if (missing !== undefined)
      throw this.#fieldError({ ...missing, kind: 'added', problem }, version);
  }

  /**
   * Makes an initial state at `version` the one that a group with this manifest started from.
   * Throws RSL_INCOMPATIBLE if a value differs. Values matter only here, not after a snapshot.
   */
  conform(state: unknown, group: Manifest, version: number): void {
    const fields = fieldsOf(group);
    const changes = findChanges(this.#initialStateAt(version), fields);
    const change = changes.find(({ kind }) => kind !== 'added');
    if (change !== undefined) throw this.#fieldError(change, version);
    conformFields(state, fields, changes);
  }

  #fieldError(
    { kind, path, problem }: FieldChange,
    version: number,
    options?: ErrorOptions,
  ): Error {
    const source = version === 1 ? '`state()`' : '`state()` or an earlier migration';
    const next = Math.max(this.#definition.version ?? 1, version + 1);
    const [undo, verb] = kind === 'added' ? ['', 'create'] : ['undo that, ', 'change'];
    return incompatible(
      `${source} has changed since the group reached version ${version}: ${path} ${problem}`,
      `${undo}set \`version\` to ${next}, and ${verb} the field in \`migrate[${next}]\``,
      options,
    );
  }

  #initialStateAt(version: number): unknown {
    // A copy, because `state()` may return constants, which the migrations must not change.
    const state = copyValue(this.#definition.state(), 'state');
    return this.#migrate(state, 1, version);
  }

  #migrate(initial: unknown, from: number, to: number): unknown {
    let state = initial;
    const services = createServices(this.#definition, {
      record: () => {},
      schedule: () => 0,
      cancel: () => false,
    });
    for (const [key, migration] of Object.entries(this.#definition.migrate ?? {})) {
      const version = Number(key);
      if (version <= from || version > to) continue;
      const context = createHookContext(offlineContext(0, 0, to), services, 'migrate', version);
      let result: unknown;
      try {
        result = runDeterministically('migrate', () =>
          migration.call(this.#definition, state, { ...context, version }),
        );
      } catch (cause) {
        const problem = `threw on the initial state, as it would in a new group: ${String(cause)}`;
        throw new InvalidOptionError(`migrate.${key}`, problem, { cause });
      }
      checkChangedInPlace(`migrate.${key}`, state, checkSynchronous('migrate', result));
      state = copyValue(state, 'state'); // As a commit does.
    }
    return state;
  }
}

/** The context of a slot that is not in any log. */
export const offlineContext = (slot: number, timeMs: number, version: number): SlotContext => ({
  slot,
  timeMs,
  version,
  live: false,
  requestSnapshot: () => {},
});

export const incompatible = (problem: string, advice: string, options?: ErrorOptions): RslError =>
  new RslError('RSL_INCOMPATIBLE', `${problem}; ${advice}; ${upgradeGuide}`, options);

/**
 * The error that stops a replica whose code lacks something that the group has used. Failing only
 * the command would silently drop a write that may have been acknowledged.
 */
export const missingCodeError = (place: string, feature: string): Error =>
  incompatible(
    `${place} holds the ${feature}, which this code lacks`,
    'start a release that defines it under that name. To remove it, save a snapshot after its ' +
      'last use',
  );
