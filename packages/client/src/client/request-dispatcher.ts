/**
 * Sends a client's commands, queries and other requests, and resends those that are unanswered
 * after a reconnect. The client's session ensures that a resent command executes at most once.
 *
 * IDs such as (L6) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import {
  type Clock,
  type Logger,
  type Random,
  type ReplicaStatus,
  RslError,
  type SessionId,
  type Slot,
} from '@rsl/core';
import { frameError } from '@rsl/core/protocol';
import {
  decodeSubBatch,
  type MulticallTarget,
  SessionSender,
  slotNotReachedError,
} from '@rsl/core/internal';
import type { Subscriber } from '@rsl/machine/internal';
import { RunningClock } from '@rsl/scheduling';
import type {
  ClientRequest,
  ClientResponse,
  ClientCommands,
  ClientResults,
  CommandFailed,
  ClientMessage,
  RequestBody,
  RequestDenied,
  WatchChanges,
  WatchRequest,
  Welcome,
} from '../protocol/client-messages.ts';
import {
  confirmIntervalMs,
  internalTimeoutMs,
  parseJsonObject,
  parsePong,
} from '../protocol/client-messages.ts';
import { fromWireError } from '../protocol/wire-error.ts';
import { CallPacing } from './call-pacing.ts';
import type { ClientOptions, ResolvedClientOptions } from './client-options.ts';
import { ReplicaConnection } from './connection/replica-connection.ts';
import { PendingQueries, type PendingQuery } from './pending-queries.ts';
import { isLateCall, PendingRequests, remainingMs, tooLargeError } from './pending-requests.ts';
import { ResponseTimeout } from './response-timeout.ts';
import { ResultPieces } from './result-pieces.ts';
import { RemoteWatches } from './watches/remote-watches.ts';

export interface RequestDispatcherOptions<C, R>
  extends ResolvedClientOptions,
    Pick<ClientOptions, 'addresses' | 'connector' | 'group'> {
  readonly codec?: ClientOptions<C, R>['codec'] | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The results that the watches have received were current `ageMs` ago. */
  readonly onWatchesConfirmed: (ageMs: number) => void;
}

const backoffMsMin = 10;
const backoffMsMax = 1_000;
const closeTimeoutMs = 1_000;
/** If a tick is later than this, the process was blocked. */
const tickDelayMsMax = 250;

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

export class RequestDispatcher<C, R> {
  /** Accepts commands, and validates the options that all calls have. */
  readonly calls: SessionSender<C, R>['api'];
  readonly #options: RequestDispatcherOptions<C, R>;
  readonly #connection: ReplicaConnection;
  readonly #sender: SessionSender<C, R>;
  readonly #requests: PendingRequests;
  readonly #queries: PendingQueries;
  readonly #watches: RemoteWatches;
  readonly #responseTimeout: ResponseTimeout;
  /** Separate, because a replica that has lost its quorum still answers some requests. */
  readonly #confirmationTimeout: ResponseTimeout;
  readonly #pacing: CallPacing;
  readonly #resultPieces = new ResultPieces();
  /** The size limit for the commands in one frame. Reduced whenever a frame proves too large. */
  #frameBytesMax = 0;
  #isOpeningSession = false;
  #isLearningMembers = false;
  /** A frame whose commands have left the queue, but which the connection has not yet accepted. */
  #unsentFrame: ClientCommands | undefined;
  /** The last command that was sent at all, and the last that was sent on an earlier connection. */
  #sentThrough = 0;
  #resentThrough = 0;
  #sessionUsedAtMs = 0;
  readonly #runningMs: () => number;
  #pausedUntilMs = 0;
  #backoffMs = backoffMsMin;
  #isSendScheduled = false;
  #isAcceptingCalls = true;
  #isClosed = false;

  constructor(options: RequestDispatcherOptions<C, R>) {
    this.#options = options;
    const { clock, limits, timings } = options;
    const runningClock = new RunningClock(timings.tickMs + tickDelayMsMax);
    this.#runningMs = () => runningClock.read(clock.nowMs());
    // A keep-alive is sent after a third of the TTL, and must have time to reach another replica.
    const allowedMs = Math.max(1_000, options.ttlMs / 2);
    const responseTimeoutMsMin = Math.min(timings.responseTimeoutMsMin, allowedMs);
    this.#responseTimeout = new ResponseTimeout({ ...timings, responseTimeoutMsMin });
    // Wait longer for a confirmation than for a response, because it is sent only now and then.
    this.#confirmationTimeout = new ResponseTimeout({
      ...timings,
      responseTimeoutMsMin: timings.responseTimeoutMsMin + confirmIntervalMs / 2,
    });
    this.#watches = new RemoteWatches(limits);
    const throwIfClosed = (): void => this.#throwIfClosed();
    const onQueued = (): void => this.#scheduleSend();
    this.#sender = new SessionSender(options, { throwIfClosed, onQueued });
    this.calls = this.#sender.api;
    this.#requests = new PendingRequests(limits.pendingCallsMax);
    this.#queries = new PendingQueries(limits, () => this.#requests.nextNumber(), options.group);
    this.#pacing = new CallPacing([this.#sender, ...this.#queries.lanes]);
    const on = {
      up: (welcome: Welcome, roundTripMs: number) => this.#onUp(welcome, roundTripMs),
      down: (reason: string) => this.#onDown(reason),
      isBusy: () => this.#isAwaitingResponse,
      refused: () => this.#failAll((mayExecute) => this.#connection.refusalError(mayExecute)),
      message: (message: ClientMessage) => this.#onMessage(message),
      drain: () => this.#scheduleSend(),
    };
    this.#connection = new ReplicaConnection({ on, runningMs: this.#runningMs, ...options });
    clock.defer(() => this.#connection.onTick());
  }

  get connectedTo(): string | undefined {
    return this.#connection.address;
  }

  get session(): SessionId | undefined {
    return this.#sender.session;
  }

  get multicallTarget(): Omit<MulticallTarget, 'propose'> {
    return this.#sender.multicallTarget;
  }

  /** The highest slot reported in any response to a query or watch. */
  get seenThrough(): Slot {
    return Math.max(this.#queries.seenThrough, this.#watches.seenThrough);
  }

  // ---- calls from the client

  #throwIfClosed(): void {
    if (!this.#isAcceptingCalls) throw closedError(/* mayExecute */ false);
  }

  async request(
    body: RequestBody,
    deadlineMs: number,
    signal?: AbortSignal,
  ): Promise<ClientResponse> {
    this.#throwIfClosed();
    const response = this.#requests.add(body, deadlineMs, signal);
    this.#scheduleSend();
    return response;
  }

  /** Throws unless `count` queries with a total size of `bytes` can be passed to `addQuery`. */
  checkRoomForQueries(count: number, bytes: number): void {
    this.#throwIfClosed();
    this.#queries.checkSpace(count, bytes);
  }

  addQuery(query: PendingQuery): void {
    this.#queries.add(query);
    this.#scheduleSend();
  }

  /** Returns a function that cancels. Throws RSL_OVERLOADED. */
  addWatch(query: Uint8Array, subscriber: Subscriber): () => void {
    const cancel = this.#watches.add(query, subscriber);
    this.#scheduleSend();
    return () => {
      cancel();
      this.#scheduleSend();
    };
  }

  /** Returns the error for a call, other than a command, that has timed out. */
  timeoutError(): RslError {
    return this.#connection.timeoutError(/* mayExecute */ false);
  }

  /** Rejects new calls, and ends the session if there is a connection. Never rejects. */
  async closeSession(): Promise<void> {
    this.calls.flushHeldCommands();
    this.#isAcceptingCalls = false;
    const { session } = this;
    if (session === undefined || !this.#connection.isUp) return;
    // Send queued commands first, so that they arrive before the session is closed.
    this.#sendPending();
    const deadlineMs = this.#options.clock.nowMs() + closeTimeoutMs;
    const closed = this.#requests.add({ what: 'close', session }, deadlineMs);
    this.#scheduleSend();
    await closed.catch(() => undefined);
  }

  close(): void {
    this.#isAcceptingCalls = false;
    this.#isClosed = true;
    this.#connection.close();
    this.#failAll(closedError);
  }

  #failAll(createError: ErrorFactory): void {
    const errorFor = memoizeErrors(createError);
    this.#requests.failAll(errorFor(/* mayExecute */ false));
    this.#queries.failAll(errorFor(/* mayExecute */ false));
    this.#watches.failAll(errorFor(/* mayExecute */ false));
    this.#sender.pending.rejectEach(errorFor);
  }

  onTick(): void {
    const nowMs = this.#options.clock.nowMs();
    this.#responseTimeout.onProgress(
      this.#sender.pending.doneThrough,
      this.#connection.partialFrameBytes,
    );
    const isWatching = this.#connection.isUp && this.#watches.count > 0;
    if (isWatching) this.#confirmationTimeout.onProgress(0, this.#connection.partialFrameBytes);
    const runningMs = this.#runningMs();
    const isUnconfirmed = this.#confirmationTimeout.checkExpired(isWatching, runningMs);
    if (this.#responseTimeout.checkExpired(this.#isAwaitingResponse, runningMs) || isUnconfirmed)
      this.#connection.disconnect('response timed out');
    if (this.#connection.isUp)
      this.#pacing.pingIfDue(this.#isAwaitingResponse, runningMs, this.#sendPing);
    this.#pacing.unreportedCount +=
      this.#sender.refuseLate(nowMs) + this.#queries.refuseLate(nowMs);
    const callCount = this.#sender.pending.count + this.#queries.count + this.#requests.count;
    if (callCount + this.#watches.count > 0) this.#connection.redialIfRefused();
    this.#connection.onTick();
    if (callCount > 0) this.#expire(nowMs);
    if (nowMs - this.#sessionUsedAtMs >= this.#options.ttlMs / 3) this.#keepAlive();
    this.#sendPending();
  }

  #expire(nowMs: number): void {
    const errorFor = memoizeErrors((mayExecute) => this.#connection.timeoutError(mayExecute));
    this.#sender.pending.expire(nowMs, errorFor);
    this.#requests.expire(nowMs, () => errorFor(/* mayExecute */ false));
    // A numeric `consistency` is the slot that the replica must execute before it runs the query.
    this.#queries.expire(nowMs, (consistency) =>
      typeof consistency === 'number' && this.#connection.hasReachedReplica
        ? slotNotReachedError(consistency)
        : errorFor(/* mayExecute */ false),
    );
  }

  // ---- the connection

  get #isAwaitingResponse(): boolean {
    const { count, queuedCount } = this.#sender.pending;
    const hasRequests = this.#queries.hasInFlight || this.#requests.hasInFlight;
    return this.#connection.isUp && (count > queuedCount || hasRequests);
  }

  /** Returns the request's number. */
  readonly #sendPing = (): number => {
    const number = this.#requests.nextNumber();
    const body = { what: 'ping', refusedCount: this.#pacing.unreportedCount } as const;
    const request = { number, body, timeoutMs: internalTimeoutMs, bytes: new Uint8Array(0) };
    // If the send queue is full, the ping counts as unanswered, as the replica is not reading.
    if (this.#connection.send({ kind: 'request', ...request })) this.#pacing.unreportedCount = 0;
    return number;
  };

  #onDown(reason: string): void {
    this.#options.logger.debug({ reason }, 'disconnected from replica');
    this.#resentThrough = this.#sentThrough;
    this.#resultPieces.clear();
    this.#confirmationTimeout.checkExpired(false, this.#runningMs());
    this.#watches.onDisconnected();
  }

  #onUp(welcome: Welcome, roundTripMs: number): void {
    this.#responseTimeout.onConnected(roundTripMs, welcome.queryTimeoutMs);
    this.#confirmationTimeout.onConnected(roundTripMs, welcome.queryTimeoutMs);
    this.#pacing.onConnected(roundTripMs, welcome.roundTripMs);
    // The replica refuses commands that do not fit into its queue, so a frame must fit.
    this.#frameBytesMax = Math.min(
      this.#options.limits.frameCommandBytesMax,
      welcome.pendingBytesMax,
    );
    this.#unsentFrame = undefined;
    this.#resultPieces.clear();
    this.#sender.onConnected(welcome);
    this.#requests.requeueAll();
    this.#queries.resendAll();
    this.#scheduleSend();
    void this.#learnMembers();
  }

  /** Fetches the members' addresses, once for each configuration that a replica reports. */
  async #learnMembers(): Promise<void> {
    const configuration = this.#connection.knownMembers.unlearnedConfiguration;
    if (configuration === undefined || this.#isLearningMembers) return;
    this.#isLearningMembers = true;
    try {
      const deadlineMs = this.#options.clock.nowMs() + internalTimeoutMs;
      const { bytes } = await this.request({ what: 'status' }, deadlineMs);
      const status = parseJsonObject(bytes) as unknown as ReplicaStatus;
      if (status.groupId === this.#connection.groupId)
        this.#connection.knownMembers.onStatus(status);
    } catch (err) {
      // The next welcome or leader hint starts another attempt.
      this.#options.logger.debug({ err }, "failed to learn the members' addresses");
    }
    this.#isLearningMembers = false;
    if (this.#connection.knownMembers.unlearnedConfiguration !== configuration)
      void this.#learnMembers();
  }

  #onMessage(message: ClientMessage): void {
    switch (message.kind) {
      case 'results':
        return this.#onResults(message);
      case 'piece':
        this.#responseTimeout.onResponse();
        return this.#resultPieces.add(message.bytes);
      case 'failed':
        return this.#onFailed(message);
      case 'response':
        return this.#onResponse(message);
      case 'denied':
        return this.#onDenied(message);
      case 'leader':
        void this.#learnMembers();
        return this.#connection.onLeaderHint(message);
      case 'changes':
        return this.#onChanges(message);
      default:
        throw frameError(`unexpected ${message.kind} message from a replica`);
    }
  }

  #onResponse(message: ClientResponse): void {
    if (message.number === this.#pacing.pingNumber) {
      const pong = parsePong(message.bytes);
      this.#pacing.onPong(pong, this.#runningMs());
      // A pong alone is no progress. The client must still leave a replica without a leader.
      if (pong.isAnswering) this.#responseTimeout.restartWait();
      return;
    }
    this.#responseTimeout.onResponse();
    this.#requests.onResponse(message);
    this.#queries.onResponse(message, this.#options.clock.nowMs());
    // Send any remaining queries. A response may answer only part of a batch of queries.
    if (this.#queries.count > 0 || this.#connection.isDraining) this.#scheduleSend();
  }

  #onChanges(message: WatchChanges): void {
    this.#watches.onChanges(message, this.#connection.groupId);
    if (message.changes.length > 0) this.#scheduleSend();
    if (message.isConfirmed) this.#confirmationTimeout.onResponse();
    if (!this.#watches.hasResultsOfEarlierConnection)
      this.#options.onWatchesConfirmed(message.ageMs);
  }

  #onDenied(message: RequestDenied): void {
    const nowMs = this.#options.clock.nowMs();
    const willRetry = this.#requests.onDenied(message) || this.#queries.onDenied(message, nowMs);
    if (willRetry) {
      this.#connection.onRetryableError(fromWireError(message.error));
      this.#backOff();
    } else {
      this.#responseTimeout.onResponse();
      this.#scheduleSend();
    }
  }

  /** Resolves consecutive commands with the results that are encoded in `subBatch`. */
  #onResults({ executionUs, subBatch }: ClientResults): void {
    const results = decodeSubBatch(subBatch);
    const { count, session } = results.header;
    if (session === undefined) throw frameError('received results without a session');
    const { bytes, offsets } = results;
    const joined = this.#resultPieces.isEmpty
      ? undefined
      : this.#resultPieces.end(bytes.subarray(offsets[0], offsets[1]));
    // Ignore late results for an expired session: its commands have already been rejected.
    if (!this.#sender.isCurrentSession(session)) return;
    // Postpone the next keep-alive, because a result proves that the session was renewed. Merely
    // sending a command does not: the replica may reject the command before it enters the log.
    this.#sessionUsedAtMs = this.#options.clock.nowMs();
    this.#backoffMs = backoffMsMin;
    this.#responseTimeout.onResponse();
    const { firstSequence } = session;
    for (let i = 0; i < count; i += 1) this.#checkWasSent(firstSequence + i);
    const { lateCalls, pending, window } = this.#sender;
    const { sentWeight } = pending;
    if (joined !== undefined) pending.resolve(firstSequence, joined);
    // A command that is no longer pending, such as the one that was just resolved, is skipped.
    this.#sender.onResults(firstSequence, count, results);
    const weight = Math.max(0, sentWeight - pending.sentWeight);
    window.onAnswered(weight, this.#sessionUsedAtMs, executionUs / 1_000);
    lateCalls.onAnswer();
    this.#scheduleSend();
  }

  #onFailed(message: CommandFailed): void {
    if (!this.#sender.isCurrentSession(message)) return;
    this.#checkWasSent(message.sequence);
    const error = fromWireError(message.error);
    if (message.call !== undefined)
      return this.#sender.onCallFailed(message.sequence, message.call, error);
    if (error.code === 'RSL_SESSION_EXPIRED') return this.#onSessionExpired(error);
    const { lateCalls, pending, window } = this.#sender;
    // A late command is resent only to learn the outcome of an earlier attempt.
    const isLate = isLateCall(message.error) && !pending.hasUnknownAttempt(message.sequence);
    if (isLate || !retryableCodes.has(error.code)) {
      const { sentWeight } = pending;
      this.#responseTimeout.onResponse();
      lateCalls.onAnswer();
      pending.reject(message.sequence, error);
      const weight = Math.max(0, sentWeight - pending.sentWeight);
      if (isLate) window.onRefused(weight, this.#options.clock.nowMs());
      else window.onAnswered(weight, this.#options.clock.nowMs());
      return this.#scheduleSend();
    }
    const attempt = error.outcome === 'not-executed' ? 'not-executed' : 'unknown';
    pending.requeue(message.sequence, attempt);
    this.#connection.onRetryableError(error);
    this.#backOff();
  }

  #checkWasSent(sequence: number): void {
    if (!this.#sender.pending.isUnsent(sequence)) return;
    throw frameError(`received a response for command ${sequence}, which was not sent`);
  }

  // ---- the session

  #openSession(): void {
    if (this.#isOpeningSession) return;
    this.#isOpeningSession = true;
    const { clock, ttlMs } = this.#options;
    const deadlineMs = clock.nowMs() + internalTimeoutMs;
    this.#requests.add({ what: 'open', ttlMs }, deadlineMs).then(
      ({ bytes }) => {
        this.#isOpeningSession = false;
        this.#sender.onSessionOpened(bytes);
        this.#sessionUsedAtMs = clock.nowMs();
        this.#scheduleSend();
      },
      (error: RslError) => {
        this.#isOpeningSession = false;
        if (error.code === 'RSL_PERMISSION_DENIED') return this.#rejectCommands(error);
        // `#expire` reports a timeout as RSL_NOT_LEADER, meaning that no leader answered in time.
        const isLocalTimeout = error.code === 'RSL_NOT_LEADER';
        const isFromReplica = this.#connection.isUp && !isLocalTimeout;
        // Remember the replica's error, to report it if a command times out.
        if (isFromReplica) this.#connection.onRetryableError(error);
        // Back off, or a group with a full disk would be flooded with requests to open a session.
        this.#backOff();
      },
    );
  }

  /** Rejects all pending commands when no session can be opened. None of them has been sent yet. */
  #rejectCommands(error: RslError): void {
    this.#sender.pending.rejectEach(() => error);
    this.#scheduleSend();
  }

  #keepAlive(): void {
    const { session } = this;
    if (session === undefined) return;
    const { clock, ttlMs } = this.#options;
    this.#sessionUsedAtMs = clock.nowMs();
    const acknowledged = this.#sender.pending.doneThrough;
    const body = { what: 'use', session, acknowledged } as const;
    this.#requests.add(body, this.#sessionUsedAtMs + ttlMs).catch((error: unknown) => {
      const isExpired = error instanceof RslError && error.code === 'RSL_SESSION_EXPIRED';
      if (isExpired && this.session === session) this.#onSessionExpired(error);
    });
  }

  #onSessionExpired(error: RslError): void {
    // Log the expiry too, because there may be no pending command through which to report it.
    this.#options.logger.warn(
      { event: 'session-expired', session: this.session },
      'the session has expired, which releases anything tied to it, such as locks; the next ' +
        'command opens a new session',
    );
    this.#unsentFrame = undefined;
    this.#sender.onSessionExpired(error);
    this.#scheduleSend();
  }

  // ---- sending

  #scheduleSend(): void {
    if (this.#isSendScheduled || this.#isClosed) return;
    this.#isSendScheduled = true;
    this.#options.clock.defer(() => {
      // Let an open multicall travel in the same frame as the commands before it.
      this.calls.flushHeldCommands();
      this.#isSendScheduled = false;
      this.#sendPending();
    });
  }

  #sendPending(): void {
    const nowMs = this.#options.clock.nowMs();
    this.#connection.moveIfReady();
    if (!this.#connection.isUp || this.#connection.isDraining) return;
    const send = (request: ClientRequest | WatchRequest): boolean => this.#connection.send(request);
    // Watches do not back off, because they add nothing to the replica's queue of commands.
    this.#watches.sendQueued(send);
    if (nowMs < this.#pausedUntilMs) return;
    if (this.session === undefined && this.#sender.pending.count > 0) this.#openSession();
    // Commands normally go last. After a backoff they go first. Otherwise keep-alive requests could
    // keep filling the replica's queue, and the retried commands would never get in.
    if (this.session !== undefined && this.#backoffMs > backoffMsMin) this.#sendCommands(nowMs);
    this.#requests.sendQueued(nowMs, send);
    this.#queries.sendQueued(nowMs, send);
    if (this.session !== undefined) this.#sendCommands(nowMs);
  }

  #sendCommands(nowMs: number): void {
    for (;;) {
      if (this.#unsentFrame !== undefined) {
        if (!this.#sendOrReject(this.#unsentFrame)) return;
        this.#unsentFrame = undefined;
      }
      const { frameCommandsMax } = this.#options.limits;
      const isResent = this.#sender.pending.firstQueued <= this.#resentThrough;
      const isClosing = !this.#isAcceptingCalls;
      const subBatch = this.#sender.takeSubBatch(
        frameCommandsMax,
        this.#frameBytesMax,
        nowMs,
        isClosing,
      );
      if (subBatch === undefined) return;
      const sentThrough = this.#sender.pending.firstQueued - 1;
      this.#responseTimeout.onCommandsSent(subBatch.length, sentThrough);
      this.#sentThrough = Math.max(this.#sentThrough, sentThrough);
      // The result must travel back too. A round trip that takes most of the time may be outdated.
      const leftMs = remainingMs(this.#sender.takenDeadlineMs, nowMs);
      const timeoutMs = Math.ceil(Math.max(leftMs - this.#pacing.shortestPingMs, leftMs / 2));
      this.#unsentFrame = { kind: 'commands', timeoutMs, isResent, subBatch };
    }
  }

  /**
   * Sends a frame of commands, or returns false under backpressure. If the frame is too large, its
   * commands are requeued for smaller frames. A single command that is too large is rejected.
   */
  #sendOrReject(message: ClientCommands): boolean {
    try {
      return this.#connection.send(message);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      const { count, firstSequence } = decodeSubBatch(message.subBatch).header;
      if (count === 1) this.#sender.pending.reject(firstSequence, tooLargeError('command', error));
      else {
        this.#frameBytesMax = message.subBatch.length >> 1;
        for (let i = 0; i < count; i += 1)
          this.#sender.pending.requeue(firstSequence + i, 'not-executed');
      }
      return true;
    }
  }

  #backOff(): void {
    const nowMs = this.#options.clock.nowMs();
    if (nowMs < this.#pausedUntilMs) return;
    const half = Math.ceil(this.#backoffMs / 2);
    this.#pausedUntilMs = nowMs + half + this.#options.random.nextInt(half);
    this.#backoffMs = Math.min(backoffMsMax, 2 * this.#backoffMs);
    requires(() => this.#pausedUntilMs > nowMs, 'dispatcher-1: a backoff ends in the future (L6)');
  }
}

/** Creates the error for a failed call. `mayExecute` is true only for a command that was sent. */
type ErrorFactory = (mayExecute: boolean) => RslError;

/** Caches one error per value of `mayExecute`, because thousands of calls may fail together. */
function memoizeErrors(createError: ErrorFactory): ErrorFactory {
  const errors: RslError[] = [];
  return (mayExecute) => (errors[Number(mayExecute)] ??= createError(mayExecute));
}

const closedError: ErrorFactory = (mayExecute) =>
  mayExecute
    ? new RslError('RSL_OUTCOME_UNKNOWN', 'the client was closed; the command may still execute')
    : new RslError('RSL_CLOSED', 'the client was closed');
