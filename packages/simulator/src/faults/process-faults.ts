/** Injects crashes, restarts, pauses and clock faults. Durations are in milliseconds. */
import type { CrashPoint, SimProcess } from '../nodes/process.ts';
import type { FaultContext } from './fault-context.ts';

const allProcessesId = 0;
/** By wire code: 1 is 1a, 2 is 1b, 4 is 2b, and 12 is lease-grant. */
const kindsNeedingDurability = new Set([1, 2, 4, 12]);

export class ProcessFaults {
  readonly #context: FaultContext;
  /** The label of a side effect that kills its process even outside the fault phases. */
  killerLabel: number | undefined;

  constructor(context: FaultContext) {
    this.#context = context;
  }

  tick(): void {
    const context = this.#context;
    const { random, processes } = context;
    if (context.shouldInject('crash')) this.#crash(context.pickVictim());
    if (context.shouldInject('powerLoss')) {
      context.recordFault('powerLoss', allProcessesId);
      for (const process of processes)
        context.crash(process, 20 + random.nextInt(500), /* isPowerLoss */ true);
    }
    if (context.shouldInject('restart')) this.#restart(context.pickVictim());
    if (context.shouldInject('pause')) {
      const victim = context.pickVictim();
      context.recordFault('pause', victim.id);
      victim.pause(50 + random.nextInt(1_500));
    }
    if (context.shouldInject('clockRate')) {
      const victim = context.pickVictim();
      context.recordFault('clockRate', victim.id);
      victim.hostClock.rate = random.pick(context.clocks.changedRates);
    }
    if (context.shouldInject('clockJump')) this.#jumpClock(context.pickVictim());
  }

  /** Randomly crashes or blocks a process just before it appends, sends or executes. */
  beforeEffect(process: SimProcess, effect: CrashPoint): void {
    const { random, faultProfile, isFaultPhase } = this.#context;
    if (!isFaultPhase || !process.isUp) return;
    const { crashMidTurn, blockEventLoop } = faultProfile;
    const canBlock = effect === 'execute' && blockEventLoop > 0;
    // Fault levels 1, 2 and 3 give a crash probability of 1, 4 and 9 in 10,000.
    if (crashMidTurn > 0 && random.nextInt(10_000) < crashMidTurn * crashMidTurn) {
      this.#context.recordFault('crashMidTurn', process.id);
      this.#context.crash(process, 1 + random.nextInt(random.pick([30, 800])));
    } else if (canBlock && random.nextInt(1_000) < 2 * blockEventLoop) {
      this.#context.recordFault('blockEventLoop', process.id);
      process.block(20 + random.nextInt(random.pick([100, 1_000])));
    }
  }

  /** Sometimes crashes a process right after it has sent a message that must be durable first. */
  afterSend(sender: SimProcess, frame: Uint8Array): void {
    const { faultProfile, isFaultPhase, random, world } = this.#context;
    // Byte 2 of a frame is its channel (0 for Paxos), and byte 3 is the message kind.
    const needsDurability = frame[2] === 0 && kindsNeedingDurability.has(frame[3] ?? 0);
    if (!isFaultPhase || faultProfile.crashAfterSend === 0 || !needsDurability) return;
    if (random.nextInt(1_000) >= 2 * faultProfile.crashAfterSend) return;
    world.schedule(0.05, () => {
      if (!this.#context.isFaultPhase || !sender.isUp) return;
      this.#context.recordFault('crashAfterSend', sender.id);
      this.#context.crash(sender, 1 + random.nextInt(50));
    });
  }

  /** Kills a process that runs the side effect `label`, if the effect is one that does so. */
  tryKillByEffect(process: SimProcess, label: number): boolean {
    const { faultProfile, isFaultPhase, random } = this.#context;
    const isKiller = isFaultPhase && label % 100 < faultProfile.killerEffect;
    if (!isKiller && label !== this.killerLabel) return false;
    this.#context.recordFault('killerEffect', process.id);
    this.#context.crash(process, 20 + random.nextInt(200));
    return true;
  }

  heal(): void {
    for (const process of this.#context.processes) process.resume();
  }

  #crash(victim: SimProcess): void {
    if (!victim.isUp) return;
    this.#context.recordFault('crash', victim.id);
    this.#context.crash(victim, 20 + this.#context.random.nextInt(2_000));
  }

  #restart(victim: SimProcess): void {
    if (victim.replica === undefined) return;
    this.#context.recordFault('restart', victim.id);
    void victim.close();
  }

  /**
   * Makes the victim's monotonic clock or wall clock jump. Leases assume that the monotonic clock
   * never jumps, so with leases, a suspension of the machine replaces that jump.
   */
  #jumpClock(victim: SimProcess): void {
    const { clocks, random } = this.#context;
    const { id, hostClock, blockedMs } = victim;
    const hasLeases = clocks.lease !== undefined;
    // A blocked victim might already be suspended. Leave its wall clock alone, because the victim
    // needs that clock to detect the suspension.
    if (hasLeases && blockedMs > 0) return;
    this.#context.recordFault('clockJump', id);
    if (random.chance(50)) {
      if (hasLeases) return hostClock.suspend(random.nextInt(random.pick([30, 1_000, 10_000])));
      hostClock.jump(random.nextInt(random.pick([100, 2_000, 60_000])));
    } else hostClock.wallOffsetMs = random.nextInt(7_200_000) - 3_600_000;
  }
}
