/** Either end of a TCP connection between a client and a replica. */
import { ConnectError, isRslError } from '@rsl/core';
import {
  type ClientConnection,
  type ClientConnectionEvents,
  type ClientIdentity,
  type ClientTransportLimits,
  frameError,
} from '@rsl/core/protocol';
import {
  type Connection,
  type ConnectionOwner,
  type ConnectionContext,
  describeDialError,
  describeDialTimeout,
  type DialFailure,
  type SendQueue,
  zeroCopyBytesMin,
} from '@rsl/peering';
import {
  type ClientHello,
  describeClientRefusal,
  describeOtherVersion,
} from './client-handshake.ts';
import { LargeFrameWindow } from './large-frame-window.ts';
import type { Inbound } from './protocol-detector.ts';
import type { TlsSession } from './tls/session.ts';

/** The listener or connector that a connection belongs to. */
export interface ClientConnectionOwner {
  readonly context: ConnectionContext;
  readonly limits: ClientTransportLimits;
  /** Called when an outbound connection completes its handshake. */
  onClientConnected(client: TcpClientConnection): void;
  /** Called when the replica starts to wait for a client's login, and again after the login. */
  onLoginStateChange?(connection: Connection<ClientHello>, isAuthenticated: boolean): void;
  /** Called for each frame from a client that has not logged in. The first holds its password. */
  onLoginAttempt?(connection: Connection<ClientHello>): void;
  /** Called exactly once, whichever side closed the connection. */
  onClientClosed(client: TcpClientConnection): void;
}

/** The traffic, in both directions, that a client may cause before it has logged in. */
const loginBytesMax = 8 * 1024;
/** No pong arrives while reading is paused. After this long, large frames stop waiting for one. */
const pausedMsMax = 100;

export class TcpClientConnection implements ClientConnection, ConnectionOwner<ClientHello> {
  readonly remote: string;
  identity: ClientIdentity | undefined;
  /** Whether an inbound client connected with TLS. */
  readonly isEncrypted: boolean;
  readonly uncopiedBytesMin: number | undefined;
  readonly #owner: ClientConnectionOwner;
  readonly #session: TlsSession | undefined;
  #events: ClientConnectionEvents | undefined;
  #connection: Connection<ClientHello> | undefined;
  #queue: SendQueue | undefined;
  #phase: 'dialing' | 'open' | 'closed' = 'dialing';
  #frameBytesMax: number;
  #isAwaitingLogin = false;
  /** Undefined until the first call of `sendLarge`. */
  #window: LargeFrameWindow | undefined;
  #isAwaitingWindow = false;
  #pausedAtMs = Infinity;

  /** `inbound` is set on the replica's end, and has the result of the listener's TLS checks. */
  constructor(remote: string, owner: ClientConnectionOwner, inbound?: Inbound) {
    this.remote = remote;
    this.identity = inbound?.client?.identity;
    this.isEncrypted = inbound?.client?.isEncrypted === true;
    // A TLS socket encrypts a whole write at once. The relay to another thread copies it in pieces.
    this.uncopiedBytesMin = inbound?.stream.security === undefined ? zeroCopyBytesMin : undefined;
    this.#session = inbound?.stream.security;
    this.#owner = owner;
    this.#frameBytesMax = owner.limits.frameBytesMax;
  }

  selectGroup(group: string): string | undefined {
    this.identity = this.#session?.clientIdentityIn(group);
    return this.#session?.checkClientOrMember(group)?.detail;
  }

  setEventHandlers(events: ClientConnectionEvents): void {
    this.#events = events;
  }

  markDialing(connection: Connection<ClientHello>): void {
    this.#connection = connection;
  }

  /** Called once each side has sent its hello (handshake message). */
  markOpen(connection: Connection<ClientHello>, { frameBytesMax }: ClientHello): void {
    this.#connection = connection;
    this.#phase = 'open';
    this.#frameBytesMax = Math.min(frameBytesMax, this.#frameBytesMax);
    connection.owner = this;
    // A client connection has only one channel, number 0.
    this.#queue = connection.createQueue(/* channel */ 0, () => this.#events?.drain());
    connection.startFraming(frameBytesMax, { acceptsLargeFrame: () => this.#checkLargeFrame() });
  }

  /**
   * Called for a frame above 4 KiB. Accepts the frame, or throws if the client must log in first.
   */
  #checkLargeFrame(): true {
    if (this.#isAwaitingLogin) throw frameError('a client sent a large frame before its login');
    return true;
  }

  /** The replica passes false when it accepts the connection, and true after the login. */
  setAuthenticated(isAuthenticated: boolean): void {
    const connection = this.#connection;
    if (this.#phase !== 'open' || connection === undefined) return;
    this.#isAwaitingLogin = !isAuthenticated;
    if (isAuthenticated) connection.isAdmitted = true;
    else connection.limitBytesUntilAdmitted(loginBytesMax);
    this.#owner.onLoginStateChange?.(connection, isAuthenticated);
  }

  send(parts: readonly Uint8Array[]): boolean {
    let bytes = 0;
    for (const part of parts) bytes += part.length;
    if (bytes === 0 || bytes > this.#frameBytesMax) {
      throw new RangeError(`frame size must be 1 to ${this.#frameBytesMax} bytes, got ${bytes}`);
    }
    return this.#phase === 'open' && this.#queue?.send(parts) === true;
  }

  sendLarge(parts: readonly Uint8Array[]): boolean {
    const [connection, queue] = [this.#connection, this.#queue];
    if (this.#phase !== 'open' || connection === undefined || queue === undefined) return false;
    const window = (this.#window ??= new LargeFrameWindow(
      () => this.#owner.context.time.readRealMs(),
      () => connection.pingAfter(queue),
    ));
    if (this.#isPausedForLong) return this.send(parts);
    this.#isAwaitingWindow ||= window.isFull;
    if (window.isFull || !this.send(parts)) return false;
    window.onSent(parts.reduce((sum, { length }) => sum + length, 0));
    return true;
  }

  get #isPausedForLong(): boolean {
    return this.#owner.context.time.nowMs - this.#pausedAtMs >= pausedMsMax;
  }

  onPong(number: number): void {
    this.#window?.onPong(number);
    this.#drainIfWindowHasRoom();
  }

  #drainIfWindowHasRoom(): void {
    if (!this.#isAwaitingWindow || this.#window?.isFull || this.#phase !== 'open') return;
    this.#isAwaitingWindow = false;
    this.#events?.drain();
  }

  memberIdsIn(group: string): readonly number[] {
    return this.#connection?.security?.memberIdsIn(group) ?? [];
  }

  get queuedBytes(): number {
    return this.#phase === 'open' ? (this.#queue?.queuedBytes ?? 0) : 0;
  }

  get receiveBufferBytes(): number {
    return this.#connection?.receiveBufferBytes ?? 0;
  }

  /** Called after each read from an inbound connection. */
  onReceived(): void {
    if (this.#phase === 'open') this.#events?.received?.();
  }

  pause(): void {
    this.#pausedAtMs = Math.min(this.#pausedAtMs, this.#owner.context.time.nowMs);
    if (this.#phase === 'open') this.#connection?.pause();
  }

  resume(): void {
    this.#pausedAtMs = Infinity;
    if (this.#phase === 'open') this.#connection?.resume();
  }

  get partialFrameBytes(): number {
    return this.#connection?.partialFrameBytes ?? 0;
  }

  close(): void {
    const wasOpen = this.#phase === 'open';
    if (!this.#markClosed()) return;
    if (wasOpen) this.#connection?.closeGracefully();
    else this.#connection?.close();
  }

  destroy(): void {
    if (this.#markClosed()) this.#connection?.close();
  }

  /** Closes immediately and reports `error` through the `closed` event. */
  fail(error: Error): void {
    if (!this.#markClosed()) return;
    this.#connection?.close();
    this.#events?.closed(error);
  }

  /** Ends an attempt to connect if its current phase has lasted `timeoutMs`. */
  checkDialTimeout(timeoutMs: number): void {
    if (this.#connection?.pollDialStall(timeoutMs) !== true) return;
    this.#owner.context.counters.increment('handshakesTimedOut');
    this.#failDial(describeDialTimeout(this.#connection.dialPhase, timeoutMs));
  }

  /** True if a new connection would use another local certificate, or TLS instead of plaintext. */
  get isOutdated(): boolean {
    return this.#connection?.security?.isOutdated === true;
  }

  tick(): void {
    this.#connection?.tick();
    this.#connection?.trimReceiveBuffer();
    if (!this.#isPausedForLong) return;
    this.#window?.clear();
    this.#drainIfWindowHasRoom();
  }

  onHandshake(connection: Connection<ClientHello>, hello: ClientHello): void {
    if (hello.otherVersion !== undefined)
      return this.#failDial(describeOtherVersion(hello.otherVersion));
    if (hello.refusal !== undefined) {
      this.#owner.context.counters.increment(`refusedBy.${hello.refusal}`);
      this.#failDial(describeClientRefusal(hello.refusal));
      return;
    }
    this.markOpen(connection, hello);
    this.#owner.onClientConnected(this);
  }

  onFrame(frame: Uint8Array): void {
    if (this.#isAwaitingLogin && this.#connection) this.#owner.onLoginAttempt?.(this.#connection);
    try {
      this.#events?.frame(frame);
    } catch (error) {
      // Rethrow, so that the underlying connection counts and logs a protocol violation.
      if (isRslError(error, 'RSL_FRAME_INVALID')) throw error;
      const cause = error instanceof Error ? error : new Error(String(error));
      const { remote } = this;
      const fields = { remote, error: String(cause.stack ?? cause.message) };
      const message = 'closed a connection because its frame handler threw';
      this.#owner.context.log.writeLimited('warn', `${remote} frame`, fields, message);
      this.fail(cause);
    }
  }

  onProbeAnswered(): void {}

  onClose(_: Connection<ClientHello>, _reason: string, error?: Error): void {
    if (this.#phase === 'dialing') this.#failDial(describeDialError(error), error);
    else if (this.#markClosed()) this.#events?.closed(error);
  }

  #failDial({ reason, description }: DialFailure, cause?: Error): void {
    this.fail(new ConnectError(this.remote, reason, description, cause && { cause }));
  }

  /**
   * Marks the connection as closed and notifies the owner. Returns false if it was already closed.
   */
  #markClosed(): boolean {
    if (this.#phase === 'closed') return false;
    this.#phase = 'closed';
    this.#owner.onClientClosed(this);
    return true;
  }
}
