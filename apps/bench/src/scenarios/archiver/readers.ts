/** The child processes that note when each slot reaches the archive, and the feed. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readHistory } from '@rsl/node';
import { openArchive } from '@rsl/snapshot/archive';

interface Setup {
  readonly directory: string;
}

/** At `atMs`, in Unix ms, the slots through `slot` could be read. */
export interface Arrival {
  readonly slot: number;
  readonly atMs: number;
}

/** `timeMs` is when the leader proposed the slot. */
export interface FeedArrival extends Arrival {
  readonly timeMs: number;
  readonly calls: number;
}

export interface Reader<A> {
  lastSlot(): number;
  arrivals(): readonly A[];
}

const pollIntervalMs = 20;

const readerOf = <A extends Arrival>(arrivals: readonly A[]): Reader<A> => ({
  lastSlot: () => arrivals.at(-1)?.slot ?? 0,
  arrivals: () => arrivals,
});

/** An error ends the process, which fails the parent's next call. */
export function watchArchive({ directory }: Setup): Reader<Arrival> {
  const arrivals: Arrival[] = [];
  void openArchive(directory).then(async (archive) => {
    for (;;) {
      const slot = archive.decidedThrough;
      if (slot !== arrivals.at(-1)?.slot) arrivals.push({ slot, atMs: Date.now() });
      await sleep(pollIntervalMs);
      await archive.refresh();
    }
  });
  return readerOf(arrivals);
}

export function followFeed({ directory }: Setup): Reader<FeedArrival> {
  const arrivals: FeedArrival[] = [];
  const options = { archive: directory, releases: join(directory, 'releases'), follow: true };
  void readHistory(options).then(async (history) => {
    for await (const { calls, slot, timeMs } of history)
      arrivals.push({ slot, timeMs, calls: calls.length, atMs: Date.now() });
  });
  return readerOf(arrivals);
}
