/**
 * One blocking command, from its start to its reply. An *attempt* proposes the command, which never
 * blocks in the log. Only an attempt that is known to have found nothing is repeated.
 */
import type { Replica, RslError } from '@rsl/core';
import type { Args } from '../args.ts';
import { BundleWriter, commandLength } from '../bundle/bundle-writer.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import type { BlockingRequest } from '../state-commands/command.ts';
import type { Waiter, Waiters } from './waiters.ts';

const nullArrays = { 2: Buffer.from('*-1\r\n'), 3: Buffer.from('_\r\n') };
const nullReplies = [nullArrays[2], nullArrays[3], Buffer.from('$-1\r\n')];
/** Node fires a longer timer at once. */
const timerMsMax = 2 ** 31 - 1;
/** The estimated memory of a key's string header and its queue of waiters. */
const keyOverheadBytes = 320;

interface Server {
  readonly replica: Replica;
  readonly waiters: Waiters;
  readonly limits: { readonly timeoutMs: number };
}

export interface BlockedCommandListener {
  /** Called once, unless `error` is called or the command is abandoned. */
  result(index: number, bytes: Uint8Array): void;
  error(index: number, error: unknown): void;
  /** Called each time the command starts to wait for an item. */
  onWaiting(): void;
}

export class BlockedCommand implements Waiter {
  readonly request: BlockingRequest;
  sinceSlot = 0;
  losses = 0;
  readonly #server: Server;
  readonly #bundle: BundleWriter;
  readonly #abandonment = new AbortController();
  #listener: BlockedCommandListener | undefined;
  #state: 'queued' | 'calling' | 'waiting' | 'done' = 'queued';
  #timer: NodeJS.Timeout | undefined;
  #hasTimedOut = false;

  constructor(
    server: Server,
    request: BlockingRequest,
    { id, args, version }: { id: number; args: Args; version: RespVersion },
  ) {
    this.#server = server;
    this.request = request;
    this.#bundle = new BundleWriter(version, commandLength(args) + 8);
    this.#bundle.add(id, args);
  }

  get isWaiting(): boolean {
    return this.#state === 'waiting';
  }

  get isDone(): boolean {
    return this.#state === 'done';
  }

  get memoryBytes(): number {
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
    // A read takes the place of the first attempt, which could overtake the earlier waiters.
    this.#state = 'calling';
    replica.barrier('linearizable', { timeoutMs: limits.timeoutMs }).then(
      () => this.#onReadable(),
      (error: RslError) => this.fail(error),
    );
  }

  attempt(): void {
    const { limits, replica } = this.#server;
    const { signal } = this.#abandonment;
    this.#state = 'calling';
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

  /** Ends a wait with `error`, or as a timeout does. Requires `isWaiting`. */
  unblock(error: Error | undefined): void {
    this.#state = 'calling';
    // The reply resumes this client's commands, which must not run inside another client's command.
    queueMicrotask(() => (error === undefined ? this.#replyWithNull() : this.fail(error)));
  }

  /** Sends the reply of a timeout. No attempt may be in flight, since it could pop an item. */
  #replyWithNull(): void {
    if (this.#finish()) this.#listener?.result(0, nullArrays[this.#bundle.version]);
  }

  /** Ends the command without a reply, and withdraws an attempt that has not been sent yet. */
  abandon(): void {
    if (this.#finish()) this.#abandonment.abort();
  }

  #onReadable(): void {
    if (this.isDone) return;
    const found = this.#server.waiters.peek(this.request);
    if (found === 'wrong-type' || (found === 'items' && this.#hasTimedOut)) this.attempt();
    else this.#wait();
  }

  #wait(): void {
    if (this.isDone) return;
    if (this.#hasTimedOut) return this.#replyWithNull();
    this.#state = 'waiting';
    // An item may have arrived while the call was in flight.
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
    // A null reply means that the keys were empty, not that their items were left for others.
    if (this.#server.waiters.peek(this.request) === 'items') this.attempt();
    else this.#replyWithNull();
  }

  /** Returns false if the command has already ended. */
  #finish(): boolean {
    if (this.isDone) return false;
    this.#state = 'done';
    clearTimeout(this.#timer);
    this.#server.waiters.remove(this);
    return true;
  }
}
