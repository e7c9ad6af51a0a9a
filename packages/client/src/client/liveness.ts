/** Decides whether the replica to which a client is connected is still answering. */
import type { Clock } from '@rsl/core';
import { RunningClock } from '@rsl/scheduling';
import { confirmIntervalMs, type Welcome } from '../protocol/client-messages.ts';
import type { ResolvedClientOptions } from './client-options.ts';
import { ResponseTimeout } from './response-timeout.ts';

/** If a tick is later than this, the process was blocked. */
const tickDelayMsMax = 250;

/** What a client is waiting for, and how far it has got. */
export interface Awaited {
  readonly isAwaitingResponse: boolean;
  readonly isWatching: boolean;
  /** All commands up to this one have finished. */
  readonly doneThrough: number;
  readonly partialFrameBytes: number;
}

export class Liveness {
  readonly responses: ResponseTimeout;
  /** Separate, because a replica that has lost its quorum still answers some requests. */
  readonly confirmations: ResponseTimeout;
  /** A clock that does not count the time in which this process was blocked. */
  readonly runningMs: () => number;

  constructor({ timings, ttlMs }: ResolvedClientOptions, clock: Clock) {
    const runningClock = new RunningClock(timings.tickMs + tickDelayMsMax);
    this.runningMs = () => runningClock.read(clock.nowMs());
    // A keep-alive is sent after a third of the TTL, and must have time to reach another replica.
    const responseTimeoutMsMin = Math.min(timings.responseTimeoutMsMin, Math.max(1_000, ttlMs / 2));
    this.responses = new ResponseTimeout({ ...timings, responseTimeoutMsMin });
    // Wait longer for a confirmation than for a response, because it is sent only now and then.
    this.confirmations = new ResponseTimeout({
      ...timings,
      responseTimeoutMsMin: timings.responseTimeoutMsMin + confirmIntervalMs / 2,
    });
  }

  onConnected({ queryTimeoutMs }: Welcome, roundTripMs: number): void {
    this.responses.onConnected(roundTripMs, queryTimeoutMs);
    this.confirmations.onConnected(roundTripMs, queryTimeoutMs);
  }

  onDisconnected(): void {
    this.confirmations.checkExpired(false, this.runningMs());
  }

  /** Call on every tick. Returns true if the client should try another replica. */
  pollTimeout(awaited: Awaited, runningMs: number): boolean {
    const { doneThrough, isAwaitingResponse, isWatching, partialFrameBytes } = awaited;
    this.responses.onProgress(doneThrough, partialFrameBytes);
    if (isWatching) this.confirmations.onProgress(0, partialFrameBytes);
    const isUnconfirmed = this.confirmations.checkExpired(isWatching, runningMs);
    return this.responses.checkExpired(isAwaitingResponse, runningMs) || isUnconfirmed;
  }
}
