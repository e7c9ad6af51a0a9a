/**
 * Implements `context.effects` and `context.timers`. What a handler records, schedules and cancels
 * is staged here, and reaches the pending work only if its transaction commits.
 */
import { types } from 'node:util';
import { InvalidOptionError, RslError } from '@rsl/core';
import type { AnyDefinition, ContextServices } from '../definition/definition.ts';
import type { PendingItem, PendingWorkEditor } from '../definition/pending-work-editor.ts';
import { refuseIfInCall } from '../guards/determinism.ts';
import { mix, mixPrimitive } from '../state/checksum.ts';
import {
  addedBytesMaxOf,
  addedTimersMaxOf,
  backlogFullError,
  hasReached,
  itemBytes,
  successorBytes,
  sumOf,
  type Usage,
} from './limits.ts';
import { type PendingWork, Usages } from './pending-work.ts';
import {
  changedItem,
  initialStatus,
  payloadOf,
  toPayload,
  type WorkFields,
  WorkItem,
} from './work-item.ts';

/**
 * What a transaction runs, which decides its limits. A `follow-up` finishes earlier work: it is a
 * call from an effect's function, or `sessionEnded`. A migration ignores full backlogs.
 */
export type Origin = 'call' | 'follow-up' | 'migration' | { readonly timer: WorkItem };

/** The latest time that a `Date` can hold. */
const timeMsMax = 8.64e15;

export class StagedWork {
  readonly #work: PendingWork;
  /** Undefined between transactions. */
  #origin: Origin | undefined;
  #timeMs = 0;
  #added: WorkItem[] = [];
  #addedBytes = 0;
  #memoryBytesMax = 0;
  #canceled: Set<number> | undefined;
  /** The items that a migration has changed. */
  #rewritten: Map<number, WorkItem> | undefined;
  /** The timers among `#added`. */
  #usages = new Usages();
  /** The timer among `#added` that takes the place of the running one. */
  #successor: WorkItem | undefined;
  /**
   * Set once a limit has refused the transaction, even if the handler catches the error. It names
   * the effect whose backlog is full, or is null for timers.
   */
  fullBacklog: string | null | undefined;
  #services: { readonly of: AnyDefinition; readonly services: ContextServices } | undefined;

  constructor(work: PendingWork) {
    this.#work = work;
  }

  servicesOf(definition: AnyDefinition): ContextServices {
    if (this.#services?.of === definition) return this.#services.services;
    const services = createServices(definition, {
      record: (name, payload) => this.#record(name, payload),
      schedule: (name, args, ms, isRelative) => this.#schedule(name, args, ms, isRelative),
      cancel: (id) => this.#cancel(id, ['timer']),
    });
    this.#services = { of: definition, services };
    return services;
  }

  /** `definition` is that of the new release. */
  editorFor({ commands, effects = {} }: AnyDefinition): PendingWorkEditor {
    const rewrite: PendingWorkEditor['rewrite'] = (id, { args, name }) => {
      const item = this.#find(id, ['timer', 'effect']);
      if (item === undefined) throw new InvalidOptionError('id', `no timer or effect has ID ${id}`);
      if (name !== undefined && !Object.hasOwn(item.kind === 'timer' ? commands : effects, name))
        throw new InvalidOptionError('name', `this release has no ${item.kind} named ${name}`);
      const changes = { name: name ?? item.name, payload: toPayload(args) };
      (this.#rewritten ??= new Map()).set(id, changedItem(item, changes));
    };
    return {
      timers: () => this.#list('timer'),
      effects: () => this.#list('effect'),
      cancel: (id) => this.#cancel(id, ['timer', 'effect']),
      rewrite,
    };
  }

  *#list(kind: WorkItem['kind']): Generator<PendingItem, void, void> {
    // Leave out the items that are added during the loop, or it might never end.
    for (const id of [...this.#work.items.keys(), ...this.#added.map((item) => item.id)]) {
      const item = this.#find(id, [kind]);
      if (item !== undefined) yield { id, name: item.name, args: payloadOf(item) };
    }
  }

  begin(origin: Origin, timeMs: number, memoryBytesMax: number): void {
    this.#memoryBytesMax = memoryBytesMax;
    this.#origin = origin;
    this.#timeMs = timeMs;
    this.fullBacklog = undefined;
  }

  throwIfRefused(): void {
    if (this.fullBacklog !== undefined) throw backlogFullError(this.fullBacklog);
  }

  /** Makes the staged changes, and adds them to `checksum`. */
  commit(checksum: number): number {
    const origin = this.#origin;
    const added = this.#added;
    this.#origin = undefined;
    if (added.length === 0 && !this.#canceled && !this.#rewritten) return checksum;
    const isMigration = origin === 'migration';
    const work = this.#work;
    let mixed = checksum;
    work.nextId += added.length;
    if (origin === 'call') work.onCallScheduledTimers(this.#usages.ofCalls.count);
    for (const item of this.#rewritten ? [...added, ...this.#rewritten.values()] : added) {
      mixed = mixPrimitive(mixPrimitive(mixed, item.kind), item.name);
      mixed = mixPrimitive(mixPrimitive(mixed, item.payload), item.dueAtMs);
      mixed = mix(mixed, item.isRelative ? 1 : 0);
      work.put(item);
      if (item.kind === 'effect' && !isMigration) work.listener?.onEffectAdded(item);
    }
    if (this.#canceled) {
      for (const id of this.#canceled) {
        mixed = mixPrimitive(mixed, id);
        work.remove(id);
      }
    }
    if (isMigration) work.listener?.onLoaded();
    this.discard();
    return mixed;
  }

  discard(): void {
    this.#origin = undefined;
    this.#added = [];
    this.#addedBytes = 0;
    this.#canceled = this.#rewritten = undefined;
    this.#usages = new Usages();
    this.#successor = undefined;
  }

  #checkedOrigin(): Origin {
    if (this.#origin !== undefined) return this.#origin;
    const problem = 'effects or timers were used after their command or hook had returned';
    throw new RslError('RSL_INVALID_MACHINE', `${problem}; use them earlier`);
  }

  #refuse(backlog: string | null): void {
    if (this.#work.tracer?.ignoresBacklogs === true) return;
    if (this.fullBacklog === undefined) this.fullBacklog = backlog;
    throw backlogFullError(backlog);
  }

  #add(fields: Omit<WorkFields, 'id' | 'status' | 'timeMs'>): WorkItem {
    const { dueAtMs, isFromTimer, isRelative, kind, name, payload } = fields;
    this.#addedBytes += itemBytes + payload.length;
    const bytesMax = addedBytesMaxOf(this.#memoryBytesMax);
    if (this.#addedBytes > bytesMax) {
      const limit = `the ${bytesMax} bytes that memoryBytesMax allows`;
      const mistake = this.#work.earlyBlocks === undefined ? 'workSize' : 'steps';
      refuseIfInCall(mistake, `added more effects and timers than ${limit}`);
    }
    const id = this.#work.nextId + this.#added.length;
    const timeMs = this.#timeMs;
    const status = initialStatus;
    const item = new WorkItem({
      id,
      kind,
      name,
      payload,
      timeMs,
      dueAtMs,
      isRelative,
      isFromTimer,
      status,
    });
    const traced = this.#work.trace(item);
    this.#added.push(traced);
    return traced;
  }

  /** Only earlier transactions count, so that one with many effects can run once there is room. */
  #record(name: string, value: unknown): void {
    const origin = this.#checkedOrigin();
    const payload = toPayload(value);
    const { limit, usages } = this.#work.backlogOf('effect', name);
    const isFromTimer = typeof origin === 'object';
    const usage = isFromTimer ? usages.ofTimers : usages.ofCalls;
    const bytes = this.#work.drainLimits.backlogBytes;
    const isDraining = origin === 'follow-up';
    if (!this.#hasRoom(origin, usage, isDraining ? { ...limit, bytes } : limit)) this.#refuse(name);
    const dueAtMs = this.#timeMs;
    this.#add({ kind: 'effect', name, payload, dueAtMs, isRelative: false, isFromTimer });
  }

  #schedule(name: string, args: unknown, ms: number, isRelative: boolean): number {
    const origin = this.#checkedOrigin();
    const payload = toPayload(args);
    const parent = typeof origin === 'object' ? origin.timer : undefined;
    // Adding 0 turns -0 into 0, as a record would.
    const wantedMs = Math.ceil(isRelative ? this.#timeMs + ms : ms) + 0;
    // A timer that kept scheduling itself for a past time would starve all later ones. Keep such a
    // time only if it advances, as that of a recurring timer does while it catches up.
    const mayBePast = parent === undefined || (!isRelative && wantedMs > parent.dueAtMs);
    const dueAtMs = mayBePast ? wantedMs : Math.max(wantedMs, this.#timeMs);
    // The latest timer is the successor. Otherwise a recurring timer that first schedules a short
    // one would lose its place, and count against the far lower limit on added timers.
    const previous = this.#successor;
    const isSuccessor =
      parent !== undefined &&
      dueAtMs > (previous?.dueAtMs ?? -Infinity) &&
      payload.length <= Math.max(parent.payload.length, successorBytes);
    const isFromTimer = isSuccessor ? parent.isFromTimer : parent !== undefined;
    const needsRoom = !isSuccessor || previous !== undefined;
    if (needsRoom && !this.#hasRoomForTimer(origin)) this.#refuse(null);
    if (isSuccessor && previous !== undefined) this.#countAsAdded(previous);
    const item = this.#add({ kind: 'timer', name, payload, dueAtMs, isRelative, isFromTimer });
    this.#usages.add(item);
    if (isSuccessor) this.#successor = item;
    return item.id;
  }

  #countAsAdded(timer: WorkItem): void {
    const added = changedItem(timer, { isFromTimer: true });
    this.#added[this.#indexOfAdded(timer.id)] = added;
    this.#usages.add(timer, -1);
    this.#usages.add(added);
  }

  #hasRoom(origin: Origin, usage: Usage, limit: Usage): boolean {
    if (origin === 'migration') return true;
    const { headroom } = this.#work.drainLimits;
    return !hasReached(usage, origin === 'follow-up' ? sumOf(limit, headroom) : limit);
  }

  #hasRoomForTimer(origin: Origin): boolean {
    const limits = origin === 'call' ? this.#work.limits : this.#work.drainLimits;
    const { ofCalls, ofTimers } = this.#work.timerUsages;
    return typeof origin === 'object'
      ? !hasReached(sumOf(ofTimers, this.#usages.ofTimers), addedTimersMaxOf(ofCalls, limits))
      : this.#hasRoom(origin, sumOf(ofCalls, this.#usages.ofCalls), limits.timers);
  }

  /** Returns an item as this transaction sees it. A running timer does not see itself. */
  #find(id: unknown, kinds: readonly string[]): WorkItem | undefined {
    const origin = this.#checkedOrigin();
    if (typeof id !== 'number' || this.#canceled?.has(id)) return undefined;
    if (typeof origin === 'object' && origin.timer.id === id) return undefined;
    const item =
      this.#rewritten?.get(id) ?? this.#work.items.get(id) ?? this.#added[this.#indexOfAdded(id)];
    return item && kinds.includes(item.kind) ? item : undefined;
  }

  #indexOfAdded(id: number): number {
    const { nextId, tracer } = this.#work;
    return tracer === undefined ? id - nextId : this.#added.findLastIndex((item) => item.id === id);
  }

  #cancel(id: unknown, kinds: readonly string[]): boolean {
    const item = this.#find(id, kinds);
    if (item !== undefined) (this.#canceled ??= new Set()).add(item.id);
    return item !== undefined;
  }
}

interface WorkFunctions {
  readonly record: (name: string, payload: unknown) => void;
  /** `ms` is a delay if `isRelative`, and otherwise a time. */
  readonly schedule: (name: string, args: unknown, ms: number, isRelative: boolean) => number;
  readonly cancel: (id: unknown) => boolean;
}

/** Returns the `effects` and `timers` of a context, which call `functions`. */
function createServices(
  { effects = {}, timers = {} }: AnyDefinition,
  { cancel, record, schedule }: WorkFunctions,
): ContextServices {
  const timerNames = Object.keys(timers);
  // To copy an object is faster than to add its properties one by one.
  const template = { ...timers };
  const schedulersOf = (option: string, ms: unknown, isRelative: boolean) => {
    if (typeof ms !== 'number' || !(Math.abs(ms) <= timeMsMax)) {
      const actual = typeof ms === 'number' ? ms : typeof ms;
      throw new InvalidOptionError(option, `expected a number of milliseconds, got ${actual}`);
    }
    const schedulers: Record<string, unknown> = { ...template };
    for (const name of timerNames)
      schedulers[name] = (args: unknown) => schedule(name, args, ms, isRelative);
    return schedulers as ReturnType<ContextServices['timers']['at']>;
  };
  const recorders = Object.keys(effects).map(
    (name) => [name, (payload: unknown) => record(name, payload)] as const,
  );
  return {
    effects: Object.freeze(Object.fromEntries(recorders)),
    timers: Object.freeze({
      after: (delayMs: number) => schedulersOf('timers.after', delayMs, true),
      at: (time: Date | number) =>
        schedulersOf('timers.at', types.isDate(time) ? time.getTime() : time, false),
      cancel,
    }),
  };
}
