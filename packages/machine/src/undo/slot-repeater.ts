/**
 * Makes one instance of a machine repeat the calls that the *original* instance has just run,
 * except for those that are left out, and those that have failed there. A failed call stays failed,
 * because its caller or an operator may have retried it. Only other code, which may be the fix,
 * runs a command whose handler has thrown.
 */
import type { Slot } from '@rsl/core';
import { type HeapElement, PriorityQueue } from '@rsl/scheduling';
import type { CallChooser, CallError, CallObserver, ObservedCall } from '../execution/call-log.ts';
import type { RunningMachine } from '../execution/running-machine.ts';
import { copyOf } from '../state/view.ts';
import type { WorkTracer } from '../work/pending-work.ts';
import { changedItem, isSetAside, payloadOf, type WorkItem } from '../work/work-item.ts';
import {
  type CallDifference,
  idOf,
  isSameOutcome,
  outcomeOf,
  type RecordedCall,
} from './recorded-call.ts';
import { SlotRecorder } from './slot-recorder.ts';
import { WorkIds } from './work-ids.ts';

interface RepeaterOptions {
  readonly original: RunningMachine;
  readonly recorder: SlotRecorder;
  readonly leftOut: ReadonlySet<string>;
  /** The first slot with a call that is left out. */
  readonly firstSlot: Slot;
  readonly hasOtherCode: boolean;
  readonly onDifference: (difference: CallDifference) => void;
}

/** The errors of a command that say nothing about its code, and after which callers retry. */
const refusalCodes: readonly string[] = ['RSL_OVERLOADED', 'RSL_SLOT_SKIPPED'];

type DueTime = HeapElement & Pick<WorkItem, 'dueAtMs' | 'id'>;

export class SlotRepeater implements CallObserver, CallChooser, WorkTracer {
  /** Nothing delivers the effects that only this instance adds, so they would fill a backlog. */
  readonly ignoresBacklogs = true;
  readonly #machine: RunningMachine;
  readonly #options: RepeaterOptions;
  readonly #own: SlotRecorder;
  readonly #ids: WorkIds;
  /** The timers that the original will not run at their time. */
  readonly #ownTimers = new PriorityQueue<DueTime>((a, b) =>
    a.dueAtMs === b.dueAtMs ? a.id < b.id : a.dueAtMs < b.dueAtMs,
  );
  /** The timers of this slot that may belong to those. */
  #changedIds: number[] = [];
  /** The index in the original's calls from which to look for the next command's call. */
  #nextIndex = 0;
  /** The original run of the current call, unless that call only runs here. */
  #before: RecordedCall | undefined;
  #args: unknown;

  constructor(machine: RunningMachine, options: RepeaterOptions) {
    this.#machine = machine;
    this.#options = options;
    this.#own = new SlotRecorder(machine, options.firstSlot);
    this.#ids = new WorkIds(machine.work, options.original.work);
  }

  get firstOffset(): number {
    return this.#options.original.calls.firstOffset;
  }

  get hookNumber(): number | undefined {
    return this.#before?.hookNumber;
  }

  *dueTimers(timeMs: number): Generator<{ timer: WorkItem; offset: number }, void, void> {
    const { calls } = this.#options.recorder;
    const { items } = this.#machine.work;
    const dueItem = (id: number): WorkItem | undefined => {
      const item = items.get(id);
      this.#changedIds.push(id);
      return item && !isSetAside(item) && item.dueAtMs <= timeMs ? item : undefined;
    };
    for (const before of calls) {
      if (before.call.timer === undefined) continue;
      const timer = dueItem(before.call.timer.id);
      if (timer === undefined) this.#reportUnrun(before, payloadOf(before.call.timer));
      else if (this.tryBegin(before, payloadOf(timer))) yield { timer, offset: before.call.offset };
      else if (before.failedItem === undefined) this.#machine.work.remove(timer.id);
      else this.#machine.work.change(timer, before.failedItem.status);
    }
    const offsets = calls.map(({ call }) => call.offset);
    let offset = offsets.reduce((a, b) => Math.max(a, b), this.firstOffset);
    while ((this.#ownTimers.first?.dueAtMs ?? Infinity) <= timeMs) {
      const timer = dueItem((this.#ownTimers.take() as DueTime).id);
      this.#before = undefined;
      if (timer !== undefined) yield { timer, offset: (offset += 1) };
    }
  }

  /** Returns false if the call must not be repeated. */
  tryBegin(before: RecordedCall | undefined, args: unknown): boolean {
    this.#before = before;
    if (before === undefined) return true;
    const { firstSlot, hasOtherCode, leftOut } = this.#options;
    if (before.error !== undefined)
      return (
        hasOtherCode && before.call.kind === 'call' && !refusalCodes.includes(before.error.code)
      );
    if (before.call.slot < firstSlot || !leftOut.has(idOf(before.call))) return true;
    this.#reportUnrun(before, args);
    return false;
  }

  onStart(call: ObservedCall): void {
    if (call.kind === 'call') this.#before = this.#findOriginal(call);
    this.#args = call.slot < this.#options.firstSlot ? undefined : copyOf(call.args);
    this.#ids.beginCall(this.#before?.added ?? []);
    this.#own.onStart(call);
  }

  /** Goes by the offset, because a command that an instance lacks starts no call there. */
  #findOriginal({ offset }: ObservedCall): RecordedCall | undefined {
    const { calls } = this.#options.recorder;
    for (; this.#nextIndex < calls.length; this.#nextIndex += 1) {
      const found = calls[this.#nextIndex] as RecordedCall;
      if (found.call.kind === 'call' && found.call.offset >= offset)
        return found.call.offset === offset ? found : undefined;
    }
    return undefined;
  }

  /** A command that the original lacks stays refused. */
  mayRun(): boolean {
    return this.#before !== undefined && this.tryBegin(this.#before, this.#args);
  }

  /** Call before this instance creates the items that the original has created outside of calls. */
  expectOtherItems(): void {
    this.#ids.beginCall(this.#options.recorder.otherItems);
  }

  idFor(item: WorkItem): number {
    const id = this.#ids.idFor(item);
    this.#own.idFor(item);
    if (item.kind === 'timer') this.#changedIds.push(id);
    return id;
  }

  onRemoved(): void {}

  onResult(result: unknown, writeCount?: number): void {
    this.#own.onResult(result, writeCount);
    this.#ids.endCall();
    this.#compare();
  }

  onError(error: CallError): void {
    this.#own.onError(error);
    this.#compare();
  }

  #compare(): void {
    const before = this.#before;
    const after = this.#own.calls.at(-1) as RecordedCall;
    const { kind, name, slot } = after.call;
    if (slot < this.#options.firstSlot || (before && isSameOutcome(before, after))) return;
    const id = before === undefined ? `${slot}` : idOf(before.call);
    const outcomes = { before: before ? outcomeOf(before) : null, after: outcomeOf(after) };
    this.#options.onDifference({ id, kind, name, args: this.#args, ...outcomes });
  }

  #reportUnrun(before: RecordedCall, args: unknown): void {
    const { kind, name, slot } = before.call;
    if (slot < this.#options.firstSlot) return;
    const outcomes = { before: outcomeOf(before), after: null };
    this.#options.onDifference({ id: idOf(before.call), kind, name, args, ...outcomes });
  }

  /** Copies an item that the original has put aside for a hook. */
  copyItem(id: number): void {
    const item = this.#options.original.work.items.get(id);
    if (item !== undefined) this.#machine.work.put(changedItem(item, {}));
  }

  /** Call before the instance ends its slot, which stores the next ID. */
  endSlot(): void {
    const { original, recorder } = this.#options;
    const { work } = this.#machine;
    for (const id of new Set([...this.#changedIds, ...recorder.removedIds])) {
      const own = work.items.get(id);
      if (own === undefined || own.kind === 'effect' || isSetAside(own)) continue;
      const { dueAtMs } = own;
      if (original.work.items.get(id)?.dueAtMs !== dueAtMs)
        this.#ownTimers.add({ id, dueAtMs, heapIndex: -1 });
    }
    work.nextId = this.#ids.nextId;
    this.#changedIds = [];
    this.#nextIndex = 0;
    this.#own.endSlot();
  }
}
