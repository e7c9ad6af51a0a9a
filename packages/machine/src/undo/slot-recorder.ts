/** Records what the calls of the current slot do on one instance of a machine. */
import type { Slot } from '@rsl/core';
import { resultKinds } from '../codec/machine-codec.ts';
import type { CallError, CallObserver, ObservedCall } from '../execution/call-log.ts';
import type { RunningMachine } from '../execution/running-machine.ts';
import { packTokens } from '../values/tokens.ts';
import type { WorkTracer } from '../work/pending-work.ts';
import type { WorkItem } from '../work/work-item.ts';
import type { RecordedCall } from './recorded-call.ts';

export class SlotRecorder implements CallObserver, WorkTracer {
  readonly #machine: RunningMachine;
  readonly #resultsFrom: Slot;
  #running: RecordedCall | undefined;
  calls: RecordedCall[] = [];
  /** The items that were created outside of any call: hooks that wait, or are set aside. */
  otherItems: WorkItem[] = [];
  removedIds: number[] = [];

  /** Results are recorded only from slot `resultsFrom` on. */
  constructor(machine: RunningMachine, resultsFrom: Slot) {
    this.#machine = machine;
    this.#resultsFrom = resultsFrom;
  }

  endSlot(): void {
    this.calls = [];
    this.otherItems = [];
    this.removedIds = [];
  }

  onStart(call: ObservedCall): void {
    this.calls.push((this.#running = { call, added: [] }));
  }

  idFor(item: WorkItem): number {
    (this.#running?.added ?? this.otherItems).push(item);
    return item.id;
  }

  onRemoved(id: number): void {
    this.removedIds.push(id);
  }

  onResult(result: unknown, writeCount?: number): void {
    const running = this.#end();
    if (running.call.kind === 'hook') running.hookNumber = this.#machine.calls.hookNumber;
    if (running.call.slot < this.#resultsFrom) return;
    running.result = packTokens(this.#machine.codec.tokensOfResult(resultKinds.value, result));
    running.writeCount = writeCount;
  }

  onError(error: CallError): void {
    const running = this.#end();
    const item = running.call.timer ?? running.added.find(({ kind }) => kind === 'session');
    running.error = error;
    running.failedItem = item && this.#machine.work.items.get(item.id);
    running.added = [];
  }

  #end(): RecordedCall {
    const running = this.#running as RecordedCall;
    this.#running = undefined;
    return running;
  }
}
