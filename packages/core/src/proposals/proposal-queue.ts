/**
 * The queue of a replica's own commands. Each is sent to the leader of some ballot in a *sub-batch*
 * (an encoded run of commands).
 *
 * A command without a session is not deduplicated. After a leader change, it is queued again only
 * when its first copy can no longer execute. That is the case once a batch created in a higher
 * ballot has executed, because replicas then skip batches created in lower ballots (see
 * `StateMachineRunner.execute`).
 *
 * Under overload, commands wait here and not on the leader (`CallWindow`), because here they can
 * still be refused with a known outcome (`LateCalls`).
 */
import type { CommandList, ResultListener } from '../api/api.ts';
import type { ScratchBuffer } from '../codec/scratch-buffer.ts';
import {
  batchMsMax,
  encodedCommandBytesOf,
  type SubBatchHeader,
  subBatchHeaderBytesMax,
} from '../codec/sub-batch.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import { RslError } from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Clock } from '../ports/clock.ts';
import { CallWindow } from './call-window.ts';
import type { CommandCosts } from './command-costs.ts';
import { commandAt, commandSizesOf } from './command-list.ts';
import { CommandSizeLimit } from './command-size-limit.ts';
import { HeldResults } from './held-results.ts';
import { InFlight } from './in-flight.ts';
import { PendingCommands, type PendingCommandsOptions } from './pending-commands.ts';
import { type Call, controlMarker, type ProposalTag } from './proposal-ring.ts';
import { SentBallots } from './sent-ballots.ts';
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

/** A disk or a network can be the limit too, so this many bytes count as at least a millisecond. */
const bytesPerMs = 32 * 1024;
/** See `#mayHaveLostCommands`. */
const probeAfterMs = 1_000;

export class ProposalQueue {
  readonly runId: number;
  readonly pending: PendingCommands;
  readonly held: HeldResults;
  readonly renewer: SessionRenewer;
  /** When one of these commands last executed. */
  executedAtMs = -Infinity;
  /** The latest deadline among the sub-batches that `takeSubBatches` last returned. */
  takenDeadlineMs = 0;
  /** No further command is sent while at least this many bytes of commands are in flight. */
  windowBytes = Infinity;
  readonly #options: ProposalQueueOptions;
  readonly #inFlight = new InFlight();
  /** Its unit is a millisecond of expected execution time. */
  readonly #window = new CallWindow({ sizeMin: 1, queueMsMax: 100 });
  readonly #packer: SubBatchPacker;
  readonly #sizeLimit: CommandSizeLimit;
  #sent = new SentBallots();
  #sentAtMs = -Infinity;
  /** True if renewals have gone ahead of the queue since it was last served. */
  #isQueuesTurn = false;
  /** How much more time the urgent commands that overtook have had than the commands in order. */
  #overtakenMs = 0;

  constructor(options: ProposalQueueOptions) {
    this.#options = options;
    this.runId = options.runId;
    this.pending = new PendingCommands(options);
    this.held = new HeldResults(this.pending);
    this.renewer = new SessionRenewer(this.pending, options);
    this.#packer = new SubBatchPacker(this.pending, options.self, options.runId, options.costs);
    this.roundTripMs = 0;
    this.#sizeLimit = new CommandSizeLimit(options.limits.commandBytesMax);
  }

  get hasQueued(): boolean {
    return this.pending.queuedCount > 0;
  }

  /** How long a command takes from here if it waits for no other. */
  set roundTripMs(roundTripMs: number) {
    this.#window.roundTripMs = roundTripMs;
    this.#window.startSize = roundTripMs + batchMsMax;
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
    const { nextToSend, queuedCount } = pending;
    const nowMs = this.#options.clock?.nowMs() ?? 0;
    const leftMs = pending.ring.callOf(nextToSend).deadlineMs - nowMs;
    const queueMs = this.#window.queueMsFor(leftMs);
    const isAlone = queuedCount === 1 && this.#inFlight.bytes === 0;
    const roomMs = isAlone ? queueMs : this.#window.pollRoom(this.#inFlight.ms, leftMs, nowMs);
    const freeBytes = this.windowBytes - this.#inFlight.bytes;
    const hasRoom = roomMs > 0 && freeBytes > 0;
    if (!hasRoom && !this.#mayHaveLostCommands(nowMs)) return undefined;
    // Exceed the room a little, or a full window would be refilled in ever smaller pieces.
    const allowedMs = hasRoom ? Math.max(roomMs, this.#inFlight.ms / 4) : 0;
    const isOvertaking = nextToSend !== pending.firstQueued;
    const subBatch = this.#packer.pack(
      commandsMax,
      Math.min(bytesMax, sendableBytesMax, freeBytes, allowedMs * bytesPerMs),
      scratch,
      Math.min(msMax, queueMs, allowedMs),
    );
    this.#sent.forgetThrough(pending.doneThrough);
    this.#sent.add(ballot, nextToSend, nextToSend + queuedCount - pending.queuedCount);
    const { packedMs: executionMs } = this.#packer;
    const { length: bytes } = subBatch;
    const ms = Math.max(executionMs, bytes / bytesPerMs);
    this.#inFlight.add({ ballot, firstSequence: nextToSend, bytes, executionMs, ms });
    this.#sentAtMs = nowMs;
    // Where a batch has room for few commands, their places in it are scarcer than the time.
    const takenMs = Math.max(ms, (batchMsMax * (queuedCount - pending.queuedCount)) / commandsMax);
    if (isOvertaking || this.#overtakenMs > 0)
      this.#addOvertakenMs(isOvertaking ? takenMs : -takenMs);
    return subBatch;
  }

  /** Urgent commands overtake for at most half of the time, because they can be endless too. */
  #addOvertakenMs(ms: number): void {
    this.#overtakenMs = this.hasQueued ? Math.max(0, this.#overtakenMs + ms) : 0;
    this.pending.mayOvertake = this.#overtakenMs < batchMsMax;
  }

  /**
   * True if all callers of the commands in flight have left, and nothing has been sent for a while.
   * One more command is then sent. When that executes, any lost commands leave the window.
   */
  #mayHaveLostCommands(nowMs: number): boolean {
    if (this.#inFlight.bytes === 0 || this.windowBytes === 0) return false;
    return this.pending.sentWeight === 0 && nowMs - this.#sentAtMs >= probeAfterMs;
  }

  /** Call when the commands in flight may never be seen to execute. */
  #restartWindow(): void {
    this.#inFlight.clear();
    this.#window.endBurst();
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
    for (let bytes = 0; this.hasQueued && (bytes < bytesMax || subBatches.length === 0); ) {
      const commandsLeft = commandsMax - (queuedBefore - this.pending.queuedCount);
      if (
        commandsLeft <= 0 ||
        msLeft <= 0 ||
        (subBatches.length > 0 && this.#nextSubBatchBytes > bytesMax - bytes)
      )
        break;
      const subBatch = this.takeSubBatch(ballot, commandsLeft, bytesMax - bytes, scratch, msLeft);
      if (subBatch === undefined) break;
      const earlierMs = subBatches.length === 0 ? -Infinity : this.takenDeadlineMs;
      this.takenDeadlineMs = Math.max(earlierMs, this.#packer.packedDeadlineMs);
      subBatches.push(subBatch);
      bytes += subBatch.length;
      // A run that the time has cut short leaves too little of it for another command.
      msLeft = this.#packer.hasRunOutOfTime ? 0 : msLeft - this.#packer.packedMs;
    }
    return subBatches;
  }

  /** An upper bound on the size of a sub-batch with only the next queued command. */
  get #nextSubBatchBytes(): number {
    const { nextToSend, ring } = this.pending;
    const bytes = ring.byteLengthAt(ring.indexOf(nextToSend));
    return subBatchHeaderBytesMax + encodedCommandBytesOf(bytes);
  }

  /** Call after each live batch, with its sub-batches. */
  onExecuted(subBatches: readonly SubBatchHeader[], nowMs: number): void {
    this.pending.lateCalls.onAnswer();
    const { executionMs } = this.#inFlight;
    let ms = 0;
    for (const { firstSequence, origin, runId } of subBatches)
      if (origin === this.#options.self && runId === this.runId)
        ms += this.#inFlight.onExecuted(firstSequence);
    if (ms === 0) return;
    this.executedAtMs = nowMs;
    this.#window.onAnswered(ms, nowMs, executionMs - this.#inFlight.executionMs);
  }

  /** Refuses the late commands and returns their weight, and renews the sessions that wait. */
  onTick(nowMs: number): number {
    const { pending } = this;
    this.renewer.onTick(nowMs);
    if (pending.count === 0) pending.ring.shrink();
    if (pending.queuedCount === 0) this.#window.endBurst();
    const { roundTripMs } = this.#window;
    return pending.refuseLate(nowMs, roundTripMs, this.#inFlight.executionMs, this.#renewSessionOf);
  }

  readonly #renewSessionOf = ({ session }: Call): void => {
    if (session !== controlMarker) this.renewer.renew(session);
  };

  /**
   * Requeues commands sent in lower ballots, as not executed. Call only after a batch of `ballot`
   * has executed.
   */
  abandonOlderBallots(ballot: Ballot): void {
    if (this.#inFlight.removeOlderThan(ballot)) this.#window.endBurst();
    if (this.#sent.isEmpty) return;
    const { doneThrough } = this.pending;
    this.#sent.forgetThrough(doneThrough);
    const ranges = this.#sent.takeOlderThan(ballot);
    if (ranges === undefined) return;
    for (const { from, to } of ranges) {
      for (let s = Math.max(from, doneThrough + 1); s < to; s += 1)
        this.pending.requeue(s, 'not-executed');
    }
    this.#rejectOversized();
  }

  /**
   * Requeues all commands with a new `stamp`, right after the group has switched releases. A copy
   * that was sent with an older stamp can no longer execute. The commands keep their place in the
   * queue, and thus their order. `recheck` is undefined if the same code is still active.
   */
  onSwitch(stamp: number, recheck: ((command: Uint8Array) => Uint8Array) | undefined): void {
    const { pending } = this;
    const { ring } = pending;
    const errors = new Map<number, RslError>();
    // A change of leader must not requeue a command once more, for the sake of its earlier copy.
    this.#sent = new SentBallots();
    this.#restartWindow();
    for (const sequence of pending.listSequences()) {
      pending.requeue(sequence, 'not-executed');
      ring.versions[ring.indexOf(sequence)] = stamp;
      const call = ring.callOf(sequence);
      if (recheck === undefined || call.session === controlMarker) continue;
      try {
        const command = call.recheck?.(sequence - call.from) ?? recheck(ring.commandAt(sequence));
        this.#sizeLimit.check(command.length);
        this.#sizeLimit.onQueued(command.length);
        pending.replace(sequence, command);
      } catch (error) {
        errors.set(sequence, asRslError(error));
      }
    }
    // Listeners may propose commands, so call them only once the queue is consistent.
    for (const [sequence, error] of errors) pending.reject(sequence, error);
  }

  /**
   * Handles the sent commands, which may have executed in a slot that the snapshot covers:
   * - A command with a session is resent.
   * - A command that opens, keeps alive or closes a session is resent. At worst, a duplicate opens
   *   an unused session, which later expires.
   * - Any other command fails with an unknown outcome.
   */
  onSnapshotInstalled(): void {
    const { pending } = this;
    this.#sent = new SentBallots();
    this.#restartWindow();
    this.held.discard();
    pending.resendSessionCommands();
    pending.rejectEach((mayExecute, sequence) =>
      mayExecute && pending.ring.callOf(sequence).session === undefined
        ? snapshotInstalledError()
        : undefined,
    );
  }
}

const retryAdvice = 'check whether it took effect before sending it again';

/** The error for an overdue command. `explanation` holds sentences to add to the message. */
export function deadlineError(mayExecute: boolean, explanation?: string): RslError {
  const suffix = explanation === undefined ? '' : `. ${explanation}`;
  const message = mayExecute
    ? `the proposed command timed out but may still execute; ${retryAdvice}`
    : 'no leader accepted the command in time; try again';
  return new RslError(mayExecute ? 'RSL_OUTCOME_UNKNOWN' : 'RSL_NOT_LEADER', message + suffix);
}

const snapshotInstalledError = (): RslError =>
  new RslError(
    'RSL_OUTCOME_UNKNOWN',
    `the replica caught up from a snapshot, which may include the command; ${retryAdvice}`,
  );
