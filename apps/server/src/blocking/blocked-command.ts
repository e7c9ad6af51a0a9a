/**
 * Handles one blocking command, such as BLPOP, from its start to its reply. Replicated commands
 * never block, so the server makes *attempts*: it proposes the command, which pops an item or
 * returns null. The server retries only if it knows that the previous attempt popped nothing.
 */
import type { Replica, RslError } from '@rsl/core';
import type { Args } from '../args.ts';
import { BundleWriter, commandLength } from '../bundle/bundle-writer.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import type { BlockingRequest } from '../state-commands/command.ts';
import type { Waiter, Waiters } from './waiters.ts';

const nullArrayByVersion = { 2: Buffer.from('*-1\r\n'), 3: Buffer.from('_\r\n') };
const nullReplies = [nullArrayByVersion[2], nullArrayByVersion[3], Buffer.from('$-1\r\n')];
/** The longest delay that `setTimeout` supports. With a longer delay, the timer fires at once. */
const timerMsMax = 2 ** 31 - 1;
/** The estimated memory overhead per key: a string header and a queue of waiters. */
const keyOverheadBytes = 360;
/** Room for the RESP version and the length that precede an encoded command. */
const bundleHeaderBytesMax = 8;

interface Server {
  readonly replica: Replica;
  readonly waiters: Waiters;
  readonly limits: { readonly timeoutMs: number };
}

export interface BlockedCommandListener {
  /** Receives the reply. The signature matches `ResultListener`, but `index` is always 0. */
  result(index: number, bytes: Uint8Array): void;
  error(index: number, error: unknown): void;
  /** Called each time the command starts to wait for an item. */
  onWaiting(): void;
}

export class BlockedCommand implements Waiter {
  readonly request: BlockingRequest;
  sinceSlot = 0; // The last executed slot when the command started.
  missedItemCount = 0; // Items that other clients got while this command was first in line.
  readonly #server: Server;
  /** The encoded command, which each attempt proposes. */
  readonly #bundle: BundleWriter;
  readonly #abortController = new AbortController();
  #listener: BlockedCommandListener | undefined;
  /** The state is `busy` while an attempt, a read barrier or a deferred reply is pending. */
  #state: 'not-started' | 'busy' | 'waiting' | 'done' = 'not-started';
  #timer: NodeJS.Timeout | undefined;
  #hasTimedOut = false;

  constructor(
    server: Server,
    request: BlockingRequest,
    { id, args, version }: { id: number; args: Args; version: RespVersion },
  ) {
    this.#server = server;
    this.request = request;
    this.#bundle = new BundleWriter(version, commandLength(args) + bundleHeaderBytesMax);
    this.#bundle.add(id, args);
  }

  get isWaiting(): boolean {
    return this.#state === 'waiting';
  }

  get isDone(): boolean {
    return this.#state === 'done';
  }

  get memoryBytes(): number {
    // The keys are held twice: encoded in `#bundle`, and as strings in `request`.
    return 2 * this.#bundle.capacity + keyOverheadBytes * this.request.keys.length;
  }

  start(listener: BlockedCommandListener): void {
    const { limits, replica, waiters } = this.#server;
    this.#listener = listener;
    this.sinceSlot = replica.executedThrough;
    if (this.request.timeoutMs > 0) this.#startTimer(this.request.timeoutMs);
    const isContended = waiters.isContended(this.request);
    waiters.add(this);
    if (!isContended) return this.attempt();
    // An attempt now could take an item from a client that has waited longer. Instead, wait until
    // the local state is up to date, and then inspect the keys.
    this.#state = 'busy';
    replica.barrier('linearizable', { timeoutMs: limits.timeoutMs }).then(
      () => this.#onBarrierResolved(),
      (error: RslError) => this.fail(error),
    );
  }

  attempt(): void {
    const { limits, replica } = this.#server;
    const { signal } = this.#abortController;
    this.#state = 'busy';
    replica.propose(this.#bundle.bytes, { signal, timeoutMs: limits.timeoutMs }).then(
      (bytes) => {
        if (nullReplies.some((reply) => reply.equals(bytes))) this.#wait();
        else if (this.#finish()) this.#listener?.result(0, bytes);
      },
      (error: RslError) => this.fail(error),
    );
  }

  fail(error: unknown): void {
    if (this.#finish()) this.#listener?.error(0, error);
  }

  /** Ends the wait with `error` or, if there is none, with a null reply. Requires `isWaiting`. */
  unblock(error: Error | undefined): void {
    this.#state = 'busy';
    // Defer the reply. Replying resumes this client's later commands, which must not run in the
    // middle of the command that unblocked it.
    queueMicrotask(() => (error === undefined ? this.#replyWithNull() : this.fail(error)));
  }

  /**
   * Sends the null reply for a timeout. Must not be called during an attempt, because an item that
   * the attempt popped would be lost.
   */
  #replyWithNull(): void {
    if (this.#finish()) this.#listener?.result(0, nullArrayByVersion[this.#bundle.version]);
  }

  /** Ends the command without a reply, and withdraws an attempt that has not been sent yet. */
  abandon(): void {
    if (this.#finish()) this.#abortController.abort();
  }

  #onBarrierResolved(): void {
    if (this.isDone) return;
    const found = this.#server.waiters.peek(this.request);
    // Skip the queue in two cases: to get the WRONGTYPE error, and to avoid reporting a timeout
    // although there are items.
    if (found === 'wrong-type' || (found === 'items' && this.#hasTimedOut)) this.attempt();
    else this.#wait();
  }

  #wait(): void {
    if (this.isDone) return;
    if (this.#hasTimedOut) return this.#replyWithNull();
    this.#state = 'waiting';
    // Check the keys again, because an item may have arrived during the attempt or the barrier.
    for (const key of this.request.keys) this.#server.waiters.onChanged(key);
    this.#listener?.onWaiting();
  }

  #startTimer(ms: number): void {
    const next = (): void =>
      ms > timerMsMax ? this.#startTimer(ms - timerMsMax) : this.#onTimeout();
    this.#timer = setTimeout(next, Math.min(ms, timerMsMax));
  }

  #onTimeout(): void {
    this.#hasTimedOut = true;
    if (!this.isWaiting) return;
    // A null reply tells the client that the keys were empty. If there are items, make a last
    // attempt, even if other clients are ahead in the queue.
    if (this.#server.waiters.peek(this.request) === 'items') this.attempt();
    else this.#replyWithNull();
  }

  /** Marks the command as done and cleans up. Returns false if it was already done. */
  #finish(): boolean {
    if (this.isDone) return false;
    this.#state = 'done';
    clearTimeout(this.#timer);
    this.#server.waiters.remove(this);
    return true;
  }
}
