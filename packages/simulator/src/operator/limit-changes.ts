/** Gives replicas different limits, and changes those limits across restarts. */
import type { Limits } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import type { SimProcess } from '../nodes/process.ts';
import { frameOverheadBytes } from '../resources/frame-overhead.ts';
import type { OperatorContext } from './operator-context.ts';
import { scheduleRollingChange } from './rolling-change.ts';
import { openSessionBurst } from './session-burst.ts';

const KiB = 1024;
export const largeCommandBytesMax = 128 * KiB;
const commandBytesMaxChoices = [4 * KiB, 24 * KiB, largeCommandBytesMax, largeCommandBytesMax];
/** The lowest two hold 64 and 80 sessions, so that a burst of sessions reaches the limit. */
const memoryBytesMaxChoices = [256 * KiB, 320 * KiB, 2 ** 26, 2 ** 30, 2 ** 32];
/** As in production, the frame size limit is the same on all replicas. */
const frameBytesMax = 2 * largeCommandBytesMax + frameOverheadBytes;

function withCommandLimit(limits: Limits, commandBytesMax: number): Limits {
  const batchBytesMax = Math.min(limits.batchBytesMax, commandBytesMax);
  const sendQueueBytesMax = Math.max(limits.sendQueueBytesMax, frameBytesMax);
  const forwardedBytesMax = Math.max(limits.forwardedBytesMax, 2 * commandBytesMax);
  // As in production, the reserve holds several values. The size of a small log depends on it.
  const logReserveBytes = Math.max(limits.logReserveBytes, 4 * commandBytesMax);
  const derived = { sendQueueBytesMax, forwardedBytesMax, logReserveBytes };
  return { ...limits, ...derived, batchBytesMax, commandBytesMax, frameBytesMax };
}

export class LimitChanges {
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;

  constructor(context: OperatorContext, random: SeededRandom) {
    this.#context = context;
    this.#random = random;
    if (context.faults.faultProfile.limitsChange === 0) return;
    const startsWithLargeLimit = random.chance(70);
    for (const process of context.faults.allProcesses)
      this.#setLimits(process, startsWithLargeLimit ? largeCommandBytesMax : 'random');
  }

  /**
   * Sometimes picks new extreme limits for a replica's next start. The replica must then read a
   * log that it wrote under different extreme limits.
   */
  tickBoundaryLimits(): void {
    const { faults, plan } = this.#context;
    const random = this.#random;
    if (!plan.resources.boundaryLimits || !random.chance(1)) return;
    const process = random.pick(faults.processes);
    process.nextLimits = { ...process.nextLimits, ...plan.resources.pickLimits(random) };
  }

  /** Sometimes restarts replicas with other limits on the size of a command and on memory. */
  tick(): void {
    const { faults } = this.#context;
    const random = this.#random;
    if (!faults.shouldInject('limitsChange', random)) return;
    const commandBytesMax = random.pick(commandBytesMaxChoices);
    scheduleRollingChange(faults, random, 'limitsChange', (process) => {
      this.#setLimits(process, commandBytesMax);
    });
    faults.world.schedule(random.nextInt(2_000), () => openSessionBurst(this.#context, random));
  }

  #setLimits(process: SimProcess, limit: number | 'random'): void {
    const bytesMax = limit === 'random' ? this.#random.pick(commandBytesMaxChoices) : limit;
    process.nextLimits = withCommandLimit(process.nextLimits, bytesMax);
    process.nextMemoryBytesMax = this.#random.pick(memoryBytesMaxChoices);
  }
}
