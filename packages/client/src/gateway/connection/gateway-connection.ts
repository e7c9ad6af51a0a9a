/** The replica's end of one client connection: relays its commands and answers its requests. */
import { unreachable } from '@rsl/contracts';
import { isRslError, type Role, QueryFailedError, RslError, sessionLimits } from '@rsl/core';
import { type ClientConnectionEvents, frameError } from '@rsl/core/protocol';
import { checkRole, decodeSubBatch, encodeSessionId } from '@rsl/core/internal';
import {
  type ClientRequest,
  type ClientCommands,
  clientProtocolVersion,
  closingCondition,
  type Hello,
  helloRequestNumber,
  replicaSideTimeoutMs,
  type LeaderHint,
  type RequestBody,
  readMessageFromClient,
  type SessionKey,
  type WireError,
} from '../../protocol/client-messages.ts';
import { toWireError } from '../../protocol/wire-error.ts';
import type { Principal, RefusalEvent } from '../access/access-control.ts';
import { answerAdminRequest } from '../admin-requests.ts';
import type { MemoryAccount } from '../budgets/memory-budget.ts';
import { ConnectionWatches } from '../watches/connection-watches.ts';
import { partAt } from './command-parts.ts';
import { ConnectionQueries, requestOverheadBytes } from './connection-queries.ts';
import type { GatewayContext, Query } from './gateway-context.ts';
import { type FrameSteps, Inbox } from './inbox.ts';
import { Outbox, type OutgoingMessage, slowReaderBytes } from './outbox.ts';

/** The commands of one frame, whose bytes stay in memory while any part of it is pending. */
type SubBatch = ReturnType<typeof decodeSubBatch> & { pendingPartCount: number };

interface Answer {
  readonly slot: number;
  readonly bytes: Uint8Array;
}

/** The interval of `onTick`. */
export const gatewayTickMs = 500;
/** The login timeout. It is counted in ticks, so that a blocked event loop does not use it up. */
export const loginTicksMax = 5_000 / gatewayTickMs;
const timeoutMsMax = 2 ** 31 - 1;
/** The heap that a connection takes, with its socket. */
export const connectionBytes = 12 * 1024;
/** The heap that a pending part of a frame takes, and each command in it. */
const partOverheadBytes = 2_560;
const commandOverheadBytes = 160;
/** Between two flushes, further failures are queued, and are sent in the time of clients. */
const directFailuresMax = 8;
/** A larger result is measured at once, because each duplicate in a slot gets a copy of it. */
const unmeasuredResultBytes = 4 * 1024;
const emptyBytes = new Uint8Array(0);
const refusalEventsByCode: Readonly<Record<string, RefusalEvent>> = {
  RSL_OVERLOADED: 'auth-overloaded',
  RSL_PERMISSION_DENIED: 'permission-denied',
};

export class GatewayConnection implements ClientConnectionEvents {
  /** See `Hello.isForAdmin`. */
  isForAdmin = false;
  readonly #context: GatewayContext;
  readonly #account: MemoryAccount;
  readonly #inbox: Inbox;
  readonly #outbox: Outbox;
  /** Aborts the login, or the wait for a session, when the connection closes. */
  readonly #abort = new AbortController();
  #hasHello = false;
  /** The logged-in user. Undefined until the login succeeds. */
  #principal: Principal | undefined;
  #loginTicks = 0;
  /** The last slot that `#awaitSlot` waited for. Sessions opened up to this slot need no wait. */
  #awaitedSlot = 0;
  #isClosed = false;
  #isCleanedUp = false;
  #isReadingPaused = false;
  /** Whether the last flush left results in the outbox. */
  #hasUnsentResults = false;
  #isFlushScheduled = false;
  /** The pending commands and requests, except queries. A command counts as its `Part.weight`. */
  #pendingCount = 0;
  /** Their memory, and its part on the heap. The replica keeps it even after a close. */
  #pendingBytes = 0;
  #pendingHeapBytes = 0;
  /** Resumes the commands that wait for `#pendingCount` to fall below `commandsMax`. */
  #onBelowCommandsMax: (() => void) | undefined;
  /** How many of the pending commands have results that are waiting for the scheduled flush. */
  #newResultCount = 0;
  #newFailureCount = 0;
  /** Set until the next flush, because many commands often fail with one error. */
  #lastFailure: { readonly cause: unknown; readonly error: WireError } | undefined;
  /** Each is undefined until the client first needs it. */
  #queries: ConnectionQueries | undefined;
  #watches: ConnectionWatches | undefined;

  constructor(context: GatewayContext) {
    this.#context = context;
    this.#account = context.budget.open({
      measure: () => this.#measureMemory(),
      measureHeap: () => this.#measureHeap(),
      measureLargeMessage: () => this.#measureLargeMessage(),
      measureResults: () => this.#outbox.measureResults(),
      evict: (reason) => this.#evict(reason),
    });
    this.#inbox = new Inbox({
      lane: context.share.requests,
      user: () => this.#user,
      handle: (frame) => this.#onFrame(frame),
      onChange: () => this.#pauseOrResumeReading(),
      onFailed: (error) => {
        const fields = { user: this.#principal?.name, error: toWireError(error).message };
        if (!this.#isClosed)
          context.access.logRefusal('frame-failed', context.connection.remote, fields);
        // Disconnect, so that the client resends its commands to another replica.
        this.end();
      },
    });
    this.#outbox = new Outbox(context.connection, () => this.end());
    context.connection.setAuthenticated?.(false);
  }

  /** Whose turns to take: the connection's own without authentication. Undefined until login. */
  get #user(): unknown {
    return this.#principal && (this.#principal.name ?? this);
  }

  frame(bytes: Uint8Array): void {
    this.#inbox.receive(bytes);
  }

  *#onFrame(bytes: Uint8Array): FrameSteps {
    const message = readMessageFromClient(bytes);
    if (message.kind === 'hello' && !this.#hasHello) return this.#onHello(message);
    const principal = this.#principal;
    if (principal === undefined)
      throw frameError('the client must send hello first, and wait for the welcome');
    if (this.isForAdmin !== (message.kind === 'request' && message.body.what === 'admin'))
      throw frameError('admin requests need a connection of their own');
    if (message.kind === 'commands') yield* this.#onCommands(message, principal);
    else if (message.kind === 'request') void this.#onRequest(message, principal);
    else if (message.kind === 'watch')
      yield* (this.#watches ??= this.#createWatches(principal)).onRequest(message);
    else throw frameError(`unexpected ${message.kind} message from a client`);
  }

  received(): void {
    this.#updateMemory();
  }

  drain(): void {
    if (!this.#isFlushScheduled) this.#flushInTurn();
    this.#watches?.scheduleFlush();
  }

  closed(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const { onClosed, share } = this.#context;
    if (this.#pendingCount > 0) share.busyCount -= 1;
    this.#abort.abort();
    this.#principal?.revoked?.removeEventListener('abort', this.#onRevoked);
    this.#inbox.close();
    this.#outbox.clear();
    this.#account.update();
    this.#account.abandon(this.#pendingBytes, this.#pendingHeapBytes);
    const steps = this.#cleanUp(this.#watches?.close() ?? []);
    share.background.clock.defer(() => void share.background.run(this.#user, steps));
    onClosed();
  }

  /** The account stays open until its memory is free, or reconnecting would evade the budget. */
  *#cleanUp(watchRemovals: Iterable<undefined>): Iterator<undefined> {
    yield* this.#queries?.close() ?? [];
    yield* watchRemovals;
    this.#isCleanedUp = true;
    if (this.#pendingBytes === 0) this.#account.close();
  }

  end(): void {
    if (this.#isClosed) return;
    this.closed();
    // Announce the close, so that the client does not suspect its queries of crashing the replica.
    if (this.#principal !== undefined)
      this.#outbox.sendOrQueue({ kind: 'leader', address: '', condition: closingCondition });
    this.#context.connection.close();
  }

  #measureMemory(): number {
    if (this.#isClosed) return 0;
    const { queuedBytes, receiveBufferBytes = 0 } = this.#context.connection;
    const socketBytes = receiveBufferBytes + (this.#watches?.measureQueuedBytes() ?? queuedBytes);
    const heldBytes = this.#inbox.bytes + this.#outbox.bytes + this.#pendingBytes;
    return socketBytes + heldBytes + this.#otherHeapBytes;
  }

  /** A command can be in the receive buffer, in the inbox and pending, all at once. */
  #measureLargeMessage(): number {
    const { connection, replica } = this.#context;
    const outputBytes = this.#outbox.largestBytes > slowReaderBytes ? this.#outbox.largestBytes : 0;
    const bytes = (connection.receiveBufferBytes ?? 0) + this.#inbox.bytes + this.#pendingBytes;
    if (bytes <= slowReaderBytes || this.#principal === undefined) return outputBytes;
    return outputBytes + Math.min(bytes, 3 * replica.limits.commandBytesMax);
  }

  #measureHeap(): number {
    if (this.#isClosed) return 0;
    const heldBytes = this.#inbox.heapBytes + this.#outbox.heapBytes + this.#pendingHeapBytes;
    return heldBytes + this.#otherHeapBytes;
  }

  /** From the login on, the connection itself is a reservation. */
  get #otherHeapBytes(): number {
    return this.#principal === undefined ? connectionBytes : (this.#watches?.failureBytes ?? 0);
  }

  #updateMemory(): void {
    this.#account.update();
    this.#pauseOrResumeReading();
    this.#queries?.resume();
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

  #onHello(hello: Hello): void {
    const { group, isForAdmin = false, version } = hello;
    this.#hasHello = true;
    this.isForAdmin = isForAdmin;
    const { access, connection, group: localGroup } = this.#context;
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
      login = access.logIn(connection, hello, this.#abort.signal);
    } catch (error) {
      return this.#onLoginFailed(error);
    }
    if (!(login instanceof Promise)) return this.#onLoggedIn(login);
    login
      .then((principal) => this.#onLoggedIn(principal))
      .catch((error: unknown) => this.#onLoginFailed(error));
  }

  #onLoginFailed(thrown: unknown, knownEvent?: RefusalEvent): void {
    if (this.#isClosed) return;
    const { access, connection } = this.#context;
    const error = toWireError(thrown);
    const fields = { certificate: connection.identity?.name, error: error.message };
    const event = knownEvent ?? refusalEventsByCode[error.code] ?? 'auth-failed';
    access.logRefusal(event, connection.remote, fields);
    this.#sendOrQueue({ kind: 'denied', number: helloRequestNumber, error });
    this.end();
  }

  /** Disconnects the client if its user is removed or changed, so that it must log in again. */
  readonly #onRevoked = (): void => this.end();

  #onLoggedIn(principal: Principal): void {
    if (this.#isClosed || principal.revoked?.aborted === true) return this.end();
    const { connection, leaderHint, replica } = this.#context;
    try {
      this.#account.logIn(principal.name ?? '', connectionBytes);
    } catch (error) {
      return this.#onLoginFailed(error, 'memory-full');
    }
    this.#principal = principal;
    principal.revoked?.addEventListener('abort', this.#onRevoked);
    // A removed member keeps its certificate, so it must not be able to crowd out clients.
    connection.setAuthenticated?.(principal.memberIds === undefined);
    const { commandBytesMax, pendingBytesMax, pendingCommandsMax } = replica.limits;
    const { multicallBytesMax } = replica.relay;
    const limits = { commandBytesMax, multicallBytesMax, pendingBytesMax, pendingCommandsMax };
    const { kind: _, address: leader, ...hint } = leaderHint();
    const { ticket } = principal;
    this.#sendOrQueue({ kind: 'welcome', replica: replica.id, leader, ticket, ...hint, ...limits });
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
  *#onCommands(message: ClientCommands, principal: Principal): FrameSteps {
    const commands = Object.assign(decodeSubBatch(message.subBatch), { pendingPartCount: 0 });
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
    if (isSessionUnknown) yield this.#awaitSlot(session.slot);
    for (let from = 0; from < count; ) {
      if (from > 0) yield;
      // To pause reading is not enough: one read can hold tens of thousands of calls.
      if (this.#pendingCount >= this.#context.commandsMax)
        yield new Promise<void>((resolve) => (this.#onBelowCommandsMax = resolve));
      from = this.#proposePart(commands, from, message.timeoutMs, principal);
    }
  }

  /** Proposes some commands, starting at index `from`. Returns the index of the next one. */
  #proposePart(commands: SubBatch, from: number, timeoutMs: number, principal: Principal): number {
    const { bytes, header, offsets, sessionId } = commands;
    const session = header.session as NonNullable<typeof header.session>;
    const { relay } = this.#context.replica;
    const { to, weight } = partAt(commands, from, relay, this.#context.commandsMax);
    this.#updatePending(weight * (to - from));
    const onSettled = this.#chargePart(commands, to - from);
    const firstSequence = session.firstSequence + from;
    const range = {
      session: sessionId as string,
      firstSequence,
      acknowledged: session.acknowledged,
      isExclusive: header.placement === 'exclusive',
    };
    let overload: unknown;
    const resultRange = (i: number, result: Uint8Array, start: number, end: number): void => {
      onSettled();
      this.#onResult(session, firstSequence + i, weight, result, start, end);
    };
    const results = {
      result: (i: number, result: Uint8Array) => resultRange(i, result, 0, result.length),
      resultRange,
      error: (i: number, error: unknown) => {
        onSettled();
        if (isRslError(error, 'RSL_OVERLOADED')) overload = error;
        this.#updatePending(-weight);
        this.#sendFailure(session, firstSequence + i, error);
      },
    };
    const onCallFailed = (i: number, call: number, error: RslError): void =>
      this.#sendFailure(session, firstSequence + i, error, call);
    try {
      this.#checkSession(range.session, principal);
      this.#account.checkAbandoned();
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

  /** Charges for `count` commands. Returns the function to call when one of them has settled. */
  #chargePart(commands: SubBatch, count: number): () => void {
    const heapBytes = partOverheadBytes + commandOverheadBytes * count;
    const bytesOf = (): number =>
      heapBytes + (commands.pendingPartCount === 0 ? commands.bytes.length : 0);
    this.#addPendingBytes(bytesOf(), heapBytes);
    commands.pendingPartCount += 1;
    let pendingCount = count;
    return () => {
      pendingCount -= 1;
      if (pendingCount !== 0) return;
      commands.pendingPartCount -= 1;
      this.#addPendingBytes(-bytesOf(), -heapBytes);
    };
  }

  #addPendingBytes(bytes: number, heapBytes: number): void {
    this.#pendingBytes += bytes;
    this.#pendingHeapBytes += heapBytes;
    if (this.#isClosed) this.#account.abandon(bytes, heapBytes);
    if (this.#isCleanedUp && this.#pendingBytes === 0) this.#account.close();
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
    this.#outbox.largestBytes = Math.max(this.#outbox.largestBytes, end - start);
    if (!this.#outbox.results.add(session, sequence, bytes, start, end))
      this.#sendFailure(session, sequence, resultTooLargeError(end - start));
    if (end - start > unmeasuredResultBytes) this.#account.update();
    this.#scheduleFlush();
  }

  #sendFailure({ slot, offset }: SessionKey, sequence: number, cause: unknown, call?: number) {
    if (this.#isClosed) return;
    if (this.#lastFailure === undefined || this.#lastFailure.cause !== cause) {
      this.#logIfDenied(cause);
      this.#lastFailure = { cause, error: toWireError(cause) };
    }
    const { error } = this.#lastFailure;
    const message = { kind: 'failed', slot, offset, sequence, call, error } as const;
    this.#newFailureCount += 1;
    if (this.#newFailureCount <= directFailuresMax) this.#sendOrQueue(message);
    else this.#outbox.queue(message);
    this.#account.update();
    this.#scheduleFlush();
  }

  async #onRequest(request: ClientRequest, principal: Principal): Promise<void> {
    const { number, body } = request;
    const timeoutMs = clampTimeout(request.timeoutMs);
    if (body.what === 'queries') {
      try {
        this.#queries ??= this.#createQueries(principal);
        return this.#queries.add(request, body.consistency, timeoutMs);
      } catch (error) {
        return this.#deny(number, error);
      }
    }
    const bytes = requestOverheadBytes + request.bytes.length;
    this.#addPendingBytes(bytes, requestOverheadBytes);
    this.#updatePending(1);
    try {
      // Allow one request at a time regardless, so that the user's sessions stay alive.
      if (this.#pendingCount > 1) this.#account.checkAbandoned();
      const response = await this.#handleRequest(body, request.bytes, { timeoutMs }, principal);
      this.#sendOrQueue({ kind: 'response', number, ...response });
    } catch (error) {
      this.#deny(number, error);
    }
    this.#addPendingBytes(-bytes, -requestOverheadBytes);
    this.#account.update();
    this.#updatePending(-1);
  }

  #deny(number: number, error: unknown): void {
    this.#logIfDenied(error);
    if (!this.#isClosed) this.#sendOrQueue({ kind: 'denied', number, error: toWireError(error) });
  }

  async #handleRequest(
    body: Exclude<RequestBody, { readonly what: 'queries' }>,
    bytes: Uint8Array,
    options: { readonly timeoutMs: number },
    principal: Principal,
  ): Promise<Answer> {
    const { relay } = this.#context.replica;
    const { memberIds, name: user, owner, role } = principal;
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
        this.#outbox.flush(() => false);
        return { slot: 0, bytes: emptyBytes };
      case 'admin': {
        const { signal } = this.#abort;
        const request = { ...options, operation: body.operation, user, role, memberIds, signal };
        const input = { bytes, pendingCount: this.#pendingCount };
        const { administer } = this.#context;
        return { slot: 0, bytes: await answerAdminRequest(administer, request, input) };
      }
      case 'status':
        return { slot: 0, bytes: Buffer.from(JSON.stringify(this.#context.replica.status())) };
      case 'ping':
        return { slot: 0, bytes: emptyBytes };
      default:
        return unreachable(body);
    }
  }

  #createQueries({ role }: Principal): ConnectionQueries {
    const { budget, connection, query, replica, share } = this.#context;
    if (query === undefined) throw new QueryFailedError('this replica does not support queries');
    const isBehind = (): boolean =>
      connection.queuedBytes > slowReaderBytes && this.#account.isOverShare();
    return new ConnectionQueries({
      replica,
      query: this.#withRoleCheck(query, role),
      budget,
      account: this.#account,
      lane: share.requests,
      user: this.#user,
      canSend: () => !this.#isClosed && !this.#outbox.hasMessages && !isBehind(),
      send: (response) => {
        this.#sendOrQueue(response);
        this.#updateMemory();
      },
      deny: (number, error) => {
        this.#deny(number, error);
        this.#updateMemory();
      },
    });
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
    const { connection, hub, replica, share } = this.#context;
    return new ConnectionWatches({
      hub,
      owner: { account: this.#account, user: this.#user },
      share,
      connection,
      checkRole: (query) => this.#checkQueryRole(query, role),
      executedThrough: () => replica.executedThrough,
      onFlushed: () => {
        if (connection.queuedBytes < slowReaderBytes) this.#account.onProgress();
        this.#updateMemory();
      },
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
      this.#pendingCount + (this.#queries?.count ?? 0) >= commandsMax * share.fraction ||
      (hasPendingWork && this.#account.isOverShare()) ||
      this.#inbox.isHolding ||
      this.#outbox.hasMessages ||
      this.#hasUnsentResults;
    if (shouldPause === this.#isReadingPaused) return;
    this.#isReadingPaused = shouldPause;
    if (shouldPause) connection.pause();
    else connection.resume();
  }

  #sendOrQueue(message: OutgoingMessage): void {
    if (!this.#isClosed && !this.#outbox.sendOrQueue(message)) this.#updateMemory();
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#context.share.requests.clock.defer(this.#flushInTurn);
  }

  /** This is a field so that `#scheduleFlush` does not allocate a closure on every call. */
  readonly #flushInTurn = (): void => {
    const lane = this.#context.share.requests;
    // A few results do not wait, because sending them costs less than executing them did.
    const isCostly = this.#outbox.hasMessages || this.#outbox.bytes > slowReaderBytes;
    if (!isCostly || !lane.mustWait) return this.#flush(/* hasTurn */ false);
    this.#isFlushScheduled = true;
    this.#updateMemory();
    void lane.turn(this.#user).then(() => this.#flush(/* hasTurn */ true));
  };

  #flush(hasTurn: boolean): void {
    const { connection, share } = this.#context;
    const startMs = share.requests.clock.nowMs();
    const count = this.#newResultCount;
    this.#isFlushScheduled = false;
    this.#newResultCount = this.#newFailureCount = 0;
    this.#lastFailure = undefined;
    this.#updatePending(-count);
    if (!this.#outbox.flush(() => share.requests.shouldYield(startMs))) this.#scheduleFlush();
    this.#hasUnsentResults = !this.#outbox.results.isEmpty;
    const isSent = !this.#hasUnsentResults && !this.#outbox.hasMessages;
    if (isSent && connection.queuedBytes < slowReaderBytes) this.#account.onProgress();
    this.#updateMemory();
    if (hasTurn) share.requests.charge(startMs, this.#user);
    else share.requests.chargeOutOfTurn(startMs, this.#user);
  }
}

const resultTooLargeError = (bytes: number): RslError =>
  new RslError(
    'RSL_RESULT_GONE',
    `the command executed, but its ${bytes}-byte result is too large`,
  );

const clampTimeout = (timeoutMs: number): number => Math.min(timeoutMsMax, Math.max(1, timeoutMs));
