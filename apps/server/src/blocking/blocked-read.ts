/**
 * Handles one XREAD with BLOCK, from its start to its reply. It never enters the log. It starts as
 * an ordinary read at the connection's level. If that read finds nothing, `$` is resolved in the
 * same state, and the command waits until this replica has executed a slot that adds an entry.
 */
import type { ReadLevel } from '@rsl/core';
import type { WorkShare } from '@rsl/core/internal';
import { Args, stringOverheadBytes } from '../args.ts';
import { BundleWriter, commandLength } from '../bundle/bundle-writer.ts';
import { Cursor } from '../encoding.ts';
import type { KeyValueMachine } from '../key-value-machine.ts';
import { ReplyWriter, type RespVersion } from '../resp/reply-writer.ts';
import { Slab } from '../resp/slab.ts';
import type { BlockingRequest } from '../state/waiter-registry.ts';
import { workLimits } from '../state/work.ts';
import type { StateCommand } from '../state-commands/command.ts';
import { streamStepsTo } from '../state-commands/streams/stream-call.ts';
import {
  type BlockedCommandListener,
  type BlockingCall,
  blockingCallBytes,
  type BlockingServer,
  nullArrayByVersion,
} from './blocked-command.ts';
import { LongTimer } from './long-timer.ts';
import type { Reader } from './readers.ts';

/** The memory overhead per key: a set of readers, an ID, and an entry in each of two Maps. */
const keyOverheadBytes = 512;
// These objects serve all commands, because each use of them is synchronous.
const cursor = new Cursor();
const writer = new ReplyWriter(new Slab(), /* bytesMax */ Infinity); // The work limits bound it.

type Server = BlockingServer & { readonly machine: KeyValueMachine; readonly workShare: WorkShare };

interface Call {
  readonly command: StateCommand;
  readonly args: Args;
  readonly version: RespVersion;
  readonly level: ReadLevel;
  /** The user whose turns the command takes. */
  readonly user: unknown;
}

export class BlockedRead implements BlockingCall, Reader {
  readonly memoryBytes: number;
  readonly #server: Server;
  readonly #command: StateCommand;
  readonly #words: readonly string[];
  readonly #version: RespVersion;
  readonly #level: ReadLevel;
  readonly #user: unknown;
  readonly #timer = new LongTimer();
  /** Ends the read barrier, which could keep the command alive long after its client has left. */
  readonly #abortController = new AbortController();
  /** Once the command waits, this request has IDs in place of `$`. */
  #request: BlockingRequest;
  #listener: BlockedCommandListener | undefined;
  /** The state is `woken` from the arrival of an entry until the command has read it. */
  #state: 'starting' | 'waiting' | 'woken' | 'done' = 'starting';
  #hasTimedOut = false;

  constructor(server: Server, request: BlockingRequest, call: Call) {
    this.#server = server;
    this.#request = request;
    this.#command = call.command;
    this.#words = call.args.texts(0);
    this.#version = call.version;
    this.#level = call.level;
    this.#user = call.user;
    // The arguments are held twice: in `#words` and in `#request`.
    const argumentBytes = commandLength(call.args) + stringOverheadBytes * call.args.count;
    this.memoryBytes =
      blockingCallBytes + 2 * argumentBytes + keyOverheadBytes * request.keys.length;
  }

  get keys(): readonly string[] {
    return this.#request.keys;
  }

  get isWaiting(): boolean {
    return this.#state === 'waiting' || this.#state === 'woken';
  }

  start(listener: BlockedCommandListener): void {
    const { timeoutMs } = this.#request;
    this.#listener = listener;
    if (timeoutMs > 0) this.#timer.start(timeoutMs, () => this.#onTimeout());
    this.#server.waiters.startReader(this);
    void this.#read(this.#level, undefined);
  }

  unblock(error: unknown): void {
    if (error === undefined) this.#reply(nullArrayByVersion[this.#version]);
    else this.#finish((listener) => listener.error(0, error));
  }

  abandon(): void {
    this.#listener = undefined;
    this.unblock(undefined);
    this.#abortController.abort();
  }

  /**
   * Starts to wait without the read barrier, so that `$` does not include an entry that this server
   * received later. This is linearizable too, because the write was proposed after the read began.
   */
  beforeLaterWrite(): void {
    // With too many keys, do not start to wait, so that `#read` refuses the command.
    if (this.keys.length * streamStepsTo.waitFor > workLimits.readStepsMax) return;
    try {
      const request = this.#resolve();
      const { keyspace } = this.#server.machine;
      if (request.keys.every((key) => request.countItems(keyspace.find(key)?.value, key) === 0))
        this.#startWaiting(request);
    } catch (error) {
      this.unblock(error);
    }
  }

  onKeyChanged(key: string): void {
    if (this.#state !== 'waiting' || !this.#hasEntries(key)) return;
    this.#state = 'woken';
    void this.#read('local', key);
  }

  onQuorumLost(error: unknown): void {
    this.unblock(error);
  }

  #hasEntries(key: string): boolean {
    return this.#request.countItems(this.#server.machine.keyspace.find(key)?.value, key) > 0;
  }

  /**
   * Reads the key that has woken the command, or at first all keys. Even a local barrier is needed,
   * because it fails if the replica has diverged or stopped.
   */
  async #read(level: ReadLevel, key: string | undefined): Promise<void> {
    const { limits, replica, workShare } = this.#server;
    const lane = workShare.requests;
    const options = { signal: this.#abortController.signal, timeoutMs: limits.timeoutMs };
    try {
      await replica.barrier(level, options);
      if (lane.mustWait) await lane.turn(this.#user).then(() => replica.barrier('local', options));
      const startMs = lane.clock.nowMs();
      try {
        if (this.#state === (key === undefined ? 'starting' : 'woken')) this.#execute(key);
      } finally {
        lane.charge(startMs, this.#user);
      }
    } catch (error) {
      this.unblock(error);
    }
  }

  #execute(key: string | undefined): void {
    if (key !== undefined && !this.#hasEntries(key)) return this.#waitAgain();
    const args = Args.of(key === undefined ? this.#words : this.#request.argumentsFor(key));
    const bundle = new BundleWriter(this.#version, 0);
    bundle.add(this.#command.id, args);
    cursor.reset(bundle.bytes, /* after the RESP version */ 1, bundle.bytes.length);
    writer.version = this.#version;
    this.#server.machine.tryRead(cursor, writer, /* hasCurrentTime */ false);
    const reply = writer.take();
    if (nullArrayByVersion[this.#version].equals(reply)) this.#startWaiting(this.#resolve());
    else this.#reply(reply);
  }

  /** Resolves `$` in the current state. Throws CommandError for a wrong type or an invalid ID. */
  #resolve(): BlockingRequest {
    return this.#request.resolve?.(this.#server.machine.keyspace) ?? this.#request;
  }

  #startWaiting(request: BlockingRequest): void {
    if (this.#hasTimedOut) return this.unblock(undefined);
    this.#request = request;
    this.#state = 'waiting';
    this.#server.waiters.addReader(this);
    queueMicrotask(() => (this.isWaiting ? this.#listener?.onWaiting() : undefined));
  }

  /** The entries that woke the command are gone, but another key may have changed since. */
  #waitAgain(): void {
    this.#state = 'waiting';
    if (this.#hasTimedOut) return this.#onTimeout();
    for (const key of this.keys) this.onKeyChanged(key);
  }

  #onTimeout(): void {
    this.#hasTimedOut = true;
    // A change may still be waiting for its turn, although its writer already has a reply.
    for (const key of this.keys) this.onKeyChanged(key);
    if (this.#state === 'waiting') this.unblock(undefined);
  }

  #reply(bytes: Uint8Array): void {
    this.#finish((listener) => listener.result(0, bytes));
  }

  /**
   * Defers `sendReply`. Replying resumes this client's later commands, which must not run in the
   * middle of another client's command.
   */
  #finish(sendReply: (listener: BlockedCommandListener) => void): void {
    if (this.#state === 'done') return;
    this.#state = 'done';
    this.#timer.stop();
    this.#server.waiters.readers.remove(this);
    queueMicrotask(() => (this.#listener === undefined ? undefined : sendReply(this.#listener)));
  }
}
