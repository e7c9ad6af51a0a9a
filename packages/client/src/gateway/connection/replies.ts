/** Puts one client's results, failures and responses in its outbox, and decides when to flush. */
import { RslError } from '@rsl/core';
import type { SessionKey, WireError } from '../../protocol/client-messages.ts';
import { toWireError } from '../../protocol/wire-error.ts';
import type { ConnectionLoad } from './connection-load.ts';
import type { GatewayContext } from './gateway-context.ts';
import { type Outbox, type OutgoingMessage, slowReaderBytes } from './outbox.ts';

/** Between two flushes, further failures are queued, and are sent in the time of clients. */
const directFailuresMax = 8;
/** A larger result is measured at once, because each duplicate in a slot gets a copy of it. */
const unmeasuredResultBytes = 4 * 1024;

export class Replies {
  readonly #context: GatewayContext;
  readonly #outbox: Outbox;
  readonly #load: ConnectionLoad;
  #isFlushScheduled = false;
  #newFailureCount = 0;
  /** Set until the next flush, because many commands often fail with one error. */
  #lastFailure: { readonly cause: unknown; readonly error: WireError } | undefined;

  constructor(context: GatewayContext, outbox: Outbox, load: ConnectionLoad) {
    this.#context = context;
    this.#outbox = outbox;
    this.#load = load;
  }

  send(message: OutgoingMessage): void {
    if (!this.#load.isClosed && !this.#outbox.sendOrQueue(message)) this.#load.update();
  }

  deny(number: number, error: unknown): void {
    this.#logIfDenied(error);
    if (!this.#load.isClosed) this.send({ kind: 'denied', number, error: toWireError(error) });
  }

  /** Tells the client with its next results, so that it can tell its own load from other load. */
  addExecutionMs(ms: number): void {
    this.#outbox.results.executionMs += ms;
  }

  sendResult(
    session: SessionKey,
    sequence: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (this.#load.isClosed) return;
    this.#outbox.largestBytes = Math.max(this.#outbox.largestBytes, end - start);
    if (!this.#outbox.results.add(session, sequence, bytes, start, end))
      this.sendFailure(session, sequence, resultTooLargeError(end - start));
    if (end - start > unmeasuredResultBytes) this.#load.account.update();
    this.#scheduleFlush();
  }

  sendFailure({ slot, offset }: SessionKey, sequence: number, cause: unknown, call?: number) {
    if (this.#load.isClosed) return;
    if (this.#lastFailure === undefined || this.#lastFailure.cause !== cause) {
      this.#logIfDenied(cause);
      this.#lastFailure = { cause, error: toWireError(cause) };
    }
    const { error } = this.#lastFailure;
    const message = { kind: 'failed', slot, offset, sequence, call, error } as const;
    this.#newFailureCount += 1;
    if (this.#newFailureCount <= directFailuresMax) this.send(message);
    else this.#outbox.queue(message);
    this.#load.account.update();
    this.#scheduleFlush();
  }

  #logIfDenied(error: unknown): void {
    const { access, connection } = this.#context;
    access.logIfDenied(error, connection.remote, this.#load.principal);
  }

  /** Call this when the connection's send queue has room again. */
  onDrain(): void {
    if (!this.#isFlushScheduled) this.#flushInTurn();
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
    this.#load.update();
    void lane.turn(this.#load.user).then(() => this.#flush(/* hasTurn */ true));
  };

  #flush(hasTurn: boolean): void {
    const { share } = this.#context;
    const startMs = share.requests.clock.nowMs();
    this.#isFlushScheduled = false;
    this.#newFailureCount = 0;
    this.#lastFailure = undefined;
    if (!this.#outbox.flush(() => share.requests.shouldYield(startMs))) this.#scheduleFlush();
    this.#load.onFlushed();
    if (hasTurn) share.requests.charge(startMs, this.#load.user);
    else share.requests.chargeOutOfTurn(startMs, this.#load.user);
  }
}

const resultTooLargeError = (bytes: number): RslError =>
  new RslError(
    'RSL_RESULT_GONE',
    `the command executed, but its ${bytes}-byte result is too large`,
  );
