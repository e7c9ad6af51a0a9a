/** One Redis client connection: parses and dispatches its commands, and enforces its limits. */
import type { Socket } from 'node:net';
import type { ReadLevel } from '@rsl/core';
import type { User } from '@rsl/core/client';
import { Args } from '../args.ts';
import { BundleWriter, commandLength } from '../bundle/bundle-writer.ts';
import { ProtocolError } from '../resp/protocol-error.ts';
import { ReplyWriter, type RespVersion } from '../resp/reply-writer.ts';
import { RequestParser } from '../resp/request-parser.ts';
import type { Slab } from '../resp/slab.ts';
import { isGuest, type Principal } from '../security/access-level.ts';
import { allCommands } from '../server-commands/command-table.ts';
import type {
  AsyncCommand,
  ClientContext,
  Login,
  LoginCommand,
  RedisCommand,
  ServerContext,
} from '../server-commands/command-types.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import { matchesArity, type StateCommand } from '../state-commands/command.ts';
import { ClientAccess } from './client-access.ts';
import { WatchedKeys } from './command-run.ts';
import { formatErrorReply, formatUnknownCommand } from './error-reply.ts';
import { OutputBuffer } from './output-buffer.ts';
import { Pipeline } from './pipeline.ts';

/** A client counts as stalled after this many calls of `closeIfStalled` without progress. */
export const checksPerStall = 3;

export const serverFullMessage = 'ERR max number of clients reached';

/** How a connection is counted. A *guest* is a connection that has not authenticated. */
export interface Admission {
  /** Who the client is before it sends a password. */
  readonly principal: Principal;
  /** Counts the connection towards `connectionsMax`. Returns false if that limit is reached. */
  admit(): boolean;
  /** Counts the connection as a guest again. */
  demote(): void;
}

export class Connection implements ClientContext {
  readonly id: number;
  readonly address: string;
  readonly connectedAtMs = Date.now();
  readonly server: ServerContext;
  name = '';
  libraryName = '';
  libraryVersion = '';
  respVersion: RespVersion = 2;
  readLevel: ReadLevel = 'linearizable';

  readonly #socket: Socket;
  readonly #admission: Admission;
  readonly #access: ClientAccess;
  readonly #parser: RequestParser;
  readonly #output: OutputBuffer;
  readonly #pipeline: Pipeline;
  /** Encodes replies that must wait for the replies to earlier commands. */
  readonly #deferredWriter: ReplyWriter;
  /** The commands queued since MULTI, or undefined outside a transaction. */
  #transaction: BundleWriter | undefined;
  #isTransactionAborted = false;
  #watches = new WatchedKeys();
  #isCheckingPassword = false;
  /** What a guest has sent so far. Undefined unless the client is a guest. */
  #guestUsage: { bytes: number; commands: number } | undefined;
  #isPumping = false;
  #inputHasEnded = false;
  /** No more commands are accepted. The connection closes after the last reply. */
  #isEnding = false;
  #isClosed = false;
  #bufferedBytes = 0;
  /** As of the last stall check: a number that changes whenever the client sends or reads data. */
  #lastProgress = 0;
  #stalledChecks = 0;

  constructor(id: number, socket: Socket, slab: Slab, server: ServerContext, admission: Admission) {
    this.id = id;
    this.server = server;
    this.address = `${socket.remoteAddress ?? ''}:${socket.remotePort ?? 0}`;
    this.#socket = socket;
    this.#admission = admission;
    this.#access = new ClientAccess(admission.principal, this.address, server, () => {
      server.refusals.add('revoked', { remote: this.address, user: this.principal.name });
      this.closeAfterReplies();
    });
    this.#parser = new RequestParser(server.limits);
    this.#updateGuestLimits();
    this.#output = new OutputBuffer(socket, slab, server.limits, () => {
      this.#pipeline.onOutputDrained();
      this.#pump();
    });
    this.#deferredWriter = new ReplyWriter(slab, server.limits.outputBytesMax);
    this.#pipeline = new Pipeline(server.replica, server.machine, server.limits, this.#output, {
      onRunFinished: () => this.#pump(),
      onReplyOverflow: () => this.#destroy(),
    });
    socket.on('data', (chunk) => {
      if (this.#isEnding) return;
      if (this.#guestUsage !== undefined) this.#guestUsage.bytes += chunk.length;
      this.#parser.push(chunk);
      this.#pump();
    });
    socket.on('end', () => {
      this.#inputHasEnded = true;
      this.#pump();
    });
  }

  get #hasCapacity(): boolean {
    return this.#pipeline.hasCapacity && !this.#output.isFull && !this.#isCheckingPassword;
  }

  get principal(): Principal {
    return this.#access.principal;
  }

  reset(): void {
    this.#endTransaction();
    this.name = '';
    this.respVersion = 2;
    this.readLevel = 'linearizable';
    this.#access.logOut();
    if (isGuest(this.principal)) this.#admission.demote();
    this.#updateGuestLimits();
  }

  closeAfterReplies(): void {
    this.#isEnding = true;
    this.#pump();
  }

  onSocketClosed(): void {
    this.#isClosed = true;
    this.#access.logOut();
    this.#pipeline.close();
    this.server.counters.bufferedBytes -= this.#bufferedBytes;
    this.#bufferedBytes = 0;
  }

  /** Called periodically. Counts a stall only if the server is waiting for the client. */
  closeIfStalled(): void {
    const unsentBytes = this.#output.pendingBytes;
    const expectsInput = this.#parser.hasPartialCommand || this.#isEnding;
    const isWaitingForClient = unsentBytes > 0 || (expectsInput && this.#pipeline.isIdle);
    const progress = this.#socket.bytesRead - unsentBytes;
    const isStalled = isWaitingForClient && progress === this.#lastProgress;
    this.#lastProgress = progress;
    this.#stalledChecks = isStalled ? this.#stalledChecks + 1 : 0;
    if (this.#stalledChecks >= checksPerStall) this.#destroy();
  }

  /** Parses commands while there is capacity, advances the pipeline, and applies backpressure. */
  #pump(): void {
    if (this.#isPumping || this.#isClosed) return;
    this.#isPumping = true;
    try {
      while (this.#hasCapacity && !this.#isEnding) {
        if (this.#parser.next()) this.#dispatch();
        else if (this.#inputHasEnded) this.#isEnding = true;
        else break;
        this.#checkGuestUsage(this.#parser.bufferedBytes);
      }
      if (this.#hasCapacity) this.#checkGuestUsage(0);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      if (this.#guestUsage === undefined) this.#closeWithError(error.message);
      else this.#closeGuest(error.message);
    } finally {
      this.#isPumping = false;
    }
    this.#pipeline.advance();
    this.#updateBufferedBytes();
    if (this.#isEnding) this.#endIfIdle();
    else if (this.#hasCapacity) this.#socket.resume();
    else this.#socket.pause();
  }

  /** A client that stays a guest keeps its usage, so that RESET does not renew its allowance. */
  #updateGuestLimits(): void {
    const { limits } = this.server;
    if (isGuest(this.principal)) {
      const bytesMax = limits.guestBytesMax;
      this.#guestUsage ??= { bytes: this.#parser.bufferedBytes, commands: 0 };
      this.#parser.limits = {
        argumentsMax: 16,
        commandBytesMax: bytesMax,
        inlineBytesMax: bytesMax,
      };
    } else {
      this.#guestUsage = undefined;
      this.#parser.limits = limits;
    }
  }

  /** `unparsedBytes` are not counted, since they may follow a successful AUTH. */
  #checkGuestUsage(unparsedBytes: number): void {
    const usage = this.#guestUsage;
    if (usage === undefined || this.#isEnding || this.#isCheckingPassword) return;
    const { guestBytesMax, guestCommandsMax } = this.server.limits;
    if (usage.bytes - unparsedBytes <= guestBytesMax && usage.commands < guestCommandsMax) return;
    throw new ProtocolError(`at most ${guestCommandsMax} commands and ${guestBytesMax} bytes`);
  }

  #closeGuest(reason: string): void {
    this.server.refusals.add('guest-closed', { remote: this.address, reason });
    this.#parser.discard();
    this.#closeWithError(`${reason} before authentication`);
  }

  /** Closes this connection if its buffers grew and the server-wide total is over the limit. */
  #updateBufferedBytes(): void {
    const { counters, limits } = this.server;
    const bytes = this.#isClosed ? 0 : this.#parser.bufferedBytes + this.#pipeline.pendingBytes;
    counters.bufferedBytes += bytes - this.#bufferedBytes;
    const grew = bytes > this.#bufferedBytes;
    this.#bufferedBytes = bytes;
    if (!grew || counters.bufferedBytes <= limits.bufferedBytesMax || this.#isEnding) return;
    this.#closeWithError(
      `RSL_OVERLOADED ${counters.bufferedBytes} bytes of client commands are pending, ` +
        `more than the ${limits.bufferedBytesMax} allowed; retry with backoff`,
    );
  }

  /** Sends the error after all pending replies, then closes the connection. */
  #closeWithError(text: string): void {
    this.server.counters.closedByServer++;
    this.#replyError(text);
    this.#isEnding = true;
  }

  #destroy(): void {
    if (this.#isClosed) return;
    this.#isEnding = true;
    this.server.counters.closedByServer++;
    this.#socket.destroy();
  }

  #endIfIdle(): void {
    this.#socket.resume();
    if (!this.#pipeline.isIdle || this.#isCheckingPassword) return;
    this.#output.flush();
    this.#socket.end();
  }

  #dispatch(): void {
    const { args, nameStart, nameEnd } = this.#parser;
    this.server.counters.commands++;
    if (this.#guestUsage !== undefined) this.#guestUsage.commands++;
    const command = allCommands.find(args.bytes, nameStart, nameEnd);
    if (command === undefined) return this.#rejectUnknown(nameStart, nameEnd);
    const error = matchesArity(command, args.count + 1)
      ? this.#access.findRefusal(command, args)
      : formatWrongArity(command.name);
    if (error !== undefined) {
      this.#isTransactionAborted = true;
      return this.#replyError(error);
    }
    if (this.#transaction === undefined) this.#handle(command);
    else this.#handleInTransaction(command, this.#transaction);
  }

  #handle(command: RedisCommand): void {
    const { args } = this.#parser;
    switch (command.kind) {
      case 'write':
        return this.#pipeline.enqueueWrite(command, args, this.respVersion);
      // TTL and PTTL need the current time, so they are replicated like writes to get a timestamp.
      case 'timed-read':
        if (this.readLevel !== 'linearizable') return this.#enqueueRead(command);
        return this.#pipeline.enqueueWrite(command, args, this.respVersion);
      case 'read':
        return this.#enqueueRead(command);
      case 'pure':
        if (command.name === 'unwatch') this.#watches = new WatchedKeys();
        return this.#reply((reply) => command.execute(this.server.machine.keyspace, args, reply));
      case 'connection':
        return this.#reply((reply) => command.run(this, args, reply));
      case 'async':
        return this.#enqueueAsync(command);
      case 'login':
        return this.#logIn(command);
      case 'slot': // RSL.SLOT
        return this.#pipeline.enqueueSlotQuery(this.respVersion);
      case 'multi':
        this.#transaction = new BundleWriter(this.respVersion, 0);
        this.#isTransactionAborted = false;
        return this.#reply((reply) => reply.simple('OK'));
      case 'watch':
        return this.#watch();
      case 'exec':
      case 'discard':
        return this.#replyError(`ERR ${command.name.toUpperCase()} without MULTI`);
    }
  }

  #handleInTransaction(command: RedisCommand, queued: BundleWriter): void {
    switch (command.kind) {
      case 'multi':
        return this.#replyError('ERR MULTI calls can not be nested');
      case 'watch':
        return this.#replyError('ERR WATCH inside MULTI is not allowed');
      case 'discard':
        this.#endTransaction();
        return this.#reply((reply) => reply.simple('OK'));
      case 'exec':
        return this.#exec(queued);
      case 'slot':
      case 'async':
      case 'login':
      case 'connection':
        if (command.name === 'quit' || command.name === 'reset') return this.#handle(command);
        this.#isTransactionAborted = true;
        return this.#replyError('ERR Command not allowed inside a transaction');
      case 'write':
      case 'timed-read':
      case 'read':
      case 'pure':
        return this.#addToTransaction(command, queued);
    }
  }

  #addToTransaction(command: StateCommand, queued: BundleWriter): void {
    const { args } = this.#parser;
    const { commandBytesMax } = this.server.limits;
    if (queued.length + commandLength(args) + 8 > commandBytesMax) {
      this.#isTransactionAborted = true;
      return this.#replyError(`ERR a transaction may have at most ${commandBytesMax} bytes`);
    }
    queued.add(command.id, args);
    this.#reply((reply) => reply.simple('QUEUED'));
  }

  #exec(queued: BundleWriter): void {
    const watches = this.#watches;
    const isAborted = this.#isTransactionAborted;
    this.#endTransaction();
    if (isAborted) {
      return this.#replyError('EXECABORT Transaction discarded because of previous errors.');
    }
    if (queued.count > 0 || !watches.isEmpty) {
      return this.#pipeline.enqueueExec(queued, watches, this.respVersion);
    }
    this.#reply((reply) => reply.array(0));
  }

  #endTransaction(): void {
    this.#transaction = undefined;
    this.#isTransactionAborted = false;
    this.#watches = new WatchedKeys();
  }

  #watch(): void {
    const keys = this.#parser.args.texts(0);
    const bytes = keys.reduce((sum, key) => sum + key.length + 16, this.#watches.bytes);
    const { commandBytesMax } = this.server.limits;
    if (bytes > commandBytesMax / 4) {
      return this.#replyError(`ERR watched keys may have at most ${commandBytesMax / 4} bytes`);
    }
    this.#watches.bytes = bytes;
    this.#pipeline.enqueueWatch(keys, this.#watches, this.respVersion);
  }

  #logIn(command: LoginCommand): void {
    let login: Login;
    try {
      login = command.parse(this, this.#parser.args);
    } catch (error) {
      return this.#replyError(formatErrorReply(error));
    }
    if (login.credentials === undefined) return this.#reply(login.complete);
    this.#isCheckingPassword = true;
    const resume = (finish: () => void): void => {
      if (this.#isClosed) return;
      finish();
      this.#isCheckingPassword = false;
      this.#pump();
    };
    this.#access.checkPassword(login.credentials).then(
      (user) => resume(() => this.#completeLogin(login, user)),
      (error: unknown) => resume(() => this.#replyError(formatErrorReply(error))),
    );
  }

  #completeLogin({ complete }: Login, user: User): void {
    if (!this.#admission.admit()) return this.#closeWithError(serverFullMessage);
    this.#access.logIn(user);
    this.#updateGuestLimits();
    this.#reply(complete);
  }

  #enqueueAsync(command: AsyncCommand): void {
    // Copy the arguments, because the parser reuses its buffer. Async commands are rare and short.
    const args = new Args();
    args.clear(Buffer.from(this.#parser.args.texts(0).join(''), 'latin1'));
    let end = 0;
    for (const { length } of this.#parser.args.texts(0)) args.add(end, (end += length));
    this.#pipeline.enqueueAsync(() => command.run(this.server, args), this.respVersion);
  }

  #enqueueRead(command: StateCommand): void {
    this.#pipeline.enqueueRead(command.id, this.#parser.args, this.readLevel, this.respVersion);
  }

  #rejectUnknown(nameStart: number, nameEnd: number): void {
    const { args } = this.#parser;
    const name = args.bytes.toString('latin1', nameStart, nameEnd);
    this.#isTransactionAborted = true;
    // Block cross-protocol attacks, in which a browser sends commands in an HTTP request body.
    if (/^(post|host:)$/i.test(name)) return this.#destroy();
    if (isGuest(this.principal)) return this.#replyError(this.#access.refuseGuest());
    // The command may be a misspelled AUTH, so its arguments may contain a password.
    this.#replyError(
      formatUnknownCommand(name, this.server.users === undefined ? args : undefined),
    );
  }

  #replyError(text: string): void {
    this.#reply((reply) => reply.error(text));
  }

  #reply(write: (reply: ReplyWriter) => void): void {
    const isIdle = this.#pipeline.isIdle;
    const writer = isIdle ? this.#output.reply : this.#deferredWriter;
    writer.version = this.respVersion;
    const replyStart = writer.length;
    try {
      write(writer);
    } catch (error) {
      writer.truncate(replyStart);
      writer.error(formatErrorReply(error));
    }
    if (writer.overflowed) return this.#destroy();
    if (isIdle) this.#output.scheduleFlush();
    else this.#pipeline.enqueueReply(writer.take());
  }
}
