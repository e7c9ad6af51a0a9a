/**
 * Runs the development checks on one replica's machine; see docs/guide/machines.md. The checks have
 * budgets in entries and bytes, not in time, so a simulation finds the same mistakes on every run.
 */
import { isRslError, RslError } from '@rsl/core';
import type { ClassTable } from '../values/class-table.ts';
import { saveState } from '../values/state-codec.ts';
import type { AnyDefinition, CommandContext } from '../definition.ts';
import type { Handler } from '../handler-table.ts';
import { pathOf, type Place } from '../object-contents.ts';
import { runDeterministically } from './determinism.ts';
import { StateWatch } from './state-watch.ts';
import { partialCommandWarning, type Warnings } from './warnings.ts';

/**
 * To detect changes, the state's *entries* (properties and collection items) are copied before each
 * call to the machine. A budget, which grows by 128 entries per call, keeps this cheap:
 * - On a handler's first call, and while the budget is positive, up to 50,000 entries are copied.
 * - On any other call, up to 128 are copied.
 */
const entriesPerCall = 128;
const entriesPerCallMax = 50_000;
const entryBudgetMax = 500_000;
/** Each slot and each command adds to the number of bytes that `#trialSave` may encode. */
const saveBytesPerSlot = 2_048;
const saveBytesPerCommand = 256;
const saveBudgetBytesMax = 1024 * 1024;

/** Maps each object in a state to the `#ownerToken` of the first replica seen to hold it. */
const owners = new WeakMap<object, object>();

export class MachineChecks {
  /**
   * Identifies this replica in `owners`. Using `this` would keep a closed replica's state alive.
   */
  readonly #ownerToken = {};
  readonly #classes: ClassTable;
  /** False if the machine defines its own `save`. Its state may then hold caches and handles. */
  readonly #isPlainData: boolean;
  readonly #warnings: Warnings;
  readonly #calledNames = new Set<string>();
  #entryBudget = entryBudgetMax;
  #saveBudgetBytes = saveBudgetBytesMax;
  /** A save that only looks for unsupported values. It runs a little further after each slot. */
  #trialSave: Generator<Uint8Array, void, void> | undefined;
  #hasCheckedWakeAtMs = false;

  constructor(definition: AnyDefinition, classes: ClassTable, warnings: Warnings) {
    this.#classes = classes;
    this.#isPlainData = definition.save === undefined;
    this.#warnings = warnings;
  }

  runCommand(handler: Handler, state: object, args: unknown, context: CommandContext): unknown {
    const name = `the command ${handler.name}`;
    const run = (): unknown => runDeterministically(name, () => handler.run(state, args, context));
    if (!this.#isPlainData || this.#warnings.has(name)) return run();
    const watch = this.#watch(name, state);
    try {
      return watch.run(run);
    } catch (exception) {
      const path = watch.findChange();
      if (path === undefined) throw exception;
      this.#warnings.add(name, partialCommandWarning(name, path));
      throw exception;
    }
  }

  /** Runs `read`. Throws StateChangedError if `read` changed the state, even if `read` threw. */
  runReadOnly<T>(name: string, state: object, read: () => T): T {
    if (!this.#isPlainData) return read();
    const watch = this.#watch(name, state);
    let result: T;
    try {
      result = watch.run(read);
    } catch (exception) {
      throwIfChanged(name, watch.findChange());
      throw exception;
    }
    throwIfChanged(name, watch.findChange());
    return result;
  }

  /** Runs `wakeAtMs`. A leader calls it often, so only the first call after a slot is checked. */
  runWakeAtMs<T>(state: object, read: () => T): T {
    if (this.#hasCheckedWakeAtMs) return read();
    this.#hasCheckedWakeAtMs = true;
    return this.runReadOnly('wakeAtMs', state, () => runDeterministically('wakeAtMs', read));
  }

  #watch(name: string, state: object): StateWatch {
    const isThorough = this.#entryBudget > 0 || !this.#calledNames.has(name);
    this.#calledNames.add(name);
    const watch = new StateWatch(state, isThorough ? entriesPerCallMax : entriesPerCall);
    const spentEntries = isThorough ? watch.copiedEntryCount : 0;
    const newBudget = this.#entryBudget + entriesPerCall - spentEntries;
    this.#entryBudget = Math.min(newBudget, entryBudgetMax);
    if (!this.#warnings.has('shared')) this.#checkOwners(watch.places);
    return watch;
  }

  /** Warns if an object, such as a module constant, is also in another replica's state. */
  #checkOwners(places: readonly Place[]): void {
    for (const place of places) {
      const owner = owners.get(place.object);
      if (owner === undefined) owners.set(place.object, this.#ownerToken);
      else if (owner !== this.#ownerToken) {
        const message =
          `the object at ${pathOf(place)} is also in the state of another replica, so it comes ` +
          'from outside the state. Replicas will differ after a restore; store a copy instead';
        return this.#warnings.add('shared', { code: 'RSL_SHARED_OBJECT', message });
      }
    }
  }

  onSlotEnded(state: object, commandCount: number): void {
    this.#hasCheckedWakeAtMs = false;
    if (!this.#isPlainData || this.#warnings.has('trial-save')) return;
    const newBudget = this.#saveBudgetBytes + saveBytesPerSlot + commandCount * saveBytesPerCommand;
    this.#saveBudgetBytes = Math.min(newBudget, saveBudgetBytesMax);
    try {
      while (this.#saveBudgetBytes > 0) {
        this.#trialSave ??= saveState({ state, version: 1 }, this.#classes);
        const part = this.#trialSave.next().value;
        if (part === undefined) return this.#endTrialSave();
        this.#saveBudgetBytes -= part.length;
      }
    } catch (error) {
      this.#endTrialSave();
      if (!isRslError(error, 'RSL_UNSUPPORTED_VALUE')) throw error;
      const message = `snapshots will fail, because ${error.message}`;
      this.#warnings.add('trial-save', { code: 'RSL_UNSUPPORTED_VALUE', message });
    }
  }

  onLoaded(): void {
    this.#hasCheckedWakeAtMs = false;
    this.#endTrialSave();
  }

  #endTrialSave(): void {
    this.#trialSave?.return();
    this.#trialSave = undefined;
  }
}

/** Thrown if a read-only function changes the state. */
export class StateChangedError extends RslError {
  constructor(message: string) {
    super('RSL_INVALID_MACHINE', message);
  }
}

export function throwIfChanged(name: string, path: string | undefined): void {
  if (path === undefined) return;
  throw new StateChangedError(
    `${name} changed ${path}, so this replica now differs from the others. It must only ` +
      'read the state',
  );
}
