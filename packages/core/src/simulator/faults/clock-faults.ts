/**
 * Sets wall clocks years ahead or behind. After the faults it acts as an operator: it corrects the
 * clocks, and calls `resetTime` if a quorum of wrong clocks has moved replicated time.
 */
import type { Timings } from '../../limits.ts';
import type { SeededRandom } from '../../testing/seeded-random.ts';
import type { TimeChecker } from '../checkers/time.ts';
import type { SimProcess } from '../process.ts';
import type { FaultContext, RunUntil } from './fault-context.ts';

const dayMs = 86_400_000;
const resetTimeoutMs = 2_000;

export class ClockFaults {
  readonly #context: FaultContext;
  readonly #checker: TimeChecker;
  readonly #random: SeededRandom;
  /** How far a timestamp may be from the clock readings that it is based on. */
  readonly #toleranceMs: number;
  timeResets = 0;

  constructor(context: FaultContext, checker: TimeChecker, timings: Timings) {
    this.#context = context;
    this.#checker = checker;
    this.#random = context.random.fork('wrong clocks');
    // A leader extrapolates a reading for ten intervals. Its own clock may differ from the reading
    // by `clockSkewMsMax`, and may be set by as much again before the leader discards the reading.
    const intervalMs = Math.max(timings.statusIntervalMs, timings.electionTimeoutMsMin);
    this.#toleranceMs = 10 * intervalMs + 2 * timings.clockSkewMsMax + 2;
    checker.timeMsMaxOf = (id) =>
      (context.allProcesses[id - 1]?.machineClock.highestWallMs ?? 0) + this.#toleranceMs;
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (!context.shouldInject('wrongClock', random)) return;
    const errorMs = random.pick([-1, 1, 1]) * 365 * dayMs * (1 + random.nextInt(20));
    // A wrong time server misleads most of the machines at once.
    const isCommon = random.chance(20);
    const victims = isCommon
      ? context.processes.filter(() => random.chance(80))
      : [context.pickVictim()];
    const forMs = random.pick([100, 1_000, 5_000]);
    for (const victim of victims) {
      context.recordFault('wrongClock', victim.id);
      this.#setError(victim, errorMs);
      context.world.schedule(forMs, () => {
        if (victim.machineClock.wallErrorMs === errorMs) this.#setError(victim, 0);
      });
    }
  }

  heal(): void {
    for (const process of this.#context.allProcesses) this.#setError(process, 0);
  }

  /** Waits until replicated time is neither far ahead of the corrected clocks nor behind them. */
  async recover(runUntil: RunUntil): Promise<void> {
    const checker = this.#checker;
    const wallsMs = this.#context.processes.map(({ machineClock }) => machineClock.wallMs());
    const targetMs = Math.min(...wallsMs) - this.#toleranceMs;
    await runUntil('replicated time to advance', () => checker.timeMs >= targetMs);
    if (checker.timeMs > Math.max(...wallsMs) + dayMs) await this.#resetTime(runUntil);
  }

  async #resetTime(runUntil: RunUntil): Promise<void> {
    const { processes, world } = this.#context;
    const wallMs = this.#synchronize();
    await runUntil('a time-ahead alarm', () =>
      processes.some((p) => p.replica?.status().alarms.some(({ kind }) => kind === 'time-ahead')),
    );
    this.#checker.isResetRequested = true;
    let retryAtMs = 0;
    await runUntil('resetTime to take effect', () => {
      if (this.#checker.timeMs < wallMs + dayMs) return true;
      if (world.nowMs < retryAtMs) return false;
      retryAtMs = world.nowMs + resetTimeoutMs;
      // The call fails on a replica that is stopping, or that has not seen the corrected clocks.
      const { replica } = this.#random.pick(processes);
      replica?.resetTime({ timeoutMs: resetTimeoutMs }).catch(() => undefined);
      return false;
    });
    this.timeResets += 1;
    // From here on, the readings of the wrong clocks no longer justify a timestamp.
    for (const { machineClock } of this.#context.allProcesses)
      machineClock.highestWallMs = machineClock.wallMs();
  }

  /** Removes all drift and offsets, since `resetTime` needs clocks that agree. Returns the time. */
  #synchronize(): number {
    const clocks = this.#context.allProcesses.map(({ machineClock }) => machineClock);
    const wallMs = Math.max(...clocks.map((clock) => clock.wallMs()));
    for (const clock of clocks) {
      clock.rate = 1;
      clock.wallOffsetMs += wallMs - clock.wallMs();
    }
    return wallMs;
  }

  /**
   * With leases, a replica detects a suspension from its wall clock, and setting that clock back
   * could hide the suspension. If suspensions are possible, the machine is therefore rebooted.
   */
  #setError(process: SimProcess, errorMs: number): void {
    const { clocks, faultProfile } = this.#context;
    const { machineClock } = process;
    const canBeSuspended = clocks.lease !== undefined && faultProfile.clockJump > 0;
    if (canBeSuspended && errorMs < machineClock.wallErrorMs) this.#context.crash(process, 20);
    machineClock.wallErrorMs = errorMs;
  }
}
