/**
 * Passes a client's commands, queries, watches and other requests to its connection, and each
 * message from the replica to the part that awaits it. Those parts resend what is unanswered after
 * a reconnect. The client's session ensures that a resent command executes at most once.
 */
import type { Clock, Logger, Random, RslError, SessionId, Slot } from '@rsl/core';
import { frameError } from '@rsl/core/protocol';
import { type MulticallTarget, SessionSender, slotNotReachedError } from '@rsl/core/internal';
import type { Subscriber } from '@rsl/machine/internal';
import type {
  ClientRequest,
  ClientResponse,
  ClientMessage,
  RequestBody,
  RequestDenied,
  WatchChanges,
  WatchRequest,
  Welcome,
} from '../protocol/client-messages.ts';
import { parsePong } from '../protocol/client-messages.ts';
import { fromWireError } from '../protocol/wire-error.ts';
import { closedError, type ErrorFactory, memoizeErrors } from './call-errors.ts';
import { CallPacing } from './call-pacing.ts';
import type { ClientOptions, ResolvedClientOptions } from './client-options.ts';
import { ClientSession } from './client-session.ts';
import { CommandFrames } from './command-frames.ts';
import { ReplicaConnection } from './connection/replica-connection.ts';
import { Liveness } from './liveness.ts';
import { MemberLearner } from './member-learner.ts';
import { PendingQueries, type PendingQuery } from './pending-queries.ts';
import { PendingRequests } from './pending-requests.ts';
import { SendBackoff } from './send-backoff.ts';
import { RemoteWatches } from './watches/remote-watches.ts';

export interface RequestDispatcherOptions<C, R>
  extends ResolvedClientOptions,
    Pick<ClientOptions, 'addresses' | 'connector' | 'group'> {
  readonly codec?: ClientOptions<C, R>['codec'] | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** See `WatchChanges`. */
  readonly onWatchesConfirmed: (ageMs: number, smallAgeMs?: number) => void;
}

export class RequestDispatcher<C, R> {
  /** Accepts commands, and validates the options that all calls have. */
  readonly calls: SessionSender<C, R>['api'];
  readonly #options: RequestDispatcherOptions<C, R>;
  readonly #connection: ReplicaConnection;
  readonly #sender: SessionSender<C, R>;
  readonly #requests: PendingRequests;
  readonly #queries: PendingQueries;
  readonly #watches: RemoteWatches;
  readonly #session: ClientSession;
  readonly #commands: CommandFrames<C, R>;
  readonly #members: MemberLearner;
  readonly #liveness: Liveness;
  readonly #pacing: CallPacing;
  readonly #backoff: SendBackoff;
  #isSendScheduled = false;
  #isAcceptingCalls = true;
  #isClosed = false;

  constructor(options: RequestDispatcherOptions<C, R>) {
    this.#options = options;
    const { clock, limits } = options;
    const { responses, runningMs } = (this.#liveness = new Liveness(options, clock));
    const backoff = (this.#backoff = new SendBackoff(clock, options.random));
    this.#watches = new RemoteWatches(limits);
    const throwIfClosed = (): void => this.#throwIfClosed();
    const scheduleSend = (): void => this.#scheduleSend();
    const onRefused = (count: number): void => void (this.#pacing.unreportedCount += count);
    const sender = new SessionSender(options, { throwIfClosed, onQueued: scheduleSend, onRefused });
    this.#sender = sender;
    this.calls = sender.api;
    const requests = (this.#requests = new PendingRequests(limits.pendingCallsMax, onRefused));
    this.#queries = new PendingQueries(limits, () => requests.nextNumber(), options.group);
    const pacing = (this.#pacing = new CallPacing([sender.gate, ...this.#queries.gates], {
      nextNumber: () => requests.nextNumber(),
      send: this.#send,
    }));
    const on = {
      up: (welcome: Welcome, roundTripMs: number) => this.#onUp(welcome, roundTripMs),
      down: (reason: string) => this.#onDown(reason),
      isBusy: () => this.#isAwaitingResponse,
      refused: () => this.#failAll((mayExecute) => this.#connection.refusalError(mayExecute)),
      message: (message: ClientMessage) => this.#onMessage(message),
      drain: scheduleSend,
    };
    const connection = (this.#connection = new ReplicaConnection({ on, runningMs, ...options }));
    const parts = { ...options, backoff, connection, requests, scheduleSend, sender };
    const onExpired = (): void => this.#commands.onSessionExpired();
    const session = (this.#session = new ClientSession({ ...parts, onExpired }));
    this.#commands = new CommandFrames({ ...parts, pacing, responses, session });
    this.#members = new MemberLearner({ ...parts, request: (...args) => this.request(...args) });
    clock.defer(() => connection.onTick());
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
    try {
      this.#queries.checkSpace(count, bytes);
    } catch (error) {
      this.#pacing.unreportedCount += count;
      throw error;
    }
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
    await this.#session.close(session);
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
    const { isUp, partialFrameBytes } = this.#connection;
    const runningMs = this.#liveness.runningMs();
    const awaited = {
      isAwaitingResponse: this.#isAwaitingResponse,
      isWatching: isUp && this.#watches.count > 0,
      doneThrough: this.#sender.pending.doneThrough,
      partialFrameBytes,
    };
    if (this.#liveness.pollTimeout(awaited, runningMs))
      this.#connection.disconnect('response timed out');
    if (this.#connection.isUp) this.#pacing.pingIfDue(this.#isAwaitingResponse, runningMs);
    this.#pacing.unreportedCount +=
      this.#sender.refuseLate(nowMs) + this.#queries.refuseLate(nowMs);
    const callCount = this.#sender.pending.count + this.#queries.count + this.#requests.count;
    if (callCount + this.#watches.count > 0) this.#connection.redialIfRefused();
    this.#connection.onTick();
    if (callCount > 0) this.#expire(nowMs);
    this.#session.keepAliveIfDue(nowMs);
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

  #onDown(reason: string): void {
    this.#options.logger.debug({ reason }, 'disconnected from replica');
    this.#commands.onDisconnected();
    this.#liveness.onDisconnected();
    this.#pacing.onDisconnected();
    this.#watches.onDisconnected();
  }

  #onUp(welcome: Welcome, roundTripMs: number): void {
    this.#liveness.onConnected(welcome, roundTripMs);
    this.#pacing.onConnected(roundTripMs, welcome.roundTripMs);
    this.#commands.onConnected(welcome);
    this.#requests.requeueAll();
    this.#queries.resendAll();
    this.#scheduleSend();
    void this.#members.learn();
  }

  #onMessage(message: ClientMessage): void {
    switch (message.kind) {
      case 'results':
        return this.#commands.onResults(message);
      case 'piece':
        return this.#commands.onPiece(message.bytes);
      case 'failed':
        return this.#commands.onFailed(message);
      case 'response':
        return this.#onResponse(message);
      case 'denied':
        return this.#onDenied(message);
      case 'leader':
        void this.#members.learn();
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
      this.#pacing.onPong(pong, this.#liveness.runningMs());
      // A pong alone is no progress. The client must still leave a replica without a leader.
      if (pong.isAnswering) this.#liveness.responses.restartWait();
      return;
    }
    this.#liveness.responses.onResponse();
    this.#requests.onResponse(message);
    this.#queries.onResponse(message, this.#options.clock.nowMs());
    // Send any remaining queries. A response may answer only part of a batch of queries.
    if (this.#queries.count > 0 || this.#connection.isDraining) this.#scheduleSend();
  }

  #onChanges(message: WatchChanges): void {
    this.#watches.onChanges(message, this.#connection.groupId);
    if (message.changes.length > 0) this.#scheduleSend();
    if (message.isConfirmed) this.#liveness.confirmations.onResponse();
    if (!this.#watches.hasResultsOfEarlierConnection)
      this.#options.onWatchesConfirmed(message.ageMs, message.smallAgeMs);
  }

  #onDenied(message: RequestDenied): void {
    const nowMs = this.#options.clock.nowMs();
    const willRetry = this.#requests.onDenied(message) || this.#queries.onDenied(message, nowMs);
    if (willRetry) {
      this.#connection.onRetryableError(fromWireError(message.error));
      this.#backoff.pause();
    } else {
      this.#liveness.responses.onResponse();
      this.#scheduleSend();
    }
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
    // Watches do not back off, because they add nothing to the replica's queue of commands.
    this.#watches.sendQueued(this.#send);
    if (nowMs < this.#backoff.pausedUntilMs) return;
    this.#session.openIfNeeded();
    const [hasSession, isClosing] = [this.session !== undefined, !this.#isAcceptingCalls];
    // Commands normally go last. After a backoff they go first. Otherwise keep-alive requests could
    // keep filling the replica's queue, and the retried commands would never get in.
    if (hasSession && this.#backoff.hasPaused) this.#commands.sendQueued(nowMs, isClosing);
    this.#requests.sendQueued(nowMs, this.#send);
    this.#queries.sendQueued(nowMs, this.#send);
    if (hasSession) this.#commands.sendQueued(nowMs, isClosing);
  }

  readonly #send = (request: ClientRequest | WatchRequest): boolean =>
    this.#connection.send(request);
}
