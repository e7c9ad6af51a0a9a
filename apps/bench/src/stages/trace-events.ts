/** Converts traced calls to the Trace Event format, which https://ui.perfetto.dev displays. */
import { roundTo } from '../math.ts';
import type { Trace } from './breakdown.ts';
import type { Stage } from './call-paths.ts';

/** A random subset of each load's sample is written, because each call may need its own row. */
const callsMax = 1_000;

interface Slice extends Stage {
  readonly args: object;
  /** The slices that are nested in this one. */
  readonly stages?: readonly Stage[];
}

/** Returns the JSON text for `traces`, whose keys are the titles of their loads. */
export function toTraceEvents(traces: Readonly<Record<string, Trace>>): string {
  const tracks = Object.entries(traces).flatMap(([title, trace]) =>
    [...tracksOf(trace)].map(([name, slices]) => ({ name: `${title}: ${name}`, slices })),
  );
  const traceEvents = tracks.flatMap(({ name, slices }, i) => [
    { ph: 'M', name: 'process_name', pid: i + 1, args: { name } },
    ...eventsOf(slices, i + 1),
  ]);
  return JSON.stringify({ traceEvents });
}

/** Returns a track for the calls, and one for each replica's appends of their slots. */
function tracksOf({ index, paths }: Trace): Map<string, Slice[]> {
  const chosen = paths.toSorted((a, b) => a.rank - b.rank).slice(0, callsMax);
  const calls = chosen.map((path) => ({ ...path, name: 'call', args: { slot: path.slot } }));
  const tracks = new Map<string, Slice[]>([['calls', calls]]);
  for (const span of new Set(chosen.flatMap(({ slot = 0 }) => index.ofSlot('append', slot)))) {
    const track = `log of replica ${span.replica}`;
    const args = { slots: 'slots' in span ? span.slots : [] };
    tracks.set(track, [...(tracks.get(track) ?? []), { ...span, name: 'append', args }]);
  }
  return tracks;
}

/** Puts each slice in the first row that is free, because the slices of a row must not overlap. */
function eventsOf(slices: readonly Slice[], pid: number): object[] {
  const rowEndsMs: number[] = [];
  return slices
    .toSorted((a, b) => a.startMs - b.startMs)
    .flatMap((slice) => {
      const freeRow = rowEndsMs.findIndex((endMs) => endMs <= slice.startMs);
      const row = freeRow < 0 ? rowEndsMs.length : freeRow;
      rowEndsMs[row] = slice.endMs;
      const tid = pid * callsMax + row;
      return [slice, ...(slice.stages ?? [])].map(({ endMs, name, startMs }) => {
        // Round the ends and not the durations, so that consecutive slices do not overlap.
        const [ts, end] = [roundTo(1_000 * startMs, 0), roundTo(1_000 * endMs, 0)];
        return { ph: 'X', name, pid, tid, ts, dur: end - ts, args: slice.args };
      });
    });
}
