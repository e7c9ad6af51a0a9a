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
  type ClientTimings,
  relayTimeoutMs,
} from './client-options.ts';
import { ReplicaConnection } from './replica-connection.ts';
import { ResponseTimeout } from './response-timeout.ts';
import { fromWireError } from './wire-error.ts';
import { PendingRequests } from './pending-requests.ts';

export interface RequestDispatcherOptions
  extends Pick<ClientOptions, 'addresses' | 'connector' | 'group'> {
  readonly limits: ClientLimits;
  readonly timings: ClientTimings;
  readonly ttlMs: number;
  readonly connectTo: 'leader' | 'any';
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The JSON of a ReplicaStatus. */
  readonly onStatus: (bytes: Uint8Array) => void;
}

const pauseMsMin = 10;
const pauseMsMax = 1_000;
const nothing = new Uint8Array(0);

/** A command that ended so is sent again: to this replica after a while, or to another. */
const passing: ReadonlySet<string> = new Set([
  'RSL_NOT_LEADER',
  'RSL_OVERLOADED',
  'RSL_OUTCOME_UNKNOWN',
  'RSL_ABORTED',
  'RSL_CLOSED',
  'RSL_STORAGE_FULL',
]);

/**
 * Brings a client's commands to a replica, each under the client's session, and again whatever was
 * not answered when a connection ends (P9). The sequences of its ring are those of the session; the
 * number of a connection is to the ring what a ballot is to a replica's.
 */
export class RequestDispatcher implements ProposalSink {
  readonly #options: RequestDispatcherOptions;
  readonly #link: ReplicaConnection;
  readonly #proposals: ProposalQueue;
  readonly #questions: PendingRequests;
  readonly #patience: ResponseTimeout;
  /** Of one command: what this client allows, or the replica, if that is less. */
  readonly #bounds: { commandBytesMax: number };
  /** Slot 0 while there is no session. */
  readonly #under: SessionRef = { slot: 0, offset: 0, acknowledged: 0 };
  #connections = 0;
  #isOpening = false;
  #isWatching = false;
  #unsent: ClientCommands | undefined;
  #usedMs = 0;
  #pausedUntilMs = 0;
  #pauseMs = pauseMsMin;
  #turnDue = false;
  #isClosed = false;

  constructor(options: RequestDispatcherOptions) {
    this.#options = options;
    const { clock, limits, logger } = options;
    const bounds = { ...limits };
    this.#bounds = bounds;
    this.#patience = new ResponseTimeout(options.timings);
    this.#proposals = new ProposalQueue({ self: 0, epoch: 0, limits: bounds });
    this.#questions = new PendingRequests(limits.pendingRequestsMax);
    const on = {
      up: (welcome: Welcome) => this.#onUp(welcome),
      down: (why: string) => logger.debug({ why }, 'the connection to a replica has ended'),
      message: (message: ClientMessage) => this.#onMessage(message),
      drain: () => this.#schedule(),
    };
    this.#link = new ReplicaConnection({ ...options, on });
    clock.defer(() => this.#link.onTick());
  }

  get connectedTo(): string | undefined {
    return this.#link.address;
  }

  get session(): SessionId | undefined {
    return this.#under.slot === 0 ? undefined : sessionIdOf(this.#under);
  }

  // ---- callers

  propose(commands: CommandList, sink: ResultListener, deadlineMs: number): number {
    if (this.#isClosed) throw new ClosedError('the client was closed');
    const { nextSequence } = this.#proposals;
    const first = this.#proposals.add(commands, sink, deadlineMs, this.#under, nextSequence);
    this.#schedule();
    return first;
  }

  cancel(sequence: number, reason: unknown): void {
    this.#proposals.cancel(sequence, reason);
  }

  async request(
    question: RequestBody,
    bytes: Uint8Array,
    deadlineMs: number,
    signal?: AbortSignal,
  ): Promise<ClientResponse> {
    if (this.#isClosed) throw new ClosedError('the client was closed');
    const answer = this.#questions.add(question, bytes, deadlineMs, signal);
    this.#schedule();
    return answer;
  }

  setWatching(on: boolean): void {
    this.#isWatching = on;
    this.#sayWatch();
  }

  close(): void {
    this.#isClosed = true;
    this.#link.close();
    this.#questions.closeAll(new ClosedError('the client was closed'));
    this.#proposals.closeAll(undefined);
  }

  onTick(): void {
    const nowMs = this.#options.clock.nowMs();
    if (this.#patience.checkExpired(this.#isOwed, nowMs))
      this.#link.disconnect('it owes an answer');
    this.#link.onTick();
    const { disconnectReason } = this.#link;
    this.#proposals.expire(nowMs, disconnectReason);
    this.#questions.expire(nowMs, disconnectReason);
    if (this.session !== undefined && nowMs - this.#usedMs >= this.#options.ttlMs / 3) this.#use();
    this.#pump();
  }

  // ---- the connection

  /** The replica has been given something, and has not answered. */
  get #isOwed(): boolean {
    const { pendingCount, queuedCount } = this.#proposals;
    return this.#link.isUp && (pendingCount > queuedCount || this.#questions.hasInFlight);
  }

  #onUp({ commandBytesMax }: Welcome): void {
    this.#connections += 1;
    this.#bounds.commandBytesMax = Math.min(this.#options.limits.commandBytesMax, commandBytesMax);
    this.#unsent = undefined;
    this.#proposals.resendBelow(this.#connection);
    this.#questions.requeueAll();
    if (this.#isWatching) this.#sayWatch();
    this.#schedule();
  }

  get #connection(): { configuration: number; round: number; proposer: number } {
    return { configuration: 1, round: this.#connections, proposer: 0 };
  }

  #onMessage(message: ClientMessage): void {
    switch (message.kind) {
      case 'results':
        return this.#onResults(message.segment);
      case 'failed':
        return this.#onFailed(message);
      case 'response':
        this.#patience.onResponse();
        return this.#questions.onResponse(message);
      case 'denied':
        if (this.#questions.onDenied(message)) this.#pause();
        else this.#patience.onResponse();
        return;
      case 'leader':
        return this.#link.onLeaderHint(message.address);
      case 'status':
        return this.#options.onStatus(message.bytes);
      default:
        throw new FrameError(`a replica says ${message.kind}`);
    }
  }

  #onResults(segment: Uint8Array): void {
    const header = checkSegment(segment);
    const { session } = header;
    if (session === undefined) throw new FrameError('results of no session');
    // An answer to what was sent under an earlier session: it was given up.
    if (!this.#isOurs(session)) return;
    this.#pauseMs = pauseMsMin;
    this.#patience.onResponse();
    const { firstSequence } = session;
    visitCommands(segment, header, (i, start, end) => {
      this.#mustBeSent(firstSequence + i);
      this.#proposals.resolve(firstSequence + i, segment, start, end);
    });
    this.#schedule();
  }

  #onFailed(message: CommandFailed): void {
    if (!this.#isOurs(message)) return;
    this.#mustBeSent(message.sequence);
    const error = fromWireError(message.error);
    if (error.code === 'RSL_SESSION_EXPIRED') return this.#onEnded(error);
    if (!passing.has(error.code)) {
      this.#patience.onResponse();
      return this.#proposals.reject(message.sequence, this.#asKnown(error));
    }
    this.#proposals.resend(message.sequence);
    this.#pause();
  }

  /** What this replica does not take in, one before it may have executed. */
  #asKnown(error: RslError): RslError {
    const isKnown = error.outcome !== 'not-executed' || error.code === 'RSL_SLOT_SKIPPED';
    if (isKnown || this.#connections === 1) return error;
    const why = 'an earlier replica may have executed it, and this one refuses it';
    return new OutcomeUnknownError(`${why}: ${error.message}`, { cause: error });
  }

  #mustBeSent(sequence: number): void {
    if (this.#proposals.isUnsent(sequence)) throw new FrameError('an answer to what was not sent');
  }

  #isOurs({ slot, offset }: { readonly slot: number; readonly offset: number }): boolean {
    return slot === this.#under.slot && offset === this.#under.offset;
  }

  // ---- the session

  #open(): void {
    if (this.#isOpening) return;
    this.#isOpening = true;
    const { clock, ttlMs } = this.#options;
    const deadlineMs = clock.nowMs() + relayTimeoutMs;
    this.#questions.add({ what: 'open', ttlMs }, nothing, deadlineMs).then(
      ({ bytes }) => {
        this.#isOpening = false;
        const { slot, offset } = decodeSessionKey(bytes);
        this.#under.slot = slot;
        this.#under.offset = offset;
        this.#usedMs = clock.nowMs();
        this.#schedule();
      },
      () => {
        this.#isOpening = false;
        // Asked again at a tick: a group without room would hear of nothing else (L6).
        this.#pause();
      },
    );
  }

  #use(): void {
    const { session } = this;
    if (session === undefined) return;
    const { clock, ttlMs } = this.#options;
    this.#usedMs = clock.nowMs();
    const acknowledged = this.#proposals.doneThrough;
    const question = { what: 'use', session, acknowledged } as const;
    this.#questions.add(question, nothing, this.#usedMs + ttlMs).catch((error: unknown) => {
      const isExpired = error instanceof RslError && error.code === 'RSL_SESSION_EXPIRED';
      if (isExpired && this.session === session) this.#onEnded(error);
    });
  }

  /** What was sent under it may have been executed, and nobody will ever know. */
  #onEnded(error: RslError): void {
    this.#under.slot = 0;
    this.#unsent = undefined;
    this.#proposals.rejectSent(error);
    this.#schedule();
  }

  // ---- sending

  #schedule(): void {
    if (this.#turnDue || this.#isClosed) return;
    this.#turnDue = true;
    this.#options.clock.defer(() => {
      this.#turnDue = false;
      this.#pump();
    });
  }

  #pump(): void {
    const nowMs = this.#options.clock.nowMs();
    if (!this.#link.isUp || this.#isClosed || nowMs < this.#pausedUntilMs) return;
    if (this.session === undefined && this.#proposals.pendingCount > 0) this.#open();
    this.#questions.pump(nowMs, (ask) => this.#link.send(ask));
    if (this.session !== undefined) this.#sendCommands(nowMs);
  }

  #sendCommands(nowMs: number): void {
    const { frameCommandBytesMax, frameCommandsMax } = this.#options.limits;
    for (;;) {
      if (this.#unsent !== undefined) {
        if (!this.#sendOrRefuse(this.#unsent)) return;
        this.#unsent = undefined;
      }
      this.#under.acknowledged = this.#proposals.doneThrough;
      const segment = this.#proposals.takeSegment(
        this.#connection,
        frameCommandsMax,
        frameCommandBytesMax,
      );
      if (segment === undefined) return;
      this.#usedMs = nowMs;
      this.#unsent = { kind: 'commands', timeoutMs: relayTimeoutMs, segment };
    }
  }

  /** False: not now. What the connection has no frame for its caller hears of. */
  #sendOrRefuse(message: ClientCommands): boolean {
    try {
      return this.#link.send(message);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      const { count, firstSequence } = checkSegment(message.segment);
      const tooLarge = this.#tooLarge(error.message);
      for (let i = 0; i < count; i += 1) this.#proposals.reject(firstSequence + i, tooLarge);
      return true;
    }
  }

  /** An earlier connection may have had a frame for it. */
  #tooLarge(what: string): RslError {
    const why = `no frame of this connection holds the command: ${what}`;
    if (this.#connections > 1) return new OutcomeUnknownError(why);
    return new RslError('RSL_COMMAND_TOO_LARGE', 'not-executed', why);
  }

  #sayWatch(): void {
    if (!this.#link.isUp) return;
    const on = this.#isWatching;
    const deadlineMs = this.#options.clock.nowMs() + relayTimeoutMs;
    this.#questions.add({ what: 'watch', on }, nothing, deadlineMs).catch(() => undefined);
    this.#schedule();
  }

  /** Whoever is refused for now comes back after a while, and each time a longer one (L6). */
  #pause(): void {
    const nowMs = this.#options.clock.nowMs();
    if (nowMs < this.#pausedUntilMs) return;
    const half = Math.ceil(this.#pauseMs / 2);
    this.#pausedUntilMs = nowMs + half + this.#options.random.nextInt(half);
    this.#pauseMs = Math.min(pauseMsMax, 2 * this.#pauseMs);
    requires(() => this.#pausedUntilMs > nowMs, 'courier-1 a pause passes (L6)');
  }
}
