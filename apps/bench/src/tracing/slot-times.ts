/** Uses trace events to compute the time at which each slot reached a given stage. */
import type { SlotStage, TraceEvent } from './tracer.ts';

export type SlotTimes = ReadonlyMap<number, number>; // Maps a slot to a time in milliseconds.

/** Returns when each slot first reached `stage`. `peer` selects only the events for that peer. */
export function slotTimesOf(
  events: readonly TraceEvent[],
  stage: SlotStage,
  peer?: number,
): SlotTimes {
  const times = new Map<number, number>();
  // A 2b is cumulative: it also acknowledges every slot since the previous 2b.
  const isVote = stage === 'voted' || stage === 'vote-received';
  let highestSlot: number | undefined;
  for (const [eventStage, slot, atMs, eventPeer] of events) {
    if (eventStage !== stage || (peer !== undefined && eventPeer !== peer)) continue;
    const first = isVote && highestSlot !== undefined ? highestSlot + 1 : slot;
    for (let s = first; s <= slot; s += 1) if (!times.has(s)) times.set(s, atMs);
    highestSlot = Math.max(highestSlot ?? slot, slot);
  }
  return times;
}

/** Returns, for each slot, the nth earliest of its times in `sources`, counting from 1. */
export function nthEarliestTimePerSlot(n: number, sources: readonly SlotTimes[]): SlotTimes {
  const times = new Map<number, number>();
  for (const slot of new Set(sources.flatMap((source) => [...source.keys()]))) {
    const sorted = sources.flatMap((source) => source.get(slot) ?? []).sort((a, b) => a - b);
    const atMs = sorted[n - 1];
    if (atMs !== undefined) times.set(slot, atMs);
  }
  return times;
}

/** For each decided slot, returns how many slots were in flight just after it was proposed. */
export function slotsInFlight(proposed: SlotTimes, decided: SlotTimes): number[] {
  const slots = [...proposed.keys()].filter((slot) => decided.has(slot)).sort((a, b) => a - b);
  let oldest = 0; // The index in `slots` of the oldest slot still in flight.
  return slots.map((slot, i) => {
    const atMs = proposed.get(slot) ?? NaN;
    while (oldest < i && (decided.get(slots[oldest] ?? NaN) ?? NaN) <= atMs) oldest += 1;
    return i - oldest + 1;
  });
}
