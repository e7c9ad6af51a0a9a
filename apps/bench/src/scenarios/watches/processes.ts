/** The child processes of `bench watches`: the nodes, and the process with all watchers. */
import type { Watch } from '@rsl/machine';
import { connect, type RslClient, startNode } from '@rsl/node';
import type { MemberSetup, Members } from '../../process-group.ts';
import { nowMs } from './clock.ts';
import { machine } from './counters.ts';
import { type Receipts, type Schedule, summarizeDeliveries } from './deliveries.ts';

export interface Setup {
  readonly members: Members;
  readonly counters: number;
  readonly connections: number;
  readonly connectTo: 'leader' | 'any';
  readonly queries: 'distinct' | 'equal';
}

export const watchesPerCounter = 10;
export const callOptions = { timeoutMs: 120_000 };

export type Counters = typeof machine;

export function nodeFunctions({ dataDir, id, members }: MemberSetup) {
  const node = startNode({ machine, id, members, dataDir });
  return {
    createGroup: async () => (await node).createGroup(),
    leader: async () => (await node).status().leader,
  };
}

export function watcherFunctions({ connections, connectTo, counters, members, queries }: Setup) {
  const watches: Receipts[] = [];
  const errors: string[] = [];

  async function follow(watch: Watch<number>, { timesMs, values }: Receipts): Promise<void> {
    for await (const value of watch) {
      const last = values.at(-1) ?? 0;
      if (value <= last) throw new Error(`a watch yielded ${value} after ${last}`);
      values.push(value);
      timesMs.push(nowMs());
    }
  }

  async function startWatch(client: RslClient<Counters>, index: number): Promise<void> {
    const counter = Math.floor(index / watchesPerCounter);
    const view = queries === 'equal' ? 0 : index % watchesPerCounter;
    const watch = client.watch.value({ counter, view }, callOptions);
    const receipts = { counter, values: [], timesMs: [] };
    watches.push(receipts);
    await watch.next();
    follow(watch, receipts).catch((error: unknown) => errors.push(String(error)));
  }

  return {
    /** Opens one connection after another. Resolves once every watch has its first result. */
    async start(): Promise<void> {
      const all = Object.values(members);
      for (let first = 0; first < connections; first += 1) {
        const addresses = connectTo === 'any' ? [all[first % all.length] as string] : all;
        const client = connect<Counters>({ addresses, connectTo });
        const starts = [];
        for (let i = first; i < counters * watchesPerCounter; i += connections)
          starts.push(startWatch(client, i));
        await Promise.all(starts);
      }
    },
    haveReached: (finalValues: readonly number[]): boolean =>
      watches.every(({ counter, values }) => (values.at(-1) ?? 0) === finalValues[counter]),
    summarize: (schedule: Schedule) => ({
      ...summarizeDeliveries(watches, schedule, nowMs()),
      errors,
    }),
  };
}

export type WatchedNode = ReturnType<typeof nodeFunctions>;
export type Watchers = ReturnType<typeof watcherFunctions>;
