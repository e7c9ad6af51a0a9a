/**
 * An outbound socket that takes several steps to open: the `resolve` hook, TCP, and TLS. The object
 * exists from the first step, so its owner can time it out or close it during any step.
 */
import { EventEmitter } from 'node:events';
import net, { type Socket } from 'node:net';
import { realTimers } from '@rsl/core/protocol';
import {
  DialError,
  type DialPhase,
  formatAddress,
  type HostPort,
  type SocketLike,
  withHostLookup,
} from '@rsl/peering';
import { findOtherListener, type OtherListener } from './accounts/other-account.ts';
import { peerMagic } from './protocol-detector.ts';
import type { Security } from './security-options.ts';
import { dialMember, explainTlsError } from './tls/dial.ts';
import type { TlsSession } from './tls/session.ts';

/** An outbound connection reuses one receive buffer, which halves the cost of a read. */
const receiveBufferBytes = 64 * 1024;
export const keepAliveDelayMs = 10_000;

export interface DialTarget {
  readonly address: HostPort;
  readonly security: Security;
  /** With TLS, the group that the other end must be a member of. Undefined allows any group. */
  readonly group: string | undefined;
}

/** Emits `connect` once it can be written to. */
export class DialedSocket extends EventEmitter implements SocketLike {
  /** The TLS state of this connection. Set once it is open, if TLS is configured. */
  security: TlsSession | undefined;
  dialPhase: DialPhase = 'connecting';
  readonly #onBytes: (bytes: Uint8Array) => void;
  /**
   * Whether to use TLS, fixed when the dial starts. Otherwise, a client that expects TLS could send
   * its password in plaintext if the TLS options were reloaded during the dial.
   */
  readonly #isTls: boolean;
  #socket: Socket | undefined;
  #isClosed = false;
  /** How many bytes of the first write, which is the hello, have been sent ahead. */
  #bytesSentAhead = 0;

  /** Starts connecting. The bytes passed to `onBytes` are valid only during the call. */
  constructor(target: DialTarget, onBytes: (bytes: Uint8Array) => void) {
    super();
    this.#onBytes = onBytes;
    const { resolve, tls } = target.security;
    this.#isTls = tls?.dialsTls === true;
    if (resolve === undefined) {
      this.#connect(target.address, target);
      return;
    }
    this.dialPhase = 'resolving';
    resolve(formatAddress(target.address)).then(
      (resolved) => this.#connect(resolved, target),
      (cause: Error) =>
        this.#fail(new DialError('dns', `the resolve hook failed: ${cause.message}`, { cause })),
    );
  }

  get remoteAddress(): string | undefined {
    return this.#socket?.remoteAddress;
  }

  get writableLength(): number {
    return this.#socket?.writableLength ?? 0;
  }

  write(bytes: Uint8Array, callback?: () => void): void {
    if (this.dialPhase !== 'connected') return;
    const unsent = this.#bytesSentAhead === 0 ? bytes : bytes.subarray(this.#bytesSentAhead);
    this.#bytesSentAhead = 0;
    this.#socket?.write(unsent, callback);
  }

  setMaxSendFragment(bytes: number): void {
    (this.#socket as SocketLike | undefined)?.setMaxSendFragment?.(bytes);
  }

  cork(): void {
    this.#socket?.cork();
  }

  uncork(): void {
    this.#socket?.uncork();
  }

  pause(): void {
    this.#socket?.pause();
  }

  resume(): void {
    this.#socket?.resume();
  }

  end(): void {
    if (this.dialPhase === 'connected') this.#socket?.end();
    else this.destroy();
  }

  destroy(): void {
    if (this.#socket === undefined) realTimers.nextTick(() => this.#onClose());
    else this.#socket.destroy();
    this.#isClosed = true;
  }

  #connect(resolvedAddress: HostPort, { address, group, security }: DialTarget): void {
    const { isPrivate, tls } = security;
    if (this.#isClosed) return;
    this.dialPhase = 'connecting';
    const remote = formatAddress(address);
    const onread = {
      buffer: new Uint8Array(receiveBufferBytes),
      callback: (length: number, buffer: Uint8Array) => {
        // Reject data that arrives before the certificate is verified. A real replica sends nothing
        // until it has received our handshake.
        if (this.dialPhase !== 'connected') this.#fail(new DialError('not-rsl', earlyDataMessage));
        else this.#onBytes(length === buffer.length ? buffer : buffer.subarray(0, length));
        return true;
      },
    };
    const isTls = tls !== undefined && this.#isTls;
    const socket = isTls
      ? dialMember(tls, {
          target: resolvedAddress,
          remote,
          group,
          onread,
          sendsRefusalReason: true,
          onSecured: (session) => this.#onOpen(session),
          onRefused: (error) => this.#onRefused(error),
        })
      : withHostLookup((lookup) => net.connect({ ...resolvedAddress, onread, lookup }));
    this.#socket = socket.setNoDelay(true).setKeepAlive(true, keepAliveDelayMs);
    socket.once('connect', () => {
      const open = (): void => this.#onOpen(tls?.trackPlaintext(socket, remote));
      if (isTls) this.dialPhase = 'tls';
      else if (isPrivate === true) this.#checkAccount(socket, open);
      else open();
    });
    socket.on('error', (error) => this.#fail(explainTlsError(error)));
    socket.on('end', () => this.emit('end'));
    socket.once('close', () => this.#onClose());
  }

  /**
   * Calls `open`, unless another account may have the port. Till then, nothing is read, and only
   * the constant start of a peer's hello is sent, because the rest contains a secret. That start
   * keeps a flooded listener from evicting the connection as silent.
   */
  #checkAccount(socket: Socket, open: () => void): void {
    socket.write(peerMagic);
    this.#bytesSentAhead = peerMagic.length;
    const onFound = (other: OtherListener | undefined): void => {
      if (this.#isClosed) return;
      if (other === 'unlisted') return this.#fail(new DialError('closed', unlistedMessage));
      if (typeof other === 'number')
        return this.#fail(new DialError('other-account', takenMessage(other)));
      socket.resume();
      // After a reset, the next read fails the dial, and shows whether another program answered.
      if (other !== 'reset') open();
    };
    findOtherListener(socket.pause()).then(onFound, (error: Error) => this.#fail(error));
  }

  #onOpen(session: TlsSession | undefined): void {
    // Check the TLS mode again: it may have changed to `tls-only` during a plaintext dial.
    const problem = session?.checkConnection();
    if (problem !== undefined) return this.#fail(new DialError('closed', problem.detail));
    this.security = session;
    this.dialPhase = 'connected';
    this.emit('connect');
  }

  /**
   * Fails the dial after we refused the other end's certificate. Forgets the socket first, so that
   * `#fail` does not destroy it and the reason for the refusal can still be sent.
   */
  #onRefused(error: Error): void {
    this.#socket = undefined;
    this.#fail(error);
  }

  #fail(error: Error): void {
    if (this.#isClosed) return;
    this.emit('error', error);
    this.destroy();
  }

  #onClose(): void {
    this.#isClosed = true;
    this.emit('close');
    this.removeAllListeners();
  }
}

const takenMessage = (uid: number): string =>
  `the port belongs to another account (user ID ${uid}); stop that process, ` +
  'run all members under one account, or start them with tls or allowPlaintext';

const unlistedMessage =
  'the listener has closed or is not on this machine, so its account is unknown; ' +
  'if the port is forwarded, start the members with tls or allowPlaintext';

const earlyDataMessage = 'not an RSL server: it sent data before the handshake';
