/**
 * A long simulation phase of light load, with short bursts of faults that are minutes apart. It
 * gives sessions time to expire, logs and snapshots time to grow, and clocks time to drift.
 */
import type { SeededRandom } from '@rsl/testing';
import type { FaultContext } from './faults/fault-context.ts';

export interface SoakPhaseOptions {
  readonly faultContext: FaultContext;
  readonly random: SeededRandom;
  /**
   * The phase lasts a random 25% to 100% of this time. It then continues until a burst of faults
   * ends, which can take ten more minutes. 0 disables the phase.
   */
  readonly soakMsMax: number;
  /** Setting `loadDivisor` to n reduces a client's load to 1/n. */
  readonly clients: readonly { loadDivisor: number }[];
  readonly advance: (forMs: number) => Promise<void>;
  /** Ends all faults. */
  readonly heal: () => void;
}

const quietMsMax = 600_000;
const burstMsMax = 3_000;

export class SoakPhase {
  readonly #options: SoakPhaseOptions;

  constructor(options: SoakPhaseOptions) {
    this.#options = options;
  }

  /** Runs the phase, or returns false if it is disabled. */
  async run(): Promise<boolean> {
    const { advance, clients, soakMsMax, faultContext, heal, random } = this.#options;
    if (soakMsMax === 0) return false;
    const loadDivisor = random.pick([10, 30, 100]);
    for (const client of clients) client.loadDivisor = loadDivisor;
    let remainingMs = soakMsMax / 4 + random.nextInt((3 * soakMsMax) / 4);
    while (remainingMs > 0) {
      const quietMs = random.nextInt(quietMsMax);
      const burstMs = random.nextInt(burstMsMax);
      await advance(quietMs);
      faultContext.isFaultPhase = true;
      await advance(burstMs);
      heal();
      remainingMs -= quietMs + burstMs;
    }
    for (const client of clients) client.loadDivisor = 1;
    return true;
  }
}
