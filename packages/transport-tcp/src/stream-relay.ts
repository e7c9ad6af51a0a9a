/**
 * Carries byte streams between two threads, because Node cannot move a socket to another thread.
 *
 * The transport's options reach the worker thread by cloning, so they cannot hold a MessagePort.
 * They hold the name of a BroadcastChannel instead.
 */
import { Duplex } from 'node:stream';
import threads from 'node:worker_threads';
import { realTimers } from '@rsl/core/protocol';
import type { CheckedClient } from './protocol-detector.ts';

type RelayMessage = { readonly id: number } & (
  | {
      readonly kind: 'open';
      readonly remote: string; // `host:port`
      readonly host: string | undefined;
      readonly client: CheckedClient | undefined;
    }
  | { readonly kind: 'data'; readonly bytes: Uint8Array }
  /** The reader has consumed this many more bytes. */
  | { readonly kind: 'consumed'; readonly count: number }
  | { readonly kind: 'end' }
  /** Each side sends this once per stream. */
  | { readonly kind: 'close'; readonly error: { message: string; code: unknown } | undefined }
);

/** A writer pauses once it is this many bytes ahead of the reader. */
export const windowBytes = 256 * 1024;

/** The receiving thread has had a turn of its event loop since it got this many more bytes. */
interface Receipt {
  readonly kind: 'receipt';
  readonly count: number;
}

/** Messages of at least this size wait while all streams together have too many on their way. */
const largeBytesMin = 16 * 1024;
export const transitBytesMax = 2 * windowBytes;

/**
 * Limits the large messages that await the other thread. That thread handles all waiting messages
 * before any timer, so hundreds of them would delay its heartbeats.
 */
class Transit {
  #bytes = 0;
  readonly #waiting = new Set<() => void>();

  /** Returns true if a message may be sent now. Otherwise calls `retry` in its turn. */
  tryAdd(bytes: number, retry: () => void): boolean {
    if (bytes < largeBytesMin) return true;
    const hasRoom = this.#bytes < transitBytesMax;
    if (hasRoom) this.#bytes += bytes;
    else this.#waiting.add(retry);
    return hasRoom;
  }

  onReceipt({ count }: Receipt): void {
    this.#bytes -= count;
    for (const retry of this.#waiting) {
      if (this.#bytes >= transitBytesMax) return;
      this.#waiting.delete(retry);
      retry();
    }
  }
}

/** One thread's end of a relayed stream. */
export class RelayedStream extends Duplex {
  readonly remoteAddress: string | undefined;
  readonly #id: number;
  readonly #post: (message: RelayMessage) => void;
  readonly #transit: Pick<Transit, 'tryAdd'>;
  /** Bytes that were sent and that the other thread has not reported as consumed. */
  #inFlightBytes = 0;
  /** Bytes that were received and not yet reported as consumed. */
  #unreportedBytes = 0;
  /** The rest of the write in progress. It is copied only as the window allows. */
  #unsent: Buffer[] = [];
  #resumeWriting: (() => void) | undefined;

  constructor(
    id: number,
    host: string | undefined,
    post: (message: RelayMessage) => void,
    transit: Pick<Transit, 'tryAdd'>,
  ) {
    super();
    this.remoteAddress = host;
    this.#id = id;
    this.#post = post;
    this.#transit = transit;
    this.on('error', () => {}); // A `close` event follows.
  }

  receive(message: Exclude<RelayMessage, { kind: 'open' }>): void {
    if (this.destroyed) return;
    if (message.kind === 'data') {
      this.#unreportedBytes += message.bytes.length;
      if (this.push(message.bytes)) this.#reportConsumed();
    } else if (message.kind === 'consumed') {
      this.#inFlightBytes -= message.count;
      this.#sendWithinWindow();
    } else if (message.kind === 'end') this.push(null);
    else this.destroy(message.error && Object.assign(new Error(), message.error));
  }

  override _read(): void {
    this.#reportConsumed();
  }

  /**
   * Sends the chunks to the other thread. Like a socket, this stream must call `done` synchronously
   * unless it or the relay is full. `Connection` treats a delayed `done` as proof that the other
   * end has read some data.
   */
  override _writev(chunks: { readonly chunk: Buffer }[], done: () => void): void {
    this.#unsent = chunks.map(({ chunk }) => chunk);
    this.#resumeWriting = done;
    this.#sendWithinWindow();
  }

  override _final(done: () => void): void {
    this.#post({ kind: 'end', id: this.#id });
    done();
  }

  override _destroy(
    cause: NodeJS.ErrnoException | null,
    done: (cause: Error | null) => void,
  ): void {
    const error = cause === null ? undefined : { message: cause.message, code: cause.code };
    this.#unsent = [];
    this.#post({ kind: 'close', id: this.#id, error });
    done(cause);
  }

  /** Reports consumed bytes in large batches, so that a small request needs no extra message. */
  #reportConsumed(): void {
    if (this.#unreportedBytes < windowBytes / 4) return;
    this.#post({ kind: 'consumed', id: this.#id, count: this.#unreportedBytes });
    this.#unreportedBytes = 0;
  }

  readonly #sendWithinWindow = (): void => {
    const unsentBytes = this.#unsent.reduce((sum, { length }) => sum + length, 0);
    const count = Math.min(unsentBytes, windowBytes - this.#inFlightBytes);
    if (count > 0) {
      if (!this.#transit.tryAdd(count, this.#sendWithinWindow)) return;
      // Copy into an exactly sized buffer. Posting a chunk would clone its whole ArrayBuffer.
      const bytes = Buffer.allocUnsafeSlow(count);
      let offset = 0;
      this.#unsent = this.#unsent.flatMap((chunk) => {
        const copiedBytes = chunk.copy(bytes, offset);
        offset += copiedBytes;
        return copiedBytes < chunk.length ? [chunk.subarray(copiedBytes)] : [];
      });
      this.#post({ kind: 'data', id: this.#id, bytes });
      this.#inFlightBytes += count;
    }
    if (this.#inFlightBytes >= windowBytes) return;
    const resume = this.#resumeWriting;
    this.#resumeWriting = undefined;
    resume?.();
  };
}

/** One thread's end of the relay. Only the end that has `onStream` accepts streams. */
export class StreamRelay {
  readonly #channel: threads.BroadcastChannel;
  readonly #streams = new Map<number, RelayedStream>();
  readonly #transit = new Transit();
  #receivedBytes = 0;
  #isClosed = false;

  constructor(
    name: string,
    onStream?: (stream: RelayedStream, remote: string, client?: CheckedClient) => void,
  ) {
    this.#channel = new threads.BroadcastChannel(name);
    this.#channel.onmessage = (event) => {
      const message = (event as { readonly data: RelayMessage | Receipt }).data;
      if (this.#isClosed) return;
      if (message.kind === 'receipt') return this.#transit.onReceipt(message);
      if (message.kind === 'data') this.#scheduleReceipt(message.bytes.length);
      if (message.kind === 'open') {
        onStream?.(this.#addStream(message.id, message.host), message.remote, message.client);
        return;
      }
      this.#streams.get(message.id)?.receive(message);
      if (message.kind === 'close') this.#streams.delete(message.id);
    };
  }

  /** The number of streams that the other thread has not closed yet. */
  get size(): number {
    return this.#streams.size;
  }

  /** Connects `socket` to a new stream on the other thread. `id` must not be in use. */
  forward(
    id: number,
    socket: Duplex & Partial<Pick<RelayedStream, 'remoteAddress'>>,
    remote: string,
    client?: CheckedClient,
  ): void {
    const host = socket.remoteAddress;
    this.#post({ kind: 'open', id, remote, host, client });
    const stream = this.#addStream(id, host);
    socket.on('error', (error) => stream.destroy(error));
    socket.once('close', () => {
      // After a clean end, leave the stream open so that the other thread can read the remaining
      // bytes, and discard what that thread still writes.
      if (socket.readableEnded) stream.unpipe(socket).resume();
      else stream.destroy();
    });
    stream.once('close', () => socket.destroy());
    socket.pipe(stream).pipe(socket);
  }

  /** Destroys all streams. */
  close(): void {
    if (this.#isClosed) return;
    for (const stream of this.#streams.values()) stream.destroy();
    this.#isClosed = true;
    this.#channel.close();
  }

  #addStream(id: number, host: string | undefined): RelayedStream {
    const stream = new RelayedStream(id, host, (message) => this.#post(message), this.#transit);
    this.#streams.set(id, stream);
    return stream;
  }

  #scheduleReceipt(bytes: number): void {
    if (bytes < largeBytesMin) return;
    this.#receivedBytes += bytes;
    if (this.#receivedBytes > bytes) return;
    realTimers.setImmediate(() => {
      this.#post({ kind: 'receipt', count: this.#receivedBytes });
      this.#receivedBytes = 0;
    });
  }

  #post(message: RelayMessage | Receipt): void {
    if (!this.#isClosed) this.#channel.postMessage(message);
  }
}
