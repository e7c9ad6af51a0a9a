/**
 * Decodes and executes bundles, which are sequences of encoded Redis commands from one client.
 * Every command passes through here, so this is where memory and work are limited.
 */
import type { BatchResults } from '@rsl/core';
import { Args } from '../args.ts';
import { type Cursor, MalformedError } from '../encoding.ts';
import { nullReplySink, type ReplySink } from '../resp/reply-sink.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import { Keyspace } from '../state/keyspace.ts';
import { Work, workLimits, type WorkMeter } from '../state/work.ts';
import { CommandError, matchesArity, type StateCommand } from '../state-commands/command.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import { BundleBudget, formatRefusal, type Refusal } from './bundle-budget.ts';
import { estimateCommand, estimateNext, hasWork, isFarFromLimit, isFastById } from './estimate.ts';
import { enterCommand, execCommandId, readArguments } from './framing.ts';

/** Reused for every command, which is safe because execution is synchronous and not reentrant. */
const args = new Args();
const work = new Work();

export class BundleExecutor {
  keyspace = new Keyspace();
  /** The commands of the current slot so far. A transaction counts as one. */
  commandsInSlot = 0;
  readonly #budget = new BundleBudget();
  readonly #onRefusal: (refusal: Refusal) => void;
  #reply = nullReplySink;
  /** Undefined for reads that bypass the log. */
  #results: BatchResults | undefined;
  #index = 0; // The bundle's index in `#results`.
  #cheapStepsPerBundle = 0;
  /** True once replicas compare a summary of the bundle instead of its replies. */
  #isSummarized = false;
  /** True while executing a command whose errors are not compared, since others may skip it. */
  #isOptional = false;
  #skipsFastEstimates = false;
  /** The work that the reads and the writes of the current transaction may still do. */
  readonly #stepsLeft = { reads: 0, writes: 0 };

  constructor(onRefusal: (refusal: Refusal) => void) {
    this.#onRefusal = onRefusal;
  }

  /** Gives the bundles of a slot equal shares, so that none can use up the budget of another. */
  beginSlot(bundleCount: number): void {
    this.commandsInSlot = 0;
    const cheapSteps = workLimits.cheapBurstStepsMax - this.keyspace.workMeter.cheapSteps;
    this.#cheapStepsPerBundle = Math.floor(cheapSteps / Math.max(1, bundleCount));
  }

  /**
   * Executes the rest of a bundle from the log, which is command `index` of its slot. The effects
   * and the recorded errors are the same whether or not `reply` keeps the replies.
   */
  executeLogged(cursor: Cursor, reply: ReplySink, results: BatchResults, index: number): void {
    const { keyspace } = this;
    this.#budget.begin(keyspace.workMeter, cursor.end - cursor.offset, this.#cheapStepsPerBundle);
    this.#begin(reply, results);
    this.#index = index;
    for (; cursor.offset < cursor.end; this.commandsInSlot++) this.#executeNext(cursor, false);
    if (this.#isSummarized) results.summarize?.((keyspace.changes + keyspace.usedBytes) | 0);
  }

  /** Executes the rest of a read-only bundle. */
  executeQuery(cursor: Cursor, reply: ReplySink, meter: WorkMeter): void {
    this.#budget.begin(meter, cursor.end - cursor.offset, workLimits.cheapStepsMax);
    this.#begin(reply, undefined);
    while (cursor.offset < cursor.end) this.#executeNext(cursor, false);
  }

  /** Executes one read-only command. The caller limits the size of `reply`. */
  executeRead(cursor: Cursor, reply: ReplySink, meter: WorkMeter): void {
    this.#budget.begin(meter, 0, 0);
    this.#begin(reply, undefined);
    this.#skipsFastEstimates = true;
    this.#executeNext(cursor, false);
  }

  #begin(reply: ReplySink, results: BatchResults | undefined): void {
    this.#reply = reply;
    this.#results = results;
    this.#isSummarized = false;
    this.#skipsFastEstimates = false;
  }

  /**
   * Executes the command at the cursor and advances past it. Writes exactly one reply, which is an
   * error if the command throws. If the command's length is invalid, skips the rest of the bundle.
   */
  #executeNext(cursor: Cursor, isNested: boolean): void {
    const { end: outerEnd, offset: start } = cursor;
    const replyStart = this.#reply.length;
    let end = outerEnd;
    try {
      const id = enterCommand(cursor);
      end = cursor.end;
      if (id === execCommandId && !isNested) this.#executeTransaction(cursor);
      else this.#executeCommand(id, cursor, isNested);
    } catch (error) {
      this.#reply.truncate(replyStart);
      this.#replyWithError(error, start);
    }
    this.#isOptional = false;
    cursor.offset = end;
    cursor.end = outerEnd;
  }

  /** `offset` is recorded with the code, so that replicas also compare which command has failed. */
  #replyWithError(error: unknown, offset: number): void {
    const reply = this.#reply;
    const errors = this.#isOptional ? undefined : this.#results;
    if (error instanceof CommandError || error instanceof MalformedError) {
      const { message } = error;
      const text = error instanceof CommandError ? message : `ERR malformed command: ${message}`;
      errors?.recordError(`${text.slice(0, text.indexOf(' '))} at byte ${offset}`);
      return reply.error(text);
    }
    const name = error instanceof Error ? error.name : 'Error';
    if (this.#results === undefined) return reply.error(`ERR internal error: ${String(error)}`);
    errors?.recordError(`${name} at byte ${offset}`, error);
    // Sessions keep replies in the replicated state. The exception's message is left out, because
    // it varies with the version of Node.
    reply.error(
      `RSL_COMMAND_EXCEPTION the command failed with ${name}, and may have had a partial effect; ` +
        'see the server log',
    );
  }

  #executeCommand(id: number, cursor: Cursor, isNested: boolean): void {
    const { keyspace } = this;
    const command = stateCommandById[id];
    if (command === undefined) throw new MalformedError(`unknown command ID ${id}`);
    // Only a read can fail here, because the replica refuses such a command in the log.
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
    if (isNested) this.#admitNested(command);
    else if (!this.#skipsFastEstimates || isFastById[id] !== true) this.#admit(command);
    this.#isOptional = this.#isSummarized && command.kind !== 'write';
    if (this.#isOptional && this.#reply === nullReplySink) return;
    command.execute(keyspace, args, this.#reply);
  }

  #admit(command: StateCommand): void {
    // Most writes need only this check, which is much faster than a full estimate.
    if (!hasWork(command, args) && isFarFromLimit(this.keyspace, args)) return;
    estimateCommand(command, this.keyspace, args, work.reset(this.#budget.stepsAvailable));
    const refusal = this.#budget.check(work, this.keyspace);
    if (refusal !== undefined) this.#refuse(refusal, formatRefusal(refusal, work));
    this.#charge();
  }

  /**
   * A transaction was admitted for the state before it, but its own writes can make its later
   * commands costlier. Such a command fails alone, like one with the wrong type. Writes have a
   * separate, larger allowance of steps, so that reads cannot make a write fail for lack of steps.
   */
  #admitNested(command: StateCommand): void {
    if (command.estimate === 'arguments') return;
    const kind = command.kind === 'write' ? 'writes' : 'reads';
    const stepsLeft = this.#stepsLeft[kind];
    command.estimate(this.keyspace, args, work.reset(stepsLeft));
    const fits = work.steps <= stepsLeft && work.replyBytes <= this.#budget.replyBytesAvailable;
    this.#stepsLeft[kind] -= fits ? work.steps : work.scannedItems;
    if (fits) return this.#charge();
    this.#budget.chargeEstimate(work);
    this.#refuse(
      'too-costly',
      'ERR too much work: earlier commands of the transaction have used up its work budget',
    );
  }

  #refuse(refusal: Refusal, text: string): never {
    this.#onRefusal(refusal);
    throw new CommandError(text);
  }

  /** Once a bundle is costly, only the replicas that have a client for it compute its replies. */
  #charge(): void {
    const budget = this.#budget;
    budget.charge(work);
    const results = this.#results;
    if (budget.steps <= workLimits.comparedStepsMax || this.#isSummarized) return;
    if (results === undefined) return;
    this.#isSummarized = true;
    results.summarize?.(budget.steps);
    if (!results.isWanted(this.#index)) this.#reply = nullReplySink;
  }

  /** Executes all commands of a transaction, or none if it is refused or a watched key changed. */
  #executeTransaction(cursor: Cursor): void {
    const { keyspace } = this;
    const watchedCount = cursor.readVarint();
    for (let i = 0; i < watchedCount; i++) {
      const key = cursor.readString();
      if (keyspace.versionOf(key) !== cursor.readVarint()) return this.#reply.nullArray();
    }
    const count = cursor.readVarint();
    // This bounds the loop, in which a missing command only causes an error reply.
    if (count > cursor.end - cursor.offset) throw new MalformedError('unexpected end of data');
    const { stepsAvailable } = this.#budget;
    estimateNext(cursor, count, keyspace, work.reset(stepsAvailable));
    const refusal = this.#budget.check(work, keyspace);
    if (refusal !== undefined) {
      const reason = formatRefusal(refusal, work);
      this.#refuse(refusal, `EXECABORT Transaction discarded because of: ${reason}`);
    }
    // A transaction adds fewer items than it has bytes, so it may always read them back once.
    this.#stepsLeft.reads = stepsAvailable - work.writeSteps + (cursor.end - cursor.offset);
    this.#stepsLeft.writes = 2 * workLimits.stepsMax;
    this.#reply.array(count);
    for (let i = 0; i < count; i++) this.#executeNext(cursor, true);
  }
}
