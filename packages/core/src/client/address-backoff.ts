/**
 * Tracks a cooldown for each address that a client has left. Without it, the client would keep
 * following hints to a leader that is down, or that only this client cannot reach.
 */
import type { ClientTimings } from './client-options.ts';

/** Above 1, so that bouncing between two replicas that name each other keeps backing off. */
const resetFactor = 4;

interface Cooldown {
  readonly durationMs: number;
  readonly untilMs: number;
}

/** Addresses come from replicas, so only this many of the most recent are tracked. */
const addressesMax = 64;

export class AddressBackoff {
  readonly #timings: ClientTimings;
  readonly #cooldowns = new Map<string, Cooldown>();

  constructor(timings: ClientTimings) {
    this.#timings = timings;
  }

  /** `connectedMs` is how long the connection was up, or 0 if the handshake never completed. */
  onDisconnect(address: string, connectedMs: number, nowMs: number): void {
    const { cooldownMsMax, cooldownMsMin } = this.#timings;
    const previousMs = this.#cooldowns.get(address)?.durationMs;
    const isReset = previousMs === undefined || connectedMs > resetFactor * previousMs;
    const durationMs = isReset ? cooldownMsMin : Math.min(cooldownMsMax, 2 * previousMs);
    this.#cooldowns.delete(address);
    this.#cooldowns.set(address, { durationMs, untilMs: nowMs + durationMs });
    const [oldest = ''] = this.#cooldowns.keys();
    if (this.#cooldowns.size > addressesMax) this.#cooldowns.delete(oldest);
  }

  isAvailable(address: string, nowMs: number): boolean {
    return nowMs >= (this.#cooldowns.get(address)?.untilMs ?? nowMs);
  }
}
