/** The state machine of the application. */
import { defineMachine, effect } from '@rsl/node';

export const burstCalls = 20;

/** Has many kinds of values, because both revisions must encode each of them alike. */
export const entryOf = (round: number) => ({
  round,
  text: `é${round}`,
  fraction: round / 3,
  big: BigInt(round) << 70n,
  date: new Date(round),
  bytes: Uint8Array.of(round % 256),
  tags: new Set([round, null, true]),
  byName: new Map([['round', [round]]]),
});

type Entry = ReturnType<typeof entryOf>;

export interface Receipt {
  readonly writer: string;
  readonly round: number;
}

export const journal = defineMachine({
  module: import.meta.url,
  state: () => ({
    entries: new Map<string, Entry[]>(),
    counts: new Map<string, number>(),
    confirmed: new Map<string, number>(),
  }),
  effects: { confirm: effect<Receipt>() },
  commands: {
    append({ entries }, { writer, entry }: { writer: string; entry: Entry }, { effects }) {
      const own = entries.get(writer) ?? [];
      entries.set(writer, own);
      effects.confirm({ writer, round: entry.round });
      return own.push(entry);
    },
    increment({ counts }, writer: string) {
      const count = (counts.get(writer) ?? 0) + 1;
      counts.set(writer, count);
      return count;
    },
    /** Idempotent, because an effect may run more than once. */
    confirm({ confirmed }, { writer, round }: Receipt) {
      confirmed.set(writer, Math.max(round, confirmed.get(writer) ?? 0));
    },
  },
  queries: {
    lastEntry: ({ entries }, writer: string) => entries.get(writer)?.at(-1),
    confirmed: ({ confirmed }, writer: string) => confirmed.get(writer) ?? 0,
    state: ({ confirmed, counts, entries }, writer: string) => ({
      entries: entries.get(writer),
      // A backup may be taken in the middle of a burst.
      burstsStarted: Math.ceil((counts.get(writer) ?? 0) / burstCalls),
      burstsFinished: Math.floor((counts.get(writer) ?? 0) / burstCalls),
      confirmed: confirmed.get(writer),
    }),
  },
});
