/**
 * Runs the transactions that have no caller to fail: due timers, and `sessionEnded`. One that
 * throws is set aside. Each of the two has the slot's quotas to itself, and a call of
 * `sessionEnded` that exceeds them waits for a later slot, like an overdue timer.
 */
import {
  type Batch,
  type DueWorkMeter,
  RslError,
  type SessionId,
  type Slot,
  type SlotContext,
} from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import type { CallLog } from './call-log.ts';
import { errorCodeOf, isStoreFault, mistakeOf, toCallError } from './command-errors.ts';
import type { Invocation } from '../definition/definition.ts';
import type { MachineParts } from './machine-releases.ts';
import { mixPrimitive } from '../state/checksum.ts';
import type { TransactionRunner } from './transaction-runner.ts';
import { timerBatchMax, type Usage } from '../work/limits.ts';
import { type PendingWork, sessionHook, type TimerSource } from '../work/pending-work.ts';
import { type Block, payloadOf, type WorkFields, WorkItem } from '../work/work-item.ts';

export interface TimerHandlers {
  /** The `context.offset` of the next command. */
  nextOffset(): number;
  command(state: object, call: Invocation, batch: Batch): unknown;
  sessionEnded(state: object, session: SessionId, slot: SlotContext): void;
}

/** The timer of a command, or the session for which `sessionEnded` runs. */
type Ran = WorkItem | SessionId;

interface SkipOptions {
  readonly wouldRunTimers: boolean;
  /** True if later work with the same names must be set aside too. */
  readonly blocksLater: boolean;
}

const skippedError = (slot: Slot): RslError =>
  new RslError(
    'RSL_SLOT_SKIPPED',
    `an operator has skipped slot ${slot}, in which this handler was due; deploy a fix, then retry`,
  );

export class TimerRunner {
  readonly #calls: CallLog;
  readonly #work: PendingWork;
  readonly #transactions: TransactionRunner;
  readonly #handlers: TimerHandlers;
  /** Counts the current slot's calls of `sessionEnded`, if the slot has quotas. */
  #sessionMeter: DueWorkMeter | undefined;

  constructor({ calls, transactions, work }: MachineParts, handlers: TimerHandlers) {
    this.#calls = calls;
    this.#work = work;
    this.#transactions = transactions;
    this.#handlers = handlers;
  }

  runDue(batch: Batch): void {
    const limit = this.#work.beginTimerBatch();
    this.#sessionMeter = undefined;
    if ((this.#work.nextTimer()?.dueAtMs ?? Infinity) > batch.timeMs) return;
    batch.reportProgress?.();
    const { quotas } = batch;
    if (quotas === undefined) return this.#runSource('all', batch, limit);
    this.#runSource('commands', batch, limit, quotas.createMeter());
    this.#runSource('sessions', batch, timerBatchMax, (this.#sessionMeter = quotas.createMeter()));
  }

  #runSource(source: TimerSource, batch: Batch, limit: Usage, meter?: DueWorkMeter): void {
    let count = 0;
    for (const timer of this.#work.dueTimers(batch.timeMs, limit, source)) {
      if (meter?.tryStart(timer.name) === false)
        return this.#work.postponeTimers(limit.count - count);
      this.run(timer, batch);
      meter?.end();
      count += 1;
      batch.warnIfSlow?.();
    }
  }

  run(timer: WorkItem, batch: Batch): void {
    const transactions = this.#transactions;
    transactions.addToChecksum(mixPrimitive(0, timer.id));
    const ran = timer.kind === 'timer' ? timer : (payloadOf(timer) as SessionId);
    if (this.#calls.observer !== undefined) this.#startObserved(ran, batch, timer);
    const block = this.#work.blocklist.findForTimer(timer.name, batch);
    if (block !== undefined) return this.#onBlocked(timer, block, batch);
    let result: unknown;
    try {
      transactions.run({ timer }, batch, (state) => {
        if (!(ran instanceof WorkItem)) return this.#handlers.sessionEnded(state, ran, batch);
        result = this.#handlers.command(state, { name: ran.name, args: payloadOf(ran) }, batch);
      });
      this.#work.remove(timer.id);
    } catch (exception) {
      transactions.stopAtLimit(exception, timer.name);
      if (isStoreFault(exception)) throw exception;
      const waitsFor = transactions.staged.fullBacklog;
      if (typeof waitsFor === 'string' && mistakeOf(exception) !== 'steps')
        this.#work.change(timer, { waitsFor });
      else this.#onFailed(timer, exception, batch);
      return this.#endFailed(ran, exception);
    }
    this.#note(ran, undefined);
    this.#calls.observer?.onResult(result, transactions.writeCount);
  }

  endSession(session: SessionId, slot: SlotContext): void {
    const run = (state: object): void => this.#handlers.sessionEnded(state, session, slot);
    const block = this.#work.blocklist.findForTimer(sessionHook, slot);
    const meter = slot.quotas && (this.#sessionMeter ??= slot.quotas.createMeter());
    const mustWait =
      block === undefined &&
      meter !== undefined &&
      (this.#work.waitingSessionCount > 0 || !meter.tryStart(sessionHook));
    if (mustWait) return this.#work.put(this.#work.createSessionItem(session, slot.timeMs));
    if (this.#calls.observer !== undefined) this.#startObserved(session, slot);
    if (block !== undefined)
      return this.#onBlocked(this.#work.createSessionItem(session, slot.timeMs), block, slot);
    try {
      this.#transactions.run('follow-up', slot, run);
    } catch (exception) {
      this.#transactions.stopAtLimit(exception, sessionHook);
      if (isStoreFault(exception)) throw exception;
      this.#onFailed(this.#work.createSessionItem(session, slot.timeMs), exception, slot);
      meter?.end();
      return this.#endFailed(session, exception);
    }
    meter?.end();
    this.#note(session, undefined);
    this.#calls.observer?.onResult(undefined, this.#transactions.writeCount);
  }

  #startObserved(ran: Ran, slot: SlotContext, timer?: WorkItem): void {
    const offset = this.#handlers.nextOffset();
    if (ran instanceof WorkItem) {
      const call = { kind: 'timer', name: ran.name, args: payloadOf(ran), offset } as const;
      return this.#calls.start(slot, call, { timer });
    }
    const call = { kind: 'hook', name: sessionHook, args: ran, offset } as const;
    this.#calls.start(slot, call, { session: ran, timer });
  }

  #note(ran: Ran, error: string | undefined): void {
    if (ran instanceof WorkItem) this.#calls.notes.addTimer(ran, error);
    else this.#calls.notes.addHook(sessionHook, ran, error);
  }

  #endFailed(ran: Ran, exception: unknown): void {
    const code = errorCodeOf(exception);
    this.#note(ran, code);
    this.#calls.observer?.onError(toCallError(code, exception));
  }

  #onBlocked(item: WorkItem, block: Block, slot: SlotContext): void {
    const error = skippedError(block.slot);
    this.#setAside(item, error, slot, block.isGuilty ? 0 : block.slot);
    this.#endFailed(item.kind === 'timer' ? item : (payloadOf(item) as SessionId), error);
  }

  #onFailed(item: WorkFields, exception: unknown, slot: SlotContext): void {
    this.#transactions.addToChecksum(mixPrimitive(0, errorCodeOf(exception)));
    if (mistakeOf(exception) === 'steps') {
      const call = { name: item.name, args: payloadOf(item) };
      this.#work.earlyBlocks?.addOverrun('timer-overrun', call, slot);
    }
    this.#setAside(item, exception, slot);
  }

  #setAside(item: WorkFields, exception: unknown, { live }: SlotContext, suspectedIn = 0): void {
    const [code, message] = [errorCodeOf(exception), messageOf(exception)];
    const isEarly = this.#work.earlyBlocks !== undefined; // Such slots had no suspects.
    const failed = this.#work.setAside(item, code, message, isEarly ? 0 : suspectedIn);
    if (live) this.#work.listener?.onFailed(failed, exception);
  }

  /** Sets aside what a slot would have run: these sessions' hooks, and perhaps due timers. */
  skip(
    sessions: readonly SessionId[],
    slot: SlotContext,
    { blocksLater, wouldRunTimers }: SkipOptions,
  ): void {
    const error = skippedError(slot.slot);
    const blocks = this.#work.earlyBlocks ?? this.#work.blocklist;
    const setAside = (item: WorkFields): void => {
      this.#setAside(item, error, slot, slot.slot);
      if (blocksLater) blocks.addTimer(item.name, slot.slot);
    };
    if (wouldRunTimers) this.#work.skipDueTimers(slot.timeMs, setAside);
    for (const session of sessions) setAside(this.#work.createSessionItem(session, slot.timeMs));
  }
}
