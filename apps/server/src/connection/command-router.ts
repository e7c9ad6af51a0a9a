/**
 * Decides what happens to each command that a connection has parsed and allowed: it is answered at
 * once, added to the open transaction, or queued in the connection's pipeline.
 */
import { Args, stringOverheadBytes } from '../args.ts';
import { BlockedCommand } from '../blocking/blocked-command.ts';
import { BlockedRead } from '../blocking/blocked-read.ts';
import type { ReplyWriter } from '../resp/reply-writer.ts';
import type { RequestParser } from '../resp/request-parser.ts';
import type {
  AsyncCommand,
  ClientContext,
  ConnectionCommand,
  LoginCommand,
  RedisCommand,
  SubscriptionCommand,
} from '../server-commands/command-types.ts';
import {
  isAllowedWhileSubscribed,
  replyWhileSubscribed,
} from '../server-commands/subscriptions.ts';
import type { StateCommand } from '../state-commands/command.ts';
import type { ClientMemory } from './client-memory.ts';
import { formatErrorReply, limitReply } from './error-reply.ts';
import type { OutputBuffer } from './output-buffer.ts';
import type { Pipeline } from './pipeline.ts';
import type { SentScripts } from './sent-scripts.ts';
import type { Transaction } from './transaction.ts';

/** `party` is whose turns the connection takes. */
type Client = ClientContext & { readonly party: unknown };

interface ConnectionParts {
  /** Holds the arguments of the current command. */
  readonly parser: RequestParser;
  readonly pipeline: Pipeline;
  readonly transaction: Transaction;
  readonly sentScripts: SentScripts;
  readonly memory: ClientMemory;
  readonly output: OutputBuffer;
  /** Encodes replies that must wait for the replies to earlier commands. */
  readonly deferredWriter: ReplyWriter;
  /** The connection handles these two itself, because they pause its parsing. */
  logIn(command: LoginCommand): void;
  changeSubscriptions(command: SubscriptionCommand): void;
}

export class CommandRouter {
  readonly #client: Client;
  readonly #parts: ConnectionParts;
  readonly #parser: RequestParser;
  readonly #pipeline: Pipeline;
  readonly #transaction: Transaction;

  constructor(client: Client, parts: ConnectionParts) {
    this.#client = client;
    this.#parts = parts;
    this.#parser = parts.parser;
    this.#pipeline = parts.pipeline;
    this.#transaction = parts.transaction;
  }

  /** `command` has the right number of arguments, and the client may use it. */
  handle(command: RedisCommand): void {
    const { args } = this.#parser;
    const isRestricted = this.#client.subscriber.isSubscribed && this.#client.respVersion === 2;
    if (isRestricted && !isAllowedWhileSubscribed(command))
      return this.reply((reply) => replyWhileSubscribed(command, args, reply));
    if (this.#transaction.isOpen) this.#handleInTransaction(command);
    else this.#handleAlone(command);
  }

  #handleAlone(command: RedisCommand): void {
    const { args } = this.#parser;
    switch (command.kind) {
      case 'write':
      case 'read':
      case 'timed-read':
      case 'read-script':
        return this.#enqueueCommand(command);
      case 'pure': // Needs no replicated state.
        if (command.name === 'unwatch') this.#transaction.end();
        return this.reply((reply) =>
          command.execute(this.#client.server.machine.keyspace, args, reply),
        );
      case 'connection':
        return this.reply((reply) => command.run(this.#client, args, reply));
      case 'async':
        return this.#enqueueAsync(command);
      case 'login':
        return this.#parts.logIn(command);
      case 'subscription':
        return this.#parts.changeSubscriptions(command);
      case 'slot': // RSL.SLOT
        return this.#pipeline.queue.addSlotQuery();
      case 'multi':
        this.#transaction.open(this.#client.respVersion);
        return this.reply((reply) => reply.simple('OK'));
      case 'watch':
        return this.#watch();
      case 'exec':
      case 'discard':
        return this.replyError(`ERR ${command.name.toUpperCase()} without MULTI`);
    }
  }

  #handleInTransaction(command: RedisCommand): void {
    switch (command.kind) {
      case 'multi':
        return this.replyError('ERR MULTI calls can not be nested');
      case 'watch':
        return this.replyError('ERR WATCH inside MULTI is not allowed');
      case 'discard':
        this.#transaction.end();
        return this.reply((reply) => reply.simple('OK'));
      case 'exec':
        return this.#exec();
      case 'slot':
      case 'subscription':
      case 'login':
        return this.reject(command, 'ERR Command not allowed inside a transaction');
      case 'async':
      case 'connection':
        if (command.name === 'quit' || command.name === 'reset') return this.#handleAlone(command);
        return this.#addToTransaction(command);
      case 'write':
      case 'read':
      case 'timed-read':
      case 'read-script':
      case 'pure':
        return this.#addToTransaction(command);
    }
  }

  #addToTransaction(command: StateCommand | AsyncCommand | ConnectionCommand): void {
    try {
      this.#transaction.add(command, this.#parser.args);
    } catch (error) {
      return this.reject(command, formatErrorReply(this.#client.server, error));
    }
    this.reply((reply) => reply.simple('QUEUED'));
  }

  #exec(): void {
    const { serverCommands, watches } = this.#transaction;
    const sent = this.#transaction.encode();
    this.#transaction.end();
    if (sent === undefined)
      return this.replyError('EXECABORT Transaction discarded because of previous errors.');
    if (sent.count === 0 && watches.isEmpty) return this.reply((reply) => reply.array(0));
    const complete = serverCommands?.complete.bind(serverCommands, this.#client, sent.version);
    const bytes = serverCommands?.memoryBytes;
    this.#pipeline.queue.addExec(
      sent,
      watches,
      this.#client.readLevel,
      this.#client.respVersion,
      complete,
      bytes,
    );
  }

  #watch(): void {
    const keys = this.#parser.args.texts(0);
    try {
      this.#transaction.addWatches(keys);
    } catch (error) {
      this.#transaction.failWatches();
      return this.replyError(formatErrorReply(this.#client.server, error));
    }
    this.#pipeline.queue.addWatch(keys, this.#transaction.watches);
  }

  #enqueueAsync(command: AsyncCommand): void {
    // Copy the arguments, because the parser reuses its buffer. Async commands are rare and short.
    const args = Args.of(this.#parser.args.texts(0));
    const bytes = args.bytes.length + stringOverheadBytes * args.count;
    const run = () => command.run(this.#client.server, args, this.#client.address);
    this.#pipeline.queue.addAsync(run, this.#client.respVersion, bytes);
  }

  /** Returns false if the command's arguments do not make it wait. */
  #tryEnqueueBlocking(command: StateCommand): boolean {
    const { args } = this.#parser;
    try {
      const request = command.parseBlocking?.(args);
      if (request === undefined) return false;
      const call = {
        command,
        args,
        version: this.#client.respVersion,
        level: this.#client.readLevel,
      };
      const Blocked = command.kind === 'read' ? BlockedRead : BlockedCommand;
      const blocking = new Blocked(this.#client.server, request, {
        ...call,
        user: this.#client.party,
      });
      this.#parts.memory.reserve('request', blocking.memoryBytes);
      this.#pipeline.queue.addBlocking(blocking);
    } catch (error) {
      this.replyError(formatErrorReply(this.#client.server, error));
    }
    return true;
  }

  #enqueueCommand(command: StateCommand): void {
    if (command.parseBlocking && this.#tryEnqueueBlocking(command)) return;
    let { args } = this.#parser;
    if (command.group === 'scripting')
      [command, args] = this.#parts.sentScripts.resolve(command, args);
    this.#pipeline.queue.addCommand(
      command,
      args,
      this.#client.readLevel,
      this.#client.respVersion,
    );
  }

  /**
   * Replies with `error`. A rejected EXEC ends the transaction. Any other rejected command makes
   * the transaction fail at EXEC.
   */
  reject(command: RedisCommand, error: string): void {
    this.#transaction.abort();
    if (command.kind !== 'exec') return this.replyError(error);
    this.#transaction.end();
    this.replyError(`EXECABORT Transaction discarded because of: ${error.replace(/^ERR /, '')}`);
  }

  replyError(text: string): void {
    this.reply((reply) => reply.error(text));
  }

  /** Writes a reply, which is sent after the replies to all earlier commands. */
  reply(write: (reply: ReplyWriter) => void): void {
    const isIdle = this.#pipeline.isIdle;
    const writer = isIdle ? this.#parts.output.reply : this.#parts.deferredWriter;
    writer.version = this.#client.respVersion;
    const replyStart = writer.length;
    try {
      write(writer);
    } catch (error) {
      writer.truncate(replyStart);
      writer.error(formatErrorReply(this.#client.server, error));
    }
    limitReply(writer, replyStart, this.#client.server.limits.outputBytesMax);
    if (isIdle) this.#parts.output.scheduleFlush();
    else this.#pipeline.queue.addReply(writer.take());
  }
}
