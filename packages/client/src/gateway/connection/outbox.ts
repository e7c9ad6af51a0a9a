/** Holds the messages and results for one client until there is time and space to send them. */
import { QueryFailedError } from '@rsl/core';
import type { ClientConnection } from '@rsl/core/protocol';
import { type ClientMessage, encodeClientMessage } from '../../protocol/client-messages.ts';
import { shortenResponse } from '../../protocol/query-batch.ts';
import { toWireError } from '../../protocol/wire-error.ts';
import { ResultQueue } from './result-queue.ts';

/** `isQueryBatch` marks a response that can be shortened if it does not fit in a frame. */
export type OutgoingMessage = ClientMessage & { readonly isQueryBatch?: boolean };

/** The heap that a queued message takes. Consecutive failures often share their error. */
const messageOverheadBytes = 512;
const repeatedFailureBytes = 160;

/** A client with more queued output than this may be paused when memory is scarce. */
export const slowReaderBytes = 1024 * 1024;

export class Outbox {
  readonly results = new ResultQueue();
  readonly #connection: ClientConnection;
  readonly #close: () => void;
  #queued: { readonly message: OutgoingMessage; readonly heapBytes: number }[] = [];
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
    if (!this.hasMessages && this.#send(message)) return true;
    this.queue(message);
    return false;
  }

  queue(message: OutgoingMessage): void {
    const heapBytes = heapBytesOf(message, this.#queued.at(-1)?.message);
    this.#queued.push({ message, heapBytes });
    this.heapBytes += heapBytes;
    this.#payloadBytes += payloadBytesOf(message);
  }

  /**
   * Sends the messages, and then the results, until the send queue is full. Returns false if it
   * stopped earlier, because of `shouldYield`.
   */
  flush(shouldYield: () => boolean): boolean {
    for (let next = this.#queued[0]; next !== undefined; next = this.#queued[0]) {
      if (!this.#send(next.message) || this.#queued.shift() === undefined) return true;
      this.heapBytes -= next.heapBytes;
      this.#payloadBytes -= payloadBytesOf(next.message);
      if (shouldYield()) return false;
    }
    let [hasSent, hasYielded] = [false, false];
    const fits = this.results.flush((parts) => {
      hasYielded = hasSent && shouldYield();
      hasSent = true;
      return !hasYielded && this.#connection.send(parts);
    });
    if (!fits) this.#close();
    return !hasYielded;
  }

  clear(): void {
    this.results.clear();
    this.#queued = [];
    this.heapBytes = this.#payloadBytes = 0;
  }

  /**
   * Sends a message, or returns false if the send queue is full.
   *
   * An oversized message must not cause an exception, because any client can ask for a low frame
   * limit. An oversized response is shortened or replaced with an error. Any other oversized
   * message closes the connection.
   */
  #send(message: OutgoingMessage): boolean {
    try {
      return this.#connection.send(encodeClientMessage(message));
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
