/**
 * Holds the messages and results for one client until there is time and space to send them. Large
 * responses and large results wait here while the network is busy, and take turns. Other messages
 * overtake them, but the results of commands keep their order.
 */
import { QueryFailedError } from '@rsl/core';
import type { ClientConnection } from '@rsl/core/protocol';
import { type ClientMessage, encodeClientMessage } from '../../protocol/client-messages.ts';
import { largeResultBytes, shortenResponse } from '../../protocol/query-batch.ts';
import { toWireError } from '../../protocol/wire-error.ts';
import { ResultQueue } from './result-queue.ts';

/** `isQueryBatch` marks a response that can be shortened if it does not fit in a frame. */
export type OutgoingMessage = ClientMessage & { readonly isQueryBatch?: boolean };

type Send = ClientConnection['send'];

const notLast = { isLast: false };

/** The heap that a queued message takes. Consecutive failures often share their error. */
const messageOverheadBytes = 512;
const repeatedFailureBytes = 160;

/** A client with more queued output than this may be paused when memory is scarce. */
export const slowReaderBytes = 1024 * 1024;

/** A larger result is sent in pieces, so that other output can pass between them. */
const pieceBytesMax = 1024 * 1024;

export class Outbox {
  readonly results = new ResultQueue();
  readonly #connection: ClientConnection;
  readonly #close: () => void;
  #queued: { readonly message: OutgoingMessage; readonly heapBytes: number }[] = [];
  /** The large responses that wait for the network, and their size. */
  #large: OutgoingMessage[] = [];
  largeBytes = 0;
  #isResultsTurn = false;
  #payloadBytes = 0;
  heapBytes = 0;
  /** The largest result, or response above `slowReaderBytes`, that the output may still contain. */
  largestBytes = 0;

  /** `close` is called if the connection's frames are too small for what it must carry. */
  constructor(connection: ClientConnection, close: () => void) {
    this.#connection = connection;
    this.#close = close;
  }

  get hasMessages(): boolean {
    return this.#queued.length > 0;
  }

  /** False if unsent results are no sign that the client has stopped reading. */
  get sendsResultsAtOnce(): boolean {
    return this.#connection.sendLarge === undefined;
  }

  get bytes(): number {
    return this.heapBytes + this.#payloadBytes + this.results.memoryBytes;
  }

  /** Returns the size of the output, if it may contain a result or a large response. */
  measureResults(): number {
    const bytes = this.#connection.queuedBytes + this.#payloadBytes + this.results.memoryBytes;
    this.largestBytes = Math.min(this.largestBytes, bytes);
    return this.largestBytes === 0 ? 0 : bytes;
  }

  /** Sends `message` and returns true, or else queues it. */
  sendOrQueue(message: OutgoingMessage): boolean {
    const bytes = payloadBytesOf(message);
    if (bytes > slowReaderBytes) this.largestBytes = Math.max(this.largestBytes, bytes);
    if (bytes < largeResultBytes || this.#connection.sendLarge === undefined) {
      if (!this.hasMessages && this.#send(message)) return true;
      this.queue(message);
      return false;
    }
    if (this.#large.length === 0 && this.#send(message, this.#sendLarge)) return true;
    this.#large.push(message);
    this.#countLarge(message, 1);
    return false;
  }

  #countLarge(message: OutgoingMessage, sign: 1 | -1): void {
    this.largeBytes += sign * payloadBytesOf(message);
    this.#payloadBytes += sign * payloadBytesOf(message);
    this.heapBytes += sign * messageOverheadBytes;
  }

  queue(message: OutgoingMessage): void {
    const heapBytes = heapBytesOf(message, this.#queued.at(-1)?.message);
    this.#queued.push({ message, heapBytes });
    this.heapBytes += heapBytes;
    this.#payloadBytes += payloadBytesOf(message);
  }

  /**
   * Sends the messages, and then the results and large responses, until the connection takes no
   * more. Returns false if it stopped earlier, because of `shouldYield`. With `isLast`, results do
   * not wait for the network.
   */
  flush(shouldYield: () => boolean, { isLast } = notLast): boolean {
    for (let next = this.#queued[0]; next !== undefined; next = this.#queued[0]) {
      if (!this.#send(next.message) || this.#queued.shift() === undefined) return true;
      this.heapBytes -= next.heapBytes;
      this.#payloadBytes -= payloadBytesOf(next.message);
      if (shouldYield()) return false;
    }
    if (this.#large.length === 0 || isLast) {
      const isDone = this.#flushResults(shouldYield, isLast);
      if (isLast) this.#flushLarge(() => false, this.#sendAtOnce);
      return isDone;
    }
    if (this.#isResultsTurn && !this.#flushResults(shouldYield)) return false;
    return this.#flushLarge(shouldYield, this.#sendLarge) && this.#flushResults(shouldYield);
  }

  #flushLarge(shouldYield: () => boolean, send: Send): boolean {
    for (let next = this.#large[0]; next !== undefined; next = this.#large[0]) {
      if (!this.#send(next, send) || this.#large.shift() === undefined) return true;
      this.#countLarge(next, -1);
      this.#isResultsTurn = true;
      if (shouldYield()) return false;
    }
    return true;
  }

  #flushResults(shouldYield: () => boolean, isLast = false): boolean {
    const isPaced = !isLast && !this.sendsResultsAtOnce;
    let [hasSent, hasYielded] = [false, false];
    const send = (parts: readonly Uint8Array[], bytes: number): boolean => {
      hasYielded = hasSent && shouldYield();
      hasSent = true;
      if (hasYielded) return false;
      if (!isPaced || bytes < largeResultBytes) return this.#connection.send(parts);
      if (!this.#sendLarge(parts)) return false;
      this.#isResultsTurn = false;
      return true;
    };
    if (!this.results.flush(send, isPaced ? pieceBytesMax : Infinity)) this.#close();
    return !hasYielded;
  }

  readonly #sendAtOnce: Send = (parts) => this.#connection.send(parts);
  readonly #sendLarge: Send = (parts) => this.#connection.sendLarge?.(parts) === true;

  clear(): void {
    this.results.clear();
    this.#queued = [];
    this.#large = [];
    this.heapBytes = this.#payloadBytes = this.largeBytes = 0;
  }

  /**
   * Sends a message, or returns false if the send queue is full.
   *
   * An oversized message must not cause an exception, because any client can ask for a low frame
   * limit. An oversized response is shortened or replaced with an error. Any other oversized
   * message closes the connection.
   */
  #send(message: OutgoingMessage, send = this.#sendAtOnce): boolean {
    try {
      return send(encodeClientMessage(message));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      if (message.kind !== 'response') {
        this.#close();
        return true;
      }
      const reason = `the response is too large: ${error.message}`;
      const tooLarge = new QueryFailedError(reason, { cause: error });
      const bytes = message.isQueryBatch ? shortenResponse(message.bytes, tooLarge) : undefined;
      if (bytes !== undefined) return this.#send({ ...message, bytes });
      return this.#send({ kind: 'denied', number: message.number, error: toWireError(tooLarge) });
    }
  }
}

function heapBytesOf(message: ClientMessage, previous: ClientMessage | undefined): number {
  if (!('error' in message)) return messageOverheadBytes;
  if (previous?.kind === 'failed' && previous.error === message.error) return repeatedFailureBytes;
  return messageOverheadBytes + 2 * JSON.stringify(message.error).length;
}

const payloadBytesOf = (message: ClientMessage): number =>
  message.kind === 'response' ? message.bytes.length : 0;
