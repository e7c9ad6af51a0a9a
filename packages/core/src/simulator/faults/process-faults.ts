import type { CrashPoint, SimProcess } from '../process.ts';
import type { FaultContext } from './fault-context.ts';

/** What happens to processes and to their clocks. */
export class ProcessFaults {
  readonly #field: FaultContext;

  constructor(field: FaultContext) {
    this.#field = field;
  }

  tick(): void {
    const field = this.#field;
    const { random, processes } = field;
    if (field.shouldInject('crash')) this.#crash(field.pickVictim());
    if (field.shouldInject('powerLoss')) {
      field.recordFault('powerLoss', 0);
      for (const each of processes) field.crash(each, 20 + random.nextInt(500));
    }
    if (field.shouldInject('restart')) this.#restart(field.pickVictim());
    if (field.shouldInject('pause')) {
      const victim = field.pickVictim();
      field.recordFault('pause', victim.id);
      victim.pause(50 + random.nextInt(1_500));
    }
    if (field.shouldInject('clockRate')) {
      const victim = field.pickVictim();
      field.recordFault('clockRate', victim.id);
      victim.machineClock.rate = random.pick(field.clocks.changedRates);
    }
    if (field.shouldInject('clockJump')) this.#jump(field.pickVictim());
  }

  /** Called before each effect: here a process may end, or block. */
  beforeEffect(process: SimProcess, effect: CrashPoint): void {
    const { random, faultProfile, isFaultPhase } = this.#field;
    if (!isFaultPhase || !process.isUp) return;
    if (
      faultProfile.crashMidTurn > 0 &&
      random.nextInt(10_000) < faultProfile.crashMidTurn * faultProfile.crashMidTurn
    ) {
      this.#field.recordFault('crashMidTurn', process.id);
      this.#field.crash(process, 1 + random.nextInt(random.pick([30, 800])));
    } else if (
      effect === 'execute' &&
      faultProfile.blockEventLoop > 0 &&
      random.nextInt(1_000) < 2 * faultProfile.blockEventLoop
    ) {
      this.#field.recordFault('blockEventLoop', process.id);
      process.pause(process.blockedMs + 20 + random.nextInt(random.pick([100, 1_000])));
    }
  }

  heal(): void {
    for (const process of this.#field.processes) process.resume();
  }

  #crash(victim: SimProcess): void {
    if (!victim.isUp) return;
    this.#field.recordFault('crash', victim.id);
    this.#field.crash(victim, 20 + this.#field.random.nextInt(2_000));
  }

  #restart(victim: SimProcess): void {
    if (victim.replica === undefined) return;
    this.#field.recordFault('restart', victim.id);
    void victim.close();
  }

  /**
   * Where leases are on a monotonic clock goes on as it must, and a machine that is suspended
   * stands still. A calendar that is set back within that time would hide it, which no replica can
   * find out: so neither happens to whoever waits, and has not looked at its clocks since.
   */
  #jump(victim: SimProcess): void {
    const { clocks, random } = this.#field;
    const { id, machineClock, blockedMs } = victim;
    const isLeased = clocks.lease !== undefined;
    if (isLeased && blockedMs > 0) return;
    this.#field.recordFault('clockJump', id);
    if (random.chance(50)) {
      if (isLeased) return victim.suspend(random.nextInt(random.pick([30, 1_000, 10_000])));
      machineClock.jump(random.nextInt(random.pick([100, 2_000, 60_000])));
    } else machineClock.wallOffsetMs = random.nextInt(7_200_000) - 3_600_000;
  }
}
