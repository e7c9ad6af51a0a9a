import {
  type ClientConnection,
  type ClientConnectionEvents,
  type ClientTransportLimits,
  FrameError,
} from '@rsl/core';
import type { Connection, ConnectionOwner, ConnectionContext, SendQueue } from '@rsl/peering';
import type { ClientHello } from './client-handshake.ts';

/** Whoever keeps the connections of one listener or connector. */
export interface ClientConnectionOwner {
  readonly context: ConnectionContext;
  readonly limits: ClientTransportLimits;
  /** The other side has answered a dial. */
  onClientConnected(client: TcpClientConnection): void;
  /** Once, whoever ended it. */
  onClientClosed(client: TcpClientConnection): void;
}

type Wire = Connection<ClientHello>;

/** A connection between a client and a replica, seen from either side. */
export class TcpClientConnection implements ClientConnection, ConnectionOwner<Wire, ClientHello> {
  readonly remote: string;
  readonly #keeper: ClientConnectionOwner;
  #on: ClientConnectionEvents | undefined;
  #wire: Wire | undefined;
  #queue: SendQueue | undefined;
  #phase: 'dialing' | 'open' | 'closed' = 'dialing';
  #frameBytesMax: number;

  constructor(remote: string, keeper: ClientConnectionOwner) {
    this.remote = remote;
    this.#keeper = keeper;
    this.#frameBytesMax = keeper.limits.frameBytesMax;
  }

  /** Whoever hears of it from now on. */
  setEventHandlers(on: ClientConnectionEvents): void {
    this.#on = on;
  }

  /** A dial has begun on this. */
  markDialing(wire: Wire): void {
    this.#wire = wire;
  }

  /** Both sides have said hello. */
  markOpen(wire: Wire, { frameBytesMax }: ClientHello): void {
    this.#wire = wire;
    this.#phase = 'open';
    this.#frameBytesMax = Math.min(frameBytesMax, this.#frameBytesMax);
    wire.owner = this;
    this.#queue = wire.createQueue(0, () => this.#on?.drain());
    wire.startFrames(frameBytesMax);
  }

  send(parts: readonly Uint8Array[]): boolean {
    let bytes = 0;
    for (const part of parts) bytes += part.length;
    if (bytes === 0 || bytes > this.#frameBytesMax) {
      throw new RangeError(`a frame of ${bytes} bytes; 1 … ${this.#frameBytesMax} are possible`);
    }
    return this.#phase === 'open' && this.#queue?.send(parts) === true;
  }

  get queuedBytes(): number {
    return this.#phase === 'open' ? (this.#queue?.queuedBytes ?? 0) : 0;
  }

  pause(): void {
    if (this.#phase === 'open') this.#wire?.pause();
  }

  resume(): void {
    if (this.#phase === 'open') this.#wire?.resume();
  }

  close(): void {
    const stood = this.#phase === 'open';
    if (!this.#end()) return;
    if (stood) this.#wire?.closeGracefully();
    else this.#wire?.close();
  }

  /** Our own reason to end it at once, told as `closed`. */
  fail(error: Error): void {
    if (!this.#end()) return;
    this.#wire?.close();
    this.#on?.closed(error);
  }

  tick(): void {
    this.#wire?.tick();
  }

  // What the connection says to its owner.

  onHandshake(wire: Wire, hello: ClientHello): void {
    this.markOpen(wire, hello);
    this.#keeper.onClientConnected(this);
  }

  onFrame(frame: Uint8Array): void {
    try {
      this.#on?.frame(frame);
    } catch (error) {
      // Counted and logged like any other bytes that are no frame.
      if (error instanceof FrameError) throw error;
      const why = error instanceof Error ? error : new Error(String(error));
      const { remote } = this;
      const fields = { remote, error: String(why.stack ?? why.message) };
      const what = 'closed a connection: whoever was given its frame threw';
      this.#keeper.context.log.rateLimited('warn', `${remote} frame`, fields, what);
      this.fail(why);
    }
  }

  onAlive(): void {}

  onClose(_: Wire, why: string, error?: Error): void {
    const stood = this.#phase === 'open';
    if (!this.#end()) return;
    this.#on?.closed(error ?? (stood ? undefined : new Error(`${this.remote}: ${why}`)));
  }

  #end(): boolean {
    if (this.#phase === 'closed') return false;
    this.#phase = 'closed';
    this.#keeper.onClientClosed(this);
    return true;
  }
}
