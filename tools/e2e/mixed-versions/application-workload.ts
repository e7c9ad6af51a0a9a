/**
 * A small application and its writers. A round makes a single call, a burst of calls that the
 * client bundles, and a query. It then watches for the outcome of a side effect.
 */
import assert from 'node:assert/strict';
import { connect, defineMachine, effect } from '@rsl/node';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import type { Writer, WriterOptions, WriterState } from './subject.ts';

const burstCalls = 20;

/** Has many kinds of values, because both revisions must encode each of them alike. */
const entryOf = (round: number) => ({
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

export function expectedApplicationState(rounds: number): WriterState {
  const entries = Array.from({ length: rounds }, (_, i) => entryOf(i + 1));
  return { entries, burstsStarted: rounds, burstsFinished: rounds, confirmed: rounds };
}

export function createApplicationWriter({ name: writer, ...options }: WriterOptions): Writer {
  const client = connect<typeof journal>(options);
  const { commands, queries } = client;
  const callOptions = { timeoutMs: hangTimeoutMs };
  // One watch lasts through all restarts.
  const confirmations = client.watch.confirmed(writer, callOptions);
  let hasBundled = false;
  const runBurst = async (round: number): Promise<void> => {
    const before = await client.status(callOptions);
    const counts = Array.from({ length: burstCalls }, (_, i) => (round - 1) * burstCalls + i + 1);
    // The client bundles only calls without options.
    assert.deepEqual(await Promise.all(counts.map(() => commands.increment(writer))), counts);
    const { counters, self } = await client.status(callOptions);
    const logged = Number(counters['commands']) - Number(before.counters['commands']);
    hasBundled ||= self === before.self && logged > 0 && logged < burstCalls;
  };
  return {
    async runRound(round) {
      const entry = entryOf(round);
      assert.equal(await commands.append({ writer, entry }, callOptions), round);
      await runBurst(round);
      assert.deepEqual(await queries.lastEntry(writer, callOptions), entry);
      let { value } = await confirmations.next();
      if (value === round - 1) ({ value } = await confirmations.next());
      assert.equal(value, round);
    },
    connectedMember: async () => (await client.status(callOptions)).self,
    async close() {
      assert(hasBundled, `Each call of ${writer} was a command of its own.`);
      await client.close();
    },
  };
}
