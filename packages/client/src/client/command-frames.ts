/** Sends a client's commands in frames, and settles or requeues them as the replica answers. */
import type { Clock } from '@rsl/core';
import { decodeSubBatch, type SessionSender } from '@rsl/core/internal';
import { frameError } from '@rsl/core/protocol';
import type {
  ClientCommands,
  ClientResults,
  CommandFailed,
  Welcome,
} from '../protocol/client-messages.ts';
import { fromWireError } from '../protocol/wire-error.ts';
import type { CallPacing } from './call-pacing.ts';
import type { ClientLimits } from './client-options.ts';
import type { ClientSession } from './client-session.ts';
import type { ReplicaConnection } from './connection/replica-connection.ts';
import { isLateCall, remainingMs, tooLargeError } from './pending-requests.ts';
import type { ResponseTimeout } from './response-timeout.ts';
import { ResultPieces } from './result-pieces.ts';
import type { SendBackoff } from './send-backoff.ts';

export interface CommandFramesParts<C, R> {
  readonly clock: Clock;
  readonly limits: ClientLimits;
  readonly backoff: SendBackoff;
  readonly connection: ReplicaConnection;
  readonly pacing: CallPacing;
  readonly responses: ResponseTimeout;
  readonly sender: SessionSender<C, R>;
  readonly session: ClientSession;
  readonly scheduleSend: () => void;
}

/** A command that fails with one of these codes is resent after a backoff. */
const retryableCodes: ReadonlySet<string> = new Set([
  'RSL_NOT_LEADER',
  'RSL_OVERLOADED',
  'RSL_OUTCOME_UNKNOWN',
  'RSL_ABORTED',
  'RSL_CLOSED',
  'RSL_STORAGE_FULL',
  'RSL_RELEASE_MISSING',
]);

export class CommandFrames<C, R> {
  readonly #parts: CommandFramesParts<C, R>;
  readonly #resultPieces = new ResultPieces();
  /** The size limit for the commands in one frame. Reduced whenever a frame proves too large. */
  #frameBytesMax = 0;
  /** A frame whose commands have left the queue, but which the connection has not yet accepted. */
  #unsentFrame: ClientCommands | undefined;
  /** The last command that was sent at all, and the last that was sent on an earlier connection. */
  #sentThrough = 0;
  #resentThrough = 0;

  constructor(parts: CommandFramesParts<C, R>) {
    this.#parts = parts;
  }

  onConnected(welcome: Welcome): void {
    const { limits, sender } = this.#parts;
    // The replica refuses commands that do not fit into its queue, so a frame must fit.
    this.#frameBytesMax = Math.min(limits.frameCommandBytesMax, welcome.pendingBytesMax);
    this.#unsentFrame = undefined;
    this.#resultPieces.clear();
    sender.onConnected(welcome);
  }

  onDisconnected(): void {
    this.#resentThrough = this.#sentThrough;
    this.#resultPieces.clear();
  }

  onSessionExpired(): void {
    this.#unsentFrame = undefined;
  }

  /** Sends what the window and the connection allow. Call it only while there is a session. */
  sendQueued(nowMs: number, isClosing: boolean): void {
    const { limits, pacing, responses, sender } = this.#parts;
    for (;;) {
      if (this.#unsentFrame !== undefined) {
        if (!this.#sendOrReject(this.#unsentFrame)) return;
        this.#unsentFrame = undefined;
      }
      const isResent = sender.pending.firstQueued <= this.#resentThrough;
      const { frameCommandsMax } = limits;
      const subBatch = sender.takeSubBatch(frameCommandsMax, this.#frameBytesMax, nowMs, isClosing);
      if (subBatch === undefined) return;
      const sentThrough = sender.pending.firstQueued - 1;
      responses.onCommandsSent(subBatch.length, sentThrough);
      this.#sentThrough = Math.max(this.#sentThrough, sentThrough);
      // The result must travel back too. A round trip that takes most of the time may be outdated.
      const leftMs = remainingMs(sender.takenDeadlineMs, nowMs);
      const timeoutMs = Math.ceil(Math.max(leftMs - pacing.shortestPingMs, leftMs / 2));
      this.#unsentFrame = { kind: 'commands', timeoutMs, isResent, subBatch };
    }
  }

  /**
   * Sends a frame of commands, or returns false under backpressure. If the frame is too large, its
   * commands are requeued for smaller frames. A single command that is too large is rejected.
   */
  #sendOrReject(message: ClientCommands): boolean {
    const { connection, sender } = this.#parts;
    try {
      return connection.send(message);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      const { count, firstSequence } = decodeSubBatch(message.subBatch).header;
      if (count === 1) sender.pending.reject(firstSequence, tooLargeError('command', error));
      else {
        this.#frameBytesMax = message.subBatch.length >> 1;
        for (let i = 0; i < count; i += 1)
          sender.pending.requeue(firstSequence + i, 'not-executed');
      }
      return true;
    }
  }

  onPiece(bytes: Uint8Array): void {
    this.#parts.responses.onResponse();
    this.#resultPieces.add(bytes);
  }

  /** Resolves consecutive commands with the results that are encoded in `subBatch`. */
  onResults({ executionUs, subBatch }: ClientResults): void {
    const { backoff, clock, responses, scheduleSend, sender } = this.#parts;
    const results = decodeSubBatch(subBatch);
    const { count, session } = results.header;
    if (session === undefined) throw frameError('received results without a session');
    const { bytes, offsets } = results;
    const joined = this.#resultPieces.isEmpty
      ? undefined
      : this.#resultPieces.end(bytes.subarray(offsets[0], offsets[1]));
    // Ignore late results for an expired session: its commands have already been rejected.
    if (!sender.isCurrentSession(session)) return;
    // Postpone the next keep-alive, because a result proves that the session was renewed. Merely
    // sending a command does not: the replica may reject the command before it enters the log.
    const nowMs = (this.#parts.session.usedAtMs = clock.nowMs());
    backoff.reset();
    responses.onResponse();
    const { firstSequence } = session;
    for (let i = 0; i < count; i += 1) this.#checkWasSent(firstSequence + i);
    sender.onResults(firstSequence, count, {
      results,
      joined,
      executionMs: executionUs / 1_000,
      nowMs,
    });
    scheduleSend();
  }

  onFailed(message: CommandFailed): void {
    const { backoff, clock, connection, responses, scheduleSend, sender, session } = this.#parts;
    if (!sender.isCurrentSession(message)) return;
    this.#checkWasSent(message.sequence);
    const error = fromWireError(message.error);
    if (message.call !== undefined)
      return sender.onCallFailed(message.sequence, message.call, error);
    if (error.code === 'RSL_SESSION_EXPIRED') return session.onExpired(error);
    const { gate, pending } = sender;
    // A late command is resent only to learn the outcome of an earlier attempt.
    const isLate = isLateCall(message.error) && !pending.hasUnknownAttempt(message.sequence);
    if (isLate || !retryableCodes.has(error.code)) {
      const { sentWeight } = pending;
      const isPending = pending.isPending(message.sequence);
      const deadlineMs = isPending ? pending.ring.callOf(message.sequence).deadlineMs : -Infinity;
      responses.onResponse();
      pending.reject(message.sequence, error);
      const weight = Math.max(0, sentWeight - pending.sentWeight);
      if (isLate) gate.onRefused(weight, clock.nowMs(), deadlineMs);
      else gate.onAnswered(weight, clock.nowMs());
      return scheduleSend();
    }
    const attempt = error.outcome === 'not-executed' ? 'not-executed' : 'unknown';
    pending.requeue(message.sequence, attempt);
    connection.onRetryableError(error);
    backoff.pause();
  }

  #checkWasSent(sequence: number): void {
    if (!this.#parts.sender.pending.isUnsent(sequence)) return;
    throw frameError(`received a response for command ${sequence}, which was not sent`);
  }
}
