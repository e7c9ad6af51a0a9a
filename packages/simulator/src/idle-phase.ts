/**
 * A phase of the simulation that pauses the clients, gives the group time to quiesce (suspend
 * heartbeats and timers), and may then inject a fault. The group must work normally when the
 * clients resume.
 */
import type { SeededRandom } from '@rsl/testing';
import type { FaultContext } from './faults/fault-context.ts';

export interface IdlePhaseOptions {
  readonly faultContext: FaultContext;
  readonly random: SeededRandom;
  /** How long the group must be idle before it quiesces. A value of 0 disables this phase. */
  readonly quiesceAfterMs: number;
  readonly clients: readonly { isPaused: boolean }[];
  readonly advance: (forMs: number) => Promise<void>; // Advances simulated time.
  readonly isFaultFree: boolean;
}

export class IdlePhase {
  readonly #options: IdlePhaseOptions;
  /**
   * A running total for the report. Each `run` adds the number of quiescent replicas at two
   * moments.
   */
  quiescentSamples = 0;

  constructor(options: IdlePhaseOptions) {
    this.#options = options;
  }

  /** Runs the phase, or returns false if it is disabled. May leave fault injection turned on. */
  async run(): Promise<boolean> {
    const { advance, clients, random, quiesceAfterMs } = this.#options;
    if (quiesceAfterMs === 0) return false;
    for (const client of clients) client.isPaused = true;
    await advance(2 * quiesceAfterMs + random.nextInt(3_000));
    this.#sampleQuiescence();
    this.#injectFault();
    await advance(random.pick([0, 100, 1_000, 5_000]));
    this.#sampleQuiescence();
    for (const client of clients) client.isPaused = false;
    return true;
  }

  #sampleQuiescence(): void {
    const { processes } = this.#options.faultContext;
    const quiescent = processes.filter(({ replica }) => replica?.status().isQuiescent === true);
    this.quiescentSamples += quiescent.length;
  }

  #injectFault(): void {
    const { faultContext, isFaultFree, random } = this.#options;
    if (isFaultFree) return;
    const downMs = random.pick([1, 500, 10_000]);
    const [leader] = faultContext.leaders();
    const choice = random.pick(['crash leader', 'crash any', 'enable faults', 'nothing'] as const);
    if (choice === 'crash leader' && leader !== undefined) faultContext.crash(leader, downMs);
    if (choice === 'crash any') faultContext.crash(random.pick(faultContext.processes), downMs);
    if (choice === 'enable faults') faultContext.isFaultPhase = true;
  }
}
