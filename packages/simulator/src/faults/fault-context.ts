/** The state and helpers that all fault injectors share. */
import type { SeededRandom } from '@rsl/testing';
import type { FaultKind, FaultProfile } from './fault-profile.ts';
import type { ClockConfig } from '../random-config.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { SimNetwork } from '../system/network.ts';
import type { SimWorld } from '../system/world.ts';
import type { LossBudget } from './loss-budget.ts';

/** How often each injector gets a chance to start a fault. */
export const faultIntervalMs = 50;

/** The probability of a fault per interval, in thousandths, indexed by `FaultLevel` (0 to 3). */
const faultChancePerMille = [0, 3, 10, 30] as const;

/**
 * Advances time until `isDone()` is true. By default, a timeout fails the simulation. If
 * `softTimeoutMs` is given, waits at most that long and returns without failing.
 */
export type RunUntil = (
  goal: string,
  isDone: () => boolean,
  softTimeoutMs?: number,
) => Promise<void>;

export interface FaultContextOptions {
  readonly world: SimWorld;
  readonly network: SimNetwork;
  readonly random: SeededRandom;
  readonly faultProfile: FaultProfile;
  readonly clocks: ClockConfig;
  /** Limits the faults that destroy durable data to a minority of the replicas. */
  readonly lossBudget: LossBudget;
  /** The processes that currently take part in the simulation, whether up or down. */
  readonly processes: readonly SimProcess[];
  /** All processes, including spares that may join later. Indexed by replica ID minus one. */
  readonly allProcesses: readonly SimProcess[];
  readonly recordTrace: (line: string) => void;
}

export class FaultContext {
  readonly world: SimWorld;
  readonly network: SimNetwork;
  readonly random: SeededRandom;
  readonly faultProfile: FaultProfile;
  readonly clocks: ClockConfig;
  readonly lossBudget: LossBudget;
  readonly processes: readonly SimProcess[];
  readonly allProcesses: readonly SimProcess[];
  readonly counts: Record<string, number> = {};
  readonly #recordTrace: (line: string) => void;
  /** True during the part of a run in which new faults may start. */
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
    this.#recordTrace = options.recordTrace;
  }

  /** Returns true if a fault of this kind should start in the current interval. */
  shouldInject(kind: FaultKind, random = this.random): boolean {
    if (!this.isFaultPhase || this.faultProfile[kind] === 0) return false;
    return random.nextInt(1_000) < faultChancePerMille[this.faultProfile[kind]];
  }

  recordFault(kind: FaultKind, id: number): void {
    this.counts[kind] = (this.counts[kind] ?? 0) + 1;
    this.#recordTrace(`${kind} ${id} ${this.world.nowMs}`);
  }

  /** Picks a random process. Favors leaders, whose failures are the most likely to expose bugs. */
  pickVictim(): SimProcess {
    const leaders = this.leaders();
    if (leaders.length > 0 && this.random.chance(/* percent */ 50))
      return this.random.pick(leaders);
    return this.random.pick(this.processes);
  }

  leaders(): readonly SimProcess[] {
    return this.processes.filter((process) => process.isLeader);
  }

  /** Kills a process or cuts its host's power, and restarts it later. */
  crash(process: SimProcess, downMs: number, isPowerLoss = this.random.chance(50)): void {
    if (!process.isUp) return;
    if (isPowerLoss) process.losePower();
    else process.kill();
    this.scheduleRestart(process, downMs);
  }

  /** Restarts a process after a delay, as a supervisor would. */
  scheduleRestart(process: SimProcess, delayMs: number): void {
    this.world.schedule(delayMs, () => {
      if (!process.isUp && this.processes.includes(process)) process.start();
    });
  }
}
