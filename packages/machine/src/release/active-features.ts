/**
 * Tracks which of a machine's commands, queries, classes and hooks are *active*: adopted by the
 * group, because every voter's code defines them. Until the group has a manifest, all are active.
 *
 * A call of an inactive feature is refused twice. The replica that receives it refuses it if some
 * voter is known to lack the feature. That knowledge can be missing or outdated, so execution
 * refuses the call too. Execution depends only on replicated state, so all replicas agree, even
 * those whose code lacks the feature.
 */
import { type Manifest, RslError } from '@rsl/core';
import type { Handler } from '../handler-table.ts';
import { ClassTable } from '../values/class-table.ts';
import { readValue } from '../values/value-codec.ts';

/** Thrown while decoding a value that holds an instance of an inactive class. */
export class InactiveFeatureError extends Error {
  readonly feature: string;

  constructor(feature: string) {
    super(`the ${feature} is not active`);
    this.feature = feature;
  }
}

/** `feature` is, for example, `command add`. */
export const notActiveError = (feature: string, reason = "some voter's code lacks it"): RslError =>
  new RslError(
    'RSL_VERSION_NOT_ACTIVE',
    `the group cannot use the ${feature.slice(0, 200)}, because ${reason}; retry once every ` +
      'voter is running the release that defines it, without groupVersionMax',
  );

export class ActiveFeatures {
  readonly #own: readonly string[];
  /** Decodes the arguments of decided commands. Throws InactiveFeatureError. */
  readonly classes: ClassTable;
  #active: ReadonlySet<string> | undefined;
  #blocked: ReadonlyMap<string, string> = new Map();
  /** The inactive features that a voter is known to block, with the reasons. */
  #refused: ReadonlyMap<string, string> = new Map();
  readonly #admittedClasses: ClassTable;
  manifest: Manifest | undefined;
  areAllClassesActive = true;
  /** True if the next proposal must be audited. */
  needsAudit = false;

  constructor(own: readonly string[], classes: ClassTable) {
    this.#own = own;
    this.classes = new GuardedClasses(classes, (feature) => {
      if (!this.has(feature)) throw new InactiveFeatureError(feature);
    });
    this.#admittedClasses = new GuardedClasses(classes, (feature) => this.#admit(feature));
  }

  /** True if a feature, or a hook such as `hook endSlot`, is active. */
  has(entry: string): boolean {
    return this.#active?.has(entry) ?? true;
  }

  setManifest(manifest: Manifest | undefined): void {
    this.manifest = manifest;
    this.#active = manifest && new Set([...manifest.features, ...manifest.requirements]);
    this.areAllClassesActive = this.#own.every((f) => !f.startsWith('class ') || this.has(f));
    this.setBlocked(this.#blocked);
  }

  setBlocked(reasons: ReadonlyMap<string, string>): void {
    this.#blocked = reasons;
    this.#refused = new Map([...reasons].filter(([feature]) => !this.has(feature)));
  }

  /** True if `admitCall` has nothing to check or count for this command. */
  admitsAnyCall(handler: Handler): boolean {
    return this.#refused.size === 0 && handler.auditsLeft === 0;
  }

  /** Throws RSL_VERSION_NOT_ACTIVE if the call with these tokens must not enter the log. */
  admitCall(handler: Handler | undefined, tokens: readonly unknown[]): void {
    if (this.#refused.size > 0) {
      this.#admit(`command ${String(tokens[0])}`);
      if (!this.areAllClassesActive)
        readValue(tokens, 1, this.#admittedClasses, /* isArgument */ true);
    }
    if (handler === undefined || handler.auditsLeft === 0) return;
    handler.auditsLeft -= 1;
    this.needsAudit = true;
  }

  #admit(feature: string): void {
    const reason = this.#refused.get(feature);
    if (reason !== undefined) throw notActiveError(feature, reason);
  }
}

/** Calls `guard` with the feature of each class before it creates an instance. */
class GuardedClasses extends ClassTable {
  readonly #classes: ClassTable;
  readonly #guard: (feature: string) => void;

  constructor(classes: ClassTable, guard: (feature: string) => void) {
    super();
    this.#classes = classes;
    this.#guard = guard;
  }

  override instantiate(name: string): object {
    this.#guard(`class ${name}`);
    return this.#classes.instantiate(name);
  }
}
