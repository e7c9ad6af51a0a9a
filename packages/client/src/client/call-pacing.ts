/**
 * What a client's windows for commands and queries have in common: the round trip from which they
 * are sized, which pings measure, and the count of the calls that were refused because they waited
 * too long.
 */
import type { CallWindow, LateCalls } from '@rsl/core/internal';
import { pingIntervalMs, type Pong } from '../protocol/client-messages.ts';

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
  /** The request number of the unanswered ping. */
  pingNumber: number | undefined;
  /** When that ping was sent, or else when the wait for the next one began. */
  #pingSinceMs: number | undefined;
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
    this.pingNumber = this.#pingSinceMs = undefined;
    this.#pingMs = this.shortestPingMs = handshakeMs;
    this.#shortestReplicaMs = Infinity;
    for (const { window } of this.#paced) window.endBurst();
    this.#setRoundTrip(replicaRoundTripMs);
  }

  /** Call on every tick. `send` returns the ping's request number. */
  pingIfDue(isAwaitingResponse: boolean, nowMs: number, send: () => number): void {
    if (this.pingNumber !== undefined) return;
    const isNeeded = isAwaitingResponse || this.unreportedCount > 0;
    this.#pingSinceMs = isNeeded ? (this.#pingSinceMs ?? nowMs) : undefined;
    if (nowMs - (this.#pingSinceMs ?? nowMs) < pingIntervalMs) return;
    this.pingNumber = send();
    this.#pingSinceMs = nowMs;
  }

  onPong({ isAnswering, roundTripMs, wasHeld }: Pong, nowMs: number): void {
    const tookMs = nowMs - (this.#pingSinceMs ?? nowMs);
    this.pingNumber = this.#pingSinceMs = undefined;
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
