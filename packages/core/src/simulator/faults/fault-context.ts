import type { MemoryNetwork } from '../../testing/memory-transport.ts';
import type { FaultKind, FaultProfile } from './fault-profile.ts';
import type { SeededRandom } from '../../testing/seeded-random.ts';
import type { ClockConfig } from '../random-config.ts';
import type { SimProcess } from '../process.ts';
import type { SimWorld } from '../world.ts';
import type { LossBudget } from './loss-budget.ts';

/** How often `happens` is asked while faults are on. */
export const faultIntervalMs = 50;

/** Out of a thousand times, by level. */
const perMille = [0, 3, 10, 30] as const;

export interface FaultContextOptions {
  readonly world: SimWorld;
  readonly network: MemoryNetwork;
  readonly random: SeededRandom;
  readonly faultProfile: FaultProfile;
  readonly clocks: ClockConfig;
  readonly lossBudget: LossBudget;
  /** Those that take part. */
  readonly processes: readonly SimProcess[];
  /** By their ids, from 1. */
  readonly allProcesses: readonly SimProcess[];
  /** Part of the trace. */
  readonly recordTrace: (what: string) => void;
}

/** What the kinds of faults share: where they happen, chance, and the count of them. */
export class FaultContext {
  readonly world: SimWorld;
  readonly network: MemoryNetwork;
  readonly random: SeededRandom;
  readonly faultProfile: FaultProfile;
  readonly clocks: ClockConfig;
  readonly lossBudget: LossBudget;
  readonly processes: readonly SimProcess[];
  readonly allProcesses: readonly SimProcess[];
  readonly counts: Record<string, number> = {};
  readonly #note: (what: string) => void;
  /** Of its own: what is drawn for shelves changes nothing else. */
  readonly #shelfChance: (below: number) => number;
  /** False in good weather: nothing new happens. */
  isFaultPhase = false;

  constructor(options: FaultContextOptions) {
    this.world = options.world;
    this.network = options.network;
    this.random = options.random;
    this.faultProfile = options.faultProfile;
    this.clocks = options.clocks;
    this.lossBudget = options.lossBudget;
    this.processes = options.processes;
    this.allProcesses = options.allProcesses;
    this.#note = options.recordTrace;
    const shelves = options.random.fork('shelves at a crash');
    this.#shelfChance = (below) => shelves.nextInt(below);
  }

  /** True if such a fault begins in this interval. */
  shouldInject(kind: FaultKind, random = this.random): boolean {
    if (!this.isFaultPhase || this.faultProfile[kind] === 0) return false;
    return random.nextInt(1_000) < perMille[this.faultProfile[kind]];
  }

  recordFault(kind: FaultKind, who: number): void {
    this.counts[kind] = (this.counts[kind] ?? 0) + 1;
    this.#note(`${kind} ${who} ${this.world.nowMs}`);
  }

  /** Leaders more often than others: whoever decides has the most to lose. */
  pickVictim(): SimProcess {
    const leaders = this.leaders();
    if (leaders.length > 0 && this.random.chance(50)) return this.random.pick(leaders);
    return this.random.pick(this.processes);
  }

  leaders(): readonly SimProcess[] {
    return this.processes.filter((process) => process.isLeader);
  }

  /** It dies now, and comes back. */
  crash(process: SimProcess, downMs: number, survivors = this.random.nextInt(3)): void {
    if (!process.isUp) return;
    process.kill(survivors, this.#shelfChance);
    this.scheduleRestart(process, downMs);
  }

  /** Whoever looks after the machines starts what does not run. */
  scheduleRestart(process: SimProcess, delayMs: number): void {
    this.world.schedule(delayMs, () => {
      if (!process.isUp && this.processes.includes(process)) process.start();
    });
  }
}
