import type { FaultContext } from './faults/fault-context.ts';
import type { SeededRandom } from '../testing/seeded-random.ts';

export interface IdlePhaseOptions {
  readonly faultContext: FaultContext;
  readonly random: SeededRandom;
  /** 0: nobody ever sleeps. */
  readonly quiesceAfterMs: number;
  /** They begin nothing while they are told to be quiet. */
  readonly clients: readonly { isPaused: boolean }[];
  readonly advance: (forMs: number) => Promise<void>;
  /** Nothing ever goes wrong. */
  readonly isFaultFree: boolean;
}

/**
 * Nobody wants anything for a while, and the group may fall asleep; then something goes wrong, or
 * nothing does. When clients come back, all must be as it was.
 */
export class IdlePhase {
  readonly #options: IdlePhaseOptions;
  /** How often a replica was found asleep. */
  quiescentSamples = 0;

  constructor(options: IdlePhaseOptions) {
    this.#options = options;
  }

  /** True if there was one; it may end in a storm. */
  async run(): Promise<boolean> {
    const { advance, clients, random, quiesceAfterMs } = this.#options;
    if (quiesceAfterMs === 0) return false;
    for (const each of clients) each.isPaused = true;
    await advance(2 * quiesceAfterMs + random.nextInt(3_000));
    this.#count();
    this.#disturb();
    await advance(random.pick([0, 100, 1_000, 5_000]));
    this.#count();
    for (const each of clients) each.isPaused = false;
    return true;
  }

  #count(): void {
    const { processes } = this.#options.faultContext;
    this.quiescentSamples += processes.filter(
      ({ replica }) => replica?.status().isQuiescent === true,
    ).length;
  }

  #disturb(): void {
    const { faultContext, isFaultFree, random } = this.#options;
    if (isFaultFree) return;
    const downMs = random.pick([1, 500, 10_000]);
    const [leader] = faultContext.leaders();
    switch (random.pick(['leader', 'anybody', 'storm', 'nothing'])) {
      case 'leader':
        if (leader !== undefined) faultContext.crash(leader, downMs);
        return;
      case 'anybody':
        return faultContext.crash(random.pick(faultContext.processes), downMs);
      case 'storm':
        faultContext.isFaultPhase = true;
        return;
      default:
        return;
    }
  }
}
