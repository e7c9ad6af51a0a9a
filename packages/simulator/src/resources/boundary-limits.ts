/**
 * Picks extreme values for a replica's configurable limits. Commands of 16 MiB would make a
 * simulation too slow, so sizes may be scaled down: one simulated byte then represents `scale` real
 * bytes. Scaling applies to all limits in bytes, including those of the log.
 */
import { defaultLimits, type Limits, resolveLimits } from '@rsl/core';
import { frameOverheadBytes } from './frame-overhead.ts';
import { highestLimits, withInternalOptions } from '@rsl/core/internal';
import type { SeededRandom } from '@rsl/testing';
import type { LogBounds } from '../checkers/bounds.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

/** The sizes that all replicas of a group share. */
export interface GroupSizes {
  /** The size limit of a command, in simulated bytes. */
  readonly commandBytesMax: number;
  readonly scale: number;
}

const scaledSizes = (commandBytesMax: number, realBytes: number): GroupSizes => ({
  commandBytesMax,
  scale: realBytes / commandBytesMax,
});

const groupSizes: readonly GroupSizes[] = [
  // Just enough for the commands that the simulator itself proposes.
  { commandBytesMax: 128, scale: 1 },
  { commandBytesMax: 1_000, scale: 1 },
  // Larger than the spare room in a frame, to expose a frame size limit that is too low.
  { commandBytesMax: frameOverheadBytes + 1, scale: 1 },
  scaledSizes(4 * KiB, defaultLimits.commandBytesMax),
  scaledSizes(4 * KiB, highestLimits.commandBytesMax / 4),
  scaledSizes(4 * KiB, highestLimits.commandBytesMax),
  scaledSizes(16 * KiB, highestLimits.commandBytesMax),
];

export const randomGroupSizes = (random: SeededRandom): GroupSizes => random.pick(groupSizes);

/** Returns the default bounds of `fileLog`, `sharedFileLog` and `nvmLog`, in simulated bytes. */
export const scaledLogBounds = (scale: number): LogBounds => ({
  appendBytesMax: (128 * MiB) / scale,
  waitingBytesMax: (256 * MiB) / scale,
});

/**
 * Returns random limits. Each is at or near a boundary: its minimum, its maximum, its default, or
 * the size of the largest command.
 */
export function randomBoundaryLimits(random: SeededRandom, sizes: GroupSizes): Limits {
  const { scale } = sizes;
  const commandBytesMax = sizes.commandBytesMax * scale;
  const pick = (name: keyof typeof highestLimits, ...extraChoices: number[]): number =>
    random.pick([...extraChoices, defaultLimits[name], highestLimits[name]]);
  const real = resolveLimits(
    withInternalOptions({
      commandBytesMax,
      batchBytesMax: pick('batchBytesMax', 1, commandBytesMax - scale, commandBytesMax),
      batchCommandsMax: random.pick([1, 2, defaultLimits.batchCommandsMax, 2 ** 16 - 1]),
      slotsInFlightMax: pick('slotsInFlightMax', 1, 2),
      pendingCommandsMax: pick('pendingCommandsMax', 1, 16),
      // Listing the maximum again makes it twice as likely.
      pendingBytesMax: pick('pendingBytesMax', commandBytesMax, highestLimits.pendingBytesMax),
      pendingReadsMax: random.pick([1, defaultLimits.pendingReadsMax, 2 ** 23]),
      cacheBytesMax: pick('cacheBytesMax', 1, commandBytesMax),
      streamBytesMax: pick('streamBytesMax', 1),
    }),
  );
  return scaleDown(real, scale);
}

function scaleDown(real: Limits, scale: number): Limits {
  const entries = Object.entries(real).map(([name, value]: [string, number]) => {
    if (!name.includes('Bytes')) return [name, value];
    // Do not scale the space for frame headers, which keep their real size.
    const isForFrames = name === 'frameBytesMax' || name === 'sendQueueBytesMax';
    const fixedBytes = isForFrames ? frameOverheadBytes : 0;
    return [name, fixedBytes + Math.ceil((value - fixedBytes) / scale)];
  });
  return Object.fromEntries(entries) as Limits;
}
