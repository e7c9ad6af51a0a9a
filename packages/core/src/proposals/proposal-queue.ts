import { ensures, requires } from '@rsl/contracts';
import type { CommandList, ResultListener } from '../api.ts';
import { copyBytes } from '../codec/bytes.ts';
import type { ScratchBuffer } from '../codec/scratch-buffer.ts';
import {
  segmentHeaderBytesOf,
  segmentBytesOf,
  segmentHeaderBytesMax,
  type SegmentOrigin,
} from '../codec/segment.ts';
import {
  AbortedError,
  ClosedError,
  CommandTooLargeError,
  OutcomeUnknownError,
  type RslError,
} from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import { type Ballot, compareBallots, sameBallot } from '../paxos/ballot.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import { commandCountOf, commandSizesOf } from './command-list.ts';
import { deadlineError, pendingLimitError, snapshotInstalledError } from './proposal-errors.ts';
import { controlMarker, ProposalRing, type SessionRef } from './proposal-ring.ts';
import { stateRetry, stateDone, isQueued, stateQueued, stateSent } from './proposal-states.ts';

/** Commands given to the leader of `ballot`: sequences from `from` up to, not with, `to`. */
interface Run {
  readonly ballot: Ballot;
  readonly from: number;
  readonly to: number;
}

export interface ProposalQueueOptions {
  readonly self: ReplicaId;
  /** Random: tells this start's sequences from those of an earlier one. */
  readonly epoch: number;
  readonly limits: Pick<Limits, 'commandBytesMax' | 'pendingBytesMax' | 'pendingCommandsMax'>;
}

/**
 * The commands of this replica's callers, from the call to the result, in rings indexed by
 * sequence: no object, promise or closure for each. A command is `queued`, then `sent` to the
 * leader of some ballot. Whoever has executed a batch of a higher ballot, and has not seen the
 * command executed, knows that it never will be (see `Execution`): only then is it queued again,
 * so that nothing is ever executed twice.
 */
export class ProposalQueue {
  readonly #options: ProposalQueueOptions;
  readonly #ring = new ProposalRing();
  /** The lowest sequence that is not done; everything below is. */
  #head = 1;
  /** The next sequence to give. */
  #tail = 1;
  /** Nothing below is queued. */
  #cursor = 1;
  #queuedCount = 0;
  #pendingCount = 0;
  #pendingBytes = 0;
  #nextDeadlineMs = Infinity;
  #runs: Run[] = [];

  constructor(options: ProposalQueueOptions) {
    this.#options = options;
  }

  get epoch(): number {
    return this.#options.epoch;
  }

  /** Commands that wait to be sent to a leader. */
  get queuedCount(): number {
    return this.#queuedCount;
  }

  /** Every command up to here has its result, or its error. */
  get doneThrough(): number {
    return this.#head - 1;
  }

  /** The sequence that the next command gets. */
  get nextSequence(): number {
    return this.#tail;
  }

  get pendingCount(): number {
    return this.#pendingCount;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /**
   * Takes all or none: RSL_OVERLOADED, RSL_COMMAND_TOO_LARGE. Gives the first sequence. Under a
   * session the commands are its sequences from `firstNumber` on.
   */
  add(
    commands: CommandList,
    sink: ResultListener,
    deadlineMs: number,
    under?: SessionRef | typeof controlMarker,
    firstNumber = 0,
  ): number {
    const { commandBytesMax, pendingBytesMax, pendingCommandsMax } = this.#options.limits;
    const count = commandCountOf(commands);
    const [bytes, largest] = commandSizesOf(commands);
    if (largest > commandBytesMax && under !== controlMarker)
      throw new CommandTooLargeError(largest, commandBytesMax);
    if (this.#pendingBytes + bytes > pendingBytesMax)
      throw pendingLimitError('pendingBytesMax', pendingBytesMax);
    // Sequences, not only what is pending: the ring spans from the oldest to the newest.
    if (this.#tail - this.#head + count > pendingCommandsMax) {
      throw pendingLimitError('pendingCommandsMax', pendingCommandsMax);
    }
    const first = this.#tail;
    this.#ring.grow(this.#head, this.#tail, count);
    for (let i = 0; i < count; i += 1) {
      const at = this.#ring.indexOf(first + i);
      this.#ring.put(at, commands, i);
      this.#ring.sinks[at] = sink;
      this.#ring.callIndexes[at] = i;
      this.#ring.deadlines[at] = deadlineMs;
      this.#ring.states[at] = stateQueued;
      this.#ring.sessions[at] = under;
      this.#ring.sessionSequences[at] = firstNumber + i;
    }
    this.#tail += count;
    this.#queuedCount += count;
    this.#pendingCount += count;
    this.#pendingBytes += bytes;
    this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, deadlineMs);
    return first;
  }

  /** The next queued commands as a segment; they are sent, in `ballot`, from now on. */
  takeSegment(
    ballot: Ballot,
    commandsMax: number,
    bytesMax: number,
    scratch?: ScratchBuffer,
  ): Uint8Array | undefined {
    if (this.#queuedCount === 0) return undefined;
    this.#toNextQueued();
    const from = this.#cursor;
    const header = this.#headerAt(from);
    let bytes = segmentHeaderBytesOf(header);
    while (this.#cursor < this.#tail && this.#cursor - from < commandsMax) {
      const at = this.#ring.indexOf(this.#cursor);
      if (!isQueued(this.#ring.states[at]) || !this.#follows(this.#cursor, from)) break;
      bytes += segmentBytesOf(this.#ring.bytesAt(at));
      if (this.#cursor > from && bytes > bytesMax) break;
      this.#ring.states[at] = stateSent;
      this.#cursor += 1;
    }
    this.#queuedCount -= this.#cursor - from;
    this.#addRun(ballot, from, this.#cursor);
    ensures(
      () => this.#cursor > from,
      'proposals-1 a segment is consecutive sequences, at least one',
    );
    return this.#ring.encodeSegment(header, from, this.#cursor, scratch);
  }

  /** The next queued commands as segments: one for each session among them, within both bounds. */
  takeSegments(
    ballot: Ballot,
    commandsMax: number,
    bytesMax: number,
    scratch?: ScratchBuffer,
  ): Uint8Array[] {
    const segments: Uint8Array[] = [];
    const before = this.#queuedCount;
    for (let bytes = 0; bytes < bytesMax || segments.length === 0; ) {
      const left = commandsMax - (before - this.#queuedCount);
      if (left <= 0 || (segments.length > 0 && this.#nextBytes > bytesMax - bytes)) break;
      const segment = this.takeSegment(ballot, left, bytesMax - bytes, scratch);
      if (segment === undefined) break;
      segments.push(segment);
      bytes += segment.length;
    }
    return segments;
  }

  #toNextQueued(): void {
    while (!isQueued(this.#ring.states[this.#ring.indexOf(this.#cursor)])) this.#cursor += 1;
  }

  /** What the next queued command takes as a segment of its own; 0 if there is none. */
  get #nextBytes(): number {
    if (this.#queuedCount === 0) return 0;
    this.#toNextQueued();
    const bytes = this.#ring.bytesAt(this.#ring.indexOf(this.#cursor));
    return segmentHeaderBytesMax + segmentBytesOf(bytes);
  }

  #addRun(ballot: Ballot, from: number, to: number): void {
    const last = this.#runs.at(-1);
    if (last === undefined || last.to !== from || !sameBallot(last.ballot, ballot)) {
      this.#runs.push({ ballot, from, to });
    } else {
      this.#runs[this.#runs.length - 1] = { ballot, from: last.from, to };
    }
  }

  #headerAt(sequence: number): SegmentOrigin {
    const { self: origin, epoch } = this.#options;
    const at = this.#ring.indexOf(sequence);
    const under = this.#ring.sessions[at];
    const plain = { origin, epoch, firstSequence: sequence };
    if (under === undefined) return plain;
    if (under === controlMarker) return { ...plain, isControl: true };
    const { slot, offset, acknowledged } = under;
    const firstSequence = this.#ring.sessionSequences[at] as number;
    return { ...plain, session: { slot, offset, firstSequence, acknowledged } };
  }

  /** Of the same session, with consecutive numbers; or both of none. */
  #follows(sequence: number, from: number): boolean {
    const at = this.#ring.indexOf(sequence);
    const first = this.#ring.indexOf(from);
    const under = this.#ring.sessions[at];
    if (under !== this.#ring.sessions[first]) return false;
    if (under === undefined || under === controlMarker) return true;
    return (
      (this.#ring.sessionSequences[at] as number) -
        (this.#ring.sessionSequences[first] as number) ===
      sequence - from
    );
  }

  /** True if somebody waits for the result of this sequence. */
  isPending(sequence: number): boolean {
    if (sequence < this.#head || sequence >= this.#tail) return false;
    return this.#ring.states[this.#ring.indexOf(sequence)] !== stateDone;
  }

  /** Nobody has been given it: whoever answers it is wrong. */
  isUnsent(sequence: number): boolean {
    if (sequence >= this.#tail) return true;
    return (
      this.isPending(sequence) && this.#ring.states[this.#ring.indexOf(sequence)] === stateQueued
    );
  }

  /** The command was executed: its caller gets the result, which lies from `start` up to `end`. */
  resolve(sequence: number, bytes: Uint8Array, start = 0, end = bytes.length): void {
    if (!this.isPending(sequence)) return;
    const at = this.#ring.indexOf(sequence);
    requires(
      () => this.#ring.states[at] !== stateQueued,
      'proposals-2 only what was sent is executed',
    );
    if (isQueued(this.#ring.states[at])) this.#queuedCount -= 1;
    const sink = this.#ring.sinks[at];
    const place = this.#ring.callIndexes[at] as number;
    this.#finish(sequence);
    if (sink?.resultRange !== undefined) sink.resultRange(place, bytes, start, end);
    else sink?.result(place, copyBytes(bytes, start, end));
  }

  /** Everybody has seen the command, and nobody executes it: its caller hears why. */
  reject(sequence: number, error: RslError): void {
    if (this.isPending(sequence)) this.#fail(sequence, () => error);
  }

  /**
   * This replica has executed a batch that was sealed in `ballot`: what was sent in lower ballots
   * and not executed never will be, and may be sent again.
   */
  requeueBelow(ballot: Ballot): void {
    this.#requeue(ballot, stateQueued);
  }

  /**
   * What was sent in lower ballots may be sent again, although it may have been executed: all of it
   * is under a session.
   */
  resendBelow(ballot: Ballot): void {
    this.#requeue(ballot, stateRetry);
  }

  /** The same for one command. */
  resend(sequence: number): void {
    if (this.isPending(sequence)) this.#putBack(sequence, stateRetry);
  }

  /**
   * Slots were passed over here: nobody on this replica sees what they executed. What was sent may
   * have been among it, so it is asked again under its session, or its outcome is unknown. Words
   * about sessions may be said twice: a session more than was asked for ends by itself.
   */
  onSnapshotInstalled(): void {
    this.#runs = [];
    for (let s = this.#head, end = this.#tail; s < end; s += 1) {
      const at = this.#ring.indexOf(s);
      if (this.#ring.states[at] !== stateSent) continue;
      if (this.#ring.sessions[at] === undefined) this.#fail(s, snapshotInstalledError);
      else this.#putBack(s, stateRetry);
    }
  }

  #requeue(ballot: Ballot, state: number): void {
    if (!this.#runs.some((run) => compareBallots(run.ballot, ballot) < 0)) return;
    const stale = this.#runs.filter((run) => compareBallots(run.ballot, ballot) < 0);
    this.#runs = this.#runs.filter((run) => compareBallots(run.ballot, ballot) >= 0);
    for (const run of stale) {
      for (let s = Math.max(run.from, this.#head); s < run.to; s += 1) this.#putBack(s, state);
    }
  }

  #putBack(sequence: number, state: number): void {
    const at = this.#ring.indexOf(sequence);
    if (this.#ring.states[at] !== stateSent) return;
    requires(
      () => state === stateQueued || this.#ring.sessions[at] !== undefined,
      'proposals-5 what may have been executed is sent again under a session only (P9)',
    );
    this.#ring.states[at] = state;
    this.#queuedCount += 1;
    this.#cursor = Math.min(this.#cursor, sequence);
  }

  /** Ends what has waited too long; `cause`: why nobody could be given it, if it is that. */
  expire(nowMs: number, cause?: Error): void {
    if (nowMs < this.#nextDeadlineMs) return;
    let next = Infinity;
    const over: number[] = [];
    for (let s = this.#head; s < this.#tail; s += 1) {
      const at = this.#ring.indexOf(s);
      if (this.#ring.states[at] === stateDone) continue;
      const deadlineMs = this.#ring.deadlines[at] as number;
      if (deadlineMs <= nowMs) over.push(s);
      else next = Math.min(next, deadlineMs);
    }
    this.#nextDeadlineMs = next;
    // Whoever hears of one may cancel others at once.
    for (const s of over)
      if (this.isPending(s)) this.#fail(s, (state) => deadlineError(state !== stateQueued, cause));
  }

  /** The caller does not want to wait any more. */
  cancel(sequence: number, reason: unknown): void {
    if (!this.isPending(sequence)) return;
    this.#fail(sequence, (state) =>
      state === stateQueued
        ? new AbortedError(reason)
        : new OutcomeUnknownError('aborted after it was proposed; it may still execute', {
            cause: reason,
          }),
    );
  }

  /** Its session has ended: what became of all that was sent is not known, and not asked again. */
  rejectSent(error: RslError): void {
    for (let s = this.#head, end = this.#tail; s < end; s += 1) {
      const state = this.#ring.states[this.#ring.indexOf(s)];
      if (state === stateSent || state === stateRetry) this.#fail(s, () => error);
    }
  }

  /** The replica ends. */
  closeAll(cause: RslError | undefined): void {
    const why = cause === undefined ? 'was closed' : `stopped: ${cause.message}`;
    const options = cause === undefined ? undefined : { cause };
    for (let s = this.#head, end = this.#tail; s < end; s += 1) {
      if (!this.isPending(s)) continue;
      this.#fail(s, (state) =>
        state === stateQueued
          ? new ClosedError(`the replica ${why}`, options)
          : new OutcomeUnknownError(`the replica ${why}; the command may still execute`, options),
      );
    }
  }

  #fail(sequence: number, error: (state: number) => RslError): void {
    const at = this.#ring.indexOf(sequence);
    const state = this.#ring.states[at] as number;
    if (isQueued(state)) this.#queuedCount -= 1;
    const sink = this.#ring.sinks[at];
    const place = this.#ring.callIndexes[at] as number;
    this.#finish(sequence);
    sink?.error(place, error(state));
  }

  #finish(sequence: number): void {
    const at = this.#ring.indexOf(sequence);
    this.#pendingBytes -= this.#ring.bytesAt(at);
    this.#pendingCount -= 1;
    this.#ring.commands[at] = undefined;
    this.#ring.sinks[at] = undefined;
    this.#ring.sessions[at] = undefined;
    this.#ring.states[at] = stateDone;
    while (
      this.#head < this.#tail &&
      this.#ring.states[this.#ring.indexOf(this.#head)] === stateDone
    )
      this.#head += 1;
    this.#cursor = Math.max(this.#cursor, this.#head);
    while (this.#runs.length > 0 && (this.#runs[0] as Run).to <= this.#head) this.#runs.shift();
    ensures(
      () => this.#pendingCount >= 0 && this.#pendingBytes >= 0,
      'proposals-3 each command ends once',
    );
    ensures(
      () => this.#pendingBytes === 0,
      'proposals-4 bytes are given back with their commands',
      () => this.#pendingCount === 0,
    );
  }
}
