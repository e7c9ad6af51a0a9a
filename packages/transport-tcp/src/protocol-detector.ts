/**
 * Reads the first bytes of each inbound stream, which show whether a peer (another replica) or a
 * client has connected. It works on any duplex stream, not only on a TCP socket.
 */
import type { Duplex } from 'node:stream';
import { type ClientIdentity, realTimers } from '@rsl/core/protocol';
import { chooseConnectionToEvict, type HandshakeContext } from '@rsl/peering';
import { descriptorBudget } from './descriptor-budget.ts';
import type { TlsSession } from './tls/session.ts';

/** The result of a client's TLS check. Present only if the listener has the `tls` option. */
export interface CheckedClient {
  readonly group: string;
  readonly identity: ClientIdentity | undefined;
  /** False if the client connected in plaintext, which some TLS modes allow. */
  readonly isEncrypted: boolean;
}

/** An accepted connection. Reading `stream` starts at the connection's first byte. */
export interface Inbound {
  readonly stream: Duplex & {
    readonly remoteAddress?: string | undefined;
    readonly security?: TlsSession;
  };
  /** The other end, as `host:port`. */
  readonly remote: string;
  /** How much of the handshake timeout the connection has used. */
  readonly waitedMs: number;
  readonly client?: CheckedClient | undefined;
}

/** A reason to refuse a connection, and the reply that explains it in the sender's protocol. */
export interface Refusal {
  readonly reason: string;
  readonly reply: Uint8Array;
  /** What to log instead of `reason`. */
  readonly detail?: string;
  readonly isAlreadyLogged?: true;
}

export type Protocol = 'peer' | 'client' | 'unknown';

/** Takes over a paused stream, or returns a refusal. */
export type Router = (protocol: Protocol, inbound: Inbound) => Refusal | undefined;

/** Starts a check that takes time, and resolves with any refusal. */
export type Check = () => Promise<Refusal | undefined>;

/** Returns the check that must precede the router, if there is one. */
export type Screen = (...args: Parameters<Router>) => Check | undefined;

/** The first bytes that a peer sends. */
export const peerMagic = 'RSLT';
/** Every port has room for this many streams that await their check, even if it is small. */
export const screenedStreamsMin = 1_024;
const magicBytes = 4;
/** The size of a client's first message. */
export const clientHelloBytes = 16;
/** A refused stream is closed once it has sent this much, which is more than any handshake. */
const discardedBytesMax = 4_096;

/** Identifies the protocol from a stream's first bytes. Returns undefined if more are needed. */
export function detectProtocol(bytes: Buffer): Protocol | undefined {
  const magic = bytes.toString('latin1', 0, magicBytes);
  if (magic === peerMagic) return 'peer';
  // Wait for the whole first message. Otherwise a client could stall in the middle of it while
  // occupying one of the limited client connections.
  if (magic === 'RSLC') return bytes.length < clientHelloBytes ? undefined : 'client';
  const isIncompleteMagic = 'RSL'.startsWith(magic);
  return isIncompleteMagic ? undefined : 'unknown';
}

/**
 * Holds up to `streamsMax` streams until their protocol is known, each for at most
 * `handshakeTimeoutMs`. A waiting stream buffers less than `clientHelloBytes`.
 *
 * At `streamsMax`, the host with the most streams loses its oldest stream. Closing the newest
 * stream instead would let idle connections lock peers out. A peer sends its first bytes
 * immediately, so its stream does not stay here long.
 *
 * A stream that awaits its check is *screened*. Screened streams have a separate limit, at which
 * the newest one is closed. Evicting the oldest would let a flood replace every stream before its
 * check ends. A check ends without the sender's help, so idle streams cannot keep their places.
 */
export class ProtocolDetector {
  readonly #context: HandshakeContext;
  readonly #streamsMax: number;
  readonly #route: Router;
  readonly #screen: Screen | undefined;
  /** When each stream was accepted, oldest first. A refused stream stays until it closes. */
  readonly #acceptedAtMs = new Map<Inbound['stream'], number>();
  /** When each screened stream was accepted. A closed one stays, because its check still runs. */
  readonly #screened = new Map<Inbound['stream'], number>();
  #lastTurn = Promise.resolve();

  constructor(context: HandshakeContext, streamsMax: number, route: Router, screen?: Screen) {
    this.#context = context;
    this.#streamsMax = streamsMax;
    this.#route = route;
    this.#screen = screen;
  }

  add(stream: Inbound['stream'], remote: string, waitedMs = 0): void {
    const { counters, time } = this.#context;
    counters.increment('accepts');
    const acceptedAtMs = time.nowMs - waitedMs;
    this.#hold(stream, acceptedAtMs);
    stream.on('error', () => {}); // A `close` event follows.
    stream.once('close', () => this.#acceptedAtMs.delete(stream));
    let bytes: Buffer = Buffer.alloc(0);
    const onData = (chunk: Buffer): void => {
      bytes = bytes.length === 0 ? chunk : Buffer.concat([bytes, chunk]);
      const protocol = detectProtocol(bytes);
      if (protocol === undefined) return;
      stream.off('data', onData).pause().unshift(bytes);
      bytes = Buffer.alloc(0);
      const inbound = (): Inbound => ({ stream, remote, waitedMs: time.nowMs - acceptedAtMs });
      const finish = (screened?: Refusal): void => {
        if (stream.destroyed) return;
        const refusal = screened ?? this.#route(protocol, inbound());
        if (refusal === undefined) return;
        this.#hold(stream, acceptedAtMs);
        this.#refuse(stream, refusal);
      };
      this.#acceptedAtMs.delete(stream);
      const check = this.#screen?.(protocol, inbound());
      if (check === undefined) finish();
      else this.#runCheck(stream, acceptedAtMs, check, finish);
    };
    stream.on('data', onData);
  }

  tick(): void {
    const { counters, settings, time } = this.#context;
    for (const [stream, acceptedAtMs] of [...this.#acceptedAtMs, ...this.#screened]) {
      if (stream.destroyed || time.nowMs - acceptedAtMs < settings.handshakeTimeoutMs) continue;
      counters.increment('handshakesTimedOut');
      this.#drop(stream);
    }
  }

  close(): void {
    for (const [stream] of [...this.#acceptedAtMs, ...this.#screened]) this.#drop(stream);
  }

  #hold(stream: Inbound['stream'], acceptedAtMs: number): void {
    if (this.#acceptedAtMs.size >= this.#streamsMax) this.#evictOne();
    this.#acceptedAtMs.set(stream, acceptedAtMs);
  }

  #runCheck(
    stream: Inbound['stream'],
    acceptedAtMs: number,
    check: Check,
    finish: (refusal: Refusal | undefined) => void,
  ): void {
    if (this.#screened.size >= Math.max(screenedStreamsMin, this.#streamsMax)) {
      this.#report(stream, 'too-many-handshakes');
      return this.#drop(stream);
    }
    this.#screened.set(stream, acceptedAtMs);
    descriptorBudget.markLoggingIn(stream, () => this.#screened.has(stream));
    check()
      .then((refusal) => refusal ?? this.#waitForTurn())
      .finally(() => this.#screened.delete(stream))
      .then(finish, ({ message }: Error) => {
        this.#report(stream, 'check-failed', message);
        this.#drop(stream);
      });
  }

  /**
   * Lets one stream proceed per turn of the event loop, which is how fast Node accepts them. Many
   * checks end together, and their streams would otherwise evict each other before being read.
   */
  async #waitForTurn(): Promise<undefined> {
    this.#lastTurn = this.#lastTurn.then(realTimers.yieldToEvents);
    await this.#lastTurn;
  }

  #refuse(stream: Inbound['stream'], { detail, isAlreadyLogged, reason, reply }: Refusal): void {
    if (isAlreadyLogged) this.#context.counters.increment(`refused.${reason}`);
    else this.#report(stream, reason, detail);
    // Drain the input. Closing with unread data would reset the connection and could lose the
    // reply.
    let discardedBytes = 0;
    stream.on('data', ({ length }: Buffer) => {
      discardedBytes += length;
      if (discardedBytes > discardedBytesMax) this.#drop(stream);
    });
    stream.resume().end(reply);
  }

  #evictOne(): void {
    const evicted = chooseConnectionToEvict(this.#acceptedAtMs.keys(), {
      isLoggingIn: ({ security }) => security !== undefined && security.identities.length > 0,
    });
    if (evicted === undefined) return;
    this.#report(evicted, 'too-many-handshakes');
    this.#drop(evicted);
  }

  #drop(stream: Inbound['stream']): void {
    this.#acceptedAtMs.delete(stream);
    stream.destroy();
  }

  #report(
    { remoteAddress: remote = 'unknown' }: Inbound['stream'],
    reason: string,
    detail = reason,
  ): void {
    const { counters, log } = this.#context;
    counters.increment(`refused.${reason}`);
    // Refusing clients is normal while a replica starts or stops, so do not warn about it.
    const level = reason === 'not-serving' ? 'info' : 'warn';
    log.writeLimited(level, reason, { remote }, `refused a connection: ${detail}`);
  }
}
