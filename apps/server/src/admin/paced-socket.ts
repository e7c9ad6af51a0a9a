/**
 * Keeps a flood of admin requests from delaying replication. Node's HTTP server parses all
 * available input at once, which can be thousands of pipelined requests. A `PacedSocket` holds
 * input back until a rate limiter gives it a turn, and then passes on at most one request.
 */
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { Pacer } from './pacer.ts';

const bytesPerTurnMax = 2_048;
const endOfHeaders = '\r\n\r\n';
/**
 * How long to keep a socket open after its last response. Closing with unread input resets the
 * connection, which could discard the response.
 */
const lingerMs = 1_000;

/** Wraps `socket` and rate limits its input. Pass the wrapper to the HTTP server. */
export class PacedSocket extends Duplex {
  readonly remoteAddress: string | undefined;
  readonly remotePort: number | undefined;
  readonly encrypted: boolean;
  /** The number of bytes passed to the HTTP server so far. */
  bytesRead = 0;
  readonly #socket: Socket;
  #pacer: Pacer;
  #input: Buffer = Buffer.alloc(0);
  #wantsInput = false;
  #isHeld = false;

  constructor(socket: Socket, pacer: Pacer) {
    // Disable buffering, so that requests cannot pile up while this stream is paused.
    super({ readableHighWaterMark: 0 });
    this.remoteAddress = socket.remoteAddress;
    this.remotePort = socket.remotePort;
    this.encrypted = 'encrypted' in socket;
    this.#socket = socket;
    this.#pacer = pacer;
    socket.on('data', (bytes: Buffer) => {
      socket.pause();
      this.#input = bytes;
      this.#requestTurn();
    });
    for (const event of ['error', 'close']) socket.on(event, () => this.destroy());
  }

  /** Whether input is waiting for a turn. */
  get hasInput(): boolean {
    return this.#input.length > 0;
  }

  /** Takes the next turns from another rate limiter. */
  switchTo(pacer: Pacer): void {
    this.#pacer.cancel(this.remoteAddress, this.#takeTurn);
    this.#pacer = pacer;
    this.#requestTurn();
  }

  /** Passes on no further input until `check` has settled. Returns its result. */
  holdDuring<T>(check: Promise<T>): Promise<T> {
    this.#isHeld = true;
    return check.finally(() => {
      this.#isHeld = false;
      this.#requestTurn();
    });
  }

  override _read(): void {
    this.#wantsInput = true;
    this.#requestTurn();
  }

  override _write(bytes: Buffer, _: BufferEncoding, done: () => void): void {
    this.#socket.write(bytes, () => done());
  }

  override _final(done: () => void): void {
    this.#socket.end();
    setTimeout(() => this.destroy(), lingerMs).unref();
    this.#requestTurn();
    done();
  }

  override _destroy(_: Error | null, done: () => void): void {
    this.#pacer.cancel(this.remoteAddress, this.#takeTurn);
    this.#socket.destroy();
    done();
  }

  #requestTurn(): void {
    if (this.destroyed || this.#isHeld) return;
    if (this.#input.length === 0) this.#socket.resume();
    else if (this.#wantsInput || this.writableEnded)
      this.#pacer.request(this.remoteAddress, this.#takeTurn);
  }

  readonly #takeTurn = (): void => {
    const input = this.#input;
    if (this.writableEnded) {
      // Keep draining the input, since some clients finish sending before they read the response.
      this.#input = Buffer.alloc(0);
    } else {
      const end = input.subarray(0, bytesPerTurnMax).indexOf(endOfHeaders);
      const part = input.subarray(0, end < 0 ? bytesPerTurnMax : end + endOfHeaders.length);
      this.#input = input.subarray(part.length);
      this.bytesRead += part.length;
      this.#wantsInput = false;
      this.push(part);
    }
    this.#requestTurn();
  };
}
