/**
 * Decodes and executes bundles, which are sequences of encoded Redis commands from one client.
 * Every command passes through here, so this is where memory and work are limited. Work is measured
 * in *steps*. *Cheap* commands, of at most `cheapStepsMax` steps, have an extra budget.
 * A script or transaction that exceeds a limit after it has started is undone.
 */
import { type Batch, type BatchResults, isRslError, type OverloadedError } from '@rsl/core';
import { slotResultBytesMaxOf } from '@rsl/core/internal';
import { throwIfLimit } from '@rsl/machine/internal';
import { Args } from '../args.ts';
import { overloadErrorOf, workBudgetError } from './overload-errors.ts';
import { type Cursor, MalformedError } from '../encoding.ts';
import { nullReplySink, type ReplySink } from '../resp/reply-sink.ts';
import {
  formatDiscarded,
  formatWrongArity,
  overloaded,
  undoLogFull,
} from '../state/error-messages.ts';
import { Keyspace } from '../state/keyspace.ts';
import type { ScriptAllowance } from '../state/scripts/script-meter.ts';
import type { UnloggedRead } from '../state/scripts/unlogged-read.ts';
import { type Refusal, Work, workLimits } from '../state/work.ts';
import {
  checkTimeIsCurrent,
  CommandError,
  LimitError,
  matchesArity,
  type StateCommand,
} from '../state-commands/command.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import { BundleBudget, formatTooCostly, type ReplyRoom } from './bundle-budget.ts';
import {
  estimateCommand,
  estimateNextCommands,
  estimateQueuedCommand,
  needsWorkEstimate,
  isFarFromMemoryLimit,
  isFastCommandById,
} from './estimate.ts';
import { narrowToNextCommand, execCommandId, readArguments } from './framing.ts';
import { WaiterExecutor, type WaiterExecutorCallbacks } from './waiter-executor.ts';
import { readWaiterHeader } from './waiter-header.ts';

/** Reused for every command, which is safe because execution is synchronous and not reentrant. */
const args = new Args();
const work = new Work();
/** Whether each command, by ID, is one that only servers propose. They cannot be undone. */
const isInternalById = stateCommandById.map((command) => command?.name.startsWith('rsl.'));

const busyCommand = new CommandError(overloaded);
const busyTransaction = new CommandError(formatDiscarded(overloaded));

/** The error for a transaction whose scripts and other commands together take too many steps. */
function createTotalError({ stepsMax }: ScriptAllowance): LimitError {
  const need = 'more steps of work for its scripts and other commands together';
  return new LimitError(formatTooCostly(need, stepsMax), 'too-costly');
}

/** A bundle of more steps than this may delay a heartbeat. So may any script. */
const slowBundleSteps = 100_000;
/** So may a larger slot, even if all of its commands are cheap. */
const slowSlotBytes = 32 * 1024;

export class BundleExecutor {
  keyspace = new Keyspace();
  /**
   * The number of commands executed so far in the current slot. A transaction counts as one, and a
   * command that was refused for overload does not count.
   */
  commandsInSlot = 0;
  /** Counts the commands outside the log that are refused for overload. */
  onReadRefused: ((error: OverloadedError) => void) | undefined;
  readonly #budget = new BundleBudget();
  readonly #onRefusal: (refusal: Refusal) => void;
  #reply = nullReplySink;
  /** The results of the current slot. Undefined for reads that bypass the log. */
  #results: BatchResults | undefined;
  #index = 0; // The bundle's index in `#results`.
  #bundleCount = 0;
  #warnOfSlowExecution: Batch['warnOfSlowExecution'];
  #cheapStepsPerBundle = 0;
  /** The library loses the results of a slot that exceed twice this size. */
  #slotResultBytesMax = 0;
  readonly #replyRoom: ReplyRoom = { bytes: 0 };
  /**
   * True once the bundle has exceeded `comparedStepsMax`. To detect divergence, replicas then
   * compare a summary (the step count and the keyspace's counters) instead of the bundle's replies.
   */
  #isSummarized = false;
  /**
   * True while executing a read in a summarized bundle. Replicas that do not need the reply skip
   * such a read, so its errors are not recorded for comparison.
   */
  #isSkippableRead = false;
  #fastCommandsSkipCostCheck = false;
  /** True while a command that may change the state is executing. */
  #isWriting = false;
  /**
   * True once a command has been refused as busy. The rest of the bundle is then refused too, so
   * that its sender can retry the commands in their order.
   */
  #isBusy = false;
  /** Defined while executing a bundle of a server that has blocked clients. */
  #waiters: WaiterExecutor | undefined;
  readonly #waiterCallbacks: WaiterExecutorCallbacks = {
    onRefusal: (refusal) => this.#onRefusal(refusal),
    onCharged: (steps) => (steps > slowBundleSteps ? this.#warnOfSlowExecution?.() : undefined),
  };

  constructor(onRefusal: (refusal: Refusal) => void) {
    this.#onRefusal = onRefusal;
  }

  /**
   * Starts a slot. Divides the budget for cheap commands equally among the slot's bundles, so that
   * no bundle can starve another.
   */
  beginSlot({ bytes, count: bundleCount, memoryBytesMax, warnOfSlowExecution }: Batch): void {
    this.#slotResultBytesMax = slotResultBytesMaxOf(memoryBytesMax);
    this.#replyRoom.bytes = 1.5 * this.#slotResultBytesMax;
    this.#warnOfSlowExecution = warnOfSlowExecution;
    if (bytes.length > slowSlotBytes) warnOfSlowExecution?.();
    this.commandsInSlot = 0;
    this.#bundleCount = bundleCount;
    const cheapSteps = workLimits.cheapBurstStepsMax - this.keyspace.workMeter.cheapSteps;
    this.#cheapStepsPerBundle = Math.floor(cheapSteps / Math.max(1, bundleCount));
  }

  /**
   * Executes a logged bundle, starting at `cursor`. `index` is the bundle's position in its slot.
   * The effects and the recorded errors are the same even if `reply` discards its output.
   */
  executeLogged(
    cursor: Cursor,
    reply: ReplySink,
    results: BatchResults,
    index: number,
    replyBytesMax: number,
  ): void {
    const { keyspace } = this;
    const bundleBytes = cursor.end - cursor.offset;
    // Every bundle gets some room, so that large replies do not delay the small ones of others.
    const room = this.#replyRoom;
    room.bytes = Math.floor(Math.max(room.bytes, this.#slotResultBytesMax / 8 / this.#bundleCount));
    const cheapSteps = this.#cheapStepsPerBundle;
    const bytesMax = Math.min(workLimits.replyBytesMax, Math.floor(1.5 * this.#slotResultBytesMax));
    const ownBytesMax = Math.min(bytesMax, replyBytesMax);
    this.#budget.begin(keyspace.workMeter, bundleBytes, cheapSteps, ownBytesMax, room);
    keyspace.scripts.meter.beginBundle(this.#bundleCount - index);
    this.#begin(reply, results);
    this.#index = index;
    const header = readWaiterHeader(cursor);
    const waiters = header && new WaiterExecutor(keyspace, header, results, this.#waiterCallbacks);
    waiters?.budget.begin(keyspace.workMeter, /* bundleBytes */ 0, cheapSteps, bytesMax, room);
    this.#waiters = waiters;
    for (; cursor.offset < cursor.end; this.commandsInSlot++) {
      waiters?.beforeCommand();
      this.#executeNext(cursor);
    }
    waiters?.afterLastCommand();
    this.#waiters = undefined; // It would keep the waiters alive even after they have been dropped.
    keyspace.waiters.updateReadiness();
    // Add the change count and size of the keyspace to the summary.
    if (this.#isSummarized) results.summarize?.((keyspace.changes + keyspace.usedBytes) | 0);
  }

  /** Executes all commands of a read-only bundle, starting at `cursor`. */
  executeQuery(cursor: Cursor, reply: ReplySink, read: UnloggedRead): void {
    this.#budget.begin(read.workMeter, /* bundleBytes */ 0, workLimits.cheapStepsMax);
    this.#begin(reply, undefined);
    while (cursor.offset < cursor.end) this.#executeUnlogged(cursor, read);
  }

  /**
   * Executes only the next command or transaction of a read-only bundle. The commands in
   * `isFastCommandById` skip the cost check. The caller limits the size of `reply`.
   */
  executeOneRead(cursor: Cursor, reply: ReplySink, read: UnloggedRead): void {
    this.#budget.begin(read.workMeter, /* bundleBytes */ 0, /* cheapSteps */ 0);
    this.#begin(reply, undefined);
    this.#fastCommandsSkipCostCheck = true;
    this.#executeUnlogged(cursor, read);
  }

  #executeUnlogged(cursor: Cursor, read: UnloggedRead): void {
    const { scripts } = this.keyspace;
    scripts.unloggedRead = read;
    try {
      this.#executeNext(cursor);
    } finally {
      scripts.unloggedRead = undefined;
    }
  }

  #begin(reply: ReplySink, results: BatchResults | undefined): void {
    this.#reply = reply;
    this.#results = results;
    this.#waiters = undefined;
    this.#isSummarized = this.#isBusy = false;
    this.#fastCommandsSkipCostCheck = false;
  }

  /**
   * Executes the command at the cursor and advances past it. Writes exactly one reply, which is an
   * error if the command throws. If the command's length is invalid, skips the rest of the bundle.
   * Inside a transaction, rethrows an error that must undo the transaction.
   */
  #executeNext(cursor: Cursor, isInTransaction = false): void {
    const { end: outerEnd, offset: start } = cursor;
    const replyStart = this.#reply.length;
    let end = outerEnd;
    this.#isWriting = false;
    if (this.#results !== undefined) this.keyspace.random.beginCommand(this.#index, start);
    try {
      const id = narrowToNextCommand(cursor);
      end = cursor.end;
      if (this.#isBusy) throw id === execCommandId ? busyTransaction : busyCommand;
      if (id === execCommandId && !isInTransaction) this.#executeTransaction(cursor);
      else this.#executeCommand(id, cursor, isInTransaction);
    } catch (error) {
      // Rethrow to stop this replica. Other replicas may have executed the command, so continuing
      // could make this replica diverge.
      if (this.#results !== undefined && isRslError(error, 'RSL_INCOMPATIBLE')) throw error;
      if (this.#results !== undefined && !this.#isSkippableRead) throwIfLimit(error);
      if (isInTransaction && this.#stopsTransaction(error)) throw error;
      const willBeRepeated = this.keyspace.scripts.unloggedRead?.lacksTime === true;
      if (error instanceof LimitError && error.refusal !== undefined && !willBeRepeated) {
        this.#onRefusal(error.refusal);
        this.#isBusy = error.refusal === 'busy';
      }
      if (!willBeRepeated && !isInTransaction) this.#countIfOverloaded(error);
      this.#reply.truncate(replyStart);
      this.#replyWithError(error, start);
    }
    this.#isSkippableRead = false;
    cursor.offset = end;
    cursor.end = outerEnd;
  }

  #countIfOverloaded(error: unknown): void {
    const refusal = this.#isBusy ? workBudgetError : overloadErrorOf(error);
    if (refusal === undefined) return;
    if (this.#results === undefined) return this.onReadRefused?.(refusal);
    this.commandsInSlot--;
    this.#results.countRefusal?.(refusal);
  }

  /**
   * As in Redis, a transaction continues after an error such as WRONGTYPE. It also continues after
   * a bug in a read, because replicas that need no reply might not encounter that bug.
   */
  #stopsTransaction(error: unknown): boolean {
    if (error instanceof LimitError) return !this.#isSkippableRead;
    return this.#isWriting && !(error instanceof CommandError);
  }

  /**
   * Writes an error reply. Also records the error code and the command's `offset` in the bundle,
   * which replicas compare to detect divergence.
   */
  #replyWithError(error: unknown, offset: number): void {
    const reply = this.#reply;
    const errors = this.#isSkippableRead ? undefined : this.#results;
    if (error instanceof CommandError || error instanceof MalformedError) {
      const { message } = error;
      const text = error instanceof CommandError ? message : `ERR malformed command: ${message}`;
      errors?.recordError(`${text.slice(0, text.indexOf(' '))} at byte ${offset}`);
      return reply.error(text);
    }
    const name = error instanceof Error ? error.name : 'Error';
    if (this.#results === undefined) return reply.error(`ERR internal error: ${String(error)}`);
    errors?.recordError(`${name} at byte ${offset}`, error);
    // Omit the exception's message, which varies with the version of Node. The reply must be the
    // same on all replicas, because sessions store replies in the replicated state.
    reply.error(
      `RSL_COMMAND_EXCEPTION the command failed with ${name}, and may have had a partial effect; ` +
        'see the server log',
    );
  }

  #executeCommand(id: number, cursor: Cursor, isInTransaction: boolean): void {
    const { keyspace } = this;
    const command = stateCommandById[id];
    if (command === undefined) throw new MalformedError(`unknown command ID ${id}`);
    // This check is for reads that bypass the log. Logged commands have already been checked.
    if (command.version > keyspace.groupVersion) {
      throw new CommandError(
        `RSL_VERSION_NOT_ACTIVE '${command.name}' needs application version ${command.version}, ` +
          `but the group runs version ${keyspace.groupVersion}; ` +
          'retry once every voter has been upgraded',
      );
    }
    readArguments(cursor, args);
    if (!matchesArity(command, args.count + 1))
      throw new CommandError(formatWrongArity(command.name));
    checkTimeIsCurrent(command, keyspace);
    if (isInTransaction) this.#chargeEstimateInTransaction(command);
    else if (!this.#fastCommandsSkipCostCheck || isFastCommandById[id] !== true)
      this.#chargeEstimate(command);
    if (command.parseBlocking !== undefined && this.#waiters !== undefined && !isInTransaction)
      return this.#waiters.executeBlocking(command, args, this.#reply);
    const mayChangeState = command.kind === 'write' || command.kind === 'read-script';
    this.#isSkippableRead = this.#isSummarized && !mayChangeState;
    if (this.#isSkippableRead && this.#reply === nullReplySink) return;
    this.#isWriting = mayChangeState;
    if (command.group !== 'scripting') command.execute(keyspace, args, this.#reply);
    else if (isInTransaction) this.#executeScript(command);
    else keyspace.atomically(this.#executeScript.bind(this, command));
  }

  /** The size of a script's reply cannot be estimated, so the script checks and reports it. */
  #executeScript(command: StateCommand): void {
    const { scripts } = this.keyspace;
    const { replyBytesLeft } = this.#budget;
    scripts.replyBytesLeft = replyBytesLeft;
    if (this.#results !== undefined) this.#warnOfSlowExecution?.();
    command.execute(this.keyspace, args, this.#reply);
    this.#budget.chargeScriptReply(replyBytesLeft - scripts.replyBytesLeft);
  }

  /** Charges the command's estimated cost. Throws if it exceeds the memory or work limits. */
  #chargeEstimate(command: StateCommand): void {
    // Most writes need only this check, which is much faster than a full estimate.
    if (!needsWorkEstimate(command, args) && isFarFromMemoryLimit(this.keyspace, args)) return;
    estimateCommand(command, this.keyspace, args, work.reset(this.#budget.stepsAvailable));
    this.#budget.checkStart(work, this.keyspace, command.kind !== 'write');
    this.#charge();
  }

  /**
   * Like `#chargeEstimate`, for a command inside a transaction. The whole transaction was
   * estimated before it started, but its writes can make its later commands costlier.
   */
  #chargeEstimateInTransaction(command: StateCommand): void {
    const { keyspace } = this;
    if (isInternalById[command.id] === true)
      throw new CommandError('ERR Command not allowed inside a transaction');
    if (keyspace.isUndoLogFull) throw new LimitError(undoLogFull, 'memory');
    if (!needsWorkEstimate(command, args) && isFarFromMemoryLimit(keyspace, args)) return;
    estimateQueuedCommand(command, keyspace, args, work.reset(this.#budget.stepsAvailable));
    const { allowance, unloggedRead } = keyspace.scripts;
    // A read that began with its whole budget would run out on a retry too.
    if (unloggedRead?.isThrottled === false && work.stepsLeft < 0)
      throw createTotalError(allowance);
    this.#budget.checkNext(work, keyspace, command.kind !== 'write');
    this.#charge();
    allowance.chargeOtherWork(work.steps);
    if (allowance.isOverStepsMax) throw createTotalError(allowance);
  }

  /**
   * Charges `work` to the budget. Once the bundle exceeds `comparedStepsMax`, replicas compare a
   * summary instead of its replies, and compute the replies only if a caller or session needs them.
   */
  #charge(): void {
    const budget = this.#budget;
    budget.charge(work);
    const results = this.#results;
    if (results !== undefined && budget.steps > slowBundleSteps) this.#warnOfSlowExecution?.();
    if (budget.steps <= workLimits.comparedStepsMax || this.#isSummarized) return;
    if (results === undefined) return;
    this.#isSummarized = true;
    results.summarize?.(budget.steps);
    if (!results.isWanted(this.#index)) this.#reply = nullReplySink;
  }

  /** Executes a whole transaction, or nothing if it exceeds a limit or a watched key changed. */
  #executeTransaction(cursor: Cursor): void {
    const { keyspace } = this;
    const watchedCount = cursor.readVarint();
    for (let i = 0; i < watchedCount; i++) {
      const key = cursor.readString();
      if (keyspace.hasChangedSince(key, cursor.readVarint())) return this.#reply.nullArray();
    }
    const count = cursor.readVarint();
    // The loop below does not stop at the end of the data, so reject an impossible count here.
    if (count > cursor.end - cursor.offset) throw new MalformedError('unexpected end of data');
    try {
      estimateNextCommands(cursor, count, keyspace, work.reset(this.#budget.stepsAvailable));
      this.#budget.checkStart(work, keyspace, /* isRead */ this.#results === undefined);
      keyspace.atomically(() => {
        // Estimates omit the work on arguments, so count one step per byte.
        keyspace.scripts.allowance.chargeOtherWork(cursor.end - cursor.offset);
        this.#reply.array(count);
        for (let i = 0; i < count; i++) this.#executeNext(cursor, /* isInTransaction */ true);
      });
    } catch (error) {
      if (!(error instanceof LimitError)) throw error;
      this.#budget.refundReplies();
      throw new LimitError(formatDiscarded(error.message), error.refusal);
    } finally {
      this.#budget.endTransaction();
    }
  }
}
