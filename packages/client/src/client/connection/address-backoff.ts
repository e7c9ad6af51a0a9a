/**
 * Tracks a cooldown for each address that a client has disconnected from. Without cooldowns, the
 * client would keep following redirects to a leader that is down or that this client cannot reach.
 */
import { highestLimits } from '@rsl/core/internal';
import type { ClientTimings } from '../client-options.ts';

/**
 * An address's cooldown doubles with each disconnect, unless the connection lasted more than
 * `resetFactor` times the previous cooldown. For example, after a cooldown of 100 ms, a connection
 * that lasts over 400 ms resets the cooldown to its minimum. Keep the factor above 1.
 */
const resetFactor = 4;

interface Cooldown {
  readonly durationMs: number;
  readonly untilMs: number;
}

export class AddressBackoff {
  readonly #timings: ClientTimings;
  readonly #cooldowns = new Map<string, Cooldown>();

  constructor(timings: ClientTimings) {
    this.#timings = timings;
  }

  /**
   * Starts a cooldown for `address`. `connectedMs` is how long the connection was up, or 0 if the
   * handshake never completed.
   */
  onDisconnect(address: string, connectedMs: number, nowMs: number): void {
    const { cooldownMsMax, cooldownMsMin } = this.#timings;
    const previousMs = this.#cooldowns.get(address)?.durationMs;
    const isReset = previousMs === undefined || connectedMs > resetFactor * previousMs;
    const durationMs = isReset ? cooldownMsMin : Math.min(cooldownMsMax, 2 * previousMs);
    // Delete first, so that the map stays ordered from oldest to newest.
    this.#cooldowns.delete(address);
    this.#cooldowns.set(address, { durationMs, untilMs: nowMs + durationMs });
    const [oldest = ''] = this.#cooldowns.keys();
    // Replicas can redirect to any number of addresses, so only the most recent ones are tracked.
    if (this.#cooldowns.size > highestLimits.membersMax) this.#cooldowns.delete(oldest);
  }

  isAvailable(address: string, nowMs: number): boolean {
    return nowMs >= (this.#cooldowns.get(address)?.untilMs ?? nowMs);
  }
}
