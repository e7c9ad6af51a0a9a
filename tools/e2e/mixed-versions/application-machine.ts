/** The state machine of the application, in two versions that give the same results. */
import { defineMachine, effect, timer } from '@rsl/node';

export const burstCalls = 20;
/** Longer than a round, so that every snapshot, backup and migration has pending timers. */
const timerDelayMs = 3_000;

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

/**
 * Version 2 stores the counts and the timers' rounds in tenths. So the results are wrong unless its
 * migration has run exactly once, on the state and on the pending timers.
 */
export function defineJournal(module: string, version: 1 | 2) {
  const scale = version === 1 ? 1 : 10;
  return defineMachine({
    module,
    state: () => ({
      entries: new Map<string, Entry[]>(),
      counts: new Map<string, number>(),
      confirmed: new Map<string, number>(),
      expired: new Map<string, number[]>(),
    }),
    timers: { expire: timer<Receipt>() },
    effects: { confirm: effect<Receipt>() },
    commands: {
      append({ entries }, { writer, entry }: { writer: string; entry: Entry }, context) {
        context.effects.confirm({ writer, round: entry.round });
        context.timers.after(timerDelayMs).expire({ writer, round: entry.round * scale });
        return push(entries, writer, entry);
      },
      increment({ counts }, writer: string) {
        const count = (counts.get(writer) ?? 0) + scale;
        counts.set(writer, count);
        return count / scale;
      },
      /** Idempotent, because an effect may run more than once. */
      confirm({ confirmed }, { writer, round }: Receipt) {
        confirmed.set(writer, Math.max(round, confirmed.get(writer) ?? 0));
      },
      expire({ expired }, { writer, round }: Receipt) {
        push(expired, writer, round / scale);
      },
    },
    queries: {
      lastEntry: ({ entries }, writer: string) => entries.get(writer)?.at(-1),
      confirmed: ({ confirmed }, writer: string) => confirmed.get(writer) ?? 0,
      expiredCount: ({ expired }, writer: string) => expired.get(writer)?.length ?? 0,
      state: ({ confirmed, counts, entries, expired }, writer: string) => ({
        entries: entries.get(writer),
        // A backup may be taken in the middle of a burst.
        burstsStarted: Math.ceil((counts.get(writer) ?? 0) / scale / burstCalls),
        burstsFinished: Math.floor((counts.get(writer) ?? 0) / scale / burstCalls),
        confirmed: confirmed.get(writer),
        expired: expired.get(writer),
      }),
    },
    migrate:
      version === 1
        ? {}
        : {
            2({ counts }, { pendingWork }) {
              for (const [writer, count] of counts) counts.set(writer, count * scale);
              for (const { args, id } of pendingWork.timers()) {
                const { round, writer } = args as Receipt;
                pendingWork.rewrite(id, { args: { writer, round: round * scale } });
              }
            },
          },
  });
}

export type Journal = ReturnType<typeof defineJournal>;

function push<T>(lists: Map<string, T[]>, writer: string, item: T): number {
  if (!lists.has(writer)) lists.set(writer, []);
  return (lists.get(writer) as T[]).push(item);
}
