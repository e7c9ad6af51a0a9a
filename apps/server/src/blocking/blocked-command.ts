/**
 * Handles one blocking command, such as BLPOP, from its start to its reply. The server proposes the
 * command, which either takes an item or becomes a *waiter* in the replicated state. To end a wait,
 * the server cancels the waiter, and replies only once it knows whether the waiter has executed.
 */
import { type Replica, RslError } from '@rsl/core';
import { type Args, stringOverheadBytes } from '../args.ts';
import { BundleWriter, commandLength } from '../bundle/bundle-writer.ts';
import { retryReply, waitingReply } from '../bundle/waiter-executor.ts';
import type { Retrier, RetryQueue } from '../connection/retry-queue.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { ReplyWriter, type RespVersion } from '../resp/reply-writer.ts';
import { Slab } from '../resp/slab.ts';
import { overloaded } from '../state/error-messages.ts';
import type { BlockingRequest } from '../state/waiter-registry.ts';
import { LongTimer } from './long-timer.ts';
import type { LocalWaiter, Waiters } from './waiters.ts';

export const nullArrayByVersion = { 2: Buffer.from('*-1\r\n'), 3: Buffer.from('_\r\n') };
const waitingBytes = Buffer.from(`+${waitingReply}\r\n`);
const retryBytes = Buffer.from(`+${retryReply}\r\n`);
const busyBytes = Buffer.from(`-${overloaded}\r\n`);
/** The objects, functions and timer of a blocking command. */
export const blockingCallBytes = 2_048;
/** Room for the RESP version and the length that precede an encoded command. */
const bundleHeaderBytesMax = 8;
const slab = new Slab();

export interface BlockingServer {
  readonly replica: Replica;
  readonly waiters: Waiters;
  readonly limits: { readonly timeoutMs: number };
}

export interface BlockedCommandListener {
  /** Receives the reply. The signature matches `ResultListener`, but `index` is always 0. */
  result(index: number, bytes: Uint8Array): void;
  error(index: number, error: unknown): void;
  /** Called when the command starts to wait for an item, or for its turn to retry. */
  onWaiting(): void;
}

/** A blocking command, as its connection sees it. */
export interface BlockingCall {
  readonly isWaiting: boolean;
  readonly memoryBytes: number;
  /** If the group refuses the command for lack of work budget, it takes a turn in `retries`. */
  start(listener: BlockedCommandListener, retries: RetryQueue): void;
  /** Ends the wait with `error` or, if there is none, with a null reply. Requires `isWaiting`. */
  unblock(error: unknown): void;
  /** Ends the command without a reply. */
  abandon(): void;
}

export class BlockedCommand implements BlockingCall, LocalWaiter, Retrier {
  readonly #server: BlockingServer;
  readonly #request: BlockingRequest;
  /** The encoded command. */
  readonly #bundle: BundleWriter;
  readonly #abortController = new AbortController();
  #listener: BlockedCommandListener | undefined;
  #retries: RetryQueue | undefined;
  /** The waiter's ID, or 0 before the command is proposed and after it has been refused. */
  #id = 0;
  /** The state is `refused` while the command waits for its turn to retry. */
  #state: 'proposing' | 'refused' | 'waiting' | 'ending' | 'done' = 'proposing';
  /** The reply if the wait ends without an item. Undefined stands for the null reply. */
  #endError: unknown;
  readonly #timer = new LongTimer();
  #hasTimedOut = false;

  constructor(
    server: BlockingServer,
    request: BlockingRequest,
    { command, args, version }: { command: { id: number }; args: Args; version: RespVersion },
  ) {
    this.#server = server;
    this.#request = request;
    this.#bundle = new BundleWriter(version, commandLength(args) + bundleHeaderBytesMax);
    this.#bundle.add(command.id, args);
  }

  get isWaiting(): boolean {
    return this.#state === 'waiting' || this.#state === 'refused';
  }

  get memoryBytes(): number {
    // The keys are held twice: encoded in `#bundle`, and as strings in `#request`.
    const keyBytes = 2 * this.#bundle.capacity + stringOverheadBytes * this.#request.keys.length;
    return blockingCallBytes + keyBytes;
  }

  start(listener: BlockedCommandListener, retries: RetryQueue): void {
    this.#listener = listener;
    this.#retries = retries;
    if (this.#request.timeoutMs > 0)
      this.#timer.start(this.#request.timeoutMs, () => this.#onTimeout());
    this.#propose();
  }

  retry(): void {
    // When all retry at once, an earlier retry can resume a client that ends this command.
    if (this.#state === 'refused') this.#propose();
  }

  /**
   * Ends the wait with `error` or, if there is none, with a null reply. If a bundle in flight
   * executes the command first, the client gets that reply instead. Requires `isWaiting`.
   */
  unblock(error: unknown): void {
    const { limits, waiters } = this.#server;
    this.#endError = error;
    if (this.#state === 'refused') return this.onCanceled();
    this.#state = 'ending';
    this.#timer.start(limits.timeoutMs, () => this.onLost());
    waiters.cancel(this.#id);
  }

  /** Ends the command without a reply, and withdraws its proposal if that has not been sent yet. */
  abandon(): void {
    this.#listener = undefined;
    this.#fail(undefined);
    this.#abortController.abort();
  }

  onServing(): ReplySink {
    // The work limits bound the size of the reply.
    const writer = new ReplyWriter(slab, /* bytesMax */ Infinity);
    writer.version = this.#bundle.version;
    this.#finish((listener) => listener.result(0, writer.take()));
    return writer;
  }

  onCanceled(): void {
    const error = this.#endError;
    const nullReply = nullArrayByVersion[this.#bundle.version];
    this.#finish((to) => (error === undefined ? to.result(0, nullReply) : to.error(0, error)));
  }

  onLost(): void {
    const problem = 'the server cannot tell whether the blocked command has taken an item';
    this.#fail(new RslError('RSL_OUTCOME_UNKNOWN', `${problem}; check the state, and retry`));
  }

  onQuorumLost(error: unknown): void {
    if (this.#state === 'waiting') this.unblock(error);
    // Without a quorum, the server cannot learn what its bundles in flight have done.
    if (this.#state === 'ending') this.onLost();
  }

  #propose(): void {
    const { limits, replica, waiters } = this.#server;
    const { signal } = this.#abortController;
    const { bytes, id } = waiters.add(this, this.#bundle.bytes);
    this.#id = id;
    this.#state = 'proposing';
    replica.propose(bytes, { signal, timeoutMs: limits.timeoutMs }).then(
      (reply) => this.#onProposed(reply),
      (error: RslError) => {
        this.#retries?.leave(this, /* hasFailed */ true);
        this.#fail(error);
      },
    );
  }

  #onProposed(reply: Uint8Array): void {
    if (this.#state === 'done') return;
    const isBusy = busyBytes.equals(reply);
    if (isBusy || retryBytes.equals(reply)) {
      this.#server.waiters.remove(this.#id);
      this.#id = 0;
      return isBusy ? this.#waitForTurn() : this.#propose();
    }
    this.#retries?.leave(this);
    if (!waitingBytes.equals(reply)) return this.#finish((listener) => listener.result(0, reply));
    if (!this.#server.waiters.isRegistered(this.#id)) return this.onLost();
    this.#state = 'waiting';
    if (this.#hasTimedOut) this.#onTimeout();
    else this.#listener?.onWaiting();
  }

  /** The timeout does not end this wait, because the keys may have items. */
  #waitForTurn(): void {
    this.#state = 'refused';
    this.#retries?.wait(this);
    this.#listener?.onWaiting();
  }

  #onTimeout(): void {
    const { waiters } = this.#server;
    this.#hasTimedOut = true;
    const end = (): void => (this.#state === 'waiting' ? this.unblock(undefined) : undefined);
    // A null reply tells the client that the keys were empty, so take an item if there is one.
    if (this.#state === 'waiting' && waiters.hasReadyKeys) void waiters.serveReadyKeys().then(end);
    else end();
  }

  /** Ends the command although its waiter may be registered, now or later. */
  #fail(error: unknown): void {
    if (this.#state === 'done') return;
    this.#finish((listener) => listener.error(0, error));
    if (this.#id !== 0) this.#server.waiters.cancel(this.#id);
  }

  /**
   * Defers `sendReply`. Replying resumes this client's later commands, which must not run in the
   * middle of a slot or of another client's command.
   */
  #finish(sendReply: (listener: BlockedCommandListener) => void): void {
    if (this.#state === 'done') return;
    this.#state = 'done';
    this.#timer.stop();
    this.#retries?.leave(this);
    this.#server.waiters.remove(this.#id);
    queueMicrotask(() => (this.#listener === undefined ? undefined : sendReply(this.#listener)));
  }
}
