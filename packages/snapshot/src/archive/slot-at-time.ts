/**
 * Finds the slot of a time in an archive. The group's clock only rises, except where an operator
 * has reset it. So a time belongs to the slot after which the clock passes it, and is ambiguous if
 * the clock passes it more than once.
 */
import { InvalidOptionError, type Slot } from '@rsl/core';
import { LogClock } from '@rsl/core/protocol';
import { expiredError, gapError, isDamage } from './archive-errors.ts';
import type { FileHeader, LogFile } from './archive-files.ts';
import { type ArchiveIndex, type Segment, unlessDamaged } from './archive-index.ts';
import { imageHeaderAt } from './archived-snapshots.ts';
import { decodeBody } from './slot-run.ts';

/** The slot after which the clock passes a time, and the time that the clock then shows. */
interface Crossing {
  readonly slot: Slot;
  readonly nextMs: number;
}

const formatTime = (ms: number): string => new Date(ms).toISOString();

export async function findSlotAt(index: ArchiveIndex, timeMs: number): Promise<Slot> {
  if (typeof timeMs !== 'number' || Number.isNaN(new Date(timeMs).getTime()))
    throw new InvalidOptionError('timeMs', `expected Unix milliseconds, got ${timeMs}`);
  const { directory, lastSlot, startSlot } = index;
  const startMs = await findStartTime(index).catch(zeroIfDamaged);
  const crossings: Crossing[] = [];
  let isAmbiguous = false;
  let clockMs = startMs;
  /** The first of the segments without a readable header, since the last one that has it. */
  let unknown: Segment | undefined;
  for (const segment of index.segments(startSlot + 1, lastSlot)) {
    const found = findHeader(index, segment);
    unknown ??= found === undefined ? segment : undefined;
    if (found === undefined) continue;
    const { file, header } = found;
    if (unknown !== undefined && clockMs <= timeMs && timeMs < header.before.timeMs)
      throwDamageOf(index, unknown);
    // A clock that was ahead hides the true times of its slots, back to when it jumped.
    for (const { toMs } of header.resets)
      isAmbiguous ||= crossings.some(({ nextMs }) => nextMs > toMs);
    if (mayPass(header, timeMs)) {
      if (file.isGap) throw gapError(directory, file.firstSlot, file.lastSlot);
      isAmbiguous = (await addCrossings(index, file, timeMs, crossings)) || isAmbiguous;
    }
    [unknown, clockMs] = [undefined, header.after.timeMs];
  }
  if (unknown !== undefined && clockMs <= timeMs) throwDamageOf(index, unknown);
  const endMs = Math.max(clockMs, index.completeAtMs);
  const slots = crossings.map(({ slot }) => slot).filter((slot) => slot >= startSlot);
  if (clockMs <= timeMs && timeMs <= endMs) slots.push(lastSlot);
  const time = formatTime(timeMs);
  if (slots[0] === undefined && timeMs > endMs) {
    const end = formatTime(endMs);
    const problem = `${time} is after the window of ${directory}, which ends at ${end}`;
    throw new InvalidOptionError('at', `${problem}; omit the time to get the latest state`);
  }
  if (slots[0] === undefined) {
    const error = expiredError(time, directory, startSlot + 1);
    error.message += `, at ${formatTime(startMs)}`;
    throw error;
  }
  if (slots.length === 1 && !isAmbiguous) return slots[0];
  const problem = `${time} is ambiguous, because the group's clock was ahead and has been reset`;
  const advice = `pass a slot instead (--through). The clock passed that time after slot`;
  throw new InvalidOptionError('at', `${problem}; ${advice} ${slots.join(', and after ')}`);
}

/** Resolves with the time of the oldest state that can be restored, or 0 if there is none. */
export async function findStartTime(index: ArchiveIndex): Promise<number> {
  const { startSlot } = index;
  const [file] = index.filesWith(startSlot + 1);
  if (startSlot > 0) {
    const header = file?.firstSlot === startSlot + 1 && unlessDamaged(() => index.headerOf(file));
    return header ? header.before.timeMs : (await imageHeaderAt(index, startSlot)).timeMs;
  }
  // The clock shows 0 until the first batch.
  for (const segment of index.segments(1, index.lastSlot)) {
    const { file: first, header } = findHeader(index, segment) ?? {};
    if (first === undefined || header === undefined) break;
    if (first.isGap) return header.after.timeMs;
    const clock = new LogClock(header.before);
    for (const { value } of decodeBody((await index.read(first)).body, first.firstSlot))
      if (clock.advance(value) > 0) return clock.timeMs;
  }
  return 0;
}

function zeroIfDamaged(error: unknown): number {
  if (isDamage(error)) return 0;
  throw error;
}

function findHeader(index: ArchiveIndex, { file }: Segment) {
  const header = file && unlessDamaged(() => index.headerOf(file));
  return file && header && { file, header };
}

function throwDamageOf(index: ArchiveIndex, { file, firstSlot }: Segment): never {
  if (file !== undefined) index.headerOf(file);
  throw index.holeError(firstSlot);
}

function mayPass({ after, before, resets }: FileHeader, timeMs: number): boolean {
  const starts = [before.timeMs, ...resets.map(({ toMs }) => toMs)];
  const ends = [...resets.map(({ fromMs }) => fromMs), after.timeMs];
  return starts.some((startMs, i) => startMs <= timeMs && timeMs < (ends[i] as number));
}

/** Resolves with true if a reset in the file shows that the clock was ahead at a crossing. */
async function addCrossings(
  index: ArchiveIndex,
  file: LogFile,
  timeMs: number,
  crossings: Crossing[],
): Promise<boolean> {
  const { body, header } = await index.read(file);
  const clock = new LogClock(header.before);
  let wasAhead = false;
  for (const { slot, value } of decodeBody(body, file.firstSlot)) {
    const [previousMs, nextMs] = [clock.timeMs, clock.advance(value)];
    if (nextMs < previousMs) wasAhead ||= crossings.some((crossing) => crossing.nextMs > nextMs);
    // Files may overlap, and a clock at 0 has yet to start.
    const isNew = slot - 1 > (crossings.at(-1)?.slot ?? 0) && previousMs > 0;
    if (isNew && previousMs <= timeMs && timeMs < nextMs)
      crossings.push({ slot: slot - 1, nextMs });
  }
  return wasAhead;
}
