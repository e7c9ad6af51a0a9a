/**
 * Lets one queue of a client's calls out at the pace at which they are answered (`CallWindow`), and
 * refuses those that wait too long for that (`LateCalls`). Its unit is a call.
 */
import { CallWindow } from './call-window.ts';
import { LateCalls, type WaitingCall, type WaitingCalls } from './late-calls.ts';

/** A long link adds this many calls to the start of a burst for each millisecond of round trip. */
const startCallsPerMs = 8;

export class SendGate {
  readonly lateCalls: LateCalls;
  readonly #window = new CallWindow({ sizeMin: 4, queueMsMax: 250 });
  readonly #startCalls: number;

  constructor(startCalls: number, lateCalls = new LateCalls()) {
    this.#startCalls = startCalls;
    this.lateCalls = lateCalls;
  }

  /** Takes the latest round trip to the group, and the shortest on this connection. */
  setRoundTrip(latestMs: number, shortestMs: number): void {
    this.#window.roundTripMs = latestMs;
    this.#window.startSize = this.#startCalls + startCallsPerMs * shortestMs;
  }

  /** Call when no call is waiting any longer, or the calls go to another replica from now on. */
  endBurst(): void {
    this.#window.endBurst();
  }

  /** Returns how many more calls may be sent. Call it only while `next` waits. */
  pollRoom(inFlightCount: number, next: WaitingCall, nowMs: number): number {
    this.#window.isReceiverOverloaded = this.lateCalls.isReceiverOverloaded(nowMs);
    return Math.ceil(this.#window.pollRoom(inFlightCount, next.deadlineMs - nowMs, nowMs));
  }

  /** `executionMs` is the time that these calls themselves have taken, if that is known. */
  onAnswered(count: number, nowMs: number, executionMs?: number): void {
    this.#window.onAnswered(count, nowMs, executionMs);
    this.lateCalls.onAnswer();
  }

  /** The replica has refused these calls as late. */
  onRefused(count: number, nowMs: number, deadlineMs: number): void {
    this.#window.onRefused(count, nowMs);
    this.lateCalls.onRefusal(nowMs, deadlineMs);
  }

  /** Fails the late calls, and returns their number. Call on every tick. */
  refuseLate<Call extends WaitingCall>(queue: WaitingCalls<Call>, nowMs: number): number {
    if (queue.count === 0) this.endBurst();
    return this.lateCalls.refuse(queue, nowMs, this.#window.roundTripMs);
  }
}
