import type { Clock, Logger, Random } from '@rsl/core';
import { PauseTolerantClock } from './pause-tolerant-clock.ts';
import { Counters, RateLimitedLog } from './counters.ts';
import { SlabPool } from './chunk-queue.ts';
import type { LivenessSettings } from './liveness.ts';
import type { PeeringSettings } from '../options.ts';
import type { SocketLike } from './socket-like.ts';

/** What every connection uses. */
export interface ConnectionContext {
  readonly settings: LivenessSettings;
  readonly time: PauseTolerantClock;
  readonly log: RateLimitedLog;
  readonly counters: Counters;
  readonly slabs: SlabPool;
  readonly flusher: Flusher;
  readonly sockets: OpenSockets;
}

/** With these settings; everything else new. */
export function createConnectionContext<Given extends LivenessSettings>(
  settings: Given,
  clock: Clock,
  logger: Logger,
): ConnectionContext & { readonly settings: Given } {
  return {
    settings,
    time: new PauseTolerantClock(clock),
    log: new RateLimitedLog(logger, () => clock.nowMs()),
    counters: new Counters(),
    slabs: new SlabPool(),
    flusher: new Flusher(clock),
    sockets: new OpenSockets(),
  };
}

/**
 * Between clients and replicas. Both have gathered what they say in a turn already, so it leaves
 * when the call is over: a result does not wait for what the leader tells its followers.
 */
export function createClientConnectionContext<Given extends LivenessSettings>(
  settings: Given,
  clock: Clock,
  logger: Logger,
): ConnectionContext & { readonly settings: Given } {
  const flusher = new Flusher(clock, (run) => process.nextTick(run));
  return { ...createConnectionContext(settings, clock, logger), flusher };
}

/** What a listener uses. */
export interface ListenerContext extends ConnectionContext {
  readonly settings: LivenessSettings & { readonly handshakeTimeoutMs: number };
}

/** What every part of one transport between replicas uses. */
export interface TransportContext extends ConnectionContext {
  readonly settings: PeeringSettings;
  readonly random: Random;
  /** Names this life of this transport: 16 hexadecimal digits, drawn when it was opened. */
  readonly processId: () => string;
  /** Counts the links that this transport has dialed: 1, 2, … */
  nextLinkNumber(): number;
}

export interface Flushable {
  flush(): void;
}

/** Then a flush waits for the end of the turn: who sends more after each must not keep it going. */
const soonerInARowMax = 64;

/** Lets each connection write once at the end of a turn, with one wake-up for all of them. */
export class Flusher {
  readonly #clock: Clock;
  readonly #sooner: Clock['defer'] | undefined;
  #waiting: Flushable[] = [];
  #soonerInARow = 0;

  /** `sooner`: when to write instead, before the turn ends. */
  constructor(clock: Clock, sooner?: Clock['defer']) {
    this.#clock = clock;
    this.#sooner = sooner;
  }

  add(connection: Flushable): void {
    this.#waiting.push(connection);
    if (this.#waiting.length > 1) return;
    const sooner = this.#soonerInARow < soonerInARowMax ? this.#sooner : undefined;
    this.#soonerInARow = sooner === undefined ? 0 : this.#soonerInARow + 1;
    if (sooner === undefined) this.#clock.defer(this.#flush);
    else sooner(this.#flush);
  }

  readonly #flush = (): void => {
    const now = this.#waiting;
    this.#waiting = [];
    for (const connection of now) connection.flush();
  };
}

/** Every wire of a transport, so that closing it leaves none behind. */
export class OpenSockets {
  readonly #open = new Set<SocketLike>();
  readonly #lingering = new Map<SocketLike, number>();
  #whenNone: (() => void) | undefined;

  get size(): number {
    return this.#open.size;
  }

  add(wire: SocketLike): void {
    this.#open.add(wire);
  }

  delete(wire: SocketLike): void {
    this.#open.delete(wire);
    this.#lingering.delete(wire);
    if (this.#open.size === 0) this.#whenNone?.();
  }

  /** It may send the rest of what it has until then. */
  linger(wire: SocketLike, untilMs: number): void {
    if (this.#open.has(wire)) this.#lingering.set(wire, untilMs);
  }

  tick(nowMs: number): void {
    for (const [wire, untilMs] of this.#lingering) if (nowMs >= untilMs) wire.destroy();
  }

  /** Resolves when the last one is closed. */
  waitUntilEmpty(): Promise<void> {
    if (this.#open.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#whenNone = resolve;
    });
  }
}
