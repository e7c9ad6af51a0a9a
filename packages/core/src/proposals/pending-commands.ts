/**
 * Holds each command until its result arrives, with no object, promise or closure per command. A
 * command gets a sequence number ("sequence"), is queued, and is then sent, possibly several times.
 * Commands added together form a *call*. Both replicas and remote clients use this class.
 *
 * IDs such as (P9) refer to rules in docs/internals/protocol.md.
 */
import { copyBytes } from '@rsl/bytes';
import { ensures, requires } from '@rsl/contracts';
import type { CommandList, PackedCommands, ResultListener } from '../api/api.ts';
import type { Multicall } from '../api/multicall-target.ts';
import { abortedError, OverloadedError, RslError } from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import { commandCountOf, isPacked } from './command-list.ts';
import type { WaitingCalls } from './late-calls.ts';
import { type Call, controlMarker, ProposalRing, type ProposalTag } from './proposal-ring.ts';
import { type Source, Turns } from './turns.ts';

const stateDone = 0;
/** Waiting to be sent, and known not to have executed. */
const stateQueued = 1;
/** Sent, so it may execute. */
const stateSent = 2;
/** Waiting to be resent. It may have executed, but its client session filters out duplicates. */
const stateResend = 3;
/** Executed, and never sent again. Its result waits in `HeldResults`. */
const stateHeld = 4;

const isQueued = (state?: number): boolean => state === stateQueued || state === stateResend;

/**
 * One source can fill the queue, so there is this much room beyond the limits for urgent commands,
 * and for each source that holds at most `smallShare` of the limits.
 */
const reserveShare = 1 / 4;
const smallShare = 1 / 64;
/**
 * A finished command occupies the ring until all older ones have finished too. The ring holds this
 * many times `pendingCommandsMax`, because other sources overtake a long burst.
 */
const ringFactor = 4;

export interface PendingCommandsOptions {
  readonly limits: Pick<Limits, 'pendingBytesMax' | 'pendingCommandsMax'>;
  /** Returns the application version that a command requires. If it throws, `add` adds nothing. */
  readonly versionOf?: ((bytes: Uint8Array, start: number, end: number) => number) | undefined;
  /**
   * Replaces `versionOf`; see `releaseStampOf`. Control commands get a stamp too, or the end of a
   * session could overtake that session's commands at a switch of releases.
   */
  readonly stampOf?: (() => number) | undefined;
}

export class PendingCommands {
  readonly ring = new ProposalRing();
  readonly turns = new Turns();
  readonly #options: PendingCommandsOptions;
  /** The lowest sequence that is not done. */
  #head = 1;
  /** The next sequence to assign. */
  #tail = 1;
  #queuedCount = 0;
  #count = 0;
  #bytes = 0;
  /** The sum of `extraWeight` over the pending calls. */
  #extraWeight = 0;
  #sentWeight = 0;
  #nextDeadlineMs = Infinity;
  /**
   * The pending commands that were resent although an earlier attempt may have executed, or may
   * still execute.
   */
  readonly #possiblyExecuted = new Set<number>();

  constructor(options: PendingCommandsOptions) {
    this.#options = options;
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

  /** The first queued command of this process's callers, or else the next sequence to assign. */
  get firstQueued(): number {
    const { own } = this.turns;
    return own.queuedCount === 0 ? this.#tail : own.firstQueued;
  }

  /** The weight of the commands that are sent and pending; see `countWithinWeight`. */
  get sentWeight(): number {
    return this.#sentWeight;
  }

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Returns how many commands from `from` on weigh at most `weightMax` together. A multicall
   * weighs as much as the calls that it holds, and any other command weighs 1.
   */
  countWithinWeight(from: number, weightMax: number): number {
    if (this.#extraWeight === 0) return weightMax;
    let s = from;
    for (let weight = 0; s < this.#tail; s += 1) {
      weight += this.isPending(s) ? 1 + this.ring.callOf(s).extraWeight : 1;
      if (weight > weightMax) break;
    }
    return s - from;
  }

  /** How many more commands, or calls in multicalls, `pendingCommandsMax` allows. */
  get freeWeight(): number {
    const { pendingCommandsMax } = this.#options.limits;
    const freeInRing = ringFactor * pendingCommandsMax - (this.#tail - this.#head);
    const weight = this.#count + this.#extraWeight - this.#urgentWeightInReserve;
    return Math.min(freeInRing, pendingCommandsMax - weight);
  }

  /** This weight takes no room from callers that keep the queue just full. */
  get #urgentWeightInReserve(): number {
    const { weight } = this.turns.urgent;
    const reserve = reserveShare * this.#options.limits.pendingCommandsMax;
    return weight === 0 ? 0 : Math.min(weight, Math.floor(reserve));
  }

  /**
   * Adds all commands, whose total size is `bytes`, and returns the first sequence. If they do not
   * fit, adds none and throws RSL_OVERLOADED.
   */
  add(
    commands: CommandList,
    bytes: number,
    listener: ResultListener,
    deadlineMs: number,
    tag: ProposalTag | undefined,
  ): number {
    const count = commandCountOf(commands);
    const weight = tag?.weight ?? count;
    const source = this.#sourceOf(tag);
    this.#checkRoom(source, count, weight, bytes);
    const first = this.#tail;
    if (count === 0) return first;
    const call: Call = {
      from: first,
      to: first + count,
      listener,
      deadlineMs,
      wait: undefined,
      session: tag?.session,
      sessionSequenceDelta: (tag?.firstSessionSequence ?? first) - first,
      placement: tag?.placement ?? 'shared',
      recheck: tag?.recheck,
      source,
      extraWeight: weight - count,
      multicall: tag?.multicall,
      packed: isPacked(commands) ? commands.bytes : undefined,
      pendingCount: count,
    };
    this.ring.ensureCapacity(this.#head, this.#tail, count);
    this.ring.put(call, commands, stateQueued);
    this.#readVersions(call);
    if (source.weight === 0) this.turns.keep(source);
    else this.ring.link(source.last, first);
    const waitingCount = source.client === undefined ? source.queuedCount : this.#queuedCount;
    if (waitingCount === 0) source.lateCalls.endOverload();
    source.last = first + count - 1;
    source.weight += weight;
    source.bytes += bytes;
    this.#onQueued(source, first, count);
    this.#tail += count;
    this.#count += count;
    this.#bytes += bytes;
    this.#extraWeight += call.extraWeight;
    this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, nextDeadlineMsOf(call));
    return first;
  }

  #sourceOf(tag: ProposalTag | undefined): Source {
    const { turns } = this;
    if (tag?.isUrgent === true) return turns.urgent;
    return tag?.client === undefined ? turns.own : turns.sourceOf(tag.client);
  }

  #onQueued(source: Source, first: number, count: number): void {
    if (source.queuedCount === 0) this.turns.join(source);
    if (source.queuedCount === 0 || first < source.firstQueued) source.firstQueued = first;
    source.queuedCount += count;
    this.#queuedCount += count;
  }

  /** Call after changing the state of the commands [from, to). */
  #onDequeued(source: Source, from: number, to: number): void {
    source.queuedCount -= to - from;
    this.#queuedCount -= to - from;
    if (source.queuedCount === 0) return this.turns.leave(source);
    if (source.firstQueued === from) source.firstQueued = this.#nextQueuedOfSource(to - 1);
  }

  /** The source of command `sequence` must have a later command that is queued. */
  #nextQueuedOfSource(sequence: number): number {
    let s = this.ring.nextOfSource(sequence);
    while (!this.isQueued(s)) s = this.ring.nextOfSource(s);
    return s;
  }

  /** Returns the calls of `source` that have queued commands, in order. */
  listQueuedCalls({ firstQueued, last, queuedCount }: Source): Call[] {
    const calls: Call[] = [];
    for (let s = firstQueued; queuedCount > 0; s = this.ring.nextOfSource(s)) {
      if (this.isQueued(s)) {
        const call = this.ring.callOf(s);
        calls.push(call);
        s = call.to - 1;
      }
      if (s === last) break;
    }
    return calls;
  }

  #readVersions(call: Call): void {
    const { stampOf, versionOf } = this.#options;
    const read = stampOf ?? (call.session === controlMarker ? undefined : versionOf);
    if (read === undefined) return;
    try {
      this.ring.readVersions(call, read);
    } catch (error) {
      this.ring.release(call, call.from, call.to, stateDone);
      throw error;
    }
  }

  #checkRoom(source: Source, count: number, weight: number, bytes: number): void {
    const { pendingBytesMax, pendingCommandsMax } = this.#options.limits;
    // An empty queue accepts a single command even above the limits. Otherwise such a command
    // could never run.
    if (count === 1 && this.#count === 0) return;
    const excessBytes = this.#bytes + bytes - pendingBytesMax;
    const excessWeight = weight - this.freeWeight;
    if (excessBytes <= 0 && excessWeight <= 0) return;
    const isSmall =
      source.weight + weight <= smallShare * pendingCommandsMax &&
      source.bytes + bytes <= smallShare * pendingBytesMax;
    const share = isSmall || source === this.turns.urgent ? reserveShare : 0;
    // The error advises splitting an oversized call, which is impossible with a single command.
    if (excessBytes > share * pendingBytesMax)
      throw pendingLimitError('pendingBytesMax', pendingBytesMax, count > 1 ? bytes : 0);
    if (excessWeight > Math.max(0, share * pendingCommandsMax - this.#urgentWeightInReserve))
      throw pendingLimitError('pendingCommandsMax', pendingCommandsMax, count);
  }

  isPending(sequence: number): boolean {
    return this.#stateOf(sequence) !== stateDone;
  }

  /** True if the command is waiting to be sent or resent. */
  isQueued(sequence: number): boolean {
    return isQueued(this.#stateOf(sequence));
  }

  /**
   * True if the command was never sent, or was requeued as not executed. A result for such a
   * command would be a protocol error.
   */
  isUnsent(sequence: number): boolean {
    return sequence >= this.#tail || this.#stateOf(sequence) === stateQueued;
  }

  #stateOf(sequence: number): number {
    if (sequence < this.#head || sequence >= this.#tail) return stateDone;
    return this.ring.states[this.ring.indexOf(sequence)] as number;
  }

  /** True if an attempt before the latest one may have executed the command. */
  hasUnknownAttempt(sequence: number): boolean {
    return this.#possiblyExecuted.has(sequence);
  }

  /** Marks the queued commands [from, to), which have one source, as sent. */
  markSent(from: number, to: number): void {
    const { ring } = this;
    for (let s = from; s < to; s += 1) ring.states[ring.indexOf(s)] = stateSent;
    let weight = to - from;
    if (this.#extraWeight > 0)
      for (let s = from; s < to; s += 1) weight += ring.callOf(s).extraWeight;
    this.#sentWeight += weight;
    const { source } = ring.callOf(from);
    source.lateCalls.sentCount += weight;
    this.#onDequeued(source, from, to);
  }

  /** Marks the pending ones of `count` executed commands as held, or else as sent again. */
  setHeld(first: number, count: number, isHeld: boolean): void {
    for (let s = first; s < first + count; s += 1) {
      if (this.isQueued(s)) this.markSent(s, s + 1);
      if (this.isPending(s))
        this.ring.states[this.ring.indexOf(s)] = isHeld ? stateHeld : stateSent;
    }
  }

  /** Replaces the bytes of a queued command. */
  replace(sequence: number, command: Uint8Array): void {
    const addedBytes = command.length - this.ring.byteLengthAt(this.ring.indexOf(sequence));
    this.#bytes += addedBytes;
    this.ring.callOf(sequence).source.bytes += addedBytes;
    this.ring.replace(sequence, command);
  }

  /** Returns the sequences of the pending commands that are not held, in order. */
  listSequences(): number[] {
    const all = Array.from({ length: this.#tail - this.#head }, (_, i) => this.#head + i);
    return all.filter((s) => this.isPending(s) && this.#stateOf(s) !== stateHeld);
  }

  /** Passes the command's result, which is `bytes` from `start` to `end`, to its listener. */
  resolve(sequence: number, bytes: Uint8Array, start = 0, end = bytes.length): void {
    if (!this.isPending(sequence)) return;
    requires(() => !this.isUnsent(sequence), 'proposals-2: only a sent command has a result');
    const call = this.ring.callOf(sequence);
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
    for (let s = first, i = firstResult, end = first + count; s < end;) {
      const to = this.#endOfSentRun(s, end);
      if (to === s) {
        this.resolve(s, bytes, offsets[i], offsets[i + 1]);
        s += 1;
        i += 1;
        continue;
      }
      const call = this.ring.callOf(s);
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
    const ring = this.ring;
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
    this.#fail(sequence, isUnknown ? earlierAttemptError(error) : error);
  }

  /**
   * Queues a command again, if it is currently sent. Unless the latest attempt is known never to
   * execute, the command must have a session.
   */
  requeue(sequence: number, latestAttempt: 'not-executed' | 'unknown'): void {
    if (this.#stateOf(sequence) !== stateSent) return;
    requires(
      () => latestAttempt === 'not-executed' || this.ring.callOf(sequence).session !== undefined,
      'proposals-5: a command that may have executed is resent only under a session (P9)',
    );
    if (latestAttempt === 'unknown') this.#possiblyExecuted.add(sequence);
    const state = this.#possiblyExecuted.has(sequence) ? stateResend : stateQueued;
    this.ring.states[this.ring.indexOf(sequence)] = state;
    const call = this.ring.callOf(sequence);
    call.wait = undefined;
    this.#sentWeight -= 1 + call.extraWeight;
    this.#onQueued(call.source, sequence, 1);
  }

  /** Requeues the sent commands that have a session or are the library's own. */
  resendSessionCommands(): void {
    for (let s = this.#head; s < this.#tail; s += 1)
      if (this.isPending(s) && this.ring.callOf(s).session !== undefined)
        this.requeue(s, 'unknown');
  }

  /** Fails overdue commands. `errorFor` is told whether the command may execute. */
  expire(nowMs: number, errorFor: (mayExecute: boolean) => RslError): void {
    if (nowMs < this.#nextDeadlineMs) return;
    this.#nextDeadlineMs = Infinity;
    for (let s = this.#head, end = this.#tail; s < end; s += 1) {
      if (!this.isPending(s)) continue;
      const call = this.ring.callOf(s);
      if (call.deadlineMs <= nowMs) this.#fail(s, errorFor(!this.isUnsent(s)));
      else {
        const overdue = call.multicall?.takeOverdue(nowMs);
        if (overdue?.length) this.#giveUp(s, overdue, errorFor(!this.isUnsent(s)));
        this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, nextDeadlineMsOf(call));
      }
    }
  }

  /**
   * Returns the calls of `source` that can be refused as late. The library's own commands cost next
   * to nothing, and are never refused.
   */
  unsentCallsOf(source: Source, onRefused?: (call: Call) => void): WaitingCalls<Call> {
    const countUnsent = ({ from, to }: Call): number => {
      let count = 0;
      for (let s = from; s < to; s += 1) if (this.#stateOf(s) === stateQueued) count += 1;
      return count;
    };
    return {
      count: source.queuedCount,
      list: () => this.listQueuedCalls(source).filter(({ session }) => session !== controlMarker),
      weightOf: (call) => countUnsent(call) * (1 + call.extraWeight),
      fail: (call, error) => {
        onRefused?.(call);
        for (let s = call.from; s < call.to; s += 1)
          if (this.#stateOf(s) === stateQueued) this.#fail(s, error);
      },
    };
  }

  /** Fails a command whose signal has aborted, or only the given `call` of a multicall. */
  cancel(sequence: number, reason: unknown, call?: number): void {
    if (!this.isPending(sequence)) return;
    const message = 'aborted after the command was proposed; it may still execute';
    const error = this.isUnsent(sequence)
      ? abortedError(reason)
      : new RslError('RSL_OUTCOME_UNKNOWN', message, { cause: reason });
    if (call === undefined) this.#fail(sequence, error);
    else this.#giveUp(sequence, [call], error);
  }

  /** Fails some calls of a multicall. The multicall ends with its last call. */
  #giveUp(sequence: number, indexes: readonly number[], error: RslError): void {
    const call = this.ring.callOf(sequence);
    const multicall = call.multicall as Multicall;
    for (const i of indexes) multicall.giveUp(i, error);
    if (multicall.pendingCount === 0) return this.#fail(sequence, error);
    if (!this.isUnsent(sequence)) return;
    call.extraWeight -= indexes.length;
    call.source.weight -= indexes.length;
    this.#extraWeight -= indexes.length;
    // Free the bytes only once half of the calls are given up, so that the total cost is linear.
    if (multicall.givenUpCount >= multicall.pendingCount) this.removeGivenUpCalls(sequence);
  }

  /**
   * Removes the calls that were given up from an unsent multicall. Call it before the multicall is
   * sent. A multicall that may have executed must stay as it is: its result may come from any
   * attempt, and lists the calls by position. The calls that it gives up have unknown outcomes.
   */
  removeGivenUpCalls(sequence: number): void {
    const multicall = this.ring.callOf(sequence).multicall as Multicall;
    if (multicall.givenUpCount > 0 && this.isUnsent(sequence))
      this.replace(sequence, multicall.removeGivenUp(this.ring.commandAt(sequence)));
  }

  /** Fails each pending command for which `errorFor` returns an error. */
  rejectEach(errorFor: (mayExecute: boolean, sequence: number) => RslError | undefined): void {
    for (let s = this.#head, end = this.#tail; s < end; s += 1) {
      const error = this.isPending(s) ? errorFor(!this.isUnsent(s), s) : undefined;
      if (error !== undefined) this.#fail(s, error);
    }
  }

  #fail(sequence: number, error: RslError): void {
    const call = this.ring.callOf(sequence);
    this.#finish(call, sequence, sequence + 1);
    call.listener.error(sequence - call.from, error);
  }

  /** Marks the commands [from, to) as done. They must be all queued or all sent, in `call`. */
  #finish(call: Call, from: number, to: number): void {
    const { source } = call;
    const wasQueued = this.isQueued(from);
    const bytes = this.ring.release(call, from, to, stateDone);
    if (wasQueued) this.#onDequeued(source, from, to);
    else this.#sentWeight -= to - from + call.extraWeight;
    this.#bytes -= bytes;
    source.bytes -= bytes;
    source.weight -= to - from + call.extraWeight;
    if (source.weight === 0) this.turns.forget(source);
    this.#count -= to - from;
    this.#extraWeight -= call.extraWeight;
    for (let s = from; s < to && this.#possiblyExecuted.size > 0; s += 1)
      this.#possiblyExecuted.delete(s);
    if (this.#head === from) this.#head = to;
    while (this.#head < this.#tail && !this.isPending(this.#head)) this.#head += 1;
    ensures(() => this.#count >= 0 && this.#bytes >= 0, 'proposals-3: each command finishes once');
    ensures(
      () => this.#bytes === 0,
      'proposals-4: no bytes are pending when no commands are',
      () => this.#count === 0,
    );
  }
}

const nextDeadlineMsOf = ({ deadlineMs, multicall }: Call): number =>
  multicall?.nextDeadlineMs ?? deadlineMs;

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

const earlierAttemptError = (cause: RslError): RslError =>
  new RslError(
    'RSL_OUTCOME_UNKNOWN',
    `the resent command was rejected, but an earlier attempt may have executed: ${cause.message}`,
    { cause },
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
