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
import { errorCodeOf, isStoreFault, mistakeOf } from './command-errors.ts';
import type { Invocation } from '../definition/definition.ts';
import { mixPrimitive } from '../state/checksum.ts';
import type { TransactionRunner } from './transaction-runner.ts';
import { timerBatchMax, type Usage } from '../work/limits.ts';
import { type PendingWork, sessionHook, type TimerSource } from '../work/pending-work.ts';
import { type Block, payloadOf, type WorkFields, WorkItem } from '../work/work-item.ts';

export interface TimerHandlers {
  command(state: object, call: Invocation, batch: Batch): void;
  sessionEnded(state: object, session: SessionId, slot: SlotContext): void;
}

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
  readonly #work: PendingWork;
  readonly #transactions: TransactionRunner;
  readonly #handlers: TimerHandlers;
  /** Counts the current slot's calls of `sessionEnded`, if the slot has quotas. */
  #sessionMeter: DueWorkMeter | undefined;

  constructor(work: PendingWork, transactions: TransactionRunner, handlers: TimerHandlers) {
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
      this.#run(timer, batch);
      meter?.end();
      count += 1;
      batch.warnIfSlow?.();
    }
  }

  #run(timer: WorkItem, batch: Batch): void {
    const transactions = this.#transactions;
    transactions.addToChecksum(mixPrimitive(0, timer.id));
    const block = this.#work.blocklist.findForTimer(timer.name, batch);
    if (block !== undefined) return this.#onBlocked(timer, block, batch);
    try {
      transactions.run({ timer }, batch, (state) => {
        const args = payloadOf(timer);
        if (timer.kind === 'timer')
          this.#handlers.command(state, { name: timer.name, args }, batch);
        else this.#handlers.sessionEnded(state, args as SessionId, batch);
      });
      this.#work.remove(timer.id);
    } catch (exception) {
      transactions.stopAtLimit(exception, timer.name);
      if (isStoreFault(exception)) throw exception;
      const waitsFor = transactions.staged.fullBacklog;
      if (typeof waitsFor === 'string' && mistakeOf(exception) !== 'steps')
        this.#work.change(timer, { waitsFor });
      else this.#onFailed(timer, exception, batch);
    }
  }

  endSession(session: SessionId, slot: SlotContext): void {
    const run = (state: object): void => this.#handlers.sessionEnded(state, session, slot);
    const block = this.#work.blocklist.findForTimer(sessionHook, slot);
    if (block !== undefined)
      return this.#onBlocked(this.#work.createSessionItem(session, slot.timeMs), block, slot);
    const meter = slot.quotas && (this.#sessionMeter ??= slot.quotas.createMeter());
    if (meter !== undefined && (this.#work.waitingSessionCount > 0 || !meter.tryStart(sessionHook)))
      return this.#work.put(new WorkItem(this.#work.createSessionItem(session, slot.timeMs)));
    try {
      this.#transactions.run('follow-up', slot, run);
    } catch (exception) {
      this.#transactions.stopAtLimit(exception, sessionHook);
      if (isStoreFault(exception)) throw exception;
      this.#onFailed(this.#work.createSessionItem(session, slot.timeMs), exception, slot);
    }
    meter?.end();
  }

  #onBlocked(item: WorkFields, block: Block, slot: SlotContext): void {
    this.#setAside(item, skippedError(block.slot), slot, block.isGuilty ? 0 : block.slot);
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
