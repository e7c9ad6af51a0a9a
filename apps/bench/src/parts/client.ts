/** A process with clients of the group. */
import { type Client, connectClient } from '@rsl/core/client';
import { tcpConnector } from '@rsl/transport-tcp';
import { Commands } from '../load/commands.ts';
import type { Keys } from '../load/keys.ts';
import { type Carry, Load, Tallied } from '../load/load.ts';
import { type Schedule, steadily } from '../load/steadily.ts';
import { Collections } from '../microscope/collections.ts';
import { followedOneIn } from '../microscope/marks.ts';
import type { ClientView } from '../microscope/spans.ts';
import { waitFor } from '../wait-for.ts';
import { group, type Seen, shareOf, type Workload } from '../workload.ts';
import { profilerAnswers } from './profiler.ts';

export interface ClientSetup {
  readonly addresses: readonly string[];
  readonly workload: Workload;
  /** Which of the client processes this is, from 0. */
  readonly number: number;
}

const timeoutMs = 30_000;
const firstTimeoutMs = 10_000;
const tallied = new Tallied();
const collections = new Collections();
let clients: readonly Client[] = [];
let loads: readonly Load[] = [];
/** Of each client, in a group that is not ours. */
let keys: readonly Keys[] = [];
let schedule: Schedule | undefined;

/** What a `client` can be asked. */
export const clientAnswers = {
  ...profilerAnswers,

  /** Begins its load, which lasts until `finish`, or as long as the process. */
  open: async ({ addresses, number, workload }: ClientSetup): Promise<void> => {
    const { inFlight, payloadBytes, perSecond, reads } = workload;
    const mine = (all: number): number => shareOf(all, number, workload.clients);
    clients = connected(addresses, workload);
    if (workload.server === undefined) {
      // With a session, each of them; then none of what is measured waits for one.
      const first = new Uint8Array(payloadBytes);
      await Promise.all(clients.map((client) => client.propose(first, { timeoutMs })));
    } else keys = await written(workload, workload.server.lastMs);
    loads = clients.map((client, i) => {
      // Other commands in each session: one that is followed is known by its bytes.
      const seed = 1 + number * clients.length + i;
      const how = { oneIn: followedOneIn(inFlight), seed, sessions: clients.length };
      const commands = keys[i] ?? new Commands(payloadBytes, how);
      return new Load(carryOf(client, reads), commands, tallied);
    });
    let turn = 0;
    if (perSecond !== undefined) {
      schedule = steadily(mine(perSecond), (count, dueMs) => {
        turn += 1;
        loads[turn % loads.length]?.send(count, dueMs);
      });
      return;
    }
    for (const [i, load] of loads.entries()) load.keep(shareOf(mine(inFlight), i, loads.length));
  },

  /** Leaves nothing in the group. Gives how many keys had another value than they must have. */
  finish: async (): Promise<number> => {
    schedule?.stop();
    await Promise.all(loads.map((load) => load.end()));
    const wrong = await Promise.all(keys.map((each) => each.remove(timeoutMs)));
    await Promise.all(clients.map((client) => client.close()));
    return wrong.reduce((sum, count) => sum + count, 0);
  },

  watch: async (): Promise<void> => {
    tallied.commands = [];
    collections.begin();
  },
  watched: async (): Promise<ClientView> => {
    const { commands = [] } = tallied;
    tallied.commands = undefined;
    return { commands, collections: collections.end() };
  },
  perSecond: async (): Promise<number> => tallied.perSecond(),

  begin: async (): Promise<void> => tallied.begin(),
  /** A run without a single result has no latency, so it is extended until there is one. */
  seen: (): Promise<Seen> =>
    waitFor('the first result of the run', () => {
      const { seen } = tallied;
      const duePerSecond = schedule?.duePerSecond() ?? 0;
      return seen.done + seen.errors > 0 && { ...seen, duePerSecond };
    }),
} as const;

function connected(addresses: readonly string[], workload: Workload): readonly Client[] {
  const { reads, server, sessions } = workload;
  const isAnywhere = reads === 'at-least' || reads === 'local';
  return Array.from({ length: sessions }, (_, i) =>
    connectClient({
      group: server?.name ?? group,
      addresses: isAnywhere ? [addresses[i % addresses.length] as string] : addresses,
      connectTo: isAnywhere ? 'any' : 'leader',
      connector: tcpConnector(),
    }),
  );
}

async function written(workload: Workload, lastMs: number): Promise<readonly Keys[]> {
  const { Keys } = await import('../load/keys.ts');
  const made = clients.map((client) => new Keys(client, workload));
  await Promise.all(made.map((each) => each.write(lastMs, firstTimeoutMs)));
  return made;
}

/** Each by itself: as a command, or as a question of that level. */
function carryOf(client: Client, reads: Workload['reads']): Carry {
  if (reads === undefined) {
    return (commands, results) => client.proposeMany(commands, results, { timeoutMs });
  }
  return (questions, answers) => {
    const level = reads === 'at-least' ? { atLeast: client.seenThrough } : reads;
    client.queryMany(questions, answers, { level, timeoutMs });
  };
}

export type ClientAnswers = typeof clientAnswers;
