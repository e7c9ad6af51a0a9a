import type { FaultContext } from './faults/fault-context.ts';
import type { SeededRandom } from '../testing/seeded-random.ts';

export interface SoakPhaseOptions {
  readonly faultContext: FaultContext;
  readonly random: SeededRandom;
  /** 0: there are no days. */
  readonly soakMsMax: number;
  /** Of so many turns they take only one. */
  readonly clients: readonly { turnDivisor: number }[];
  readonly advance: (forMs: number) => Promise<void>;
  /** All that is wrong ends. */
  readonly heal: () => void;
}

const quietMsMax = 600_000;
const gustMsMax = 3_000;

/**
 * The group does its work for hours, as most groups do on most days: clients come now and then, and
 * what goes wrong does so minutes apart. So sessions, logs, snapshots and clocks that go apart get
 * as old as they do outside.
 */
export class SoakPhase {
  readonly #options: SoakPhaseOptions;

  constructor(options: SoakPhaseOptions) {
    this.#options = options;
  }

  /** True if there was one. */
  async run(): Promise<boolean> {
    const { advance, clients, soakMsMax, faultContext, heal, random } = this.#options;
    if (soakMsMax === 0) return false;
    const slowness = random.pick([10, 30, 100]);
    for (const each of clients) each.turnDivisor = slowness;
    let leftMs = soakMsMax / 4 + random.nextInt((3 * soakMsMax) / 4);
    while (leftMs > 0) {
      const quietMs = random.nextInt(quietMsMax);
      const gustMs = random.nextInt(gustMsMax);
      await advance(quietMs);
      faultContext.isFaultPhase = true;
      await advance(gustMs);
      heal();
      leftMs -= quietMs + gustMs;
    }
    for (const each of clients) each.turnDivisor = 1;
    return true;
  }
}
