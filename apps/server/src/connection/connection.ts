/** One Redis client connection: reads and parses its commands, and enforces its limits. */
import type { Socket } from 'node:net';
import { isRslError, type ReadLevel } from '@rsl/core';
import type { User } from '@rsl/client';
import { stringOverheadBytes } from '../args.ts';
import type { BlockingCall } from '../blocking/blocked-command.ts';
import { Subscriber } from '../pubsub/subscriber.ts';
import { ProtocolError, RequestTooLargeError } from '../resp/protocol-error.ts';
import { ReplyWriter, type RespVersion } from '../resp/reply-writer.ts';
import { RequestParser } from '../resp/request-parser.ts';
import { budgetUserOf, isGuest, type Principal, unrestricted } from '../security/access-level.ts';
import { allCommands } from '../server-commands/command-table.ts';
import {
  type ClientContext,
  type Login,
  type LoginCommand,
  type RedisCommand,
  requiredRoleOf,
  type ServerContext,
  type SubscriptionCommand,
} from '../server-commands/command-types.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import { CommandError, matchesArity } from '../state-commands/command.ts';
import { ClientAccess } from './client-access.ts';
import { ClientMemory } from './client-memory.ts';
import { CommandRouter } from './command-router.ts';
import type { ConnectionLimiter } from './connection-limiter.ts';
import { formatErrorReply, formatUnknownCommand } from './error-reply.ts';
import { startLingering } from './linger.ts';
import { OutputBuffer } from './output-buffer.ts';
import { noReply, Pipeline } from './pipeline.ts';
import { SentScripts } from './sent-scripts.ts';
import type { SharedResources } from './shared-resources.ts';
import { Transaction } from './transaction.ts';

/** A client counts as stalled after this many calls of `closeIfStalled` without progress. */
export const stalledChecksMax = 3;

const serverFullMessage = 'ERR max number of clients reached';
/** Reading the clock takes a good part of the time to parse a short command. */
const commandsPerClockCheck = 8;

/** While `ending`, the connection accepts no more commands, and closes after the last reply. */
type Lifecycle = 'open' | 'ending' | 'closed';

/**
 * Whether commands are being parsed, or what parsing waits for. The outcome of a password check or
 * of a change of subscriptions determines which commands the client may send next.
 */
type InputState = 'ready' | 'parsing' | 'awaiting-turn' | 'logging-in' | 'changing-subscriptions';

export class Connection implements ClientContext {
  readonly id: number;
  readonly address: string;
  readonly localAddress: string;
  readonly connectedAtMs = Date.now();
  readonly server: ServerContext;
  readonly subscriber: Subscriber = new Subscriber(this);
  name = '';
  libraryName = '';
  libraryVersion = '';
  respVersion: RespVersion = 2;
  readLevel: ReadLevel = 'linearizable';

  readonly #socket: Socket;
  readonly #limiter: ConnectionLimiter;
  readonly #access: ClientAccess;
  readonly #parser: RequestParser;
  readonly #output: OutputBuffer;
  readonly #pipeline: Pipeline;
  readonly #router: CommandRouter;
  readonly #transaction: Transaction;
  readonly #sentScripts: SentScripts;
  /** Set if the server has no room for the connection, which may then run only a few commands. */
  #surplusError: string | undefined;
  /** What a guest has sent so far. Undefined unless the client is a guest. */
  #guestUsage: { bytes: number; commands: number } | undefined;
  #lifecycle: Lifecycle = 'open';
  #input: InputState = 'ready';
  readonly #memory: ClientMemory;
  #lingerTimer: NodeJS.Timeout | undefined;
  /** The client's progress in reading or sending, as of the previous `closeIfStalled` call. */
  #lastProgress = 0;
  #stalledChecks = 0;

  constructor(
    id: number,
    socket: Socket,
    shared: SharedResources,
    server: ServerContext,
    limiter: ConnectionLimiter,
  ) {
    this.id = id;
    this.server = server;
    this.address = `${socket.remoteAddress ?? ''}:${socket.remotePort ?? 0}`;
    this.localAddress = `${socket.localAddress ?? ''}:${socket.localPort ?? 0}`;
    this.#socket = socket;
    this.#limiter = limiter;
    this.#access = new ClientAccess(limiter.principal, this.address, server, () => {
      server.refusals.add('revoked', { remote: this.address, user: this.principal.name });
      this.closeAfterReplies();
    });
    this.#parser = new RequestParser(server.limits);
    this.#updateGuestLimits();
    this.#output = new OutputBuffer(socket, shared, server.limits, {
      onDrained: () => {
        this.#pipeline.onOutputDrained();
        this.#pump();
      },
      onFlushed: () => this.#memory.update(),
    });
    const canFailOver = server.discoveringHosts.has(this.address);
    this.#pipeline = new Pipeline(server, this.#output, shared.retries, {
      onProgress: () => {
        if (!this.#output.isWaitingForDrain) this.#memory.account.onProgress();
        this.#pump();
      },
      onRepliesLost: () => this.#destroy('reply-too-large'),
      onUnavailable: canFailOver ? () => this.#closeForFailover() : undefined,
      checkMemory: () => this.#memory.account.checkAbandoned(),
      user: () => this.party,
    });
    const measure = () =>
      this.#parser.memoryBytes + this.#pipeline.queue.memoryBytes + this.#output.budgetedBytes;
    const measureLargeMessage = () =>
      this.#pipeline.queue.largeExecBytes || this.#output.largeReplyBytes;
    const evict = (reason: string) => this.#evict(reason);
    const buffers = { measure, measureLargeMessage, evict };
    this.#memory = new ClientMemory(shared.budget, buffers, () => this.#measureKeptBytes());
    this.#sentScripts = new SentScripts(server.machine, this.#memory, shared.scriptSources, this);
    this.#transaction = new Transaction(server.limits, this.#memory, this.#sentScripts);
    this.#router = this.#createRouter(shared);
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    socket.on('end', () => this.#pump());
  }

  #createRouter({ slab }: SharedResources): CommandRouter {
    return new CommandRouter(this, {
      parser: this.#parser,
      pipeline: this.#pipeline,
      transaction: this.#transaction,
      sentScripts: this.#sentScripts,
      memory: this.#memory,
      output: this.#output,
      deferredWriter: new ReplyWriter(slab, /* bytesMax */ Infinity),
      logIn: (command) => this.#logIn(command),
      changeSubscriptions: (command) => this.#changeSubscriptions(command),
    });
  }

  #onData(chunk: Buffer): void {
    if (this.#lifecycle !== 'open') return;
    if (this.#guestUsage !== undefined) this.#guestUsage.bytes += chunk.length;
    this.#parser.push(chunk);
    this.#pump();
  }

  get #canParse(): boolean {
    if (this.#lifecycle !== 'open') return false;
    if (this.#input !== 'ready' && this.#input !== 'parsing') return false;
    // A connection that uses more than its share of memory must finish its current work first.
    const hasWork = this.#pipeline.isRunning || this.#output.isWaitingForDrain;
    if (hasWork && this.#memory.account.isOverShare()) return false;
    return this.#pipeline.hasCapacity && !this.#output.isFull;
  }

  get principal(): Principal {
    return this.#access.principal;
  }

  get user(): string {
    return budgetUserOf(this.principal);
  }

  get party(): unknown {
    return this.principal === unrestricted ? this : this.user;
  }

  /** The blocking command, such as BLPOP, that the client is waiting on, if any. */
  get blocked(): BlockingCall | undefined {
    return this.#pipeline.blocked;
  }

  /** Counts the connection towards the server's limits. Returns false if it is surplus. */
  tryAdmit(user = this.user): boolean {
    try {
      const isCounted = this.#limiter.tryCount(() => this.#memory.logIn(user));
      this.#surplusError = isCounted ? undefined : serverFullMessage;
    } catch (error) {
      if (!isRslError(error, 'RSL_OVERLOADED')) throw error;
      this.#surplusError = `${serverFullMessage}: ${error.message}`;
    }
    if (this.#surplusError !== undefined) this.#memory.logInAsSurplus();
    return this.#surplusError === undefined;
  }

  /** Sends a pub/sub message. */
  push(bytes: Buffer): void {
    if (this.#socket.writable) this.#output.appendMessage(bytes);
  }

  dropSubscriber(reason: string): void {
    if (this.#lifecycle === 'closed') return;
    this.server.refusals.add('subscriber-dropped', { remote: this.address, reason });
    this.#destroy();
  }

  reset(): void {
    this.server.broker.remove(this.subscriber);
    this.#transaction.end();
    this.name = '';
    this.respVersion = 2;
    this.readLevel = 'linearizable';
    this.#access.logOut();
    if (isGuest(this.principal)) {
      this.#surplusError = undefined; // Or the guest's next command could take a regular place.
      this.#limiter.countAsGuest();
    }
    this.#updateGuestLimits();
  }

  closeAfterReplies(): void {
    this.#stopAccepting();
    this.#pump();
  }

  #stopAccepting(): void {
    if (this.#lifecycle === 'open') this.#lifecycle = 'ending';
  }

  /** Tells a surplus client, after its pending replies, that there is no room for it. */
  refuse(): void {
    if (this.#lifecycle !== 'open') return;
    this.#limiter.onRefused();
    this.#router.replyError(this.#surplusError ?? serverFullMessage);
    this.closeAfterReplies();
  }

  /** Drops all buffers, and the commands that have not started. Idempotent. */
  onSocketClosed(): void {
    if (this.#lifecycle === 'closed') return;
    this.#lifecycle = 'closed';
    clearInterval(this.#lingerTimer);
    const unsubscribing = this.server.broker.removeGradually(this.subscriber);
    this.#access.logOut();
    this.#memory.account.abandon(this.#pipeline.inCallBytes, /* heapBytes */ 0);
    this.#pipeline.close();
    this.#sentScripts.clear();
    this.#output.discard();
    this.#discardInput();
    const released = Promise.all([unsubscribing, this.#pipeline.whenReleased()]);
    void released.then(() => this.#memory.account.close());
    this.#memory.update();
  }

  /**
   * Closes the connection if the client has stalled. Called periodically. Time counts as a stall
   * only while the server is waiting for the client.
   */
  closeIfStalled(): void {
    const unsentBytes = this.#output.pendingBytes;
    const expectsInput = this.#parser.hasPartialCommand || this.#lifecycle !== 'open';
    const isWaitingForClient = unsentBytes > 0 || (expectsInput && this.#pipeline.isIdle);
    const progress = unsentBytes > 0 ? this.#output.progress : this.#socket.bytesRead;
    const isStalled = isWaitingForClient && progress === this.#lastProgress;
    this.#lastProgress = progress;
    this.#stalledChecks = isStalled ? this.#stalledChecks + 1 : 0;
    if (this.#stalledChecks >= stalledChecksMax) this.#destroy('stalled');
  }

  /** Parses commands while there is capacity, advances the pipeline, and applies backpressure. */
  #pump(hasTurn = false): void {
    if (this.#input === 'parsing' || this.#socket.destroyed) return;
    const lane = this.server.workShare.requests;
    const canParse = this.#canParse;
    if (canParse && !hasTurn && lane.mustWait && this.#parser.bufferedBytes > 0)
      void this.#pumpInTurn();
    else if (canParse || hasTurn) this.#parse(hasTurn);
    this.#pipeline.advance();
    this.#checkBlocked();
    if (this.#lifecycle !== 'open') this.#discardInput();
    this.#memory.update();
    if (this.#lifecycle === 'closed') return;
    if (this.#lifecycle === 'ending') return this.#endIfIdle();
    // Keep reading while a command is blocked, because a paused socket reports no disconnect.
    if (this.#canParse || this.blocked !== undefined) this.#socket.resume();
    else this.#socket.pause();
  }

  async #pumpInTurn(): Promise<void> {
    this.#input = 'awaiting-turn';
    await this.server.workShare.requests.turn(this.party);
    this.#input = 'ready';
    this.#pump(/* hasTurn */ true);
  }

  #parse(hasTurn: boolean): void {
    const lane = this.server.workShare.requests;
    const startMs = lane.clock.nowMs();
    this.#input = 'parsing';
    try {
      for (let count = 1; this.#canParse; count++) {
        if (this.#parseNext()) this.#checkGuestUsage(/* exemptBytes */ this.#parser.bufferedBytes);
        else if (this.#socket.readableEnded) this.#stopAccepting();
        else break;
        const shouldYield = count % commandsPerClockCheck === 0 && lane.shouldYield(startMs);
        if (shouldYield && this.#input === 'parsing') void this.#pumpInTurn();
      }
      // The unparsed bytes, if any, are now an incomplete command, so they are no longer exempt.
      if (this.#canParse) this.#checkGuestUsage(/* exemptBytes */ 0);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      if (this.#guestUsage === undefined) this.#closeWithError(error.message);
      else this.#closeGuest(error.message);
    } finally {
      if (this.#input === 'parsing') this.#input = 'ready';
      if (hasTurn) lane.charge(startMs, this.party);
      else lane.chargeOutOfTurn(startMs, this.party);
    }
  }

  /** Handles the next command. Returns false if more input is needed. */
  #parseNext(): boolean {
    try {
      if (!this.#parser.next()) return false;
    } catch (error) {
      if (!(error instanceof RequestTooLargeError)) throw error;
      if (this.#guestUsage !== undefined) throw new ProtocolError(error.message);
      if (error.commandName === 'watch') this.#transaction.failWatches();
      this.#transaction.abort();
      this.#router.replyError(`ERR ${error.message}`);
      return true;
    }
    this.#dispatch();
    return true;
  }

  /**
   * Fails a blocked command if too much input is queued behind it, or if the connection is closing.
   * A half-closed connection counts as closing: its client may be gone, and an item popped for that
   * client would be lost. It gets no error, because ioredis half-closes in order to disconnect.
   */
  #checkBlocked(): void {
    const { blocked } = this;
    if (blocked === undefined) return;
    const bytesMax = this.server.limits.blockedInputBytesMax;
    const isClosing = this.#lifecycle !== 'open' || this.#socket.readableEnded;
    if (!isClosing && this.#parser.bufferedBytes <= bytesMax) return;
    const cause = isClosing
      ? 'the connection is closing'
      : `more than ${bytesMax} bytes of commands are waiting behind this one`;
    this.#stopAccepting();
    const message = `UNBLOCKED ${cause}; nothing was popped, so reconnect and retry`;
    blocked.unblock(this.#socket.readableEnded ? noReply : new CommandError(message));
  }

  /**
   * Applies or lifts the limits for guests. A client that remains a guest keeps its usage counts,
   * so that RESET does not renew its allowance.
   */
  #updateGuestLimits(): void {
    const { limits } = this.server;
    if (isGuest(this.principal)) {
      const bytesMax = limits.guestBytesMax;
      this.#guestUsage ??= { bytes: this.#parser.bufferedBytes, commands: 0 };
      this.#parser.limits = { argumentsMax: 16, commandBytesMax: bytesMax };
    } else {
      this.#guestUsage = undefined;
      this.#parser.limits = limits;
    }
  }

  /**
   * Throws ProtocolError if a guest has sent too much. The last `exemptBytes` of input are not
   * counted, because they may hold AUTH and many commands pipelined after it.
   */
  #checkGuestUsage(exemptBytes: number): void {
    const usage = this.#guestUsage;
    if (usage === undefined || this.#lifecycle !== 'open' || this.#input === 'logging-in') return;
    const { guestBytesMax, guestCommandsMax } = this.server.limits;
    if (usage.bytes - exemptBytes <= guestBytesMax && usage.commands < guestCommandsMax) return;
    throw new ProtocolError(
      `at most ${guestCommandsMax} commands and ${guestBytesMax} bytes are allowed`,
    );
  }

  #closeGuest(reason: string): void {
    this.server.refusals.add('unauthenticated-client-closed', { remote: this.address, reason });
    this.#closeWithError(`${reason} before authentication`);
  }

  #measureKeptBytes(): number {
    const requestBytes = this.#transaction.memoryBytes + this.#pipeline.queue.blockingBytes;
    return requestBytes + this.#sentScripts.memoryBytes + this.subscriber.memoryBytes;
  }

  /**
   * Closes the connection to free its memory. Sends an error first, unless the client could mistake
   * the error for the reply to an earlier command.
   */
  #evict(reason: string): void {
    this.server.refusals.add('buffers-full', { remote: this.address, reason });
    const { blocked } = this;
    const isBusy = this.#input === 'parsing' || this.#input === 'logging-in';
    const hasCommands = isBusy || (blocked === undefined && !this.#pipeline.isIdle);
    const owesReplies = hasCommands || this.#output.pendingBytes > 0;
    if (owesReplies || this.#lifecycle !== 'open') return this.#destroy();
    const message = `RSL_OVERLOADED ${reason}; reconnect and retry with backoff`;
    if (blocked === undefined) this.#closeWithError(message);
    else blocked.unblock(new CommandError(message));
    this.closeAfterReplies();
  }

  #discardInput(): void {
    this.#parser.discard();
    this.#transaction.end();
  }

  /** Sends the error after all pending replies, then closes the connection. */
  #closeWithError(text: string): void {
    this.server.counters.closedByServer++;
    this.#router.replyError(text);
    this.#stopAccepting();
  }

  /** Drops the unanswered commands. Sends the finished replies, or the client would resend more. */
  #closeForFailover(): void {
    this.server.refusals.add('cannot-serve', { remote: this.address });
    this.server.counters.closedByServer++;
    this.#memory.account.abandon(this.#pipeline.inCallBytes, /* heapBytes */ 0);
    this.#pipeline.close();
    this.#output.flush();
    this.#socket.end(); // A later reply, as to AUTH, would seem to answer a dropped command.
    this.closeAfterReplies();
  }

  #destroy(event?: 'reply-too-large' | 'stalled'): void {
    if (this.#lifecycle === 'closed') return;
    if (event !== undefined) this.server.refusals.add(event, { remote: this.address });
    this.server.counters.closedByServer++;
    this.#socket.destroy();
    this.onSocketClosed();
  }

  #endIfIdle(): void {
    // Keep reading and discarding input. Closing with unread input could lose the last replies.
    this.#socket.resume();
    // If the client has closed its sending side, let it keep reading its replies until
    // `closeIfStalled` times it out.
    if (!this.#socket.readableEnded)
      this.#lingerTimer ??= startLingering(this.#socket, this.#output, this.server.limits.lingerMs);
    if (!this.#pipeline.isIdle || this.#input === 'logging-in') return;
    this.#output.flush();
    this.#socket.end();
  }

  /**
   * Whether a surplus connection may run the command. If the server now has room, the connection
   * becomes a regular connection.
   */
  #allowsSurplusCommand(command: RedisCommand | undefined): boolean {
    if (this.tryAdmit()) return true;
    // Refuse unknown commands and those that the state machine can execute, such as GET and SET.
    if (command === undefined || 'execute' in command) return false;
    const { name } = command;
    const { args } = this.#parser;
    const needsAdminRole =
      matchesArity(command, args.count + 1) && requiredRoleOf(command, args) === 'admin';
    // Allow AUTH, HELLO and INFO without treating the client as an operator, because client
    // libraries send these commands when they connect.
    if (!needsAdminRole) return ['auth', 'hello', 'info'].includes(name);
    this.#limiter.countAsOperator();
    return true;
  }

  #dispatch(): void {
    const { args, nameStart, nameEnd } = this.#parser;
    this.server.counters.commands++;
    if (this.#guestUsage !== undefined) this.#guestUsage.commands++;
    const command = allCommands.find(args.bytes, nameStart, nameEnd);
    const isSurplus = this.#surplusError !== undefined;
    if (isSurplus && !this.#allowsSurplusCommand(command)) return this.refuse();
    if (command === undefined) return this.#rejectUnknown(nameStart, nameEnd);
    const error = matchesArity(command, args.count + 1)
      ? this.#access.findRefusal(command, args)
      : formatWrongArity(command.name);
    if (error !== undefined) return this.#router.reject(command, error);
    this.#router.handle(command);
  }

  #logIn(command: LoginCommand): void {
    let login: Login;
    try {
      login = command.parse(this, this.#parser.args);
    } catch (error) {
      return this.#router.replyError(formatErrorReply(this.server, error));
    }
    if (login.credentials === undefined) return this.#router.reply(login.complete);
    this.#input = 'logging-in';
    this.#limiter.markLoggingIn();
    const resume = (finish: () => void): void => {
      if (this.#lifecycle === 'closed') return;
      finish();
      this.#input = 'ready';
      this.#pump();
    };
    this.#access.checkPassword(login.credentials).then(
      (user) => resume(() => this.#completeLogin(login, user)),
      (error: unknown) =>
        resume(() => this.#router.replyError(formatErrorReply(this.server, error))),
    );
  }

  #completeLogin({ complete }: Login, user: User): void {
    const isSurplus = !this.tryAdmit(user.name);
    if (isSurplus && user.role !== 'admin') return this.refuse();
    if (isSurplus) this.#limiter.countAsOperator();
    this.#access.logIn(user);
    this.#updateGuestLimits();
    this.#router.reply(complete);
  }

  #changeSubscriptions(command: SubscriptionCommand): void {
    const names = this.#parser.args.texts(0);
    const bytes = names.reduce((sum, name) => sum + name.length + stringOverheadBytes, 0);
    const reserve = (addedBytes: number): void => this.#memory.reserve('connection', addedBytes);
    this.#input = 'changing-subscriptions';
    const change = async (): Promise<() => void> => {
      await this.server.broker
        .change(this.subscriber, command, names, reserve)
        .finally(() => (this.#input = 'ready'));
      return () => {}; // The broker has pushed the confirmations, and there is no other reply.
    };
    this.#pipeline.queue.addAsync(change, this.respVersion, bytes);
  }

  #rejectUnknown(nameStart: number, nameEnd: number): void {
    const { args } = this.#parser;
    const name = args.bytes.toString('latin1', nameStart, nameEnd);
    this.#transaction.abort();
    // Block cross-protocol attacks, in which a browser sends commands in an HTTP request body.
    if (/^(post|host:)$/i.test(name)) return this.#destroy();
    if (isGuest(this.principal))
      return this.#router.replyError(this.#access.refuseUnauthenticated());
    // If the server uses passwords, do not echo the arguments. The command may be a misspelled
    // AUTH.
    const quotedArgs = this.server.users === undefined ? args : undefined;
    this.#router.replyError(formatUnknownCommand(name, quotedArgs));
  }
}
