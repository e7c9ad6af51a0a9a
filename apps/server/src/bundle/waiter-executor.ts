/**
 * Executes a server's blocked commands (*waiters*) between the commands of that server's bundles.
 * As in Redis, the waiters for which a key has items execute before the next command, and never
 * inside a script or transaction.
 */
import type { BatchResults } from '@rsl/core';
import { throwIfLimit } from '@rsl/machine/internal';
import { Args } from '../args.ts';
import { MalformedError } from '../encoding.ts';
import { nullReplySink, type ReplySink } from '../resp/reply-sink.ts';
import type { Keyspace } from '../state/keyspace.ts';
import {
  bytesOfWaiter,
  type Registration,
  type Waiter,
  type WaitingCommand,
} from '../state/waiter-registry.ts';
import { type Refusal, Work } from '../state/work.ts';
import {
  CommandError,
  LimitError,
  matchesArity,
  type StateCommand,
} from '../state-commands/command.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import { BundleBudget } from './bundle-budget.ts';
import { estimateCommand } from './estimate.ts';
import { headerFlags, type WaiterHeader } from './waiter-header.ts';

/** The simple string that a blocking command gets if it has become a waiter. */
export const waitingReply = 'WAITING';
/** The simple string that a blocking command gets if it has had no effect, and must be resent. */
export const retryReply = 'RETRY';

/** Larger waiters get only half of the room for waiters, so that a few cannot take all of it. */
const smallWaiterBytesMax = 8 * 1024;

const work = new Work();

/** Throws MalformedError if the command is not a valid blocking command. */
export function parseWaitingCommand(commandId: number, texts: readonly string[]): WaitingCommand {
  const command = stateCommandById[commandId];
  const isValid = command !== undefined && matchesArity(command, texts.length + 1);
  const request = isValid ? command.parseBlocking?.(Args.of(texts)) : undefined;
  if (request === undefined) throw new MalformedError(`command ${commandId} cannot wait`);
  return { commandId, args: texts, request };
}

function checkRoomFor(bytes: number, { memoryLimits, totalBytes, waiters }: Keyspace): void {
  const roomBytes = memoryLimits.clientBytesMaxBeside(totalBytes - waiters.bytes);
  const bytesMax = bytes > smallWaiterBytesMax ? Math.floor(roomBytes / 2) : roomBytes;
  if (waiters.bytes + bytes <= bytesMax) return;
  throw new LimitError(
    `RSL_OVERLOADED the group's blocked commands would take ${waiters.bytes + bytes} bytes, more ` +
      `than the ${bytesMax} that --max-memory leaves them; wait for fewer keys, or retry later`,
    'memory',
  );
}

export interface WaiterExecutorCallbacks {
  onRefusal(refusal: Refusal): void;
  /** Called before each waiter executes. `steps` is the total for the bundle's waiters so far. */
  onCharged(steps: number): void;
}

/** Handles the header of one bundle. */
export class WaiterExecutor {
  /**
   * Separate from the bundle's budget, because the waiters belong to other clients. It may overdraw
   * the meter, because every bundle tries a ready waiter again. The estimates of a costly waiter
   * would otherwise use up the steps as fast as they return, and it would never execute.
   */
  readonly budget = new BundleBudget({ mayOverdraw: true });
  readonly #keyspace: Keyspace;
  readonly #header: WaiterHeader;
  /** Undefined if the header has been overtaken by a later one. */
  readonly #registration: Registration | undefined;
  readonly #results: BatchResults;
  readonly #callbacks: WaiterExecutorCallbacks;
  #mayServe = false;

  constructor(
    keyspace: Keyspace,
    header: WaiterHeader,
    results: BatchResults,
    callbacks: WaiterExecutorCallbacks,
  ) {
    this.#keyspace = keyspace;
    this.#header = header;
    this.#results = results;
    this.#callbacks = callbacks;
    const { waiters } = keyspace;
    const registration = waiters.open(header.member, header.token);
    waiters.listener?.onHeader(registration, header.sequence);
    // The server may since have told a client that its command has ended without an item.
    if (header.sequence <= registration.sequence) return;
    this.#registration = registration;
    this.#mayServe = !this.#hasFlag('servesNobody');
    registration.sequence = header.sequence;
    registration.isLate = false;
    for (const id of header.canceledIds) waiters.remove(registration, id);
    if (this.#hasFlag('isOverdue')) waiters.markOthersLate(registration);
  }

  /** No waiter yields to another server here, because the next command could take the item. */
  beforeCommand(): void {
    this.#serve(/* mayYield */ false);
  }

  afterLastCommand(): void {
    this.#serve(/* mayYield */ !this.#hasFlag('isUrgent'));
  }

  /** Executes a blocking command. If it has no item and the header says so, it becomes a waiter. */
  executeBlocking(command: StateCommand, args: Args, reply: ReplySink): void {
    const keyspace = this.#keyspace;
    const registration = this.#registration;
    if (!this.#hasFlag('blocks')) return command.execute(keyspace, args, reply);
    if (registration === undefined || registration.waiters.has(this.#header.sequence))
      return reply.simple(retryReply);
    const waiting = parseWaitingCommand(command.id, args.texts(0));
    const { request } = waiting;
    if (request.keys.some((key) => request.countItems(keyspace.find(key)?.value, key) > 0))
      return command.execute(keyspace, args, reply);
    checkRoomFor(bytesOfWaiter(waiting), keyspace);
    // The command takes no item, but it can still fail, for example with WRONGTYPE.
    command.execute(keyspace, args, nullReplySink);
    keyspace.waiters.add(registration, this.#header.sequence, waiting);
    reply.simple(waitingReply);
  }

  #hasFlag(flag: keyof typeof headerFlags): boolean {
    return (this.#header.flags & headerFlags[flag]) !== 0;
  }

  #serve(mayYield: boolean): void {
    const { waiters } = this.#keyspace;
    const registration = this.#registration;
    // Repeat, because a waiter such as BLMOVE can make another key ready.
    for (let hasServed = true; hasServed;) {
      waiters.updateReadiness();
      if (registration === undefined || registration.readyQueues.size === 0) return;
      if (!this.#mayServe) return;
      hasServed = false;
      for (const [waiter, key] of waiters.findServable(registration, mayYield)) {
        if (!this.#mayServe) break;
        this.#executeWaiter(registration, waiter, key);
        hasServed = true;
      }
    }
  }

  #executeWaiter(registration: Registration, waiter: Waiter, key: string): void {
    const keyspace = this.#keyspace;
    const command = stateCommandById[waiter.commandId] as StateCommand;
    const args = Args.of(waiter.request.argumentsFor(key));
    const failure = waiter.request.errorFor?.(keyspace.find(key)?.value);
    const refusal = failure === undefined ? this.#tryCharge(command, args) : undefined;
    // Let the waiter keep its place. Its server proposes another bundle while the queue is ready.
    if (refusal?.refusal === 'busy') {
      this.#mayServe = false;
      return;
    }
    keyspace.waiters.remove(registration, waiter.id);
    const reply = keyspace.waiters.listener?.onServing(registration, waiter.id) ?? nullReplySink;
    if (failure !== undefined) return reply.error(failure);
    if (refusal?.refusal !== undefined) this.#callbacks.onRefusal(refusal.refusal);
    try {
      if (refusal === undefined) command.execute(keyspace, args, reply);
      else reply.error(refusal.message);
    } catch (error) {
      throwIfLimit(error);
      reply.truncate(0);
      if (error instanceof CommandError) return reply.error(error.message);
      this.#results.recordError(`exception in waiter ${waiter.id}`, error);
      reply.error(
        'RSL_COMMAND_EXCEPTION the command failed, and may have had a partial effect; ' +
          'see the server log',
      );
    }
  }

  /** Returns the error if the command exceeds the memory or work limits. */
  #tryCharge(command: StateCommand, args: Args): LimitError | undefined {
    try {
      estimateCommand(command, this.#keyspace, args, work.reset(this.budget.stepsAvailable));
      this.budget.checkStart(work, this.#keyspace, /* isRead */ false);
      this.budget.charge(work);
      this.#callbacks.onCharged(this.budget.steps);
      return undefined;
    } catch (error) {
      if (error instanceof LimitError) return error;
      throw error;
    }
  }
}
