/**
 * Holds each local command until its result arrives, with no object, promise or closure per
 * command. A command gets a sequence number ("sequence"), is queued, and is sent to the leader of
 * some ballot in a *sub-batch* (an encoded run of commands). Commands added together form a *call*.
 *
 * A command without a session is not deduplicated. After a leader change, it is queued again only
 * when its first copy can no longer execute. That is the case once a batch created in a higher
 * ballot has executed, because replicas then skip batches created in lower ballots (see
 * `StateMachineRunner.execute`).
 *
 * IDs such as (P9) refer to rules in docs/internals/protocol.md.
 */
import { ensures, requires } from '@rsl/contracts';
import { copyBytes } from '@rsl/bytes';
import type { CommandList, PackedCommands, ResultListener } from '../api/api.ts';
import type { ScratchBuffer } from '../codec/scratch-buffer.ts';
import {
  subBatchHeaderBytesOf,
  encodedCommandBytesOf,
  subBatchHeaderBytesMax,
  type Placement,
  type SubBatchFields,
  type SubBatchSession,
} from '../codec/sub-batch.ts';
import { abortedError, commandTooLargeError, OverloadedError, RslError } from '../errors/errors.ts';
import { alwaysFitsBytes, type Limits } from '../limits.ts';
import { type Ballot, compareBallots, sameBallot } from '../paxos/ballot.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import { commandCountOf, commandSizesOf, isPacked } from './command-list.ts';
import { type Call, controlMarker, ProposalRing, type SessionRef } from './proposal-ring.ts';

const stateDone = 0;
/** Waiting to be sent, and known not to have executed. */
const stateQueued = 1;
/** Sent to a leader, so it may execute. */
const stateSent = 2;
/** Waiting to be resent. It may have executed, but its client session filters out duplicates. */
const stateResend = 3;

const isQueued = (state?: number): boolean => state === stateQueued || state === stateResend;

/** The sequences in [from, to), which were sent to the leader of `ballot`. */
interface SentRange {
  readonly ballot: Ballot;
  readonly from: number;
  readonly to: number;
}

export interface ProposalQueueOptions {
  readonly self: ReplicaId;
  /** A random number, chosen at each start, that distinguishes this run's sequence numbers. */
  readonly runId: number;
  readonly limits: Pick<Limits, 'commandBytesMax' | 'pendingBytesMax' | 'pendingCommandsMax'>;
  /** Returns the application version that a command requires. If it throws, `add` adds nothing. */
  readonly versionOf?: ((bytes: Uint8Array, start: number, end: number) => number) | undefined;
  /** If true, large commands are not sent until `setGroupSizeLimit` is called. */
  readonly awaitsCommandSizeLimit?: boolean;
  /** Called by `add` with the size of the largest command being added, and the size limit. */
  readonly onSize?: (bytes: number, bytesMax: number) => void;
}

export class ProposalQueue {
  readonly #options: ProposalQueueOptions;
  readonly #ring = new ProposalRing();
  /** The lowest sequence that is not done. */
  #head = 1;
  /** The next sequence to assign. */
  #tail = 1;
  /** Where the search for the next command to send starts. No lower sequence is queued. */
  #cursor = 1;
  #queuedCount = 0;
  #pendingCount = 0;
  #pendingBytes = 0;
  #nextDeadlineMs = Infinity;
  #sentRanges: SentRange[] = [];
  /**
   * The pending commands that were resent although an earlier attempt may have executed, or may
   * still execute.
   */
  readonly #possiblyExecuted = new Set<number>();
  /** The pending commands that need a slot to themselves, by sequence. */
  readonly #placements = new Map<number, Placement>();
  /** The size of the largest command that every member can handle, once that is known. */
  #groupBytesMax: number | undefined;
  /** True while nothing is sent, because a large command is waiting for `setGroupSizeLimit`. */
  #isPausedForGroupLimit = false;

  constructor(options: ProposalQueueOptions) {
    this.#options = options;
  }

  get runId(): number {
    return this.#options.runId;
  }

  get queuedCount(): number {
    return this.#queuedCount;
  }

  /** Every sequence up to this one has been resolved or rejected. */
  get doneThrough(): number {
    return this.#head - 1;
  }

  get nextSequence(): number {
    return this.#tail;
  }

  /** The sequence that `takeSubBatch` starts with, or `nextSequence` if no command is queued. */
  get firstQueued(): number {
    if (this.#queuedCount === 0) return this.#tail;
    this.#seekQueued();
    return this.#cursor;
  }

  get pendingCount(): number {
    return this.#pendingCount;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /**
   * Adds all commands and returns the first sequence, or adds none and throws RSL_OVERLOADED or
   * RSL_COMMAND_TOO_LARGE. `firstSessionSequence` is the first command's number in its session. For
   * the library's own commands, which are exempt from the command size limits, pass `controlMarker`
   * as `session`.
   */
  add(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    session?: SessionRef | typeof controlMarker,
    firstSessionSequence = 0,
  ): number {
    const { commandBytesMax } = this.#options.limits;
    const count = commandCountOf(commands);
    const [bytes, largest] = commandSizesOf(commands);
    if (largest > commandBytesMax && session !== controlMarker)
      throw commandTooLargeError(largest, commandBytesMax);
    if (largest > (this.#groupBytesMax ?? Infinity) && session !== controlMarker)
      throw this.#tooLargeForGroupError(largest);
    this.#checkRoom(count, bytes);
    if (session !== controlMarker)
      this.#options.onSize?.(largest, Math.min(commandBytesMax, this.#groupBytesMax ?? Infinity));
    const first = this.#tail;
    if (count === 0) return first;
    const call: Call = {
      from: first,
      to: first + count,
      listener,
      deadlineMs,
      session,
      sessionSequenceDelta: firstSessionSequence - first,
      packed: isPacked(commands) ? commands.bytes : undefined,
      pendingCount: count,
    };
    this.#ring.ensureCapacity(this.#head, this.#tail, count);
    this.#ring.put(call, commands, stateQueued);
    if (session !== controlMarker) this.#readVersions(call);
    this.#tail += count;
    this.#queuedCount += count;
    this.#pendingCount += count;
    this.#pendingBytes += bytes;
    this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, deadlineMs);
    if (largest > alwaysFitsBytes && this.#groupBytesMax === undefined)
      this.#isPausedForGroupLimit = this.#options.awaitsCommandSizeLimit === true;
    return first;
  }

  #readVersions(call: Call): void {
    const { versionOf } = this.#options;
    if (versionOf === undefined) return;
    try {
      this.#ring.readVersions(call, versionOf);
    } catch (error) {
      this.#ring.release(call, call.from, call.to, stateDone);
      throw error;
    }
  }

  #checkRoom(count: number, bytes: number): void {
    const { pendingBytesMax, pendingCommandsMax } = this.#options.limits;
    // An empty queue accepts a single command even above `pendingBytesMax`. Otherwise such a
    // command could never run.
    const isOnlyCommand = count === 1 && this.#pendingCount === 0;
    // The error advises splitting an oversized call, which is impossible with a single command.
    const splittableBytes = count > 1 ? bytes : 0;
    if (this.#pendingBytes + bytes > pendingBytesMax && !isOnlyCommand)
      throw pendingLimitError('pendingBytesMax', pendingBytesMax, splittableBytes);
    // Finished commands still occupy the ring until all older commands have finished too.
    if (this.#tail - this.#head + count > pendingCommandsMax)
      throw pendingLimitError('pendingCommandsMax', pendingCommandsMax, count);
  }

  /**
   * Requests a separate slot for an unsent command. The command is sent in its own sub-batch, whose
   * header carries `placement` to the leader.
   */
  setPlacement(sequence: number, placement: Placement): void {
    requires(() => this.isUnsent(sequence), 'proposals-6: the command has not been sent yet');
    this.#placements.set(sequence, placement);
  }

  /**
   * Sets the maximum command size that every member can handle, and fails the unsent commands that
   * exceed it. Commands of up to `alwaysFitsBytes` never fail here, because every replica can
   * replicate that size, whatever its limits.
   */
  setGroupSizeLimit(bytesMax: number): void {
    if (bytesMax === this.#groupBytesMax) return;
    this.#groupBytesMax = bytesMax;
    this.#isPausedForGroupLimit = false;
    this.#failOversized();
  }

  #failOversized(): void {
    if (this.#groupBytesMax === undefined) return;
    const bytesMax = Math.max(this.#groupBytesMax, alwaysFitsBytes);
    for (let s = this.#head, end = this.#tail; s < end; s += 1) {
      const bytes = this.#ring.byteLengthAt(this.#ring.indexOf(s));
      if (bytes <= bytesMax || !this.isUnsent(s)) continue;
      if (this.#ring.callOf(s).session !== controlMarker)
        this.#fail(s, () => this.#tooLargeForGroupError(bytes));
    }
  }

  #tooLargeForGroupError(bytes: number): RslError {
    const limit = 'the size that every member can handle';
    return commandTooLargeError(bytes, this.#groupBytesMax ?? 0, limit);
  }

  /** Encodes the next queued commands as a sub-batch, and marks them as sent in `ballot`. */
  takeSubBatch(
    ballot: Ballot,
    commandsMax: number,
    bytesMax: number,
    scratch?: ScratchBuffer,
  ): Uint8Array | undefined {
    if (this.#queuedCount === 0 || this.#isPausedForGroupLimit) return undefined;
    this.#seekQueued();
    const from = this.#cursor;
    const header = this.#headerAt(from);
    const isLimitKnown = this.#groupBytesMax !== undefined || !this.#options.awaitsCommandSizeLimit;
    const subBatchBytesMax = isLimitKnown ? bytesMax : Math.min(bytesMax, alwaysFitsBytes);
    this.#cursor = this.#markSent(
      from,
      commandsMax,
      subBatchBytesMax - subBatchHeaderBytesOf(header),
    );
    this.#queuedCount -= this.#cursor - from;
    this.#addSentRange(ballot, from, this.#cursor);
    ensures(() => this.#cursor > from, 'proposals-1: a sub-batch has at least one command');
    return this.#ring.encodeSubBatch(header, from, this.#cursor, scratch);
  }

  /**
   * Marks as sent the queued commands that fit in one sub-batch, starting at `from`. Returns the
   * sequence after the last marked command.
   */
  #markSent(from: number, commandsMax: number, bytesMax: number): number {
    const ring = this.#ring;
    const { states, versions } = ring;
    const placements = this.#placements.size > 0 ? this.#placements : undefined;
    const end = Math.min(this.#tail, from + (placements?.has(from) ? 1 : commandsMax));
    const version = versions[ring.indexOf(from)];
    let call = ring.callOf(from);
    for (let s = from, bytes = 0; s < end; s += 1) {
      const index = ring.indexOf(s);
      if (!isQueued(states[index]) || versions[index] !== version) return s;
      if (s === call.to) {
        if (!canShareSubBatch(call, ring.callOf(s))) return s;
        call = ring.callOf(s);
      }
      bytes += encodedCommandBytesOf(ring.byteLengthAt(index));
      if (s > from && (bytes > bytesMax || placements?.has(s))) return s;
      states[index] = stateSent;
    }
    return end;
  }

  /**
   * Encodes queued commands until `commandsMax` or `bytesMax` is reached. Returns several
   * sub-batches if the commands cannot share one, for example because their sessions differ.
   */
  takeSubBatches(
    ballot: Ballot,
    commandsMax: number,
    bytesMax: number,
    scratch?: ScratchBuffer,
  ): Uint8Array[] {
    const subBatches: Uint8Array[] = [];
    const queuedBefore = this.#queuedCount;
    for (let bytes = 0; bytes < bytesMax || subBatches.length === 0; ) {
      const commandsLeft = commandsMax - (queuedBefore - this.#queuedCount);
      if (
        commandsLeft <= 0 ||
        (subBatches.length > 0 && this.#nextSubBatchBytes > bytesMax - bytes)
      )
        break;
      const subBatch = this.takeSubBatch(ballot, commandsLeft, bytesMax - bytes, scratch);
      if (subBatch === undefined) break;
      subBatches.push(subBatch);
      bytes += subBatch.length;
    }
    return subBatches;
  }

  #seekQueued(): void {
    while (!isQueued(this.#ring.states[this.#ring.indexOf(this.#cursor)])) this.#cursor += 1;
  }

  /** An upper bound on the size of a sub-batch with only the next queued command; 0 if none. */
  get #nextSubBatchBytes(): number {
    if (this.#queuedCount === 0) return 0;
    this.#seekQueued();
    const bytes = this.#ring.byteLengthAt(this.#ring.indexOf(this.#cursor));
    return subBatchHeaderBytesMax + encodedCommandBytesOf(bytes);
  }

  #addSentRange(ballot: Ballot, from: number, to: number): void {
    const last = this.#sentRanges.at(-1);
    if (last === undefined || last.to !== from || !sameBallot(last.ballot, ballot)) {
      this.#sentRanges.push({ ballot, from, to });
    } else {
      this.#sentRanges[this.#sentRanges.length - 1] = { ballot, from: last.from, to };
    }
  }

  #headerAt(firstSequence: number): SubBatchFields {
    const { self: origin, runId } = this.#options;
    const call = this.#ring.callOf(firstSequence);
    const version = this.#ring.versions[this.#ring.indexOf(firstSequence)] as number;
    const placement = this.#placements.get(firstSequence) ?? 'shared';
    const isControl = call.session === controlMarker;
    const session = subBatchSessionOf(call, firstSequence);
    return { origin, runId, firstSequence, version, placement, isControl, session };
  }

  isPending(sequence: number): boolean {
    if (sequence < this.#head || sequence >= this.#tail) return false;
    return this.#ring.states[this.#ring.indexOf(sequence)] !== stateDone;
  }

  /**
   * True if the command was never sent, or was requeued as not executed. A result for such a
   * command would be a protocol error.
   */
  isUnsent(sequence: number): boolean {
    if (sequence >= this.#tail) return true;
    return (
      this.isPending(sequence) && this.#ring.states[this.#ring.indexOf(sequence)] === stateQueued
    );
  }

  /** Passes the command's result, which is `bytes` from `start` to `end`, to its listener. */
  resolve(sequence: number, bytes: Uint8Array, start = 0, end = bytes.length): void {
    if (!this.isPending(sequence)) return;
    const index = this.#ring.indexOf(sequence);
    requires(
      () => this.#ring.states[index] !== stateQueued,
      'proposals-2: only a sent command has a result',
    );
    if (isQueued(this.#ring.states[index])) this.#queuedCount -= 1;
    const call = this.#ring.callOf(sequence);
    this.#finish(call, sequence, sequence + 1);
    deliver(call.listener, sequence - call.from, bytes, start, end);
  }

  /**
   * Like `resolve`, for `count` commands from `first` on. Their results are adjacent in `bytes`,
   * starting at `offsets[firstResult]`. Commands of the same call are all marked as done before any
   * result is delivered. A listener that closes the replica therefore still receives the remaining
   * results.
   */
  resolveRange(
    first: number,
    count: number,
    { bytes, offsets }: PackedCommands,
    firstResult = 0,
  ): void {
    for (let s = first, i = firstResult, end = first + count; s < end; ) {
      const to = this.#endOfSentRun(s, end);
      if (to === s) {
        this.resolve(s, bytes, offsets[i], offsets[i + 1]);
        s += 1;
        i += 1;
        continue;
      }
      const call = this.#ring.callOf(s);
      this.#finish(call, s, to);
      for (; s < to; s += 1, i += 1)
        deliver(
          call.listener,
          s - call.from,
          bytes,
          offsets[i] as number,
          offsets[i + 1] as number,
        );
    }
  }

  /**
   * Returns the exclusive end of the run of sent commands that starts at `from`. The run stays
   * within one call, and ends at `to` at the latest.
   */
  #endOfSentRun(from: number, to: number): number {
    if (!this.isPending(from)) return from;
    const ring = this.#ring;
    const end = Math.min(to, ring.callOf(from).to);
    let s = from;
    while (s < end && ring.states[ring.indexOf(s)] === stateSent) s += 1;
    return s;
  }

  /**
   * Fails a command whose latest attempt was refused. If an earlier attempt may have executed, a
   * `not-executed` error is replaced by an error with an unknown outcome.
   */
  reject(sequence: number, error: RslError): void {
    if (!this.isPending(sequence)) return;
    // RSL_SLOT_SKIPPED means that an operator chose to skip the command's slot.
    // After that error, no other attempt can execute either: the session has recorded the
    // command's number as used.
    const isLatestAttemptOnly =
      error.outcome === 'not-executed' && error.code !== 'RSL_SLOT_SKIPPED';
    const isUnknown = isLatestAttemptOnly && this.#possiblyExecuted.has(sequence);
    this.#fail(sequence, () => (isUnknown ? earlierAttemptError(error) : error));
  }

  /** Requeues one command whose latest attempt did not execute and never will. */
  requeueNotExecuted(sequence: number): void {
    if (this.isPending(sequence)) this.#requeueOne(sequence, stateQueued);
  }

  /**
   * Requeues commands sent in lower ballots, as not executed. Call only after a batch of `ballot`
   * has executed.
   */
  abandonOlderBallots(ballot: Ballot): void {
    this.#requeueSentBefore(ballot, stateQueued);
  }

  /**
   * Requeues commands sent in lower ballots, even if they may have executed. All of these commands
   * must have a session.
   */
  resendFromOlderBallots(ballot: Ballot): void {
    this.#requeueSentBefore(ballot, stateResend);
  }

  /** Requeues one command even if it may have executed. The command must have a session. */
  requeuePossiblyExecuted(sequence: number): void {
    if (this.isPending(sequence)) this.#requeueOne(sequence, stateResend);
  }

  /**
   * Handles the sent commands, which may have executed in a slot that the snapshot covers:
   * - A command with a session is resent.
   * - A command that opens, keeps alive or closes a session is resent. At worst, a duplicate opens
   *   an unused session, which later expires.
   * - Any other command fails with an unknown outcome.
   */
  onSnapshotInstalled(): void {
    this.#sentRanges = [];
    for (let s = this.#head, end = this.#tail; s < end; s += 1) {
      const index = this.#ring.indexOf(s);
      if (this.#ring.states[index] !== stateSent) continue;
      if (this.#ring.callOf(s).session === undefined) this.#fail(s, snapshotInstalledError);
      else this.#requeueOne(s, stateResend);
    }
  }

  #requeueSentBefore(ballot: Ballot, state: number): void {
    if (!this.#sentRanges.some((sent) => compareBallots(sent.ballot, ballot) < 0)) return;
    const stale = this.#sentRanges.filter((sent) => compareBallots(sent.ballot, ballot) < 0);
    this.#sentRanges = this.#sentRanges.filter((sent) => compareBallots(sent.ballot, ballot) >= 0);
    for (const sent of stale) {
      for (let s = Math.max(sent.from, this.#head); s < sent.to; s += 1) this.#requeueOne(s, state);
    }
    this.#failOversized();
  }

  #requeueOne(sequence: number, state: number): void {
    const index = this.#ring.indexOf(sequence);
    if (this.#ring.states[index] !== stateSent) return;
    requires(
      () => state === stateQueued || this.#ring.callOf(sequence).session !== undefined,
      'proposals-5: a command that may have executed is resent only under a session (P9)',
    );
    if (state === stateResend) this.#possiblyExecuted.add(sequence);
    this.#ring.states[index] = this.#possiblyExecuted.has(sequence) ? stateResend : stateQueued;
    this.#queuedCount += 1;
    this.#cursor = Math.min(this.#cursor, sequence);
  }

  /** Fails overdue commands. `errorFor` is told whether the command may execute. */
  expire(nowMs: number, errorFor: (mayExecute: boolean) => RslError = deadlineError): void {
    if (nowMs < this.#nextDeadlineMs) return;
    let next = Infinity;
    const expired: number[] = [];
    for (let s = this.#head; s < this.#tail; s += 1) {
      const index = this.#ring.indexOf(s);
      if (this.#ring.states[index] === stateDone) continue;
      const { deadlineMs } = this.#ring.callOf(s);
      if (deadlineMs <= nowMs) expired.push(s);
      else next = Math.min(next, deadlineMs);
    }
    this.#nextDeadlineMs = next;
    // A listener may synchronously cancel other commands, so check each one again.
    for (const s of expired)
      if (this.isPending(s)) this.#fail(s, (state) => errorFor(state !== stateQueued));
  }

  cancel(sequence: number, reason: unknown): void {
    if (!this.isPending(sequence)) return;
    const message = 'aborted after the command was proposed; it may still execute';
    this.#fail(sequence, (state) =>
      state === stateQueued
        ? abortedError(reason)
        : new RslError('RSL_OUTCOME_UNKNOWN', message, { cause: reason }),
    );
  }

  /** Fails every command that may have executed. Called when the client's session has ended. */
  rejectSent(error: RslError): void {
    for (let s = this.#head, end = this.#tail; s < end; s += 1) {
      const state = this.#ring.states[this.#ring.indexOf(s)];
      if (state === stateSent || state === stateResend) this.#fail(s, () => error);
    }
  }

  /** Fails every command that is known not to have executed. */
  rejectUnsent(error: RslError): void {
    for (let s = this.#head, end = this.#tail; s < end; s += 1)
      if (this.isUnsent(s)) this.#fail(s, () => error);
  }

  /** Fails every pending command because the replica has stopped. */
  onReplicaStopped(cause: RslError | undefined): void {
    const reason = cause === undefined ? 'was closed' : `stopped: ${cause.message}`;
    const options = cause === undefined ? undefined : { cause };
    this.rejectAll((mayExecute) =>
      mayExecute
        ? new RslError(
            'RSL_OUTCOME_UNKNOWN',
            `the replica ${reason}; the command may still execute`,
            options,
          )
        : new RslError('RSL_CLOSED', `the replica ${reason}`, options),
    );
  }

  /** Fails every pending command. `errorFor` is told whether the command may execute. */
  rejectAll(errorFor: (mayExecute: boolean) => RslError): void {
    for (let s = this.#head, end = this.#tail; s < end; s += 1)
      if (this.isPending(s)) this.#fail(s, (state) => errorFor(state !== stateQueued));
  }

  #fail(sequence: number, error: (state: number) => RslError): void {
    const index = this.#ring.indexOf(sequence);
    const state = this.#ring.states[index] as number;
    if (isQueued(state)) this.#queuedCount -= 1;
    const call = this.#ring.callOf(sequence);
    this.#finish(call, sequence, sequence + 1);
    call.listener.error(sequence - call.from, error(state));
  }

  /** Marks the commands [from, to) as done. They must be pending and belong to `call`. */
  #finish(call: Call, from: number, to: number): void {
    this.#pendingBytes -= this.#ring.release(call, from, to, stateDone);
    this.#pendingCount -= to - from;
    for (let s = from; s < to && this.#possiblyExecuted.size + this.#placements.size > 0; s += 1) {
      this.#possiblyExecuted.delete(s);
      this.#placements.delete(s);
    }
    if (this.#head === from) this.#head = to;
    while (
      this.#head < this.#tail &&
      this.#ring.states[this.#ring.indexOf(this.#head)] === stateDone
    )
      this.#head += 1;
    this.#cursor = Math.max(this.#cursor, this.#head);
    while (this.#sentRanges.length > 0 && (this.#sentRanges[0] as SentRange).to <= this.#head)
      this.#sentRanges.shift();
    ensures(
      () => this.#pendingCount >= 0 && this.#pendingBytes >= 0,
      'proposals-3: each command finishes once',
    );
    ensures(
      () => this.#pendingBytes === 0,
      'proposals-4: no bytes are pending when no commands are',
      () => this.#pendingCount === 0,
    );
  }
}

/** True if both calls have the same session (or none), with no gap in the session's numbering. */
function canShareSubBatch({ session, sessionSequenceDelta }: Call, next: Call): boolean {
  if (session !== next.session) return false;
  if (session === undefined || session === controlMarker) return true;
  return sessionSequenceDelta === next.sessionSequenceDelta;
}

function subBatchSessionOf(call: Call, sequence: number): SubBatchSession | undefined {
  if (call.session === undefined || call.session === controlMarker) return undefined;
  const { slot, offset, acknowledged } = call.session;
  return { slot, offset, firstSequence: sequence + call.sessionSequenceDelta, acknowledged };
}

function deliver(
  listener: ResultListener,
  index: number,
  bytes: Uint8Array,
  start: number,
  end: number,
): void {
  if (listener.resultRange === undefined) listener.result(index, copyBytes(bytes, start, end));
  else listener.resultRange(index, bytes, start, end);
}

const retryAdvice = 'check whether it took effect before sending it again';

/** The error for an overdue command. `explanation` holds sentences to add to the message. */
export function deadlineError(mayExecute: boolean, explanation?: string): RslError {
  const suffix = explanation === undefined ? '' : `. ${explanation}`;
  if (!mayExecute)
    return new RslError(
      'RSL_NOT_LEADER',
      `no leader accepted the command in time; try again${suffix}`,
    );
  const message = `the proposed command timed out but may still execute; ${retryAdvice}`;
  return new RslError('RSL_OUTCOME_UNKNOWN', message + suffix);
}

const earlierAttemptError = (cause: RslError): RslError =>
  new RslError(
    'RSL_OUTCOME_UNKNOWN',
    `the resent command was rejected, but an earlier attempt may have executed: ${cause.message}`,
    { cause },
  );

const snapshotInstalledError = (): RslError =>
  new RslError(
    'RSL_OUTCOME_UNKNOWN',
    `the replica caught up from a snapshot, which may include the command; ${retryAdvice}`,
  );

/**
 * Returns the error for a full queue. `callSize` is the size of the refused call, in the same unit
 * as `max`. If the call alone exceeds `max`, a retry cannot help, so the message advises a smaller
 * call.
 */
function pendingLimitError(limit: string, max: number, callSize: number): OverloadedError {
  const message =
    callSize > max
      ? `the commands of one call exceed ${limit} (${callSize} > ${max}); submit fewer at a time`
      : `too many pending commands (${limit} = ${max}); retry with backoff`;
  return new OverloadedError(limit, message);
}
