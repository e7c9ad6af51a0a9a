/**
 * The checks that stay on in production. On a sample of the calls, they find a query that changes
 * the state, and a command that changes the state and then throws.
 *
 * Replicas sample different calls, so nothing here may affect the outcome of a command.
 */
import type { Handler } from '../handler-table.ts';
import { throwIfChanged } from './machine-checks.ts';
import { StateWatch } from './state-watch.ts';
import { partialCommandWarning, type Warnings } from './warnings.ts';

/** A check copies up to this many *entries* (properties and collection items) of the state. */
const entriesPerCheckMax = 1_024;
/**
 * Each handler has its own budget, so that a busy handler does not leave a rare one unchecked. Each
 * call earns the handler one unit, and a check costs this many per entry. Checks thus take about
 * 1/64 of the time to copy one entry per call.
 */
const costPerEntry = 64;
/** The fixed cost of a check, in entries. */
const entriesOfOverhead = 16;
/** A handler may spend this much in advance, so that all of its first calls are checked. */
const costMax = 16_384 * costPerEntry;
/** Only a call that throws can be a partial command, and throwing is slow anyway. */
const earnedPerException = 4 * costPerEntry;

export class SampledChecks {
  readonly #warnings: Warnings;

  constructor(warnings: Warnings) {
    this.#warnings = warnings;
  }

  /** Call before each call of `handler`. Returns undefined unless this call is in the sample. */
  watch(handler: Handler, state: object): StateWatch | undefined {
    handler.checkCost -= 1;
    if (handler.checkCost >= costMax) return undefined;
    const watch = attempt(() => new StateWatch(state, entriesPerCheckMax));
    const entries = (watch?.copiedEntryCount ?? entriesPerCheckMax) + entriesOfOverhead;
    handler.checkCost += entries * costPerEntry;
    return watch;
  }

  onCommandThrew(handler: Handler, watch: StateWatch | undefined): void {
    handler.checkCost -= earnedPerException;
    const path = findChange(watch);
    if (path === undefined) return;
    const name = `the command ${handler.name}`;
    attempt(() => this.#warnings.add(name, partialCommandWarning(name, path)));
  }

  /** Runs `read`. Throws StateChangedError if `read` changed the state, even if `read` threw. */
  runQuery(handler: Handler, state: object, read: () => unknown): unknown {
    const watch = this.watch(handler, state);
    if (watch === undefined) return read();
    try {
      return read();
    } finally {
      throwIfChanged(`the query ${handler.name}`, findChange(watch));
    }
  }
}

const findChange = (watch: StateWatch | undefined): string | undefined =>
  watch && attempt(() => watch.findChange());

/** Ignores exceptions. Reading an unsupported value, such as a detached buffer, can throw. */
function attempt<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}
