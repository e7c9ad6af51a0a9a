/** Paces and counts the activities of the soak test's clients. */
import { setTimeout as delay } from 'node:timers/promises';
import { SeededRandom } from '@rsl/testing';

export interface MemberPorts {
  readonly peer: number;
  readonly redis: number;
  readonly admin: number;
}

/** The members of each group. The first is never killed, and the second is never replaced. */
export type Ports = Readonly<Record<'machine' | 'server', readonly MemberPorts[]>>;

export interface LoadOptions {
  readonly seed: number;
  /** Multiplies the rate of every activity. */
  readonly speed: number;
  readonly ports: Ports;
}

export class Load {
  readonly random: SeededRandom;
  /** How often each activity has succeeded. */
  readonly counts: Record<string, number> = {};
  ports: Ports;
  readonly speed: number;
  readonly #loops: Promise<void>[] = [];
  #isStopping = false;

  constructor({ ports, seed, speed }: LoadOptions) {
    this.random = new SeededRandom(seed);
    this.ports = ports;
    this.speed = speed;
  }

  /**
   * Calls `step` up to `perSecond` times per second, one call at a time, and counts the calls that
   * do not return false. An exception ends the process, and so fails the test.
   */
  repeat(activity: string, perSecond: number, step: () => Promise<unknown>): void {
    this.counts[activity] = 0;
    const loop = async (): Promise<void> => {
      while (!this.#isStopping) {
        const pause = delay((500 + this.random.nextInt(1_000)) / perSecond / this.speed);
        if ((await step()) !== false) this.counts[activity] = (this.counts[activity] ?? 0) + 1;
        await pause;
      }
    };
    this.#loops.push(loop());
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#loops);
  }
}
