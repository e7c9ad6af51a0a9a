/**
 * The kernel's side of a simulated TCP connection. Bytes arrive in order or not at all. A packet
 * that a fault would lose is instead held back, and sent again with exponential backoff.
 */
import type { Link, NetworkHost } from './link.ts';
import type { ProcessClock, SimWorld } from './world.ts';

/** The payload of the largest packet that passes a link which drops large ones. */
const smallPacketBytesMax = 1_200;
/** The payload of a full-size packet. */
const packetBytes = 1_460;
/** The unit in which connections take turns on a link with a limited bandwidth. */
const burstBytes = 4 * packetBytes;
const retransmitMsMin = 200;
const retransmitMsMax = 120_000;
/** Linux's default for `tcp_retries2`, which amounts to 15 minutes. */
const retransmitsMax = 15;

/** What connections need from `SimNetwork`, which describes these members. */
export interface TcpNetwork {
  readonly world: SimWorld;
  readonly connections: Set<TcpConnection>;
  readonly socketBufferBytes: number;
  latencyMs(from: NetworkHost): number;
  link(from: NetworkHost, to: NetworkHost): Link;
  reaches(from: NetworkHost, to: NetworkHost): boolean;
  nextEphemeralPort(): number;
}

/** The process that owns one end of a connection. */
export interface TcpOwner extends ProcessClock {
  readonly host: NetworkHost & { readonly network: TcpNetwork };
}

/** A server socket. */
export interface TcpListener {
  readonly process: TcpOwner;
  accept(end: TcpEnd): void;
}

/** What the kernel tells the process that owns one end of a connection. */
export interface TcpEvents {
  /** Bytes or the end of the stream can be read. */
  onReadable(): void;
  /** The send buffer has room again. */
  onWritable(): void;
  onFailed(code: string): void;
}

/** One end of a connection. */
export class TcpEnd {
  readonly process: TcpOwner;
  readonly ip: string;
  readonly port: number;
  readonly #network: TcpNetwork;
  readonly #connection: TcpConnection;
  other: TcpEnd = this;
  /** Undefined once the process has closed this end. */
  events: TcpEvents | undefined;
  /** In both queues, null marks the end of the stream. */
  readonly #unsent: (Uint8Array | null)[] = [];
  readonly #unread: (Uint8Array | null)[] = [];
  /** The bytes that were written here, and that the other end has not read yet. */
  bufferedBytes = 0;
  #isSending = false;
  #hasEnded = false;
  /** True if the writer may be waiting for `onWritable`. */
  #wasCrowded = false;
  #retransmits = 0;
  #lastArrivalMs = 0;

  constructor(connection: TcpConnection, process: TcpOwner, port: number) {
    this.process = process;
    this.ip = process.host.ip;
    this.port = port;
    this.#network = process.host.network;
    this.#connection = connection;
  }

  get host(): NetworkHost {
    return this.process.host;
  }

  get freeBytes(): number {
    return Math.max(0, this.#network.socketBufferBytes - this.bufferedBytes);
  }

  get #isCrowded(): boolean {
    return this.freeBytes < this.#network.socketBufferBytes / 2;
  }

  get isReadable(): boolean {
    return this.#unread.length > 0;
  }

  /** Sends `bytes`, which must not change afterwards, or the end of the stream. */
  write(bytes: Uint8Array | null): void {
    if (this.#hasEnded) return;
    this.#hasEnded = bytes === null;
    this.bufferedBytes += bytes?.length ?? 0;
    this.#wasCrowded ||= this.#isCrowded;
    this.#unsent.push(bytes);
    if (!this.#isSending) this.#send();
  }

  /** Returns up to `bytesMax` of the bytes that have arrived, or null at the end of the stream. */
  read(bytesMax: number): Uint8Array | null {
    const bytes = takeJoinedBytes(this.#unread, bytesMax);
    if (bytes.length === 0) return this.#unread.shift() ?? null;
    const { other } = this;
    // As on Linux, a writer is not woken for a few bytes, but once half of its buffer is free.
    other.bufferedBytes -= bytes.length;
    if (!other.#wasCrowded || other.#isCrowded) return bytes;
    other.#wasCrowded = false;
    other.events?.onWritable();
    return bytes;
  }

  /** Like `close`: sends what is queued, unless input is unread, which resets the connection. */
  close(): void {
    const hasUnreadBytes = this.#unread.some((bytes) => bytes !== null);
    this.#detach();
    if (hasUnreadBytes) this.#sendReset();
    else this.write(null);
  }

  /** Forgets the connection without sending anything, and reports `code` to the process. */
  abort(code: string): void {
    const { events } = this;
    this.#detach();
    this.#hasEnded = true;
    this.#unsent.length = 0;
    events?.onFailed(code);
  }

  #detach(): void {
    this.events = undefined;
    this.#unread.length = 0;
    if (this.other.events === undefined) this.#network.connections.delete(this.#connection);
  }

  get #canReachOther(): boolean {
    const { host, other } = this;
    const hasMoved = host.ip !== this.ip || other.host.ip !== other.ip;
    return !this.#connection.isSevered && !hasMoved && this.#network.reaches(host, other.host);
  }

  readonly #send = (): void => {
    const { world } = this.#network;
    const link = this.#network.link(this.host, this.other.host);
    const isLimited =
      Math.min(link.bandwidth.bytesPerSecond, link.senderBandwidth.bytesPerSecond) < Infinity;
    this.#isSending = false;
    while (this.#unsent.length > 0 && this.host.isPoweredOn) {
      const isLarge = (this.#unsent[0]?.length ?? 0) > smallPacketBytesMax;
      if (!this.#canReachOther || (isLarge && link.dropsLargePacketsUntilMs > world.nowMs))
        return this.#retransmitLater();
      this.#retransmits = 0;
      const bytes = this.#takeUnsent(link, isLimited);
      const length = bytes?.length ?? 0;
      // A process that is blocked has not really reached this call yet.
      const startMs = world.nowMs + (this.events === undefined ? 0 : this.process.blockedMs);
      const sentMs = Math.max(
        link.bandwidth.reserve(startMs, length),
        link.senderBandwidth.reserve(startMs, length),
      );
      this.#afterLatency(link, sentMs, () => this.other.#receive(bytes));
      if (!isLimited || this.#unsent.length === 0) continue;
      this.#isSending = true;
      return world.schedule(sentMs - world.nowMs, this.#send);
    }
  };

  /** Removes the bytes that arrive together next. Returns null for the end of the stream. */
  #takeUnsent(link: Link, isLimited: boolean): Uint8Array | null {
    if (!this.#unsent[0]) return this.#unsent.shift() as null;
    if (link.sendsSinglePackets) return takeJoinedBytes(this.#unsent, packetBytes);
    return takeBytes(this.#unsent, isLimited ? burstBytes : Infinity);
  }

  #retransmitLater(): void {
    if (this.#retransmits === retransmitsMax) return this.abort('ETIMEDOUT');
    const delayMs = Math.min(retransmitMsMin * 2 ** this.#retransmits, retransmitMsMax);
    this.#retransmits += 1;
    this.#isSending = true;
    this.#network.world.schedule(delayMs, this.#send);
  }

  #afterLatency(link: Link, sentMs: number, arrive: () => void): void {
    const { world } = this.#network;
    const extraMs = link.slowUntilMs > world.nowMs ? link.extraLatencyMs : 0;
    const latencyMs = this.#network.latencyMs(this.host) + extraMs;
    // The small gap keeps packets in order despite rounding.
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs + 1e-6, sentMs + latencyMs);
    world.schedule(this.#lastArrivalMs - world.nowMs, arrive);
  }

  #receive(bytes: Uint8Array | null): void {
    if (this.events === undefined) return bytes === null ? undefined : this.#sendReset();
    this.#unread.push(bytes);
    this.events.onReadable();
  }

  /** A reset is sent only once. If it is lost, the connection stays half-open. */
  #sendReset(): void {
    this.abort('ECONNRESET');
    if (!this.host.isPoweredOn || !this.#canReachOther) return;
    const link = this.#network.link(this.host, this.other.host);
    this.#afterLatency(link, this.#network.world.nowMs, () => this.other.abort('ECONNRESET'));
  }
}

export class TcpConnection {
  readonly dialer: TcpEnd;
  readonly listener: TcpEnd;
  /** True if all of this connection's packets are lost from now on, as after a NAT forgot it. */
  isSevered = false;

  constructor(dialer: TcpOwner, listener: TcpOwner, port: number) {
    const { network } = dialer.host;
    this.dialer = new TcpEnd(this, dialer, network.nextEphemeralPort());
    this.listener = new TcpEnd(this, listener, port);
    this.dialer.other = this.listener;
    this.listener.other = this.dialer;
    network.connections.add(this);
  }

  get ends(): readonly [TcpEnd, TcpEnd] {
    return [this.dialer, this.listener];
  }
}

/** Removes up to `bytesMax` bytes from the elements of `queue` that precede any null. */
function takeJoinedBytes(queue: (Uint8Array | null)[], bytesMax: number): Uint8Array {
  const parts: Uint8Array[] = [];
  let length = 0;
  while (queue[0] && length < bytesMax) {
    const part = takeBytes(queue, bytesMax - length);
    parts.push(part);
    length += part.length;
  }
  return parts.length === 1 ? (parts[0] as Uint8Array) : Buffer.concat(parts, length);
}

/** Removes up to `bytesMax` bytes from the first element of `queue`, which must not be null. */
function takeBytes(queue: (Uint8Array | null)[], bytesMax: number): Uint8Array {
  const first = queue[0] as Uint8Array;
  if (first.length <= bytesMax) return queue.shift() as Uint8Array;
  queue[0] = first.subarray(bytesMax);
  return first.subarray(0, bytesMax);
}
