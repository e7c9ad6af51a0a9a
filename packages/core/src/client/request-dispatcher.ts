/**
 * Sends a client's commands in its session, which deduplicates them, and resends unanswered ones
 * after a reconnect. It reuses the replicas' ProposalQueue, which resends commands when the ballot
 * increases. To trigger that, each new connection is given a higher, made-up ballot.
 */
import { requires } from '@rsl/contracts';
import type { CommandList, ResultListener } from '../api.ts';
import { checkSegment, visitCommands } from '../codec/segment.ts';
import { ClosedError, FrameError, OutcomeUnknownError, RslError } from '../errors/errors.ts';
import type { ProposalSink } from '../proposals/proposal-api.ts';
import type { SessionRef } from '../proposals/proposal-ring.ts';
import { ProposalQueue } from '../proposals/proposal-queue.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { Random } from '../ports/random.ts';
import { decodeSessionKey } from '../sessions/control.ts';
import { type SessionId, sessionIdOf } from '../sessions/session-key.ts';
import type {
  ClientResponse,
  ClientCommands,
  CommandFailed,
  ClientMessage,
  RequestBody,
  Welcome,
} from './client-messages.ts';
import {
  type ClientLimits,
  type ClientOptions,
  relayTimeoutMs,
  type ResolvedClientOptions,
} from './client-options.ts';
import { ReplicaConnection } from './replica-connection.ts';
import { ResponseTimeout } from './response-timeout.ts';
import { fromWireError } from './wire-error.ts';
import { PendingRequests } from './pending-requests.ts';

export interface RequestDispatcherOptions
  extends ResolvedClientOptions,
    Pick<ClientOptions, 'addresses' | 'connector' | 'group'> {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Receives the replica's periodic status (JSON), after `setWatching(true)`. */
  readonly onStatus: (bytes: Uint8Array) => void;
}

const backoffMsMin = 10;
const backoffMsMax = 1_000;
const emptyBytes = new Uint8Array(0);

/** A command that fails with one of these codes is resent after a backoff. */
const retryableCodes: ReadonlySet<string> = new Set([
  'RSL_NOT_LEADER',
  'RSL_OVERLOADED',
  'RSL_OUTCOME_UNKNOWN',
  'RSL_ABORTED',
  'RSL_CLOSED',
  'RSL_STORAGE_FULL',
]);

export class RequestDispatcher implements ProposalSink {
  readonly #options: RequestDispatcherOptions;
  readonly #connection: ReplicaConnection;
  readonly #proposals: ProposalQueue;
  readonly #requests: PendingRequests;
  readonly #responseTimeout: ResponseTimeout;
  /** `commandBytesMax` is the lower of the client's limit and the connected replica's. */
  readonly #effectiveLimits: ClientLimits & { commandBytesMax: number };
  /** The log position at which the session was opened. `slot` is 0 if there is no session. */
  readonly #sessionRef: SessionRef = { slot: 0, offset: 0, acknowledged: 0 };
  #connectionCount = 0;
  /** Only a command with a lower sequence number can have an attempt whose outcome is unknown. */
  #uncertainBefore = 0;
  #isOpeningSession = false;
  #isWatching = false;
  /** A frame of commands taken from the queue that the connection has not accepted yet. */
  #unsentFrame: ClientCommands | undefined;
  #sessionUsedMs = 0;
  #pausedUntilMs = 0;
  #backoffMs = backoffMsMin;
  #isSendScheduled = false;
  #isClosed = false;

  constructor(options: RequestDispatcherOptions) {
    this.#options = options;
    const { clock, limits, logger } = options;
    this.#effectiveLimits = { ...limits };
    this.#responseTimeout = new ResponseTimeout(options.timings);
    this.#proposals = new ProposalQueue({ self: 0, runId: 0, limits: this.#effectiveLimits });
    this.#requests = new PendingRequests(limits.pendingRequestsMax);
    const on = {
      up: (welcome: Welcome) => this.#onUp(welcome),
      down: (reason: string) => logger.debug({ reason }, 'disconnected from replica'),
      message: (message: ClientMessage) => this.#onMessage(message),
      drain: () => this.#scheduleSend(),
    };
    this.#connection = new ReplicaConnection({ ...options, on });
    clock.defer(() => this.#connection.onTick());
  }

  get connectedTo(): string | undefined {
    return this.#connection.address;
  }

  get session(): SessionId | undefined {
    return this.#sessionRef.slot === 0 ? undefined : sessionIdOf(this.#sessionRef);
  }

  // ---- calls from the client

  propose(commands: CommandList, sink: ResultListener, deadlineMs: number): number {
    if (this.#isClosed) throw new ClosedError('the client was closed');
    const { nextSequence } = this.#proposals;
    const first = this.#proposals.add(commands, sink, deadlineMs, this.#sessionRef, nextSequence);
    this.#scheduleSend();
    return first;
  }

  cancel(sequence: number, reason: unknown): void {
    this.#proposals.cancel(sequence, reason);
  }

  async request(
    body: RequestBody,
    bytes: Uint8Array,
    deadlineMs: number,
    signal?: AbortSignal,
  ): Promise<ClientResponse> {
    if (this.#isClosed) throw new ClosedError('the client was closed');
    const response = this.#requests.add(body, bytes, deadlineMs, signal);
    this.#scheduleSend();
    return response;
  }

  setWatching(on: boolean): void {
    this.#isWatching = on;
    this.#sendWatch();
  }

  close(): void {
    this.#isClosed = true;
    this.#connection.close();
    this.#requests.failAll(new ClosedError('the client was closed'));
    this.#proposals.failAll(undefined);
  }

  onTick(): void {
    const nowMs = this.#options.clock.nowMs();
    const isOverdue = this.#responseTimeout.checkExpired(this.#isAwaitingResponse, nowMs);
    if (isOverdue) this.#connection.disconnect('response timed out');
    this.#connection.onTick();
    const { disconnectReason } = this.#connection;
    this.#proposals.expire(nowMs, disconnectReason);
    this.#requests.expire(nowMs, disconnectReason);
    if (nowMs - this.#sessionUsedMs >= this.#options.ttlMs / 3) this.#keepAlive();
    this.#sendPending();
  }

  // ---- the connection

  get #isAwaitingResponse(): boolean {
    const { pendingCount, queuedCount } = this.#proposals;
    return this.#connection.isUp && (pendingCount > queuedCount || this.#requests.hasInFlight);
  }

  #onUp({ commandBytesMax }: Welcome): void {
    if (this.#connectionCount > 0) this.#uncertainBefore = this.#proposals.nextSequence;
    this.#connectionCount += 1;
    this.#effectiveLimits.commandBytesMax = Math.min(
      this.#options.limits.commandBytesMax,
      commandBytesMax,
    );
    this.#unsentFrame = undefined;
    this.#proposals.resendFromOlderBallots(this.#connectionBallot);
    this.#requests.requeueAll();
    if (this.#isWatching) this.#sendWatch();
    this.#scheduleSend();
  }

  get #connectionBallot(): { configuration: number; round: number; proposer: number } {
    return { configuration: 1, round: this.#connectionCount, proposer: 0 };
  }

  #onMessage(message: ClientMessage): void {
    switch (message.kind) {
      case 'results':
        return this.#onResults(message.segment);
      case 'failed':
        return this.#onFailed(message);
      case 'response':
        this.#responseTimeout.onResponse();
        return this.#requests.onResponse(message);
      case 'denied':
        if (this.#requests.onDenied(message)) this.#backOff();
        else this.#responseTimeout.onResponse();
        return;
      case 'leader':
        return this.#connection.onLeaderHint(message.address);
      case 'status':
        return this.#options.onStatus(message.bytes);
      default:
        throw new FrameError(`unexpected ${message.kind} message from a replica`);
    }
  }

  /** `segment` is an encoded sequence of results, one for each of some consecutive commands. */
  #onResults(segment: Uint8Array): void {
    const header = checkSegment(segment);
    const { session } = header;
    if (session === undefined) throw new FrameError('received results without a session');
    // Ignore late results for an expired session: its commands have already been rejected.
    if (!this.#isCurrentSession(session)) return;
    this.#backoffMs = backoffMsMin;
    this.#responseTimeout.onResponse();
    const { firstSequence } = session;
    visitCommands(segment, header, (i, start, end) => {
      this.#checkWasSent(firstSequence + i);
      this.#proposals.resolve(firstSequence + i, segment, start, end);
    });
    this.#scheduleSend();
  }

  #onFailed(message: CommandFailed): void {
    if (!this.#isCurrentSession(message)) return;
    this.#checkWasSent(message.sequence);
    const error = fromWireError(message.error);
    if (error.code === 'RSL_SESSION_EXPIRED') return this.#onSessionExpired(error);
    if (!retryableCodes.has(error.code)) {
      this.#responseTimeout.onResponse();
      return this.#proposals.reject(message.sequence, this.#adjustOutcome(message.sequence, error));
    }
    if (error.outcome !== 'not-executed') {
      this.#uncertainBefore = Math.max(this.#uncertainBefore, message.sequence + 1);
    }
    this.#proposals.resend(message.sequence);
    this.#backOff();
  }

  /** For a resent command, `not-executed` is unreliable: an earlier attempt may have executed. */
  #adjustOutcome(sequence: number, error: RslError): RslError {
    const isOutcomeReliable = error.outcome !== 'not-executed' || error.code === 'RSL_SLOT_SKIPPED';
    if (isOutcomeReliable || sequence >= this.#uncertainBefore) return error;
    const reason = 'this replica rejected the command, but an earlier attempt may have executed';
    return new OutcomeUnknownError(`${reason}: ${error.message}`, { cause: error });
  }

  #checkWasSent(sequence: number): void {
    if (!this.#proposals.isUnsent(sequence)) return;
    throw new FrameError(`received a response for command ${sequence}, which was not sent`);
  }

  #isCurrentSession({ slot, offset }: { readonly slot: number; readonly offset: number }): boolean {
    return slot === this.#sessionRef.slot && offset === this.#sessionRef.offset;
  }

  // ---- the session

  #openSession(): void {
    if (this.#isOpeningSession) return;
    this.#isOpeningSession = true;
    const { clock, ttlMs } = this.#options;
    const deadlineMs = clock.nowMs() + relayTimeoutMs;
    this.#requests.add({ what: 'open', ttlMs }, emptyBytes, deadlineMs).then(
      ({ bytes }) => {
        this.#isOpeningSession = false;
        const { slot, offset } = decodeSessionKey(bytes);
        this.#sessionRef.slot = slot;
        this.#sessionRef.offset = offset;
        this.#sessionUsedMs = clock.nowMs();
        this.#scheduleSend();
      },
      () => {
        this.#isOpeningSession = false;
        // Back off, or a group with a full disk would be flooded with requests to open a session.
        this.#backOff();
      },
    );
  }

  #keepAlive(): void {
    const { session } = this;
    if (session === undefined) return;
    const { clock, ttlMs } = this.#options;
    this.#sessionUsedMs = clock.nowMs();
    const acknowledged = this.#proposals.doneThrough;
    const body = { what: 'use', session, acknowledged } as const;
    this.#requests.add(body, emptyBytes, this.#sessionUsedMs + ttlMs).catch((error: unknown) => {
      const isExpired = error instanceof RslError && error.code === 'RSL_SESSION_EXPIRED';
      if (isExpired && this.session === session) this.#onSessionExpired(error);
    });
  }

  /** Fails the commands sent in the expired session, because their outcome cannot be determined. */
  #onSessionExpired(error: RslError): void {
    this.#sessionRef.slot = 0;
    this.#unsentFrame = undefined;
    this.#proposals.rejectSent(error);
    this.#scheduleSend();
  }

  // ---- sending

  #scheduleSend(): void {
    if (this.#isSendScheduled || this.#isClosed) return;
    this.#isSendScheduled = true;
    this.#options.clock.defer(() => {
      this.#isSendScheduled = false;
      this.#sendPending();
    });
  }

  #sendPending(): void {
    const nowMs = this.#options.clock.nowMs();
    if (!this.#connection.isUp || this.#isClosed || nowMs < this.#pausedUntilMs) return;
    if (this.session === undefined && this.#proposals.pendingCount > 0) this.#openSession();
    this.#requests.pump(nowMs, (request) => this.#connection.send(request));
    if (this.session !== undefined) this.#sendCommands(nowMs);
  }

  #sendCommands(nowMs: number): void {
    const { frameCommandBytesMax: bytesMax, frameCommandsMax: countMax } = this.#options.limits;
    for (;;) {
      if (this.#unsentFrame !== undefined) {
        if (!this.#sendOrReject(this.#unsentFrame)) return;
        this.#unsentFrame = undefined;
      }
      this.#sessionRef.acknowledged = this.#proposals.doneThrough;
      const segment = this.#proposals.takeSegment(this.#connectionBallot, countMax, bytesMax);
      if (segment === undefined) return;
      this.#sessionUsedMs = nowMs;
      this.#unsentFrame = { kind: 'commands', timeoutMs: relayTimeoutMs, segment };
    }
  }

  /** Returns false under backpressure. Rejects the commands if they do not fit in a frame. */
  #sendOrReject(message: ClientCommands): boolean {
    try {
      return this.#connection.send(message);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      const { count, firstSequence } = checkSegment(message.segment);
      const tooLarge = this.#tooLargeError(error.message);
      for (let i = 0; i < count; i += 1) this.#proposals.reject(firstSequence + i, tooLarge);
      return true;
    }
  }

  /** After a reconnect, the outcome is unknown: an earlier attempt may have executed. */
  #tooLargeError(detail: string): RslError {
    const reason = `the command is too large for this connection: ${detail}`;
    if (this.#connectionCount > 1) return new OutcomeUnknownError(reason);
    return new RslError('RSL_COMMAND_TOO_LARGE', 'not-executed', reason);
  }

  #sendWatch(): void {
    if (!this.#connection.isUp) return;
    const body = { what: 'watch', on: this.#isWatching } as const;
    const deadlineMs = this.#options.clock.nowMs() + relayTimeoutMs;
    this.#requests.add(body, emptyBytes, deadlineMs).catch(() => undefined);
    this.#scheduleSend();
  }

  #backOff(): void {
    const nowMs = this.#options.clock.nowMs();
    if (nowMs < this.#pausedUntilMs) return;
    const half = Math.ceil(this.#backoffMs / 2);
    this.#pausedUntilMs = nowMs + half + this.#options.random.nextInt(half);
    this.#backoffMs = Math.min(backoffMsMax, 2 * this.#backoffMs);
    requires(() => this.#pausedUntilMs > nowMs, 'dispatcher-1 a backoff ends in the future (L6)');
  }
}
