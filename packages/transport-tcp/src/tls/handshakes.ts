/** Runs the TLS handshakes of inbound connections, within limits on their number, size and time. */
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { realTimers } from '@rsl/core/protocol';
import { chooseConnectionToEvict } from '@rsl/peering';
import { descriptorBudget } from '../descriptor-budget.ts';
import type { TlsContext } from './context.ts';
import type { TlsSession } from './session.ts';

/** A plaintext socket, or a TLS socket after its handshake. It is not emitting `data` yet. */
export type ReadySocket = Socket & { readonly security: TlsSession };

export interface HandshakeLimits {
  readonly handshakesMax: number;
  readonly handshakeTimeoutMs: number;
  readonly time: { readonly nowMs: number };
  count(event: string): void;
}

interface PendingHandshake {
  readonly socket: Socket;
  readonly remoteAddress: string | undefined; // The IP address alone.
  readonly remote: string; // Describes the other end in log messages.
  readonly acceptedAtMs: number;
  readonly onReady: (socket: ReadySocket, waitedMs: number) => void;
  /** `silent` until the first byte arrives. `verifying` while the certificate is checked. */
  stage: 'silent' | 'handshake' | 'verifying';
  /** The raw socket at first, and the TLS socket once the handshake has started. */
  stream: Socket;
}

/** The type of the record that opens every TLS connection. */
export const tlsFirstByte = 0x16;
/** Enough for a long chain of RSA certificates. */
const handshakeBytesMax = 32 * 1024;

/**
 * Tracks pending handshakes. No TLS state is allocated until a connection sends its first byte.
 * Above `handshakesMax`, the host with the most pending handshakes loses its oldest connection, so
 * a flood from one host evicts only that host's connections.
 */
export class TlsHandshakes {
  readonly #tls: TlsContext;
  readonly #limits: HandshakeLimits;
  readonly #pending = new Set<PendingHandshake>();

  constructor(tls: TlsContext, limits: HandshakeLimits) {
    this.#tls = tls;
    this.#limits = limits;
  }

  /**
   * Runs the handshake on `socket`, and calls `onReady` unless it fails. `onReady` also
   * receives plaintext connections and connections whose certificate was refused. The caller must
   * check `security`, and can then send a refusal in its own protocol.
   */
  add(socket: Socket, remote: string, onReady: PendingHandshake['onReady']): void {
    const { remoteAddress } = socket;
    const acceptedAtMs = this.#limits.time.nowMs;
    const stream = socket;
    const entry: PendingHandshake = {
      socket,
      stream,
      remoteAddress,
      remote,
      acceptedAtMs,
      onReady,
      stage: 'silent',
    };
    this.#pending.add(entry);
    socket.on('error', () => {}); // A `close` event follows.
    socket.once('close', () => this.#pending.delete(entry));
    socket.once('readable', () => this.#onReadable(entry));
    if (this.#pending.size > this.#limits.handshakesMax) this.#evict();
  }

  tick(): void {
    const { handshakeTimeoutMs, time } = this.#limits;
    for (const entry of this.#pending) {
      if (entry.stage === 'handshake' && entry.socket.bytesRead > handshakeBytesMax) {
        const detail = `its TLS handshake exceeds ${handshakeBytesMax} bytes`;
        this.#fail(entry, 'tls-handshake', detail);
      } else if (time.nowMs - entry.acceptedAtMs >= handshakeTimeoutMs) this.#onTimeout(entry);
    }
  }

  close(): void {
    for (const entry of this.#pending) if (this.#pending.delete(entry)) entry.stream.destroy();
  }

  #onReadable(entry: PendingHandshake): void {
    if (!this.#pending.has(entry)) return;
    const { socket } = entry;
    const bytes = socket.read() as Buffer | null;
    if (bytes === null) {
      socket.destroy(); // The other end has closed.
      return;
    }
    socket.unshift(bytes);
    if (bytes[0] === tlsFirstByte) this.#startTls(entry);
    // Wait until Node has processed the removal of our `readable` listener, which blocks `data`
    // events.
    else realTimers.nextTick(() => this.#handOffPlaintext(entry));
  }

  #onTimeout(entry: PendingHandshake): void {
    // Treat a silent connection as plaintext if the mode allows it, because some plaintext clients
    // connect long before they send anything.
    if (entry.stage === 'silent' && this.#tls.settings.mode !== 'tls-only') {
      entry.socket.removeAllListeners('readable');
      realTimers.nextTick(() => this.#handOffPlaintext(entry));
      return;
    }
    const { handshakeTimeoutMs } = this.#limits;
    const detail = `it did not complete the TLS handshake within ${handshakeTimeoutMs} ms`;
    this.#fail(entry, 'tls-timeout', detail);
  }

  #handOffPlaintext(entry: PendingHandshake): void {
    if (this.#pending.has(entry))
      this.#handOff(entry, this.#tls.trackPlaintext(entry.socket, entry.remote));
  }

  #startTls(entry: PendingHandshake): void {
    const tls = this.#tls;
    const { settings, socketOptions } = tls;
    const stream = new TLSSocket(entry.socket, {
      ...socketOptions,
      isServer: true,
      requestCert: true,
    });
    entry.stream = stream;
    entry.stage = 'handshake';
    const onError = ({ code, message }: NodeJS.ErrnoException): void =>
      this.#fail(entry, 'tls-handshake', `the TLS handshake failed (${code ?? message})`);
    stream.on('error', onError);
    // Without a `tls.Server`, Node reports an invalid record only through this event.
    stream.on('_tlsError', (error: Error) => stream.destroy(error));
    // Close a socket that ends mid-handshake. With `allowHalfOpen`, Node would leave it open.
    stream.once('end', () => {
      if (entry.stage === 'handshake') stream.destroy();
    });
    stream.once('secure', () => {
      entry.stage = 'verifying';
      descriptorBudget.markLoggingIn(stream);
      tls.verify(stream, entry.remote, settings).then((session) => {
        // Log a refusal now, because the other end may close without sending anything.
        if (session.problem !== undefined) tls.report('refused', entry.remote, session.problem);
        this.#handOff(entry, session);
      }, onError);
    });
  }

  #handOff(entry: PendingHandshake, security: TlsSession): void {
    if (!this.#pending.delete(entry) || entry.stream.destroyed) return;
    const waitedMs = this.#limits.time.nowMs - entry.acceptedAtMs;
    entry.onReady(Object.assign(entry.stream, { security }), waitedMs);
  }

  #evict(): void {
    const oldest = chooseConnectionToEvict(this.#pending, {
      isLoggingIn: ({ stage }) => stage === 'verifying',
    });
    const detail = `more than ${this.#limits.handshakesMax} TLS handshakes are pending`;
    if (oldest !== undefined) this.#fail(oldest, 'too-many-handshakes', detail);
  }

  #fail(entry: PendingHandshake, reason: string, detail: string): void {
    if (!this.#pending.delete(entry)) return;
    this.#limits.count(`refused.${reason}`);
    this.#tls.report('refused', entry.remote, { reason, detail });
    entry.stream.destroy();
  }
}
