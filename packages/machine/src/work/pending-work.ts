/**
 * The timers and side effects of one machine that have yet to run, or that are set aside because
 * they failed. They are replicated state: every replica changes them in the same way in the same
 * slots, and snapshots contain them. See docs/decisions/pending-work.md.
 */
import type { Backlogs, SessionId, Slot, SlotContext } from '@rsl/core';
import { PriorityQueue } from '@rsl/scheduling';
import type { AnyDefinition, Invocation } from '../definition/definition.ts';
import type { WorkStore } from '../definition/store.ts';
import { EarlyBlocks } from './early-blocks.ts';
import { PrimitivePool } from '../values/primitive-pool.ts';
import { Blocklist } from './blocklist.ts';
import {
  addedTimersMaxOf,
  extraTimersMax,
  hasReached,
  messagesMax,
  timerBatchMax,
  type Usage,
  workLimitsOf,
} from './limits.ts';
import { isGuilty } from './suspects.ts';
import { narrowedThrough } from './version-1-blocks.ts';
import { type Update, updateKinds } from './work-commands.ts';
import {
  changedItem,
  decodeRecord,
  encodeRecord,
  initialStatus,
  failuresOf,
  isFailing,
  isSetAside,
  shareStatus,
  toErrorText,
  toPayload,
  type WorkFields,
  type WorkHeader,
  WorkItem,
  type WorkRecord,
  type WorkStatus,
} from './work-item.ts';

export class Usages {
  readonly ofCalls: Usage = { count: 0, bytes: 0 };
  readonly ofTimers: Usage = { count: 0, bytes: 0 };

  add({ isFromTimer, payload }: WorkFields, sign = 1): void {
    const usage = isFromTimer ? this.ofTimers : this.ofCalls;
    usage.count += sign;
    usage.bytes += sign * payload.length;
  }
}

/** The timers of one command, or the effects of one kind. */
export interface Backlog {
  readonly name: string;
  /** The items that are not set aside. */
  readonly queue: PriorityQueue<WorkItem>;
  /** All timers share one object. */
  readonly usages: Usages;
  setAside: number;
  /** The effects in `queue` that have failed at least once, and `persistentFailuresMin` times. */
  failing: number;
  failingPersistently: number;
  /** For effects: the limit on each of `usages`, and the attempts that failed on this replica. */
  limit: Usage;
  failures: number;
}

/** Is told of changes, in the middle of the slot that makes them. */
export interface WorkListener {
  /** An effect was recorded, or is pending after all: it was retried, or is no longer guilty. */
  onEffectAdded(effect: WorkItem): void;
  /** A timer or `sessionEnded` has thrown, in a slot that is not being replayed. */
  onFailed(item: WorkItem, exception: unknown): void;
  onSlotSkipped?(): void;
  onLoaded(): void;
}

/** Lets an offline tool follow the IDs of items, and choose them. */
export interface WorkTracer {
  /** If true, a full backlog refuses no call. */
  readonly ignoresBacklogs?: boolean;
  /** Returns the ID for a new item, which so far has the next one in line. */
  idFor(item: WorkItem): number;
  onRemoved(id: number): void;
}

/** Selects the timers of commands, the waiting calls of `sessionEnded`, or both. */
export type TimerSource = 'commands' | 'sessions' | 'all';

/** The waits between this many attempts at an effect add up to 13 s. */
export const persistentFailuresMin = 8;
export const sessionHook = 'sessionEnded';
/** The key under which a `WorkStore` has the `WorkHeader`. */
const headerKey = 0;
const pendingAgain = { error: null, message: null, soloAttempts: 0, suspectedIn: 0 };

const runsBefore = (a: WorkItem, b: WorkItem): boolean =>
  a.dueAtMs < b.dueAtMs || (a.dueAtMs === b.dueAtMs && a.id < b.id);

export class PendingWork {
  /** That of the active release. Undefined in an instance that is being loaded. */
  #definition: AnyDefinition | undefined;
  #items = new Map<number, WorkItem>();
  /** How many of the items that are set aside have a message, and how many of the others. */
  #messageCount = 0;
  #failureMessageCount = 0;
  /** What the `WorkStore` has yet to learn: the changed IDs, or everything. */
  #unstored: Set<number> | 'all' = 'all';
  /** 0 if the stored header is outdated for another reason. */
  #storedNextId = 1;
  /** See `WorkHeader.extraTimers`. */
  #extraTimers = 0;
  /** True if the current slot has run a full batch of timers. */
  #isBatchFull = false;
  readonly blocklist = new Blocklist();
  #storedBlocks = this.blocklist.blocks;
  timers = new Map<string, Backlog>();
  effects = new Map<string, Backlog>();
  timerUsages = new Usages();
  /** This replica's messages for the items that are set aside without one. Not replicated. */
  readonly localMessages = new Map<number, { readonly text: string; isReported: boolean }>();
  /** Those of the last slot. After a load they are the highest, so that no due timer is missed. */
  limits = workLimitsOf(Infinity);
  /**
   * The limits for timers, `sessionEnded` and the calls of effects. After `limits` have fallen,
   * these follow only once the work fits, or it would be set aside instead of draining.
   */
  drainLimits = this.limits;
  nextId = 1;
  listener: WorkListener | undefined;
  tracer: WorkTracer | undefined;
  /** Is defined while the active release is one that commit 0fd7b2993 of RSL has stored. */
  earlyBlocks: EarlyBlocks | undefined;

  setEarly(isEarly: boolean): void {
    this.earlyBlocks = isEarly ? new EarlyBlocks(this.blocklist) : undefined;
  }

  setDefinition(definition: AnyDefinition | undefined): void {
    this.#definition = definition;
    for (const backlogs of [this.timers, this.effects])
      for (const { name, queue, setAside } of backlogs.values())
        if (queue.size + setAside === 0 && !this.#isDefined(backlogs, name)) backlogs.delete(name);
    for (const name of Object.keys(definition?.timers ?? {})) this.backlogOf('timer', name);
    for (const name of Object.keys(definition?.effects ?? {})) this.backlogOf('effect', name);
    for (const backlog of this.effects.values()) backlog.limit = this.#limitOf(backlog.name);
  }

  setMemoryLimit(memoryBytesMax: number): void {
    if (memoryBytesMax !== this.limits.memoryBytesMax) {
      this.limits = workLimitsOf(memoryBytesMax);
      for (const backlog of this.effects.values()) backlog.limit = this.#limitOf(backlog.name);
    }
    const previous = this.drainLimits.memoryBytesMax;
    if (memoryBytesMax === previous || (memoryBytesMax < previous && !this.#fitsLimits())) return;
    this.drainLimits = this.limits;
    this.#storedNextId = 0;
  }

  #fitsLimits(): boolean {
    const { limits } = this;
    const { ofCalls, ofTimers } = this.timerUsages;
    return (
      !hasReached(ofCalls, limits.timers) &&
      !hasReached(ofTimers, addedTimersMaxOf(ofCalls, limits)) &&
      (this.timers.get(sessionHook)?.setAside ?? 0) < limits.headroom.count &&
      ![...this.effects.values()].some(({ limit, usages }) => hasReached(usages.ofCalls, limit))
    );
  }

  #isDefined(backlogs: Map<string, Backlog>, name: string): boolean {
    const { commands = {}, effects = {} } = this.#definition ?? {};
    if (backlogs === this.effects) return Object.hasOwn(effects, name);
    return Object.hasOwn(commands, name) || name === sessionHook;
  }

  /** Sets aside the work that the new release lacks, which must not run or block a deploy. */
  onSwitch(keepsBlocks = false): void {
    this.blocklist.lift(({ period }) => !keepsBlocks || period !== undefined);
    for (const backlogs of [this.timers, this.effects]) {
      for (const { name, queue } of backlogs.values()) {
        const message = `the group has switched to a release that lacks ${name}`;
        while (queue.first !== undefined && !this.#isDefined(backlogs, name))
          this.setAside(queue.first, 'RSL_VERSION_NOT_ACTIVE', message);
      }
    }
  }

  /** By ID, in ascending order. */
  get items(): ReadonlyMap<number, WorkItem> {
    return this.#items;
  }

  backlogOf(kind: WorkItem['kind'], name: string): Backlog {
    const backlogs = kind === 'effect' ? this.effects : this.timers;
    let backlog = backlogs.get(name);
    if (backlog !== undefined) return backlog;
    const usages = kind === 'effect' ? new Usages() : this.timerUsages;
    const queue = new PriorityQueue(runsBefore);
    const counts = { setAside: 0, failing: 0, failingPersistently: 0, failures: 0 };
    backlog = { name, queue, usages, limit: this.#limitOf(name), ...counts };
    backlogs.set(name, backlog);
    return backlog;
  }

  /** An effect that the release lacks has no limit, so that no timer keeps waiting for it. */
  #limitOf(name: string): Usage {
    const { effects = {} } = this.#definition ?? {};
    const count = Object.hasOwn(effects, name) ? effects[name]?.backlogMax : undefined;
    const bytes = count === undefined ? Infinity : this.limits.backlogBytes;
    return { count: count ?? Infinity, bytes };
  }

  /** The `timeoutMs` of an effect, or 0 if the active release lacks it. */
  timeoutMsOf(name: string): number {
    return this.#definition?.effects?.[name]?.timeoutMs ?? 0;
  }

  /** True if there is room for the message of the effect's last failure. */
  canDescribeFailure({ status }: WorkItem): boolean {
    return status.message !== null || this.#failureMessageCount < messagesMax;
  }

  // ---- changes

  /** Adds an item, or replaces the one with its ID. */
  put(item: WorkItem): void {
    const old = this.#items.get(item.id);
    if (old !== undefined) this.#account(old, -1);
    this.#items.set(item.id, item);
    this.#account(item, 1);
  }

  remove(id: number): void {
    const item = this.#items.get(id);
    if (item !== undefined) this.#account(item, -1);
    this.#items.delete(id);
    this.tracer?.onRemoved(id);
  }

  /** Returns a new item with the ID that the tracer chooses, if there is one. */
  trace(item: WorkItem): WorkItem {
    return this.tracer === undefined ? item : changedItem(item, { id: this.tracer.idFor(item) });
  }

  /** Restores the order of `items`, after a tracer has chosen IDs. */
  sortItems(): void {
    this.#items = new Map([...this.#items].sort(([a], [b]) => a - b));
  }

  #account(item: WorkItem, sign: 1 | -1): void {
    const backlog = this.backlogOf(item.kind, item.name);
    backlog.usages.add(item, sign);
    if (isSetAside(item)) {
      backlog.setAside += sign;
      if (item.status.message !== null) this.#messageCount += sign;
      this.localMessages.delete(item.id);
    } else if (sign > 0) backlog.queue.add(item);
    else backlog.queue.remove(item);
    if (isFailing(item)) {
      backlog.failing += sign;
      if (failuresOf(item) >= persistentFailuresMin) backlog.failingPersistently += sign;
      if (item.status.message !== null) this.#failureMessageCount += sign;
    }
    if (this.#unstored !== 'all') this.#unstored.add(item.id);
  }

  /** Returns the changed item. */
  change(item: WorkFields, status: Partial<WorkStatus>, fields?: Partial<WorkFields>): WorkItem {
    const newStatus = shareStatus({ ...item.status, ...status });
    const changed = changedItem(item, { ...fields, status: newStatus });
    this.put(changed);
    return changed;
  }

  /** `error` must be the same on all replicas, but `message` need not be. */
  setAside(item: WorkFields, error: string, message: string, suspectedIn = 0): WorkItem {
    const status = { error: toErrorText(error), message: null, waitsFor: null, suspectedIn };
    const changed = this.change(item, status);
    if (this.localMessages.size + this.#messageCount < messagesMax)
      this.localMessages.set(item.id, { text: toErrorText(message), isReported: false });
    return changed;
  }

  /** Returns an item for a call of `sessionEnded` that must wait, or be set aside. */
  createSessionItem(session: SessionId, timeMs: number): WorkItem {
    const call = { kind: 'session', name: sessionHook, payload: toPayload(session) } as const;
    const times = { timeMs, dueAtMs: timeMs, isRelative: true };
    const fields = { ...call, ...times, isFromTimer: false, status: initialStatus };
    return this.trace(new WorkItem({ id: this.nextId++, ...fields }));
  }

  /** Blocks the calls of a slot that an operator has skipped. */
  blockCalls(calls: readonly Invocation[], slot: SlotContext): void {
    for (const call of calls) (this.earlyBlocks ?? this.blocklist).addCall(call, slot);
    if (calls.length > 0) this.keepHeader();
  }

  /** Uses up an ID, because the header that holds the blocks is saved only once one is used. */
  keepHeader(): void {
    this.nextId = Math.max(2, this.nextId);
  }

  /** True if a skip has blocked or set aside anything, and its guilty handler is not yet known. */
  hasSuspectsIn(slot: Slot): boolean {
    if (this.blocklist.blocks.some((block) => block.slot === slot && !block.isGuilty)) return true;
    for (const { status } of this.#items.values()) if (status.suspectedIn === slot) return true;
    return false;
  }

  /** Lets the other handlers of a skipped slot run again. Leaves no suspects in the slot. */
  #blame(name: string, slot: Slot, timeMs: number): boolean {
    if (slot === 0 || !this.hasSuspectsIn(slot)) return false;
    this.blocklist.blame(name, slot);
    for (const item of this.#items.values()) {
      if (item.status.suspectedIn !== slot) continue;
      const message = this.localMessages.get(item.id);
      if (item.name !== name) this.change(item, pendingAgain, { timeMs });
      else this.change(item, { suspectedIn: 0 });
      if (item.name === name && message !== undefined) this.localMessages.set(item.id, message);
    }
    return true;
  }

  /** Applies an update from a report. Returns false if it does not apply to its item. */
  apply([kind, id, value]: Update, timeMs: number): boolean {
    if (kind === updateKinds.narrowed) {
      this.blocklist.blocks = narrowedThrough(id, this.blocklist.blocks);
      return true;
    }
    if (kind === updateKinds.blamed) return this.#blame(value as string, id, timeMs);
    if (kind === updateKinds.unblocked)
      return this.blocklist.lift(({ name, slot }) => name === value && slot === id);
    const item = this.#items.get(id);
    if (item === undefined) return false;
    const isRemoved =
      kind === updateKinds.succeeded
        ? item.kind === 'effect'
        : kind === updateKinds.dropped && isSetAside(item);
    if (isRemoved) this.remove(id);
    else if (isSetAside(item)) return this.#applyToSetAside(item, kind, value, timeMs);
    else if (item.kind === 'effect') return this.#applyToEffect(item, kind, value);
    return isRemoved;
  }

  #applyToSetAside(item: WorkItem, kind: number, value: Update[2], timeMs: number): boolean {
    // The leader that made the last attempt at an effect was replaced, but has not died. That
    // overturns a verdict, but neither undoes a deploy nor revives what the release lacks.
    const isCleared =
      kind === updateKinds.failed &&
      value === item.status.started &&
      item.status.error === 'leader-died' &&
      this.#isDefined(this.effects, item.name);
    if (kind === updateKinds.retried || isCleared) {
      const times = item.kind === 'effect' ? {} : { timeMs };
      const ended = isCleared ? item.status.started : item.status.ended;
      const retried = this.change(item, { ...pendingAgain, ended }, times);
      if (item.kind === 'effect') this.listener?.onEffectAdded(retried);
      else
        this.blocklist.lift((block) => block.kind.startsWith('timer') && block.name === item.name);
      return true;
    }
    const hasRoom = item.status.message === null && this.#messageCount < messagesMax;
    if (kind !== updateKinds.described || !hasRoom) return false;
    this.change(item, { message: toErrorText(value as string) });
    return true;
  }

  #applyToEffect(item: WorkItem, kind: number, value: Update[2]): boolean {
    const { ended, soloAttempts, started, withdrawn } = item.status;
    const attempt = value as number;
    const isSolo = kind === updateKinds.startedSolo;
    if (kind === updateKinds.setAside && !isGuilty(item)) {
      // The end of an attempt was reported after the leader had judged the effect.
      this.listener?.onEffectAdded(item);
      return false;
    }
    if (kind === updateKinds.setAside) this.setAside(item, 'leader-died', value as string);
    else if ((isSolo || kind === updateKinds.started) && attempt > started)
      this.change(item, { started: attempt, soloAttempts: soloAttempts + (isSolo ? 1 : 0) });
    else if (kind === updateKinds.failed && attempt > ended)
      this.change(item, { started: Math.max(started, attempt), ended: attempt, soloAttempts: 0 });
    else if (kind === updateKinds.withdrawn && attempt > ended)
      this.change(item, {
        started: Math.max(started, attempt),
        ended: attempt,
        withdrawn: withdrawn + 1,
      });
    else return isFailing(item) && this.#applyToFailing(item, kind, value);
    return true;
  }

  #applyToFailing(item: WorkItem, kind: number, value: Update[2]): boolean {
    if (kind === updateKinds.droppedFailing) this.remove(item.id);
    else if (kind === updateKinds.describedFailing && this.canDescribeFailure(item))
      this.change(item, { message: toErrorText(value as string) });
    else return false;
    return true;
  }

  /** Moves the timers that were scheduled by their delay, after the time has changed by `ms`. */
  shiftTimers(ms: number): void {
    for (const item of this.#items.values()) {
      const { dueAtMs, isRelative, timeMs } = item;
      if (isRelative) this.put(changedItem(item, { dueAtMs: dueAtMs + ms, timeMs: timeMs + ms }));
    }
  }

  // ---- due timers

  /** Returns a command's first timer, unless that waits for room for its effect. */
  #firstRunnable({ queue: { first } }: Backlog): WorkItem | undefined {
    const waitsFor = first?.status.waitsFor ?? null;
    if (waitsFor === null) return first;
    const { limit, usages } = this.backlogOf('effect', waitsFor);
    return hasReached(usages.ofTimers, limit) ? undefined : first;
  }

  /** Returns the timer that runs next, whether or not it is due. */
  nextTimer(source: TimerSource = 'all'): WorkItem | undefined {
    let next: WorkItem | undefined;
    for (const backlog of this.timers.values()) {
      if (source !== 'all' && (backlog.name === sessionHook) !== (source === 'sessions')) continue;
      const first = this.#firstRunnable(backlog);
      if (first !== undefined && (next === undefined || runsBefore(first, next))) next = first;
    }
    return next;
  }

  /** The calls of `sessionEnded` that wait for a later slot. */
  get waitingSessionCount(): number {
    return this.timers.get(sessionHook)?.queue.size ?? 0;
  }

  #dueBacklogs(timeMs: number): Backlog[] {
    const isDue = (backlog: Backlog): boolean =>
      (this.#firstRunnable(backlog)?.dueAtMs ?? Infinity) <= timeMs;
    return [...this.timers.values()].filter(isDue);
  }

  /** Call at the start of each slot. Returns the limit on the timers that it runs. */
  beginTimerBatch(): Usage {
    this.#isBatchFull = false;
    if (this.#extraTimers === 0) return timerBatchMax;
    const count = timerBatchMax.count + this.#extraTimers;
    this.#extraTimers = this.#storedNextId = 0;
    return { ...timerBatchMax, count };
  }

  /** Call if a slot's quotas end its timers `unusedCount` short of its limit. */
  postponeTimers(unusedCount: number): void {
    this.#isBatchFull = true;
    // Keep the extra timers for a slot with higher quotas, or a busy group's timers fall behind.
    this.#extraTimers = Math.max(this.#extraTimers, unusedCount - timerBatchMax.count);
  }

  onCallScheduledTimers(count: number): void {
    if (!this.#isBatchFull) return;
    const { perCall, perSlot } = extraTimersMax;
    this.#extraTimers = Math.min(perSlot, this.#extraTimers + Math.min(perCall, count));
  }

  /**
   * Yields the timers of one slot, in order. The caller must remove, set aside or block each.
   *
   * They are all among the first `limit.count` of a backlog that was due when the slot
   * began, which `skipDueTimers` relies on. So a timer that is canceled meanwhile counts against
   * the batch, and the batch ends before one that has been scheduled or unblocked meanwhile.
   */
  *dueTimers(timeMs: number, limit: Usage, source: TimerSource): Generator<WorkItem, void, void> {
    const backlogs = this.#dueBacklogs(timeMs);
    const { nextId } = this;
    const batch: Usage = { count: 0, bytes: 0 };
    while (!hasReached(batch, limit)) {
      const timer = this.nextTimer(source);
      if (timer === undefined || timer.dueAtMs > timeMs || timer.id >= nextId) return;
      if (!backlogs.includes(this.backlogOf(timer.kind, timer.name))) return;
      // Each ID below `this.nextId` is in `#items` until its item is removed.
      const removedBefore = this.nextId - this.#items.size;
      yield timer;
      batch.count += Math.max(1, this.nextId - this.#items.size - removedBefore);
      batch.bytes += timer.payload.length;
    }
    this.#isBatchFull = true;
  }

  /** Sets aside every timer that a slot at `timeMs` might have run. */
  skipDueTimers(timeMs: number, setAside: (timer: WorkItem) => void): void {
    const { count } = this.beginTimerBatch();
    for (const { queue } of this.#dueBacklogs(timeMs))
      for (let i = 0; i < count && (queue.first?.dueAtMs ?? Infinity) <= timeMs; i++)
        setAside(queue.first as WorkItem);
  }

  describe(): Backlogs {
    const countsOf = ({ name, queue, setAside }: Backlog) => ({
      name,
      pending: queue.size,
      setAside,
    });
    return {
      timers: Array.from(this.timers.values(), (backlog) => ({
        ...countsOf(backlog),
        dueAtMs: dueSinceOf(backlog),
      })),
      effects: Array.from(this.effects.values(), (backlog) => ({
        ...countsOf(backlog),
        failing: backlog.failing,
        backlogMax: backlog.limit.count,
        oldestTimeMs: backlog.queue.first?.timeMs,
        failures: backlog.failures,
      })),
    };
  }

  // ---- snapshots, and state on disk

  /** Returns the records as they are now. They are encoded only as they are read. */
  save(): Iterable<Uint8Array> {
    return this.nextId === 1 ? [] : encodeRecords(this.#header, [...this.#items.values()]);
  }

  get #header(): WorkHeader {
    const { blocklist, drainLimits, nextId } = this;
    const { memoryBytesMax } = drainLimits;
    return { nextId, memoryBytesMax, extraTimers: this.#extraTimers, blocks: blocklist.blocks };
  }

  /** Adds a record to an instance for `replaceWith`. Items must come in the order of their IDs. */
  addRecord(record: WorkRecord): void {
    if (!('nextId' in record)) return this.put(record);
    this.nextId = record.nextId;
    this.#extraTimers = record.extraTimers;
    this.blocklist.blocks = record.blocks;
    this.drainLimits = workLimitsOf(record.memoryBytesMax);
  }

  /** Takes over the work of `loaded`, which must not be used afterwards. */
  replaceWith(loaded: PendingWork): void {
    for (const { failures, name } of this.effects.values())
      loaded.backlogOf('effect', name).failures = failures;
    this.#items = loaded.#items;
    this.#messageCount = loaded.#messageCount;
    this.#failureMessageCount = loaded.#failureMessageCount;
    this.timers = loaded.timers;
    this.effects = loaded.effects;
    this.timerUsages = loaded.timerUsages;
    this.nextId = loaded.nextId;
    this.#extraTimers = loaded.#extraTimers;
    this.blocklist.blocks = loaded.blocklist.blocks;
    this.#unstored = 'all';
    this.localMessages.clear();
    this.limits = loaded.limits;
    this.drainLimits = loaded.drainLimits;
    this.setDefinition(this.#definition);
    this.listener?.onLoaded();
  }

  /** Replaces all work with the values of a `WorkStore`. */
  readFrom(values: Iterable<Uint8Array>): void {
    const loaded = new PendingWork();
    const idOf = (record: WorkRecord): number => ('id' in record ? record.id : record.nextId);
    const pool = new PrimitivePool();
    const records = Array.from(values, (value) => decodeRecord(value, pool));
    records.sort((a, b) => idOf(a) - idOf(b));
    if ('id' in (records.at(-1) ?? {}))
      throw new Error('the stored timers and effects are incomplete: their next ID is missing');
    for (const record of records) loaded.addRecord(record);
    this.replaceWith(loaded);
    this.#unstored = new Set();
    this.#storedNextId = this.nextId;
    this.#storedBlocks = this.blocklist.blocks;
  }

  /** Writes the changes since the last call. */
  writeTo(store: WorkStore): void {
    const unstored = this.#unstored;
    const { blocks } = this.blocklist;
    const hasNewHeader =
      unstored === 'all' || this.nextId !== this.#storedNextId || blocks !== this.#storedBlocks;
    if (!hasNewHeader && unstored.size === 0) return;
    if (unstored === 'all') store.clear();
    if (hasNewHeader && this.nextId > 1) store.set(String(headerKey), encodeRecord(this.#header));
    for (const id of unstored === 'all' ? this.#items.keys() : unstored) {
      const item = this.#items.get(id);
      if (item === undefined) store.delete(String(id));
      else store.set(String(id), encodeRecord(item));
    }
    this.#storedNextId = this.nextId;
    this.#storedBlocks = blocks;
    this.#unstored = new Set();
  }
}

function* encodeRecords(header: WorkHeader, items: WorkItem[]): Generator<Uint8Array, void, void> {
  yield encodeRecord(header);
  for (const item of items) yield encodeRecord(item);
}

/** A timer for a time in the past is late only from when it was scheduled. */
export const dueSinceOf = ({ queue: { first } }: Backlog): number | undefined =>
  first && Math.max(first.dueAtMs, first.timeMs);

/** Returns the work of an instance that `Machine.create` has returned. */
export const workOf = (instance: object): PendingWork =>
  Reflect.get(instance, 'work') as PendingWork;
