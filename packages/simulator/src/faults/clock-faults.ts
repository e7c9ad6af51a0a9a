/**
 * Sets wall clocks years ahead or behind, and corrects them when the faults end. If a quorum of
 * wrong clocks has moved replicated time (the clock that state machines see) into the future, calls
 * `resetTime` as an operator would.
 */
import type { Timings } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import type { TimeChecker } from '../checkers/time.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { FaultContext, RunUntil } from './fault-context.ts';

const dayMs = 86_400_000;
const resetTimeoutMs = 2_000;
const restartDelayMs = 20;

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
    const intervalMs = Math.max(timings.statusIntervalMs, timings.electionTimeoutMsMin);
    const readingAgeMsMax = 10 * intervalMs; // A leader ignores older readings of peers' clocks.
    const allowedSkewMs = timings.clockSkewMsMax;
    const undetectedJumpMs = timings.clockSkewMsMax; // A replica notices only larger clock jumps.
    const marginMs = 2;
    this.#toleranceMs = readingAgeMsMax + allowedSkewMs + undetectedJumpMs + marginMs;
    checker.wallClockPeakMsOf = (id) =>
      (context.allProcesses[id - 1]?.hostClock.highestWallMs ?? 0) + this.#toleranceMs;
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (!context.shouldInject('wrongClock', random)) return;
    const direction = random.pick([-1, 1, 1]); // Ahead twice as often as behind.
    const errorMs = direction * 365 * dayMs * (1 + random.nextInt(20));
    // Sometimes simulate a faulty time server, which affects most of the machines at once.
    const isWidespread = random.chance(20);
    const victims = isWidespread
      ? context.processes.filter(() => random.chance(80))
      : [context.pickVictim()];
    const forMs = random.pick([100, 1_000, 5_000]);
    for (const victim of victims) {
      context.recordFault('wrongClock', victim.id);
      this.#setClockError(victim, errorMs);
      context.world.schedule(forMs, () => {
        if (victim.hostClock.wallErrorMs === errorMs) this.#setClockError(victim, 0);
      });
    }
  }

  heal(): void {
    for (const process of this.#context.allProcesses) this.#setClockError(process, 0);
  }

  /**
   * Waits for replicated time to catch up with the corrected clocks. Resets replicated time if it
   * is more than a day ahead of them.
   */
  async recover(runUntil: RunUntil): Promise<void> {
    const checker = this.#checker;
    const wallTimesMs = this.#context.processes.map(({ hostClock }) => hostClock.wallMs());
    const targetMs = Math.min(...wallTimesMs) - this.#toleranceMs;
    await runUntil('replicated time to advance', () => checker.timeMs >= targetMs);
    if (checker.timeMs > Math.max(...wallTimesMs) + dayMs) await this.#resetTime(runUntil);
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
      // Ignore errors and retry: the replica may be stopping, or may not have seen the corrected
      // clocks yet.
      const { replica } = this.#random.pick(processes);
      replica?.resetTime({ timeoutMs: resetTimeoutMs }).catch(() => undefined);
      return false;
    });
    this.timeResets += 1;
    // Forget the wrong readings, so that the checker bounds time by the corrected clocks.
    for (const { hostClock } of this.#context.allProcesses)
      hostClock.highestWallMs = hostClock.wallMs();
  }

  /** Removes all drift and offsets, since `resetTime` needs clocks that agree. Returns the time. */
  #synchronize(): number {
    const clocks = this.#context.allProcesses.map(({ hostClock }) => hostClock);
    const wallMs = Math.max(...clocks.map((clock) => clock.wallMs()));
    for (const clock of clocks) {
      clock.rate = 1;
      clock.wallOffsetMs += wallMs - clock.wallMs();
    }
    return wallMs;
  }

  /**
   * Makes the machine's wall clock wrong by `errorMs`.
   *
   * A replica with leases uses its wall clock to detect that its machine was suspended. Setting the
   * clock back could hide a suspension, and the replica would then trust an expired lease. To avoid
   * that, this method also crashes the process if the run has both leases and suspensions (the
   * `clockJump` fault).
   */
  #setClockError(process: SimProcess, errorMs: number): void {
    const { clocks, faultProfile } = this.#context;
    const { hostClock } = process;
    const mustDetectSuspension = clocks.lease !== undefined && faultProfile.clockJump > 0;
    const isSetBack = errorMs < hostClock.wallErrorMs;
    if (mustDetectSuspension && isSetBack) this.#context.crash(process, restartDelayMs);
    hostClock.wallErrorMs = errorMs;
  }
}
