/**
 * Tracks which of a machine's commands, queries and hooks are *active*: adopted by the
 * group, because every voter's code defines them. Until the group has a manifest, all are active.
 *
 * A call of an inactive feature is refused twice. The replica that receives it refuses it if some
 * voter is known to lack the feature. That knowledge can be missing or outdated, so execution
 * refuses the call too. Execution depends only on replicated state, so all replicas agree, even
 * those whose code lacks the feature.
 */
import { type Manifest, RslError } from '@rsl/core';
import type { Handler } from '../handler-table.ts';

/** `feature` is, for example, `command add`. */
export const notActiveError = (feature: string, reason = "some voter's code lacks it"): RslError =>
  new RslError(
    'RSL_VERSION_NOT_ACTIVE',
    `the group cannot use the ${feature.slice(0, 200)}, because ${reason}; retry once every ` +
      'voter is running the release that defines it, without groupVersionMax',
  );

export class ActiveFeatures {
  #active: ReadonlySet<string> | undefined;
  #blocked: ReadonlyMap<string, string> = new Map();
  /** The inactive features that a voter is known to block, with the reasons. */
  #refused: ReadonlyMap<string, string> = new Map();
  manifest: Manifest | undefined;
  /** True if the next proposal must be audited. */
  needsAudit = false;

  /** True if a feature, or a hook such as `hook sessionEnded`, is active. */
  has(entry: string): boolean {
    return this.#active?.has(entry) ?? true;
  }

  setManifest(manifest: Manifest | undefined): void {
    this.manifest = manifest;
    this.#active = manifest && new Set([...manifest.features, ...manifest.requirements]);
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
    const feature = this.#refused.size > 0 ? `command ${String(tokens[0])}` : '';
    const reason = this.#refused.get(feature);
    if (reason !== undefined) throw notActiveError(feature, reason);
    if (handler === undefined || handler.auditsLeft === 0) return;
    handler.auditsLeft -= 1;
    this.needsAudit = true;
  }
}
