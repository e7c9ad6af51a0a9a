import type { Clock, Logger, Random } from '@rsl/core';
import { AwakeTime } from './awake-time.ts';
import { Counters, QuietLog } from './counters.ts';
import { SlabPool } from './piece-queue.ts';
import type { LivenessSettings } from './liveness.ts';
import type { PeeringSettings } from './options.ts';
import type { Wire } from './wire.ts';

/** What every connection uses. */
export interface ConnectionSurroundings {
  readonly settings: LivenessSettings;
  readonly time: AwakeTime;
  readonly log: QuietLog;
  readonly counters: Counters;
  readonly slabs: SlabPool;
  readonly flusher: Flusher;
  readonly wires: OpenWires;
}

/** With these settings; everything else new. */
export function surroundingsOf<Given extends LivenessSettings>(
  settings: Given,
  clock: Clock,
  logger: Logger,
): ConnectionSurroundings & { readonly settings: Given } {
  return {
    settings,
    time: new AwakeTime(clock),
    log: new QuietLog(logger, () => clock.nowMs()),
    counters: new Counters(),
    slabs: new SlabPool(),
    flusher: new Flusher(clock),
    wires: new OpenWires(),
  };
}

/**
 * Between clients and replicas. Both have gathered what they say in a turn already, so it leaves
 * when the call is over: a result does not wait for what the leader tells its followers.
 */
export function clientSurroundingsOf<Given extends LivenessSettings>(
  settings: Given,
  clock: Clock,
  logger: Logger,
): ConnectionSurroundings & { readonly settings: Given } {
  const flusher = new Flusher(clock, (run) => process.nextTick(run));
  return { ...surroundingsOf(settings, clock, logger), flusher };
}

/** What a listener uses. */
export interface ListenerSurroundings extends ConnectionSurroundings {
  readonly settings: LivenessSettings & { readonly handshakeTimeoutMs: number };
}

/** What every part of one transport between replicas uses. */
export interface Surroundings extends ConnectionSurroundings {
  readonly settings: PeeringSettings;
  readonly random: Random;
  /** Names this life of this transport: 16 hexadecimal digits, drawn when it was opened. */
  readonly process: () => string;
  /** Counts the links that this transport has dialed: 1, 2, … */
  nextLink(): number;
}

export interface Flushable {
  flush(): void;
}

/** Then a flush waits for the end of the turn: who sends more after each must not keep it going. */
const soonerInARowMax = 64;

/** Lets each connection write once at the end of a turn, with one wake-up for all of them. */
export class Flusher {
  readonly #clock: Clock;
  readonly #sooner: Clock['soon'] | undefined;
  #waiting: Flushable[] = [];
  #soonerInARow = 0;

  /** `sooner`: when to write instead, before the turn ends. */
  constructor(clock: Clock, sooner?: Clock['soon']) {
    this.#clock = clock;
    this.#sooner = sooner;
  }

  add(connection: Flushable): void {
    this.#waiting.push(connection);
    if (this.#waiting.length > 1) return;
    const sooner = this.#soonerInARow < soonerInARowMax ? this.#sooner : undefined;
    this.#soonerInARow = sooner === undefined ? 0 : this.#soonerInARow + 1;
    if (sooner === undefined) this.#clock.soon(this.#flush);
    else sooner(this.#flush);
  }

  readonly #flush = (): void => {
    const now = this.#waiting;
    this.#waiting = [];
    for (const connection of now) connection.flush();
  };
}

/** Every wire of a transport, so that closing it leaves none behind. */
export class OpenWires {
  readonly #open = new Set<Wire>();
  readonly #lingering = new Map<Wire, number>();
  #whenNone: (() => void) | undefined;

  get size(): number {
    return this.#open.size;
  }

  add(wire: Wire): void {
    this.#open.add(wire);
  }

  delete(wire: Wire): void {
    this.#open.delete(wire);
    this.#lingering.delete(wire);
    if (this.#open.size === 0) this.#whenNone?.();
  }

  /** It may send the rest of what it has until then. */
  linger(wire: Wire, untilMs: number): void {
    if (this.#open.has(wire)) this.#lingering.set(wire, untilMs);
  }

  tick(nowMs: number): void {
    for (const [wire, untilMs] of this.#lingering) if (nowMs >= untilMs) wire.destroy();
  }

  /** Resolves when the last one is closed. */
  none(): Promise<void> {
    if (this.#open.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#whenNone = resolve;
    });
  }
}
