/**
 * The pending side effects of one machine. They are replicated state: every replica adds and
 * removes the same effects in the same slots, and snapshots contain them.
 *
 * The pending effects of one kind are its *backlog*. A full backlog refuses commands
 * before they start: those that have recorded some of it. See decision 69.
 */
import { crc32 } from '@rsl/bytes';
import {
  type EffectBacklog,
  type Manifest,
  RslError,
  type Slot,
  type SlotContext,
} from '@rsl/core';
import type { AnyDefinition } from '../definition.ts';
import type { Handler } from '../handler-table.ts';
import { writeValue } from '../values/value-codec.ts';
import { decodeEffect, encodeEffect, type PendingEffect } from './effect-codec.ts';
import { type EffectRecorders, type EffectStore, highestBacklogMax } from './effect.ts';

interface Backlog {
  readonly name: string;
  /** In the order in which they were recorded. */
  readonly effects: Set<PendingEffect>;
  /** The number of effects from each command, and from hooks under null. Never 0. */
  readonly countsBySource: Map<string | null, number>;
  bytes: number;
  countMax: number;
  /** The attempts that have failed on this replica. Not replicated. */
  failures: number;
}

/** Part of the protocol, because it decides which commands execute. */
const backlogBytesMax = 64 * 1024 * 1024;
/** Hooks cannot be refused. At this multiple of its limits, their backlog stops what feeds them. */
const overrunFactor = 2;
/** Calls from effects are refused only at these limits, which stop a chain that keeps growing. */
const followUpLimits = { countMax: 2 * highestBacklogMax, bytesMax: 4 * backlogBytesMax };

/** The manifest's entries for effects, such as `effect sendEmail 10000` with the `backlogMax`. */
export const effectFeaturesOf = ({ effects = {} }: AnyDefinition): string[] =>
  Object.entries(effects).map(([name, { backlogMax }]) => `effect ${name} ${backlogMax}`);

export class Outbox {
  readonly #definition: AnyDefinition;
  readonly #pending = new Map<string, PendingEffect>();
  readonly #backlogs = new Map<string, Backlog>();
  /** The features from which the limits come: the group's, once it has a manifest. */
  #features: readonly string[];
  /** The effects of the running command or hook. They count only if it returns. */
  #staged: { readonly name: string; readonly payload: readonly unknown[] }[] = [];
  #lastSlot = 0;
  #countInSlot = 0;
  #checksum = 0;
  /** What the `EffectStore` has yet to learn: the added or removed keys, or everything. */
  #unstored: Set<string> | 'all' = new Set();
  /** The value of `context.effects`. */
  readonly recorders: EffectRecorders<Record<string, unknown>>;
  /** True if some backlog is full. */
  isFull = false;
  /** Called for each new effect, during its slot. */
  onAdded: ((effect: PendingEffect) => void) | undefined;

  /** `checkMayRecord` must throw outside of commands and hooks. */
  constructor(definition: AnyDefinition, checkMayRecord: () => void) {
    this.#definition = definition;
    this.#features = effectFeaturesOf(definition);
    const recorders = Object.keys(definition.effects ?? {}).map((name) => {
      this.#backlogOf(name);
      const record = (payload: unknown): void => {
        checkMayRecord();
        this.#staged.push({ name, payload: writeValue([], payload, 'args') });
      };
      return [name, record] as const;
    });
    this.recorders = Object.freeze(Object.fromEntries(recorders));
  }

  /** In the order in which they were recorded. */
  get pending(): ReadonlyMap<string, PendingEffect> {
    return this.#pending;
  }

  get hasStaged(): boolean {
    return this.#staged.length > 0;
  }

  discardStaged(): void {
    this.#staged = [];
  }

  /** Adds the effects that the command `source`, or a hook, has just recorded. */
  commitStaged(source: string | null, { slot, timeMs }: SlotContext): void {
    if (slot !== this.#lastSlot) this.#countInSlot = this.#checksum = 0;
    this.#lastSlot = slot;
    for (const { name, payload } of this.#staged) {
      const effect = encodeEffect(
        { name, source, slot, index: this.#countInSlot, timeMs },
        payload,
      );
      this.#countInSlot += 1;
      this.#checksum = crc32(effect.bytes, this.#checksum);
      this.#add(effect);
      this.#markUnstored(effect.key);
    }
    this.#staged = [];
    this.#updateIsFull();
  }

  /** Returns a checksum of the effects that the current slot has added, or 0 for none. */
  checksumOf(slot: Slot): number {
    return slot === this.#lastSlot ? this.#checksum : 0;
  }

  #add(effect: PendingEffect): void {
    const backlog = this.#backlogOf(effect.name);
    this.#pending.set(effect.key, effect);
    backlog.effects.add(effect);
    backlog.bytes += effect.bytes.length;
    backlog.countsBySource.set(effect.source, (backlog.countsBySource.get(effect.source) ?? 0) + 1);
    this.onAdded?.(effect);
  }

  /** Removes effects. Ignores unknown keys, since two leaders may complete the same effect. */
  complete(keys: Iterable<string>): void {
    for (const key of keys) {
      const effect = this.#pending.get(key);
      if (effect === undefined) continue;
      const backlog = this.#backlogOf(effect.name);
      this.#pending.delete(key);
      backlog.effects.delete(effect);
      backlog.bytes -= effect.bytes.length;
      const count = backlog.countsBySource.get(effect.source) ?? 0;
      if (count > 1) backlog.countsBySource.set(effect.source, count - 1);
      else backlog.countsBySource.delete(effect.source);
      this.#markUnstored(key);
    }
    this.#updateIsFull();
  }

  // ---- limits

  #backlogOf(name: string): Backlog {
    let backlog = this.#backlogs.get(name);
    if (backlog !== undefined) return backlog;
    const counts = { bytes: 0, countMax: this.#countMaxOf(name), failures: 0 };
    backlog = { name, effects: new Set(), countsBySource: new Map(), ...counts };
    this.#backlogs.set(name, backlog);
    return backlog;
  }

  /**
   * While a deploy changes `backlogMax`, the voters share no entry, and the highest one applies.
   */
  #countMaxOf(name: string): number {
    const limits = this.#features
      .filter((feature) => feature.slice(0, feature.lastIndexOf(' ')) === `effect ${name}`)
      .map((feature) => Number(feature.slice(feature.lastIndexOf(' '))));
    return Math.min(highestBacklogMax, ...limits);
  }

  onManifest(manifest: Manifest | undefined): void {
    this.#features = manifest?.features ?? effectFeaturesOf(this.#definition);
    for (const backlog of this.#backlogs.values())
      backlog.countMax = this.#countMaxOf(backlog.name);
    this.#updateIsFull();
  }

  #updateIsFull(): void {
    this.isFull = false;
    for (const backlog of this.#backlogs.values()) this.isFull ||= hasReached(backlog, 1);
  }

  /** Returns the name of an effect whose backlog refuses the command, if any. */
  findFullBacklog(handler: Handler, isFromEffect: boolean): string | undefined {
    // Choose the same name on every replica, whatever the order of `effects` in its code.
    let first: string | undefined;
    for (const backlog of this.#backlogs.values()) {
      if (!(isFromEffect ? refusesFollowUp : refusesCall)(backlog, handler)) continue;
      if (first === undefined || backlog.name < first) first = backlog.name;
    }
    return first;
  }

  /** True while hooks have recorded so much that timers must not cause further slots. */
  get isOverrun(): boolean {
    return this.isFull && [...this.#backlogs.values()].some(isOverrun);
  }

  // ---- status

  countFailure(name: string): void {
    this.#backlogOf(name).failures += 1;
  }

  describeBacklogs(): EffectBacklog[] {
    return [...this.#backlogs.values()].map(({ countMax, effects, failures, name }) => ({
      name,
      pending: effects.size,
      backlogMax: countMax,
      oldestTimeMs: effects.values().next().value?.timeMs,
      failures,
    }));
  }

  // ---- snapshots, and state on disk

  save(): Uint8Array[] {
    return Array.from(this.#pending.values(), ({ bytes }) => bytes);
  }

  /** Replaces the pending effects with encoded ones, which may be in any order. */
  load(encoded: Iterable<Uint8Array>, { isStored = false } = {}): void {
    const effects = Array.from(encoded, decodeEffect);
    this.complete(this.#pending.keys());
    effects.sort((a, b) => a.slot - b.slot || a.index - b.index);
    for (const effect of effects) this.#add(effect);
    this.#unstored = isStored ? new Set() : 'all';
    this.#lastSlot = 0;
    this.#updateIsFull();
  }

  #markUnstored(key: string): void {
    if (this.#definition.effectStore !== undefined && this.#unstored !== 'all')
      this.#unstored.add(key);
  }

  get hasUnstored(): boolean {
    if (this.#definition.effectStore === undefined) return false;
    return this.#unstored === 'all' || this.#unstored.size > 0;
  }

  writeTo(store: EffectStore): void {
    if (this.#unstored === 'all') store.clear();
    for (const key of this.#unstored === 'all' ? this.#pending.keys() : this.#unstored) {
      const effect = this.#pending.get(key);
      if (effect === undefined) store.delete(key);
      else store.set(key, effect.bytes);
    }
    this.#unstored = new Set();
  }
}

/** Returns the outbox of an instance that `Machine.create` has returned. */
export const outboxOf = (instance: object): Outbox => Reflect.get(instance, 'outbox') as Outbox;

const hasReached = ({ bytes, countMax, effects }: Backlog, factor: number): boolean =>
  effects.size >= factor * countMax || bytes >= factor * backlogBytesMax;

const isOverrun = (backlog: Backlog): boolean =>
  backlog.countsBySource.has(null) && hasReached(backlog, overrunFactor);

const refusesCall = (backlog: Backlog, { freesMemory, name }: Handler): boolean =>
  (backlog.countsBySource.has(name) && hasReached(backlog, 1)) ||
  (!freesMemory && isOverrun(backlog));

const refusesFollowUp = ({ bytes, countsBySource, effects }: Backlog, { name }: Handler): boolean =>
  countsBySource.has(name) &&
  (effects.size >= followUpLimits.countMax || bytes >= followUpLimits.bytesMax);

export const backlogFullError = (name: string): RslError =>
  new RslError(
    'RSL_EFFECT_BACKLOG_FULL',
    `too many effects of the kind ${name.slice(0, 100)} are pending, so the command did not run; ` +
      "retry with backoff, and look in the leader's log for why they fail or are slow. An " +
      "effect's function must use its context's `commands`, not the node's, or the backlog may " +
      'never drain',
  );
