/**
 * Makes commands take simulated time to execute: on one follower, or on every replica while the
 * callers multiply their calls. Otherwise execution takes no time, so no load could be too high.
 */
import type { SeededRandom } from '@rsl/testing';
import type { SimProcess } from '../nodes/process.ts';
import type { FaultContext } from './fault-context.ts';

const allProcessesId = 0;

interface Slowdown {
  readonly msPerCommand: number;
  readonly untilMs: number;
}

export class LoadFaults {
  readonly #context: FaultContext;
  readonly #random: SeededRandom;
  /** Stays set until the fault phase ends, because a second overload would cost much real time. */
  #overload: (Slowdown & { readonly loadFactor: number }) | undefined;
  #slowFollower: (Slowdown & { readonly victim: SimProcess }) | undefined;

  constructor(context: FaultContext, random: SeededRandom) {
    this.#context = context;
    this.#random = random;
  }

  /** How many calls or bursts of calls each caller makes in place of one. */
  get loadFactor(): number {
    return this.#ifActive(this.#overload)?.loadFactor ?? 1;
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (this.#overload === undefined && context.shouldInject('overload', random)) {
      context.recordFault('overload', allProcessesId);
      this.#overload = { ...this.#randomSlowdown([10, 25, 50]), loadFactor: random.pick([4, 8]) };
    }
    if (this.#ifActive(this.#slowFollower) || !context.shouldInject('slowFollower', random)) return;
    const followers = context.processes.filter(({ isLeader, isUp }) => isUp && !isLeader);
    if (followers.length === 0) return;
    const victim = random.pick(followers);
    context.recordFault('slowFollower', victim.id);
    this.#slowFollower = { ...this.#randomSlowdown([30, 100, 300]), victim };
  }

  /** Blocks a process for as long as its commands take, but not beyond the end of the fault. */
  onExecuted(process: SimProcess, commandCount: number): void {
    const isVictim = this.#slowFollower?.victim === process;
    for (const slowdown of [this.#overload, isVictim ? this.#slowFollower : undefined]) {
      if (slowdown === undefined) continue;
      const remainingMs = slowdown.untilMs - this.#context.world.nowMs - process.blockedMs;
      if (remainingMs > 0)
        process.block(Math.min(commandCount * slowdown.msPerCommand, remainingMs));
    }
  }

  heal(): void {
    this.#overload = undefined;
    this.#slowFollower = undefined;
  }

  #randomSlowdown(msPerCommandChoices: readonly number[]): Slowdown {
    const untilMs = this.#context.world.nowMs + 1_000 + this.#random.nextInt(4_000);
    return { msPerCommand: this.#random.pick(msPerCommandChoices), untilMs };
  }

  #ifActive<T extends Slowdown>(slowdown: T | undefined): T | undefined {
    return slowdown && this.#context.world.nowMs < slowdown.untilMs ? slowdown : undefined;
  }
}
