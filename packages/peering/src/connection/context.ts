/** The state shared by all connections of a transport, listener or connector. */
import type { Clock, Logger, Random } from '@rsl/core';
import { realTimers } from '@rsl/core/protocol';
import { PauseTolerantClock, tickMs } from './pause-tolerant-clock.ts';
import { Counters } from './counters.ts';
import { Flusher } from './flusher.ts';
import { TransportLog } from './transport-log.ts';
import { SlabPool } from './chunk-queue.ts';
import type { LivenessSettings } from './liveness.ts';
import type { PeeringSettings } from '../options.ts';
import type { SocketLike } from './socket-like.ts';

export interface ConnectionContext {
  readonly settings: LivenessSettings;
  readonly time: PauseTolerantClock;
  readonly log: TransportLog;
  /** Logs warnings that unauthenticated peers can trigger. It has its own rate limit. */
  readonly untrustedPeerLog: TransportLog;
  readonly counters: Counters;
  readonly slabs: SlabPool;
  readonly flusher: Flusher;
  readonly sockets: OpenSockets;
}

/** Keep ticks this frequent, because they also end graceful closes and check TLS handshakes. */
const clientTickMsMax = 100;
const ticksPerTimeoutMin = 10;

/** The maximum number of distinct warnings that `untrustedPeerLog` writes in ten seconds. */
const untrustedPeerLogKeysMax = 32;

/** Creates a context that flushes writes once per event loop iteration. */
export function createConnectionContext<Settings extends LivenessSettings>(
  settings: Settings,
  clock: Clock,
  logger: Logger,
): ConnectionContext & { readonly settings: Settings } {
  return {
    settings,
    time: new PauseTolerantClock(clock),
    log: new TransportLog(logger, clock),
    untrustedPeerLog: new TransportLog(logger, clock, untrustedPeerLogKeysMax),
    counters: new Counters(),
    slabs: new SlabPool(),
    flusher: new Flusher(clock),
    sockets: new OpenSockets(),
  };
}

/**
 * Creates a context for client connections. It flushes sooner, in `process.nextTick`, so results do
 * not wait behind replication traffic. It ticks only as often as its timeouts need, because each
 * tick visits every connection.
 */
export function createClientConnectionContext<Settings extends HandshakeContext['settings']>(
  settings: Settings,
  clock: Clock,
  logger: Logger,
): ConnectionContext & { readonly settings: Settings } {
  const flusher = new Flusher(clock, (run) => realTimers.nextTick(run));
  const shortestMs = Math.min(settings.pingIntervalMs, settings.handshakeTimeoutMs);
  const periodMs = Math.min(clientTickMsMax, Math.floor(shortestMs / ticksPerTimeoutMin));
  const time = new PauseTolerantClock(clock, Math.max(tickMs, periodMs));
  return { ...createConnectionContext(settings, clock, logger), flusher, time };
}

/** Adds the handshake timeout, for code that accepts or dials connections. */
export interface HandshakeContext extends ConnectionContext {
  readonly settings: LivenessSettings & { readonly handshakeTimeoutMs: number };
}

/** The context of a transport between replicas. */
export interface TransportContext extends ConnectionContext {
  readonly settings: PeeringSettings;
  readonly random: Random;
  /**
   * 16 random hex digits whose hash is `processId`. This process sends them to prove its identity,
   * but only on connections that it dials, so nobody can learn them by connecting to it.
   */
  readonly processSecret: string;
  /** Identifies this transport until it closes. */
  readonly processId: string;
  /** Returns the number of groups that the transport serves. */
  readonly groupCount: () => number;
  /** Returns 1, 2, 3 … for successive links (connection pairs) that this process dials. */
  nextLinkNumber(): number;
}

/** Tracks every open socket, so that shutdown can wait for all of them to close. */
export class OpenSockets {
  readonly #open = new Set<SocketLike>();
  readonly #closeDeadlines = new Map<SocketLike, number>();
  #onEmpty: (() => void) | undefined;

  get size(): number {
    return this.#open.size;
  }

  add(socket: SocketLike): void {
    this.#open.add(socket);
  }

  delete(socket: SocketLike): void {
    this.#open.delete(socket);
    this.#closeDeadlines.delete(socket);
    if (this.#open.size === 0) this.#onEmpty?.();
  }

  /** Destroys the socket at `deadlineMs` if it has not closed by then. */
  destroyAt(socket: SocketLike, deadlineMs: number): void {
    if (this.#open.has(socket)) this.#closeDeadlines.set(socket, deadlineMs);
  }

  tick(nowMs: number): void {
    for (const [socket, deadlineMs] of this.#closeDeadlines)
      if (nowMs >= deadlineMs) socket.destroy();
  }

  waitUntilEmpty(): Promise<void> {
    if (this.#open.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#onEmpty = resolve;
    });
  }
}
