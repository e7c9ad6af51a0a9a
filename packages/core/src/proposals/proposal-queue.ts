/**
 * Hands a replica's commands to the leader in *sub-batches* (encoded runs of commands). `Turns`
 * chooses whose commands go next, `CommandWindow` how many, and `Resender` which go again.
 */
import type { CommandList, ResultListener } from '../api/api.ts';
import type { ScratchBuffer } from '../codec/scratch-buffer.ts';
import {
  batchMsMax,
  encodedCommandBytesOf,
  type SubBatchHeader,
  subBatchHeaderBytesMax,
} from '../codec/sub-batch.ts';
import { RslError } from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Clock } from '../ports/clock.ts';
import type { CommandCosts } from './command-costs.ts';
import { commandAt, commandSizesOf } from './command-list.ts';
import { CommandSizeLimit } from './command-size-limit.ts';
import { bytesPerMs, CommandWindow } from './command-window.ts';
import { HeldResults } from './held-results.ts';
import { PendingCommands, type PendingCommandsOptions } from './pending-commands.ts';
import { type Call, controlMarker, type ProposalTag } from './proposal-ring.ts';
import { type CheckAgain, Resender, retryAdvice } from './resender.ts';
import { SessionRenewer, type SessionRenewerOptions } from './session-renewer.ts';
import { SubBatchPacker } from './sub-batch-packer.ts';

export interface ProposalQueueOptions extends PendingCommandsOptions, SessionRenewerOptions {
  readonly self: ReplicaId;
  /** A random number, chosen at each start, that distinguishes this run's sequence numbers. */
  readonly runId: number;
  readonly limits: Pick<Limits, 'commandBytesMax' | 'pendingBytesMax' | 'pendingCommandsMax'>;
  /** Called by `add` with the size of the largest command being added, and the size limit. */
  readonly onSize?: (bytes: number, bytesMax: number) => void;
  /** Without this, commands are expected to take no time. */
  readonly costs?: CommandCosts;
  /** Without this, time never passes. */
  readonly clock?: Pick<Clock, 'nowMs'>;
}

export class ProposalQueue {
  readonly runId: number;
  readonly pending: PendingCommands;
  readonly held: HeldResults;
  readonly renewer: SessionRenewer;
  /** When one of these commands last executed. */
  executedAtMs = -Infinity;
  /** The latest deadline among the sub-batches that `takeSubBatches` last returned. */
  takenDeadlineMs = 0;
  readonly window = new CommandWindow();
  readonly #options: ProposalQueueOptions;
  readonly #packer: SubBatchPacker;
  readonly #sizeLimit: CommandSizeLimit;
  readonly #resender: Resender;
  /** True if renewals have gone ahead of the queue since it was last served. */
  #isQueuesTurn = false;
  /** True if a batch has executed since the last tick. */
  #hasNewAnswer = false;
  /** The expected time that is left in the batch that is being filled. */
  #batchMsLeft = 0;

  constructor(options: ProposalQueueOptions) {
    this.#options = options;
    this.runId = options.runId;
    this.pending = new PendingCommands(options);
    this.held = new HeldResults(this.pending);
    this.renewer = new SessionRenewer(this.pending, options);
    this.#packer = new SubBatchPacker(this.pending, options.self, options.runId, options.costs);
    this.#sizeLimit = new CommandSizeLimit(options.limits.commandBytesMax);
    this.#resender = new Resender(this.pending, this.#sizeLimit);
  }

  get hasQueued(): boolean {
    return this.pending.queuedCount > 0;
  }

  /**
   * Adds all commands and returns the first sequence number, or adds none and throws RSL_OVERLOADED
   * or RSL_COMMAND_TOO_LARGE. The library's own commands are exempt from the size limits.
   */
  add(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    tag?: ProposalTag,
  ): number {
    const [bytes, largest] = commandSizesOf(commands);
    const isControl = tag?.session === controlMarker;
    if (!isControl) this.#sizeLimit.check(largest);
    let first: number;
    try {
      first = this.pending.add(commands, bytes, listener, deadlineMs, tag);
    } catch (error) {
      if (tag !== undefined) this.renewer.onRefused(tag.session, commandAt(commands, 0));
      throw error;
    }
    this.#sizeLimit.onQueued(largest);
    if (!isControl) this.#options.onSize?.(largest, this.#sizeLimit.bytesMax);
    return first;
  }

  /** Sets the size that every member can handle, and fails the unsent commands that exceed it. */
  setGroupSizeLimit(bytesMax: number): void {
    if (this.#sizeLimit.setGroupLimit(bytesMax)) this.#rejectOversized();
  }

  #rejectOversized(): void {
    const { ring } = this.pending;
    this.pending.rejectEach((mayExecute, sequence) =>
      mayExecute || ring.callOf(sequence).session === controlMarker
        ? undefined
        : this.#sizeLimit.errorForQueued(ring.byteLengthAt(ring.indexOf(sequence))),
    );
  }

  /** Encodes the next queued commands as a sub-batch, and marks them as sent in `ballot`. */
  takeSubBatch(
    ballot: Ballot,
    commandsMax: number,
    bytesMax: number,
    scratch?: ScratchBuffer,
    msMax = batchMsMax,
  ): Uint8Array | undefined {
    const { pending } = this;
    const { sendableBytesMax } = this.#sizeLimit;
    if (pending.queuedCount === 0 || sendableBytesMax === 0) return undefined;
    const { queuedCount, turns } = pending;
    const { window } = this;
    const source = turns.advance();
    const { firstQueued: firstSequence } = source;
    const nowMs = this.#options.clock?.nowMs() ?? 0;
    const leftMs = pending.ring.callOf(firstSequence).deadlineMs - nowMs;
    const roomMs = window.pollRoomMs(queuedCount, leftMs, nowMs);
    if (roomMs === 0 && !(pending.sentWeight === 0 && window.mayHaveLostCommands(nowMs)))
      return undefined;
    const turnMs = turns.leftMsOf(source);
    const allowedMs = Math.min(roomMs, turnMs);
    const subBatch = this.#packer.pack(
      firstSequence,
      commandsMax,
      Math.min(bytesMax, sendableBytesMax, window.freeBytes, allowedMs * bytesPerMs),
      scratch,
      Math.min(msMax, allowedMs),
    );
    const count = queuedCount - pending.queuedCount;
    const { hasRunOutOfTime, packedMs: executionMs } = this.#packer;
    const { length: bytes } = subBatch;
    const ms = Math.max(executionMs, bytes / bytesPerMs);
    this.#resender.onSent(ballot, firstSequence, firstSequence + count);
    window.onSent({ ballot, firstSequence, bytes, executionMs, ms }, nowMs);
    // Where a batch has room for few commands, their places in it are scarcer than the time.
    turns.charge(source, Math.max(ms, (batchMsMax * count) / commandsMax));
    // A run that was cut short leaves too little time for another command, unless its turn ended.
    const isFull = hasRunOutOfTime && turnMs >= Math.min(msMax, roomMs);
    this.#batchMsLeft = isFull ? 0 : msMax - executionMs;
    return subBatch;
  }

  /**
   * Encodes the renewals of sessions that are due, or else queued commands. The two take turns: if
   * slots are slow, a renewal is due for each, and the commands would otherwise wait forever.
   */
  takeSubBatches(
    ballot: Ballot,
    commandsMax: number,
    bytesMax: number,
    scratch?: ScratchBuffer,
  ): Uint8Array[] {
    const { renewer } = this;
    if (this.#isQueuesTurn || renewer.due.size === 0) {
      const subBatches = this.#takeQueued(ballot, commandsMax, bytesMax, scratch);
      if (subBatches.length > 0) this.#isQueuesTurn = false;
      if (subBatches.length > 0 || renewer.due.size === 0) return subBatches;
    }
    this.#isQueuesTurn = this.hasQueued;
    this.takenDeadlineMs = Infinity;
    return [renewer.takeSubBatch(commandsMax, bytesMax)];
  }

  /**
   * Encodes queued commands until `commandsMax`, `bytesMax` or `batchMsMax` is reached. Returns
   * several sub-batches if the commands cannot share one, as when their sessions differ.
   */
  #takeQueued(
    ballot: Ballot,
    commandsMax: number,
    bytesMax: number,
    scratch?: ScratchBuffer,
  ): Uint8Array[] {
    const subBatches: Uint8Array[] = [];
    const queuedBefore = this.pending.queuedCount;
    let msLeft = batchMsMax;
    for (let bytes = 0; this.hasQueued && (bytes < bytesMax || subBatches.length === 0);) {
      const commandsLeft = commandsMax - (queuedBefore - this.pending.queuedCount);
      if (
        commandsLeft <= 0 ||
        msLeft <= 0 ||
        (subBatches.length > 0 && this.#measureNextSubBatch() > bytesMax - bytes)
      )
        break;
      const subBatch = this.takeSubBatch(ballot, commandsLeft, bytesMax - bytes, scratch, msLeft);
      if (subBatch === undefined) break;
      const earlierMs = subBatches.length === 0 ? -Infinity : this.takenDeadlineMs;
      this.takenDeadlineMs = Math.max(earlierMs, this.#packer.packedDeadlineMs);
      subBatches.push(subBatch);
      bytes += subBatch.length;
      msLeft = this.#batchMsLeft;
    }
    return subBatches;
  }

  /** An upper bound on the size of a sub-batch with only the next queued command. */
  #measureNextSubBatch(): number {
    const { ring, turns } = this.pending;
    const bytes = ring.byteLengthAt(ring.indexOf(turns.advance().firstQueued));
    return subBatchHeaderBytesMax + encodedCommandBytesOf(bytes);
  }

  /** Call after each live batch, with its sub-batches. */
  onExecuted(subBatches: readonly SubBatchHeader[], nowMs: number): void {
    this.#hasNewAnswer = true;
    for (const { firstSequence, origin, runId } of subBatches) {
      const isOwn = origin === this.#options.self && runId === this.runId;
      if (isOwn && this.window.onExecuted(firstSequence, nowMs)) this.executedAtMs = nowMs;
    }
  }

  /** Refuses the late commands and returns their weight, and renews the sessions that wait. */
  onTick(nowMs: number): number {
    const { pending, window } = this;
    const hasNewAnswer = this.#hasNewAnswer;
    this.#hasNewAnswer = false;
    this.renewer.onTick(nowMs);
    pending.turns.onTick(nowMs);
    if (pending.count === 0) pending.ring.shrink();
    if (pending.queuedCount === 0) window.endBurst();
    if (pending.queuedCount === 0 || !hasNewAnswer) return 0;
    let weight = 0;
    let backlogMs = window.executionMs;
    for (const source of pending.turns.listWaiting()) {
      if (source === pending.turns.urgent) continue;
      const calls = pending.unsentCallsOf(source, this.#renewSessionOf);
      source.lateCalls.onAnswer();
      weight += source.lateCalls.refuse(calls, nowMs, window.roundTripMs, backlogMs);
      if (source.queuedCount > 0) backlogMs += pending.turns.typicalTurnMs;
    }
    return weight;
  }

  readonly #renewSessionOf = ({ session }: Call): void => {
    if (session !== controlMarker) this.renewer.renew(session);
  };

  /** See `Resender`, also for the next two methods. */
  abandonOlderBallots(ballot: Ballot): void {
    this.window.removeOlderThan(ballot);
    if (this.#resender.abandonOlderBallots(ballot)) this.#rejectOversized();
  }

  onSwitch(stamp: number, recheck: CheckAgain | undefined): void {
    this.window.restart();
    this.#resender.onSwitch(stamp, recheck);
  }

  onSnapshotInstalled(): void {
    this.window.restart();
    this.held.discard();
    this.#resender.onSnapshotInstalled();
  }
}

/** The error for an overdue command. `explanation` holds sentences to add to the message. */
export function deadlineError(mayExecute: boolean, explanation?: string): RslError {
  const suffix = explanation === undefined ? '' : `. ${explanation}`;
  const message = mayExecute
    ? `the proposed command timed out but may still execute; ${retryAdvice}`
    : 'no leader accepted the command in time; try again';
  return new RslError(mayExecute ? 'RSL_OUTCOME_UNKNOWN' : 'RSL_NOT_LEADER', message + suffix);
}
