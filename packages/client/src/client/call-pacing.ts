/**
 * What a client's windows for commands and queries have in common: the round trip from which they
 * are sized, which pings measure, and the count of the calls that the client itself has refused for
 * overload.
 */
import type { SendGate } from '@rsl/core/internal';
import {
  type ClientRequest,
  internalTimeoutMs,
  pingIntervalMs,
  type Pong,
} from '../protocol/client-messages.ts';

interface PingSender {
  nextNumber(): number;
  send(request: ClientRequest): boolean;
}

export class CallPacing {
  /** The refused calls that the next ping reports to the replica, for its metric and its alarm. */
  unreportedCount = 0;
  /** The request number of the unanswered ping. */
  pingNumber: number | undefined;
  /** When that ping was sent, or else when the wait for the next one began. */
  #pingSinceMs: number | undefined;
  readonly #gates: readonly SendGate[];
  readonly #sender: PingSender;
  /** The latest and the shortest round trip to the replica, on the current connection. */
  #pingMs = 0;
  shortestPingMs = 0;
  /** The shortest round trip that the replica has reported. Slow commands lengthen the others. */
  #shortestReplicaMs = 0;

  constructor(gates: readonly SendGate[], sender: PingSender) {
    this.#gates = gates;
    this.#sender = sender;
  }

  onConnected(handshakeMs: number, replicaRoundTripMs: number): void {
    this.pingNumber = this.#pingSinceMs = undefined;
    this.#pingMs = this.shortestPingMs = handshakeMs;
    this.#shortestReplicaMs = Infinity;
    for (const gate of this.#gates) gate.endBurst();
    this.#setRoundTrip(replicaRoundTripMs);
  }

  onDisconnected(): void {
    for (const gate of this.#gates) gate.lateCalls.forgetReceiver();
  }

  /** Call on every tick. */
  pingIfDue(isAwaitingResponse: boolean, nowMs: number): void {
    if (this.pingNumber !== undefined) return;
    const isNeeded = isAwaitingResponse || this.unreportedCount > 0;
    this.#pingSinceMs = isNeeded ? (this.#pingSinceMs ?? nowMs) : undefined;
    if (nowMs - (this.#pingSinceMs ?? nowMs) < pingIntervalMs) return;
    const number = (this.pingNumber = this.#sender.nextNumber());
    this.#pingSinceMs = nowMs;
    const body = { what: 'ping', refusedCount: this.unreportedCount } as const;
    const request = { number, body, timeoutMs: internalTimeoutMs, bytes: new Uint8Array(0) };
    // If the send queue is full, the ping counts as unanswered, as the replica is not reading.
    if (this.#sender.send({ kind: 'request', ...request })) this.unreportedCount = 0;
  }

  onPong({ isAnswering, roundTripMs, wasHeld }: Pong, nowMs: number): void {
    const tookMs = nowMs - (this.#pingSinceMs ?? nowMs);
    this.pingNumber = this.#pingSinceMs = undefined;
    this.#pingMs = wasHeld ? Math.min(this.#pingMs, tookMs) : tookMs;
    this.shortestPingMs = Math.min(this.shortestPingMs, tookMs);
    this.#setRoundTrip(roundTripMs);
    if (isAnswering) for (const { lateCalls } of this.#gates) lateCalls.onAnswer();
  }

  #setRoundTrip(replicaRoundTripMs: number): void {
    this.#shortestReplicaMs = Math.min(this.#shortestReplicaMs, replicaRoundTripMs);
    const shortestMs = this.shortestPingMs + this.#shortestReplicaMs;
    for (const gate of this.#gates)
      gate.setRoundTrip(this.#pingMs + replicaRoundTripMs, shortestMs);
  }
}
