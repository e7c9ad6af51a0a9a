/**
 * What a client's windows for commands and queries have in common: the round trip from which they
 * are sized, and the count of the calls that were refused because they waited too long.
 */
import type { CallWindow, LateCalls } from '@rsl/core/internal';
import type { Pong } from '../protocol/client-messages.ts';

/** The calls that share one window. */
export interface PacedCalls {
  readonly window: CallWindow;
  readonly lateCalls: LateCalls;
  /** A burst starts with this many calls, and `startCallsPerMs` for the round trip. */
  readonly startCalls: number;
}

const startCallsPerMs = 8;

export class CallPacing {
  /** The refused calls that the next ping reports to the replica, for its metric and its alarm. */
  unreportedCount = 0;
  readonly #paced: readonly PacedCalls[];
  /** The latest and the shortest round trip to the replica, on the current connection. */
  #pingMs = 0;
  shortestPingMs = 0;
  /** The shortest round trip that the replica has reported. Slow commands lengthen the others. */
  #shortestReplicaMs = 0;

  constructor(paced: readonly PacedCalls[]) {
    this.#paced = paced;
  }

  onConnected(handshakeMs: number, replicaRoundTripMs: number): void {
    this.#pingMs = this.shortestPingMs = handshakeMs;
    this.#shortestReplicaMs = Infinity;
    for (const { window } of this.#paced) window.endBurst();
    this.#setRoundTrip(replicaRoundTripMs);
  }

  onPong({ isAnswering, roundTripMs, wasHeld }: Pong, tookMs: number): void {
    this.#pingMs = wasHeld ? Math.min(this.#pingMs, tookMs) : tookMs;
    this.shortestPingMs = Math.min(this.shortestPingMs, tookMs);
    this.#setRoundTrip(roundTripMs);
    if (isAnswering) for (const { lateCalls } of this.#paced) lateCalls.onAnswer();
  }

  #setRoundTrip(replicaRoundTripMs: number): void {
    this.#shortestReplicaMs = Math.min(this.#shortestReplicaMs, replicaRoundTripMs);
    const shortestMs = this.shortestPingMs + this.#shortestReplicaMs;
    for (const { startCalls, window } of this.#paced) {
      window.roundTripMs = this.#pingMs + replicaRoundTripMs;
      window.startSize = startCalls + startCallsPerMs * shortestMs;
    }
  }
}
