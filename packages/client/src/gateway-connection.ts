/** The replica's end of one client connection: relays its commands and answers its requests. */
import { setMaxListeners } from 'node:events';
import { unreachable } from '@rsl/contracts';
import {
  isRslError,
  type ReadLevel,
  type Replica,
  type Role,
  QueryFailedError,
  RslError,
  sessionLimits,
} from '@rsl/core';
import { type ClientConnection, type ClientConnectionEvents, frameError } from '@rsl/core/protocol';
import { checkRole, decodeSubBatch, encodeSessionId } from '@rsl/core/internal';
import type { AccessControl, Principal, RefusalEvent } from './access/access-control.ts';
import type { BufferAccount, BufferBudget } from './buffer-budget.ts';
import {
  type ClientRequest,
  type ClientCommands,
  encodeClientMessage,
  type ClientMessage,
  clientProtocolVersion,
  closingCondition,
  type Hello,
  type LeaderHint,
  type RequestBody,
  readMessageFromClient,
  type SessionKey,
} from './client-messages.ts';
import { fixedClientLimits, replicaSideTimeoutMs } from './client-options.ts';
import { partAt } from './commands/command-parts.ts';
import { ResultQueue } from './commands/result-queue.ts';
import { executeQueryBatch, shortenResponse } from './query-batch.ts';
import { toWireError } from './wire-error.ts';
import { ConnectionWatches } from './watches/connection-watches.ts';
import type { WatchHub } from './watches/watch-hub.ts';
import { type WorkShare, workSliceMs } from './work-share.ts';

type SubBatch = ReturnType<typeof decodeSubBatch>;
type Query = (query: Uint8Array) => Uint8Array;

interface Answer {
  readonly slot: number;
  readonly bytes: Uint8Array;
}

/** `isQueryBatch` marks a response that can be shortened if it does not fit in a frame. */
type OutgoingMessage = ClientMessage & { readonly isQueryBatch?: boolean };

export interface GatewayContext {
  readonly replica: Pick<Replica, 'barrier' | 'executedThrough' | 'limits' | 'relay' | 'status'>;
  readonly connection: ClientConnection;
  /** Runs a query on the state machine. Undefined if the state machine does not support queries. */
  readonly query: Query | undefined;
  /** Returns the role that a client needs for a query. */
  readonly queryRole?: ((query: Uint8Array) => Role | undefined) | undefined;
  readonly hub?: WatchHub | undefined;
  readonly access: AccessControl;
  readonly leaderHint: () => LeaderHint;
  /** Reading from the client pauses while this many commands and requests are pending. */
  readonly commandsMax: number;
  /** Divides memory among the connections. */
  readonly budget: BufferBudget;
  /** Divides time, and the capacity for pending commands, among the connections. */
  readonly share: WorkShare;
  readonly onClosed: () => void;
}

/** The interval of `onTick`. */
export const gatewayTickMs = 500;
/** The login timeout. It is counted in ticks, so that a blocked event loop does not use it up. */
export const loginTicksMax = 5_000 / gatewayTickMs;
const timeoutMsMax = 2 ** 31 - 1;
/** The estimated memory overhead of a queued message, and of a pending request. */
const messageOverheadBytes = 512;
const requestOverheadBytes = 4_096;
/** A client with more queued output than this may be paused when memory is scarce. */
const slowReaderBytes = 1024 * 1024;
/** A hello has no request number, so the reply to a failed login uses this one. */
export const helloRequestNumber = 0;
const emptyBytes = new Uint8Array(0);
const refusalEventsByCode: Readonly<Record<string, RefusalEvent>> = {
  RSL_OVERLOADED: 'auth-overloaded',
  RSL_PERMISSION_DENIED: 'permission-denied',
};

export class GatewayConnection implements ClientConnectionEvents {
  readonly #context: GatewayContext;
  readonly #results = new ResultQueue();
  /** Aborts the login and pending reads when the connection closes. */
  readonly #abort = new AbortController();
  /** Messages that are waiting for space in the send queue. Results wait in `#results` instead. */
  #unsent: OutgoingMessage[] = [];
  #hasHello = false;
  /** The logged-in user. Undefined until the login succeeds. */
  #principal: Principal | undefined;
  #loginTicks = 0;
  /** Incoming messages that wait behind an earlier one. See `#hold`. */
  #held: ClientMessage[] | undefined;
  /** The last slot that `#awaitSlot` waited for. Sessions opened up to this slot need no wait. */
  #awaitedSlot = 0;
  #isClosed = false;
  #isReadingPaused = false;
  /** Whether the last flush left results in `#results`, because the send queue was full. */
  #hasUnsentResults = false;
  #isFlushScheduled = false;
  /** The pending commands and requests. A multicall counts as the calls that it holds. */
  #pendingCount = 0;
  /** Resumes the commands that wait for `#pendingCount` to fall below `commandsMax`. */
  #onBelowCommandsMax: (() => void) | undefined;
  /** How many of the pending commands have results that are waiting for the scheduled flush. */
  #newResultCount = 0;
  readonly #account: BufferAccount;
  /** The memory used by `#unsent`, `#held` and the pending requests. */
  #messageBytes = 0;
  /** The resume callbacks of query requests that are waiting for `#unsent` to empty. */
  #waitingQueries: (() => void)[] = [];
  #lastTurn = Promise.resolve();
  /** Undefined until the client starts a watch. */
  #watches: ConnectionWatches | undefined;

  constructor(context: GatewayContext) {
    this.#context = context;
    const { frameBytesMax, sendQueueBytesMax } = context.replica.limits;
    // The connection may exceed the budget by this much, so that the largest message always fits.
    const overBudgetBytesMax = sendQueueBytesMax + 2 * frameBytesMax;
    this.#account = context.budget.open(
      {
        measure: () => this.#measureMemory(),
        isLoggedIn: () => this.#principal !== undefined,
        evict: (reason) => this.#evict(reason),
      },
      overBudgetBytesMax,
    );
    // Each pending read adds a listener. `commandsMax` bounds their number, so this is not a leak.
    setMaxListeners(0, this.#abort.signal);
    context.connection.setAuthenticated?.(false);
  }

  frame(bytes: Uint8Array): void {
    const message = readMessageFromClient(bytes);
    if (message.kind === 'hello' && !this.#hasHello) return this.#onHello(message);
    const principal = this.#principal;
    if (principal === undefined)
      throw frameError('the client must send hello first, and wait for the welcome');
    this.#onMessage(message, principal);
  }

  #onMessage(message: ClientMessage, principal: Principal): void {
    if (this.#isClosed) return;
    if (this.#held !== undefined) {
      this.#messageBytes += memoryBytesOf(message);
      return void this.#held.push(message);
    }
    if (message.kind === 'commands') return this.#onCommands(message, principal);
    if (message.kind !== 'request' && message.kind !== 'watch')
      throw frameError(`unexpected ${message.kind} message from a client`);
    const { share } = this.#context;
    const start = (): void => {
      const startMs = share.clock.nowMs();
      if (message.kind === 'request') void this.#onRequest(message, principal);
      else (this.#watches ??= this.#createWatches(principal)).onRequest(message);
      share.charge(startMs);
    };
    if (share.mustWait) this.#hold(message, principal, share.turn(), start);
    else start();
  }

  received(): void {
    this.#updateMemory();
  }

  drain(): void {
    this.#flush();
  }

  closed(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#account.close();
    if (this.#pendingCount > 0) this.#context.share.busyCount -= 1;
    this.#waitingQueries = [];
    this.#abort.abort();
    this.#watches?.close();
    this.#principal?.revoked?.removeEventListener('abort', this.#onRevoked);
    this.#results.clear();
    this.#unsent = [];
    this.#context.onClosed();
  }

  end(): void {
    if (this.#isClosed) return;
    this.closed();
    // Announce the close, so that the client does not suspect its queries of crashing the replica.
    if (this.#principal !== undefined)
      this.#send({ kind: 'leader', address: '', condition: closingCondition });
    this.#context.connection.close();
  }

  #measureMemory(): number {
    const { queuedBytes, receiveBufferBytes = 0 } = this.#context.connection;
    const heldBytes = this.#results.memoryBytes + (this.#watches?.memoryBytes ?? 0);
    return queuedBytes + receiveBufferBytes + heldBytes + this.#messageBytes;
  }

  #updateMemory(): void {
    this.#account.update();
    this.#pauseOrResumeReading();
  }

  /**
   * Closes the connection to free memory. The client then reconnects and resends its commands, and
   * its session prevents duplicates.
   */
  #evict(reason: string): void {
    const { access, connection } = this.#context;
    access.logRefusal('buffers-full', connection.remote, { user: this.#principal?.name, reason });
    connection.destroy?.();
    this.end();
  }

  onTick(): void {
    // Measure on every tick, because the send queue can shrink without emitting an event.
    this.#updateMemory();
    if (this.#principal !== undefined || this.#isClosed) return;
    this.#loginTicks += 1;
    if (this.#loginTicks < loginTicksMax) return;
    this.#context.access.logRefusal('auth-timeout', this.#context.connection.remote);
    this.end();
  }

  sendLeaderHint(hint: LeaderHint): void {
    if (this.#principal !== undefined) this.#sendOrQueue(hint);
  }

  #onHello({ auth, group, version }: Hello): void {
    this.#hasHello = true;
    const { access, connection, replica } = this.#context;
    const { group: localGroup } = replica.status();
    // A newer client is accepted: the welcome tells it to use this replica's protocol version.
    if (group !== localGroup || version < clientProtocolVersion) {
      // Do not reveal the group's name to a client that still has to log in.
      const localGroupLabel = access.isRequiredFor(connection)
        ? 'another group'
        : `group "${localGroup}"`;
      const reason =
        group === localGroup
          ? `a replica with client protocol ${clientProtocolVersion}, not ${version}`
          : `a replica of ${localGroupLabel}, not "${group.slice(0, 128)}"`;
      this.#sendOrQueue({ kind: 'refused', reason });
      return this.end();
    }
    let login;
    try {
      login = access.logIn(connection, auth, this.#abort.signal);
    } catch (error) {
      return this.#onLoginFailed(error);
    }
    if (!(login instanceof Promise)) return this.#onLoggedIn(login);
    login
      .then((principal) => this.#onLoggedIn(principal))
      .catch((error: unknown) => this.#onLoginFailed(error));
  }

  #onLoginFailed(thrown: unknown): void {
    if (this.#isClosed) return;
    const { access, connection } = this.#context;
    const error = toWireError(thrown);
    const fields = { certificate: connection.identity?.name, error: error.message };
    access.logRefusal(refusalEventsByCode[error.code] ?? 'auth-failed', connection.remote, fields);
    this.#sendOrQueue({ kind: 'denied', number: helloRequestNumber, error });
    this.end();
  }

  /** Disconnects the client if its user is removed or changed, so that it must log in again. */
  readonly #onRevoked = (): void => this.end();

  #onLoggedIn(principal: Principal): void {
    if (this.#isClosed || principal.revoked?.aborted === true) return this.end();
    const { connection, leaderHint, replica } = this.#context;
    this.#principal = principal;
    principal.revoked?.addEventListener('abort', this.#onRevoked);
    connection.setAuthenticated?.(true);
    const { self } = replica.status();
    const { commandBytesMax, pendingBytesMax, pendingCommandsMax } = replica.limits;
    const { multicallBytesMax } = replica.relay;
    const limits = { commandBytesMax, multicallBytesMax, pendingBytesMax, pendingCommandsMax };
    const { kind: _, address: leader, ...hint } = leaderHint();
    this.#sendOrQueue({ kind: 'welcome', replica: self, leader, ...hint, ...limits });
  }

  /** Throws unless the client may write and may use this session. */
  #checkSession(session: string, { name, owner, role }: Principal): void {
    checkRole(role, 'read-write', 'a command');
    if (name === undefined) return; // Authentication is off.
    const { access, connection, replica } = this.#context;
    const found = replica.relay.lookUp(session);
    if (found === 'unknown')
      throw new RslError(
        'RSL_NOT_LEADER',
        'this replica has not yet executed the opening of the session',
      );
    if (found === 'ended' || found.owner === owner) return;
    access.logRefusal('foreign-session', connection.remote, { user: name, session });
    // Report the session as expired, so that the client opens a new one.
    throw new RslError(
      'RSL_SESSION_EXPIRED',
      'the session belongs to another user; open a new one',
    );
  }

  /**
   * Calls `resume` to continue with `message` once `until` has resolved, and holds all later
   * messages until then. Refusing commands instead would reorder them.
   */
  #hold(
    message: ClientMessage,
    principal: Principal,
    until: Promise<void>,
    resume: () => void,
  ): void {
    const held: ClientMessage[] = (this.#held = []);
    this.#messageBytes += memoryBytesOf(message);
    this.#pauseOrResumeReading();
    const release = (): void => {
      if (this.#isClosed) return;
      this.#held = undefined;
      for (const next of [message, ...held]) this.#messageBytes -= memoryBytesOf(next);
      resume();
      for (const next of held) this.#onMessage(next, principal);
      this.#pauseOrResumeReading();
    };
    // If the wait fails or a held message is invalid, disconnect, so that the client resends its
    // commands to another replica.
    until.then(release).catch(() => this.end());
  }

  /** Waits for the slot that opened a session. Until then, its owner cannot be checked. */
  async #awaitSlot(slot: number): Promise<void> {
    const options = { timeoutMs: replicaSideTimeoutMs, signal: this.#abort.signal };
    await this.#context.replica.barrier({ atLeast: slot }, options);
    this.#awaitedSlot = slot;
  }

  #logIfDenied(error: unknown): void {
    if (!isRslError(error, 'RSL_PERMISSION_DENIED')) return;
    const { access, connection } = this.#context;
    const fields = { user: this.#principal?.name, error: error.message };
    access.logRefusal('permission-denied', connection.remote, fields);
  }

  /** Proposes the message's *sub-batch*: consecutively numbered commands of one session. */
  #onCommands(message: ClientCommands, principal: Principal): void {
    const commands = decodeSubBatch(message.subBatch);
    const { header, sessionId: id } = commands;
    const { count, session } = header;
    if (!session || !id || header.bytes !== message.subBatch.length || count === 0) {
      throw frameError('expected one non-empty sub-batch of session commands');
    }
    if (count > sessionLimits.sessionWindowMax)
      throw frameError(`${count} commands are more than a session may have in flight`);
    if (header.placement === 'last')
      throw frameError("a client cannot send a command that ends the leader's term");
    const isAuthenticatedWriter = principal.name !== undefined && principal.role !== 'read-only';
    const isSessionUnknown =
      isAuthenticatedWriter &&
      session.slot > this.#awaitedSlot &&
      this.#context.replica.relay.lookUp(id) === 'unknown';
    const { commandsMax, share } = this.#context;
    let from = 0;
    const proposeRest = (hasTurn = false): void => {
      for (let mayRun = hasTurn; from < count && !this.#isClosed; mayRun = false) {
        // To pause reading is not enough: one read can hold tens of thousands of calls.
        if (this.#pendingCount >= commandsMax) {
          const isBelowMax = new Promise<void>((resolve) => (this.#onBelowCommandsMax = resolve));
          return this.#hold(message, principal, isBelowMax, proposeRest);
        }
        if (!mayRun && share.mustWait)
          return this.#hold(message, principal, share.turn(), () => proposeRest(true));
        const startMs = share.clock.nowMs();
        from = this.#proposePart(commands, from, message.timeoutMs, principal);
        share.charge(startMs);
      }
    };
    if (isSessionUnknown)
      this.#hold(message, principal, this.#awaitSlot(session.slot), proposeRest);
    else proposeRest();
  }

  /** Proposes some commands, starting at index `from`. Returns the index of the next one. */
  #proposePart(commands: SubBatch, from: number, timeoutMs: number, principal: Principal): number {
    const { bytes, header, offsets, sessionId } = commands;
    const session = header.session as NonNullable<typeof header.session>;
    const { relay } = this.#context.replica;
    const { to, weight } = partAt(commands, from, relay);
    this.#updatePending(weight * (to - from));
    const firstSequence = session.firstSequence + from;
    const range = {
      session: sessionId as string,
      firstSequence,
      acknowledged: session.acknowledged,
      isExclusive: header.placement === 'exclusive',
    };
    let overload: unknown;
    const results = {
      result: (i: number, result: Uint8Array) =>
        this.#onResult(session, firstSequence + i, weight, result, 0, result.length),
      resultRange: (i: number, result: Uint8Array, start: number, end: number) =>
        this.#onResult(session, firstSequence + i, weight, result, start, end),
      error: (i: number, error: unknown) => {
        if (isRslError(error, 'RSL_OVERLOADED')) overload = error;
        this.#updatePending(-weight);
        this.#sendFailure(session, firstSequence + i, error);
      },
    };
    const onCallFailed = (i: number, call: number, error: RslError): void =>
      this.#sendFailure(session, firstSequence + i, error, call);
    try {
      this.#checkSession(range.session, principal);
      const options = { timeoutMs: clampTimeout(timeoutMs), role: principal.role, onCallFailed };
      const part = { bytes, offsets: offsets.subarray(from, to + 1) };
      relay.propose(range, part, results, options);
    } catch (error) {
      for (let i = 0; i < to - from; i += 1) results.error(i, error);
    }
    if (overload === undefined) return to;
    // The client will resend this part. Refuse the later ones too, or they would overtake it.
    for (let i = to; i < header.count; i += 1)
      this.#sendFailure(session, session.firstSequence + i, overload);
    return header.count;
  }

  #onResult(
    session: SessionKey,
    sequence: number,
    weight: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (this.#isClosed) return;
    this.#newResultCount += weight;
    if (!this.#results.add(session, sequence, bytes, start, end))
      this.#sendFailure(session, sequence, resultTooLargeError(end - start));
    this.#scheduleFlush();
  }

  #sendFailure({ slot, offset }: SessionKey, sequence: number, cause: unknown, call?: number) {
    if (this.#isClosed) return;
    this.#logIfDenied(cause);
    this.#sendOrQueue({ kind: 'failed', slot, offset, sequence, call, error: toWireError(cause) });
  }

  async #onRequest(request: ClientRequest, principal: Principal): Promise<void> {
    const { bytes, number, body, timeoutMs } = request;
    const memoryBytes = requestOverheadBytes + bytes.length;
    this.#messageBytes += memoryBytes;
    this.#updatePending(1);
    try {
      const options = { timeoutMs: clampTimeout(timeoutMs) };
      if (body.what === 'queries') await this.#query(request, body.consistency, options, principal);
      else {
        const response = await this.#handleRequest(body, options, principal);
        this.#sendOrQueue({ kind: 'response', number, ...response });
      }
    } catch (error) {
      this.#logIfDenied(error);
      if (!this.#isClosed) this.#sendOrQueue({ kind: 'denied', number, error: toWireError(error) });
    }
    this.#messageBytes -= memoryBytes;
    this.#account.update();
    this.#updatePending(-1);
    this.#resumeNextQuery();
  }

  async #handleRequest(
    body: Exclude<RequestBody, { readonly what: 'queries' }>,
    options: { readonly timeoutMs: number },
    principal: Principal,
  ): Promise<Answer> {
    const { relay } = this.#context.replica;
    const { owner, role } = principal;
    if ('session' in body) this.#checkSession(body.session, principal);
    switch (body.what) {
      case 'open': {
        checkRole(role, 'read-write', 'opening a session');
        const openOptions = owner === undefined ? options : { ...options, owner };
        return { slot: 0, bytes: encodeSessionId(await relay.open(body.ttlMs, openOptions)) };
      }
      case 'use':
        await relay.keepAlive(body.session, body.acknowledged, options);
        return { slot: 0, bytes: emptyBytes };
      case 'close':
        await relay.close(body.session, options);
        // Send the last results first, because the client disconnects when it gets this response.
        this.#flush();
        return { slot: 0, bytes: emptyBytes };
      case 'status':
        return { slot: 0, bytes: Buffer.from(JSON.stringify(this.#context.replica.status())) };
      case 'ping':
        return { slot: 0, bytes: emptyBytes };
      default:
        return unreachable(body);
    }
  }

  /** Runs all queries after one barrier. Sends the results and the slot that they reflect. */
  async #query(
    { bytes: queries, number }: ClientRequest,
    consistency: ReadLevel,
    options: { readonly timeoutMs: number },
    { role }: Principal,
  ): Promise<void> {
    const { query, replica, share } = this.#context;
    if (query === undefined) throw new QueryFailedError('this replica does not support queries');
    const barrierOptions = { ...options, signal: this.#abort.signal };
    await replica.barrier(consistency, barrierOptions);
    // Run the queries only once earlier messages have been sent. A small request can have a large
    // response, and unsent responses would pile up in memory.
    for (let hasTurn = false; this.#unsent.length > 0 || (share.mustWait && !hasTurn); ) {
      hasTurn = this.#unsent.length === 0;
      if (hasTurn) await this.#queueForTurn();
      else await new Promise<void>((resolve) => void this.#waitingQueries.push(resolve));
      // This throws if the replica has diverged or stopped during the wait.
      await replica.barrier('local', barrierOptions);
    }
    if (this.#isClosed) return;
    const startMs = share.clock.nowMs();
    const isTimeUp = (): boolean => share.clock.nowMs() - startMs >= workSliceMs;
    const bytes = executeQueryBatch(queries, this.#withRoleCheck(query, role), isTimeUp);
    share.charge(startMs);
    // Report the current slot, because more slots may have executed since the barrier resolved.
    const slot = replica.executedThrough;
    this.#sendOrQueue({ kind: 'response', number, slot, bytes, isQueryBatch: true });
    this.#account.update();
  }

  /** Lets only one query request at a time wait for the listener, so that connections alternate. */
  #queueForTurn(): Promise<void> {
    const { share } = this.#context;
    this.#lastTurn = this.#lastTurn.then(() => (this.#isClosed ? undefined : share.turn()));
    return this.#lastTurn;
  }

  /** Resumes the oldest waiting query request. When that request completes, it resumes the next. */
  #resumeNextQuery(): void {
    if (this.#unsent.length === 0) this.#waitingQueries.shift()?.();
  }

  /** Wraps `query` so that it first checks the role that each query needs. */
  #withRoleCheck(query: Query, role: Role): Query {
    if (this.#context.queryRole === undefined || role === 'admin') return query;
    return (bytes) => {
      this.#checkQueryRole(bytes, role);
      return query(bytes);
    };
  }

  #checkQueryRole(query: Uint8Array, role: Role): void {
    try {
      if (role !== 'admin')
        checkRole(role, this.#context.queryRole?.(query) ?? 'read-only', 'this query');
    } catch (error) {
      this.#logIfDenied(error);
      throw error;
    }
  }

  #createWatches({ role }: Principal): ConnectionWatches {
    const { connection, hub, replica } = this.#context;
    return new ConnectionWatches({
      hub,
      watchesMax: fixedClientLimits.watchesMax,
      checkRole: (query) => this.#checkQueryRole(query, role),
      executedThrough: () => replica.executedThrough,
      send: (message) => connection.send(encodeClientMessage(message)),
      scheduleFlush: () => this.#scheduleFlush(),
      close: () => this.end(),
    });
  }

  #updatePending(delta: number): void {
    if (this.#isClosed) return;
    const { commandsMax, share } = this.#context;
    const wasBusy = this.#pendingCount > 0;
    const isBusy = this.#pendingCount + delta > 0;
    share.busyCount += Number(isBusy) - Number(wasBusy);
    this.#pendingCount += delta;
    this.#pauseOrResumeReading();
    if (this.#pendingCount >= commandsMax) return;
    this.#onBelowCommandsMax?.();
    this.#onBelowCommandsMax = undefined;
  }

  #pauseOrResumeReading(): void {
    if (this.#isClosed) return;
    const { connection, commandsMax, share } = this.#context;
    const hasPendingWork = this.#pendingCount > 0 || connection.queuedBytes > slowReaderBytes;
    const shouldPause =
      this.#pendingCount >= commandsMax * share.fraction ||
      (hasPendingWork && this.#account.isOverShare()) ||
      this.#held !== undefined ||
      this.#unsent.length > 0 ||
      this.#hasUnsentResults;
    if (shouldPause === this.#isReadingPaused) return;
    this.#isReadingPaused = shouldPause;
    if (shouldPause) connection.pause();
    else connection.resume();
  }

  #sendOrQueue(message: OutgoingMessage): void {
    if (this.#isClosed) return;
    if (this.#unsent.length === 0 && this.#send(message)) return;
    this.#unsent.push(message);
    this.#messageBytes += memoryBytesOf(message);
    this.#updateMemory();
  }

  /**
   * Sends a message, or returns false if the send queue is full.
   *
   * An oversized message must not cause an exception, because any client can ask for a low frame
   * limit. An oversized response is shortened or replaced with an error. Any other oversized
   * message closes the connection.
   */
  #send(message: OutgoingMessage): boolean {
    const { connection } = this.#context;
    try {
      return connection.send(encodeClientMessage(message));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      if (message.kind !== 'response') {
        this.end();
        return true;
      }
      const reason = `the response is too large: ${error.message}`;
      const tooLarge = new QueryFailedError(reason, { cause: error });
      const bytes = message.isQueryBatch ? shortenResponse(message.bytes, tooLarge) : undefined;
      if (bytes !== undefined) return this.#send({ ...message, bytes });
      return this.#send({ kind: 'denied', number: message.number, error: toWireError(tooLarge) });
    }
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#context.share.clock.defer(this.#runFlush);
  }

  /** This is a field so that `#scheduleFlush` does not allocate a closure on every call. */
  readonly #runFlush = (): void => {
    this.#isFlushScheduled = false;
    const count = this.#newResultCount;
    this.#newResultCount = 0;
    this.#updatePending(-count);
    this.#flush();
  };

  #flush(): void {
    while (this.#unsent.length > 0) {
      const [next] = this.#unsent;
      if (next === undefined || !this.#send(next)) return this.#updateMemory();
      this.#unsent.shift();
      this.#messageBytes -= memoryBytesOf(next);
    }
    if (this.#isClosed) return;
    const { connection } = this.#context;
    if (!this.#results.flush((parts) => connection.send(parts))) return this.end();
    this.#hasUnsentResults = !this.#results.isEmpty;
    this.#watches?.flush();
    if (connection.queuedBytes < slowReaderBytes && !this.#hasUnsentResults)
      this.#account.onProgress();
    this.#updateMemory();
    this.#resumeNextQuery();
  }
}

const resultTooLargeError = (bytes: number): RslError =>
  new RslError(
    'RSL_RESULT_GONE',
    `the command executed, but its ${bytes}-byte result is too large`,
  );

function memoryBytesOf(message: ClientMessage): number {
  if ('subBatch' in message) return messageOverheadBytes + message.subBatch.length;
  if ('error' in message) return messageOverheadBytes + JSON.stringify(message.error).length;
  if (message.kind === 'watch')
    return (
      messageOverheadBytes +
      message.bytes.length +
      8 * (message.added.length + message.removed.length)
    );
  return messageOverheadBytes + ('bytes' in message ? message.bytes.length : 0);
}

const clampTimeout = (timeoutMs: number): number => Math.min(timeoutMsMax, Math.max(1, timeoutMs));
