/**
 * Runs the handlers of one slot: its due timers, its commands and the hook `sessionEnded`. Each
 * command in a batch is either a single call of a handler or a *multicall*, which holds many calls.
 */
import type { Batch, BatchResults, SessionId, SlotContext } from '@rsl/core';
import {
  applicationErrorOf,
  type Invocation,
  type MachineCodec,
  resultKinds,
} from '../codec/machine-codec.ts';
import { refusalName } from '../codec/refusals.ts';
import type { ValidatedCommands } from '../codec/validated-commands.ts';
import type { Handler } from '../definition/handler-table.ts';
import { checkSynchronous } from '../definition/synchronous.ts';
import { type CoalescedCalls, refusedLabel } from '../codec/multicall-format.ts';
import { MulticallResults } from '../multicalls/multicall-results.ts';
import type { ActiveRelease } from '../releases/active-release.ts';
import type { MachineParts, MachineReleases } from './machine-releases.ts';
import { packTokensIntoScratch } from '../values/tokens.ts';
import type { Blocklist } from '../work/blocklist.ts';
import { type PendingWork, sessionHook } from '../work/pending-work.ts';
import type { Origin } from '../work/staged-work.ts';
import { TimerRunner } from './timer-runner.ts';
import { FollowUp, Report } from '../work/work-commands.ts';
import type { CallChooser, CallLog } from './call-log.ts';
import {
  exceptionCodeOf,
  mistakeOf,
  pushBacklogFull,
  pushBlocked,
  pushDecodeError,
  pushException,
  pushRefusal,
  pushResultsFull,
  toCallError,
} from './command-errors.ts';
import { createCommandContext, createHookContext } from './context.ts';
import { enterHandler } from '../guards/determinism.ts';
import { ResultMeter, slotFull } from '../codec/result-meter.ts';
import { failureOf, type TransactionRunner } from './transaction-runner.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';

type ContextFreeHandler = (state: unknown, args: unknown) => unknown;

const callFailed = Symbol('call failed');
const emptyBytes = new Uint8Array(0);

export class CommandRunner {
  readonly timers: TimerRunner;
  readonly #active: ActiveRelease;
  readonly #blocklist: Blocklist;
  readonly #calls: CallLog;
  readonly #codec: MachineCodec;
  readonly #releases: MachineReleases;
  readonly #transactions: TransactionRunner;
  readonly #validated: ValidatedCommands;
  readonly #work: PendingWork;
  readonly #meter = new ResultMeter();
  /** How many calls have run, and how many sessions have ended, in the current slot. */
  callCount = 0;
  /** The calls among them that were refused for overload. */
  refusedCount = 0;
  #endedSessionCount = 0;
  /** The `callCount` at the start of the current command. */
  #commandOffset = 0;
  /** The index of the current command in its batch. */
  #commandIndex = 0;
  /** This is reset for each slot, and keeps the cost of a call low. */
  #lastHandler: Handler | undefined;

  constructor(parts: MachineParts, releases: MachineReleases, validated: ValidatedCommands) {
    const active = (this.#active = parts.active);
    this.#blocklist = parts.work.blocklist;
    this.#calls = parts.calls;
    this.#codec = parts.codec;
    this.#releases = releases;
    this.#transactions = parts.transactions;
    this.#validated = validated;
    this.#work = parts.work;
    this.timers = new TimerRunner(parts, {
      nextOffset: () => this.callCount,
      command: (state, { args, name }, batch) =>
        checkSynchronous(name, this.#runCommand(active.commands.get(name), state, args, batch)),
      sessionEnded: (state, session, slot) => this.#callSessionEnded(state, session, slot),
    });
  }

  execute(batch: Batch, results: BatchResults): void {
    this.callCount = this.refusedCount = this.#endedSessionCount = 0;
    this.#lastHandler = undefined;
    this.#meter.beginSlot(batch.memoryBytesMax);
    const { chooser } = this.#calls;
    if (chooser !== undefined) this.#runChosenTimers(chooser, batch);
    else if (this.#active.isChosen) this.timers.runDue(batch);
    this.#calls.firstOffset = this.callCount;
    this.#codec.failures.beginSlot();
    for (let i = 0, { count } = batch; i < count; i += 1) this.#executeCommand(batch, i, results);
  }

  #runChosenTimers(chooser: CallChooser, batch: Batch): void {
    for (const { offset, timer } of chooser.dueTimers(batch.timeMs)) {
      this.callCount = offset;
      this.timers.run(timer, batch);
    }
    this.callCount = chooser.firstOffset;
  }

  /** Blocks the calls in the commands of a skipped slot. */
  block(commands: readonly Uint8Array[], slot: SlotContext): void {
    for (const command of commands) {
      let calls: Invocation[];
      try {
        calls = this.#codec.decodeCommands(command);
      } catch (error) {
        throwIfLimit(error);
        continue; // The command would have run no handler.
      }
      const known = calls.filter(({ name }) => this.#active.commands.find(name) !== undefined);
      this.#work.blockCalls(known, slot);
    }
  }

  endSlot(): void {
    this.#calls.endSlot();
    this.#meter.endSlot();
    this.#transactions.endSlot();
  }

  #executeCommand(batch: Batch, i: number, results: BatchResults): void {
    this.#commandOffset = this.callCount;
    this.#commandIndex = i;
    let decoded: Invocation | CoalescedCalls | Report;
    try {
      decoded = this.#decodeCommand(batch.bytes, batch.start(i), batch.end(i));
    } catch (exception) {
      return this.#failUndecodable(exception, results);
    }
    if (Array.isArray(decoded)) return this.#executeMulticall(decoded, batch, i, results);
    if (decoded instanceof Report) {
      this.callCount += 1;
      const applied = decoded.updates.filter((update) => this.#work.apply(update, batch.timeMs));
      return results.push(this.#codec.encodeResult(resultKinds.value, applied.length));
    }
    const handler = this.#active.commands.find(decoded.name);
    if (handler === undefined) return this.#refuseCall(decoded, results);
    const origin = decoded instanceof FollowUp ? 'follow-up' : 'call';
    const result = this.#executeCall(handler, decoded.args, batch, i, results, origin);
    if (result === callFailed) return;
    const { tokens } = this.#meter;
    if (!results.isWanted(i)) results.push(emptyBytes);
    else if (tokens !== undefined) results.push(packTokensIntoScratch(tokens));
    else results.push(this.#codec.encodeResult(resultKinds.value, result));
  }

  #decodeCommand(bytes: Uint8Array, start: number, end: number) {
    return this.#validated.take(bytes, start, end) ?? this.#codec.decodeAny(bytes, start, end);
  }

  #failUndecodable(exception: unknown, results: BatchResults): void {
    this.callCount += 1;
    pushDecodeError(exception, this.#codec, results);
  }

  #executeMulticall(
    calls: CoalescedCalls,
    batch: Batch,
    i: number,
    batchResults: BatchResults,
  ): void {
    const position = { i, slot: batch.slot, offset: this.callCount };
    const results = new MulticallResults(this.#codec, batchResults, position);
    for (const { isUndecodable, label, values } of calls) {
      if (isUndecodable) this.#failUndecodable(values[0], results);
      else if (label === refusedLabel) {
        this.callCount += values.length;
        for (const code of values) results.pushRefusal(typeof code === 'string' ? code : '');
      } else this.#executeCalls(label, values, batch, i, results);
    }
    results.end();
  }

  /** Runs the command `name` once for each of `values`. */
  #executeCalls(
    name: string,
    values: readonly unknown[],
    batch: Batch,
    i: number,
    results: MulticallResults,
  ): void {
    const handler = this.#active.commands.find(name);
    for (const args of values) {
      if (handler === undefined) {
        this.#refuseCall({ name }, results);
        continue;
      }
      const result = this.#executeCall(handler, args, batch, i, results);
      if (result !== callFailed) results.pushValue(result, this.#meter);
      batch.warnIfSlow?.();
    }
  }

  /** Any other name than that of a refusal was proposed as raw bytes, which nothing checks. */
  #refuseCall({ args, name }: Invocation, results: BatchResults): void {
    this.callCount += 1;
    const message = `the group's release has no command named ${name.slice(0, 100)}`;
    if (name !== refusalName) this.#noteError('RSL_VERSION_NOT_ACTIVE');
    pushRefusal(name === refusalName ? args : { message }, this.#codec, results);
  }

  /**
   * Runs a handler for command `i` of the batch, and returns its result. If the handler throws,
   * undoes its changes, pushes the error to `results` and returns `callFailed`. So it does if the
   * result is too large.
   */
  #executeCall(
    handler: Handler,
    args: unknown,
    batch: Batch,
    i: number,
    results: BatchResults,
    origin: Origin = 'call',
  ) {
    const { observer } = this.#calls;
    if (observer !== undefined && !this.#tryStartObserved(handler, args, batch, i))
      return callFailed;
    if (this.#blocklist.blocks.length > 0 && this.#tryRefuseBlocked(handler, args, batch, results))
      return callFailed;
    if (this.#meter.isRefused(handler)) {
      this.callCount += 1;
      this.#pushResultsFull(batch, results);
      this.#endUnrun('RSL_OVERLOADED', 'the results of the slot were too large');
      return callFailed;
    }
    const state = this.#transactions.begin(origin, batch);
    let result: unknown;
    try {
      result = checkSynchronous(handler.name, this.#runCommand(handler, state, args, batch, i));
      this.#transactions.commit(this.#meter.addResult(handler, result));
    } catch (thrown) {
      this.#failCall(thrown, handler, args, batch, results);
      return callFailed;
    }
    observer?.onResult(result, this.#transactions.writeCount);
    return result;
  }

  #failCall(
    thrown: unknown,
    handler: Handler,
    args: unknown,
    batch: Batch,
    results: BatchResults,
  ): void {
    const i = this.#commandIndex;
    this.#transactions.stopAtLimit(thrown, handler.name);
    const exception = failureOf(thrown);
    // Encode an ApplicationError first, because its data may be a part of the state.
    const refusal = this.#encodeApplicationError(handler, exception, results.isWanted(i));
    const { fullBacklog } = this.#transactions.staged;
    const isOverload = fullBacklog !== undefined || exception === slotFull;
    const code = isOverload ? 'RSL_OVERLOADED' : (refusal?.code ?? exceptionCodeOf(exception));
    const { observer } = this.#calls;
    const error = observer && toCallError(code, exception);
    this.#transactions.rollBack(thrown);
    if (mistakeOf(exception) === 'steps') this.#blockOverrun(batch, i);
    if (fullBacklog !== undefined) pushBacklogFull(fullBacklog, this.#codec, results);
    else if (exception === slotFull) this.#pushResultsFull(batch, results);
    else if (refusal === undefined)
      pushException(exception, handler.name, batch.slot, this.#codec, results, args);
    else {
      results.recordError(refusal.code);
      results.push(refusal.bytes);
    }
    this.#noteError(code);
    if (error !== undefined) observer?.onError(error);
  }

  #tryStartObserved({ name }: Handler, args: unknown, batch: Batch, command: number): boolean {
    const call = { kind: 'call', name, args, offset: this.callCount } as const;
    this.#calls.start(batch, call, { command, session: batch.session(command) });
    if (this.#calls.chooser?.mayRun() !== false) return true;
    this.callCount += 1;
    return false;
  }

  /** Ends a call that was refused before its handler ran. */
  #endUnrun(code: string, message: string): void {
    this.#noteError(code);
    this.#calls.observer?.onError({ code, message });
  }

  /** Notes that the latest call has failed. */
  #noteError(code: string): void {
    this.#calls.notes.addError(this.#commandIndex, this.callCount - 1 - this.#commandOffset, code);
  }

  /** Blocks the last call of command `i`. Decodes it again, as it may have changed its argument. */
  #blockOverrun(batch: Batch, i: number): void {
    const decoded = this.#codec.decodeAny(batch.bytes, batch.start(i), batch.end(i));
    const calls = Array.isArray(decoded)
      ? decoded.flatMap(({ label, values }) => values.map((args) => ({ name: label, args })))
      : [decoded];
    const call = calls[this.callCount - 1 - this.#commandOffset] as Invocation;
    this.#work.earlyBlocks?.addOverrun('call-overrun', call, batch);
    this.#work.keepHeader();
  }

  #tryRefuseBlocked(
    { name }: Handler,
    args: unknown,
    batch: Batch,
    results: BatchResults,
  ): boolean {
    const block = this.#blocklist.findForCall({ name, args }, batch);
    if (block === undefined) return false;
    this.callCount += 1;
    pushBlocked(block, this.#codec, results, this.#work.earlyBlocks !== undefined);
    this.#endUnrun('RSL_SLOT_SKIPPED', `an operator has skipped slot ${block.slot}`);
    return true;
  }

  /** If `exception` is an ApplicationError, returns its code and the command's result. */
  #encodeApplicationError(handler: Handler, exception: unknown, isWanted: boolean) {
    const thrown = applicationErrorOf(exception);
    if (thrown === undefined) return undefined;
    const fields = this.#meter.addError(handler, thrown);
    const kind = resultKinds.applicationError;
    return {
      code: fields.code,
      bytes: isWanted ? this.#codec.encodeResult(kind, fields) : emptyBytes,
    };
  }

  /** `i` is the command's index in the batch, or undefined for a timer. */
  #runCommand(handler: Handler, state: object, args: unknown, batch: Batch, i?: number): unknown {
    const offset = this.callCount;
    this.callCount += 1;
    const { earlyBlocks } = this.#work;
    if (earlyBlocks !== undefined) {
      const kind = i === undefined ? 'timer-overrun' : 'call-overrun';
      earlyBlocks.throwIfBlocked(kind, { name: handler.name, args }, batch);
    }
    if (handler !== this.#lastHandler) {
      this.#lastHandler = handler;
      if (handler.lastSlot !== batch.slot) this.#releases.history.add(handler.name, batch.slot);
      handler.lastSlot = batch.slot;
    }
    this.#active.copies.watchdog?.onHandler(handler.name, /* isTimed */ true);
    enterHandler(handler.name, batch, offset);
    // Do not create an unused context, which often takes longer than running the handler.
    if (handler.ignoresContext) return (handler.run as ContextFreeHandler)(state, args);
    const session = i === undefined ? undefined : batch.session(i);
    const services = this.#transactions.staged.servicesOf(this.#active.definition);
    return handler.run(state, args, createCommandContext(batch, services, offset, session));
  }

  #callSessionEnded(state: object, session: SessionId, slot: SlotContext): void {
    const call = { name: sessionHook, args: session };
    this.#work.earlyBlocks?.throwIfBlocked('timer-overrun', call, slot);
    const { definition } = this.#active;
    const context = createHookContext(slot, this.#transactions.staged.servicesOf(definition));
    if (this.#endedSessionCount === 0)
      this.#releases.history.add('(the hook sessionEnded)', slot.slot);
    this.#active.copies.watchdog?.onHandler(sessionHook, /* isTimed */ true);
    this.#endedSessionCount += 1;
    this.#calls.hookNumber = this.#calls.chooser?.hookNumber ?? this.#endedSessionCount;
    // Commands use the streams from 0 on, and migrations the even negative ones.
    enterHandler(sessionHook, slot, 1 - 2 * this.#calls.hookNumber);
    checkSynchronous(sessionHook, definition.sessionEnded?.(state, session, context));
  }

  #pushResultsFull(batch: Batch, results: BatchResults): void {
    this.refusedCount += 1;
    pushResultsFull(batch, this.#codec, results);
  }
}
