/** From marks to when each slot got where. */
import type { TraceEvent, SlotStage } from './tracer.ts';

/** Milliseconds, by slot. */
export type SlotTimes = ReadonlyMap<number, number>;

/** When each slot first got to that stage; with that peer, if one is named. */
export function slotTimesOf(
  marks: readonly TraceEvent[],
  stage: SlotStage,
  peer?: number,
): SlotTimes {
  const moments = new Map<number, number>();
  // A vote is for all slots through its own: also for those behind the vote before.
  const isVote = stage === 'voted' || stage === 'vote-received';
  let through: number | undefined;
  for (const [itsStage, slot, atMs, itsPeer] of marks) {
    if (itsStage !== stage || (peer !== undefined && itsPeer !== peer)) continue;
    const first = isVote && through !== undefined ? through + 1 : slot;
    for (let each = first; each <= slot; each += 1) if (!moments.has(each)) moments.set(each, atMs);
    through = Math.max(through ?? slot, slot);
  }
  return moments;
}

/** When each slot had so many of these behind it. */
export function nthEarliest(count: number, all: readonly SlotTimes[]): SlotTimes {
  const moments = new Map<number, number>();
  for (const slot of new Set(all.flatMap((each) => [...each.keys()]))) {
    const atMs = all.flatMap((each) => each.get(slot) ?? []).sort((a, b) => a - b)[count - 1];
    if (atMs !== undefined) moments.set(slot, atMs);
  }
  return moments;
}

/** For each slot that has both: how many were proposed and not decided, itself among them. */
export function slotsInFlight(proposed: SlotTimes, decided: SlotTimes): number[] {
  const slots = [...proposed.keys()].filter((slot) => decided.has(slot)).sort((a, b) => a - b);
  let oldest = 0;
  return slots.map((slot, i) => {
    const atMs = proposed.get(slot) ?? NaN;
    while (oldest < i && (decided.get(slots[oldest] ?? NaN) ?? NaN) <= atMs) oldest += 1;
    return i - oldest + 1;
  });
}
