/**
 * The sending side of a remote client's commands. Numbers the commands within the client's session,
 * and hands them out as *sub-batches* (encoded runs of commands). The session ensures that a resent
 * command executes at most once. @rsl/client does the I/O, and decides when to retry.
 */
import type { CommandList, PackedCommands, ResultListener } from '../api/api.ts';
import type { DiagnosticSource } from '../api/diagnostics.ts';
import type { MulticallTarget } from '../api/multicall-target.ts';
import { publishSpan, spanChannel } from '../api/spans.ts';
import { commandTooLargeError, OverloadedError, type RslError } from '../errors/errors.ts';
import type { Limits } from '../limits.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { CommandCodec } from '../ports/state-machine.ts';
import { decodeSessionKey } from '../sessions/control.ts';
import { type SessionId, sessionIdOf, type SessionKey } from '../sessions/session-key.ts';
import { sessionLimits } from '../sessions/session-limits.ts';
import { commandCountOf, commandSizesOf } from './command-list.ts';
import { canShareDeadline } from './late-calls.ts';
import { MulticallSizer } from './multicall-sizer.ts';
import { PendingCommands } from './pending-commands.ts';
import { ProposalApi, type ProposalSink } from './proposal-api.ts';
import type { ProposalTag } from './proposal-ring.ts';
import { rawCodec } from './raw-codec.ts';
import { SendGate } from './send-gate.ts';
import { SubBatchPacker } from './sub-batch-packer.ts';

type QueueLimits = Pick<Limits, 'commandBytesMax' | 'pendingBytesMax' | 'pendingCommandsMax'>;

interface SessionSenderOptions<C, R> {
  readonly group: string;
  /** Defaults to raw bytes. */
  readonly codec?: CommandCodec<C, R> | undefined;
  readonly limits: QueueLimits;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Called before and after each call's commands are queued. */
interface SessionSenderHooks {
  throwIfClosed(): void;
  onQueued(): void;
  /** Called instead of `onQueued` if there is no room for these calls. */
  onRefused?(count: number): void;
}

/** A frame with the results of consecutive commands. */
interface ResultsFrame {
  readonly results: PackedCommands;
  /** Replaces the first result, if that has arrived in pieces. */
  readonly joined: Uint8Array | undefined;
  /** How long the replica expects these commands to take. */
  readonly executionMs: number;
  readonly nowMs: number;
}

export class SessionSender<C, R> implements ProposalSink {
  /** Accepts the calls of the client's user, exactly as on a replica. */
  readonly api: ProposalApi<C, R>;
  /** The commands that await an outcome, by their numbers in the session. */
  readonly pending: PendingCommands;
  readonly gate: SendGate;
  readonly #source: DiagnosticSource;
  readonly #commandBytesMax: number;
  readonly #hooks: SessionSenderHooks;
  readonly #packer: SubBatchPacker;
  readonly #sizer: MulticallSizer;
  readonly multicallTarget: Omit<MulticallTarget, 'propose'>;
  /** Shared by all calls, so unsent commands move to the next session. `slot` is 0 if none. */
  readonly #tag = { session: { slot: 0, offset: 0, acknowledged: 0 } };
  /** The limits of the replica that the client last connected to. */
  #replicaLimits: QueueLimits;
  /** That replica's `SessionRelay.multicallBytesMax`. */
  #multicallBytesMax = 0;

  constructor(options: SessionSenderOptions<C, R>, hooks: SessionSenderHooks) {
    const { clock, codec = rawCodec<C, R>(), group, limits, logger } = options;
    this.#commandBytesMax = limits.commandBytesMax;
    this.#hooks = hooks;
    this.#replicaLimits = limits;
    this.pending = new PendingCommands({ limits });
    this.gate = new SendGate(/* startCalls */ 12, this.pending.turns.own.lateCalls);
    // The origin and the run ID identify a replica, so a client has neither.
    this.#packer = new SubBatchPacker(this.pending, /* origin */ 0, /* runId */ 0);
    const source = (this.#source = { group, replica: undefined });
    this.api = new ProposalApi({ target: this, codec, clock, logger, source });
    this.#sizer = new MulticallSizer(codec.forEachCall?.bind(codec));
    this.multicallTarget = {
      proposals: this.api,
      // Nothing is sent before the event loop's next pass, so a burst lasts until then.
      singleCallsPerBurst: 1,
      afterBurst: (run) => clock.defer(run),
      multicallCapacity: () => this.#multicallCapacity(limits),
      callShareOf: (kind) => this.#sizer.callShareOf(kind),
    };
  }

  #multicallCapacity({ commandBytesMax, pendingBytesMax }: QueueLimits) {
    const { bytes, freeWeight } = this.pending;
    const { pendingCommandsMax } = this.#replicaLimits;
    const calls = Math.min(sessionLimits.multicallCallsMax, pendingCommandsMax, freeWeight);
    const roomBytes = Math.min(commandBytesMax, pendingBytesMax - bytes);
    return { calls: Math.max(0, calls), bytes: Math.min(this.#multicallBytesMax, roomBytes) };
  }

  /** Passes on the error of one call in the multicall numbered `sequence`. */
  onCallFailed(sequence: number, call: number, error: RslError): void {
    if (!this.pending.isPending(sequence)) return;
    this.pending.ring.callOf(sequence).multicall?.onCallFailed(call, error);
  }

  get session(): SessionId | undefined {
    return this.#tag.session.slot === 0 ? undefined : sessionIdOf(this.#tag.session);
  }

  isCurrentSession({ slot, offset }: SessionKey): boolean {
    return slot === this.#tag.session.slot && offset === this.#tag.session.offset;
  }

  propose(
    commands: CommandList,
    listener: ResultListener,
    deadlineMs: number,
    tag?: ProposalTag,
  ): number {
    this.#hooks.throwIfClosed();
    const [bytes, largest] = commandSizesOf(commands);
    const bytesMax = Math.min(this.#commandBytesMax, this.#replicaLimits.commandBytesMax);
    if (largest > bytesMax) throw commandTooLargeError(largest, bytesMax);
    const sessionTag = tag === undefined ? this.#tag : { ...tag, ...this.#tag };
    try {
      const first = this.pending.add(commands, bytes, listener, deadlineMs, sessionTag);
      this.#hooks.onQueued();
      return first;
    } catch (error) {
      if (error instanceof OverloadedError)
        this.#hooks.onRefused?.(tag?.weight ?? commandCountOf(commands));
      throw error;
    }
  }

  cancel(sequence: number, reason: unknown, call?: number): void {
    this.pending.cancel(sequence, reason, call);
  }

  /** Requeues the commands that were sent on earlier connections, where they may have executed. */
  onConnected(replicaLimits: QueueLimits & { readonly multicallBytesMax: number }): void {
    this.#replicaLimits = replicaLimits;
    this.#multicallBytesMax = replicaLimits.multicallBytesMax;
    this.pending.resendSessionCommands();
  }

  /** `key` is the result of `encodeSessionId`. Throws RSL_FRAME_INVALID if it is malformed. */
  onSessionOpened(key: Uint8Array): void {
    Object.assign(this.#tag.session, decodeSessionKey(key));
  }

  /** Fails the commands sent in the expired session, because their outcome cannot be determined. */
  onSessionExpired(error: RslError): void {
    this.#tag.session.slot = 0;
    this.pending.rejectEach((mayExecute) => (mayExecute ? error : undefined));
  }

  /** Call at each tick. Refuses the late commands, and returns how many calls they held. */
  refuseLate(nowMs: number): number {
    const { gate, pending } = this;
    if (pending.count === 0) pending.ring.shrink();
    return gate.refuseLate(pending.unsentCallsOf(pending.turns.own), nowMs);
  }

  /**
   * Encodes the next commands and marks them as sent. Call it only while there is a session. The
   * client's last commands, before it closes, ignore `gate`.
   */
  takeSubBatch(
    commandsMax: number,
    bytesMax: number,
    nowMs: number,
    isClosing = false,
  ): Uint8Array | undefined {
    const { doneThrough, firstQueued, queuedCount } = this.pending;
    this.#tag.session.acknowledged = doneThrough;
    if (queuedCount === 0) return undefined;
    const acceptedCount = doneThrough + this.#acceptedCountMax + 1 - firstQueued;
    const roomCount = isClosing ? commandsMax : this.#pollRoom(nowMs);
    const countMax = Math.min(acceptedCount, roomCount, commandsMax);
    if (countMax <= 0) return undefined;
    const subBatch = this.#packer.pack(
      firstQueued,
      this.#countWithSharedDeadline(countMax, nowMs),
      bytesMax,
    );
    if (spanChannel.hasSubscribers)
      this.#publish('send', firstQueued, queuedCount - this.pending.queuedCount);
    return subBatch;
  }

  /** Resolves `count` consecutive commands. Skips those that are no longer pending. */
  onResults(first: number, count: number, frame: ResultsFrame): void {
    const { executionMs, joined, nowMs, results } = frame;
    const { pending } = this;
    const { sentWeight } = pending;
    const resultBytes = (joined ?? results.bytes).length;
    this.#sizer.onResults(pending, first, count, { executionMs, resultBytes });
    if (joined !== undefined) pending.resolve(first, joined);
    this.#resolveRange(first, count, results);
    this.gate.onAnswered(Math.max(0, sentWeight - pending.sentWeight), nowMs, executionMs);
  }

  #resolveRange(first: number, count: number, results: PackedCommands): void {
    const { pending } = this;
    if (!spanChannel.hasSubscribers) return pending.resolveRange(first, count, results);
    // Publish a span before the results of each call, so that a subscriber can match the two.
    for (let s = first, end = first + count, to; s < end; s = to) {
      to = pending.isPending(s) ? Math.min(end, pending.ring.callOf(s).to) : s + 1;
      this.#publish('answer', s, to - s);
      pending.resolveRange(s, to - s, results, s - first);
    }
  }

  #publish(step: 'send' | 'answer', firstSequence: number, count: number): void {
    const session = sessionIdOf(this.#tag.session);
    publishSpan(this.#source, { step, commands: { session, firstSequence, count } });
  }

  /** The latest deadline in the last sub-batch. */
  get takenDeadlineMs(): number {
    return this.#packer.packedDeadlineMs;
  }

  /** Returns how many commands the window has room for. Any room is enough for one multicall. */
  #pollRoom(nowMs: number): number {
    const { gate, pending } = this;
    const { firstQueued, ring, sentWeight } = pending;
    const room = gate.pollRoom(sentWeight, ring.callOf(firstQueued), nowMs);
    return room <= 0 ? 0 : Math.max(1, pending.countWithinWeight(firstQueued, room));
  }

  /** Returns how many of the next commands can travel with one deadline. */
  #countWithSharedDeadline(countMax: number, nowMs: number): number {
    const { pending } = this;
    const from = pending.firstQueued;
    let s = from;
    for (let shortestMs = Infinity, longestMs = 0; s < from + countMax && pending.isQueued(s);) {
      const { deadlineMs, to } = pending.ring.callOf(s);
      const remainingMs = Math.max(1, deadlineMs - nowMs);
      shortestMs = Math.min(shortestMs, remainingMs);
      longestMs = Math.max(longestMs, remainingMs);
      if (!canShareDeadline(shortestMs, longestMs)) break;
      s = to;
    }
    return Math.min(countMax, s - from);
  }

  /**
   * The number of commands that may be sent past the last acknowledged result. More would be
   * refused, because they would exceed the session's window or overflow the replica's queue.
   */
  get #acceptedCountMax(): number {
    const { pendingBytesMax, pendingCommandsMax } = this.#replicaLimits;
    const { doneThrough } = this.pending;
    const averageBytes = Math.max(1, this.pending.bytes / Math.max(1, this.pending.count));
    // Count each call of a multicall, so that multicalls give a client no larger share.
    const weightMax = Math.min(sessionLimits.sessionWindowMax, pendingCommandsMax);
    const fittingCount = Math.floor(pendingBytesMax / averageBytes);
    const count = this.pending.countWithinWeight(doneThrough + 1, weightMax);
    return Math.max(1, Math.min(count, fittingCount));
  }
}
