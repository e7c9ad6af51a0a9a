/** A process with clients of the group. */
import { type Client, connectClient } from '@rsl/core/client';
import { tcpConnector } from '@rsl/transport-tcp';
import { RandomCommands } from '../load/random-commands.ts';
import type { KeyValueCommands } from '../load/key-value-commands.ts';
import { type SendCommands, LoadGenerator, LoadStats } from '../load/load-generator.ts';
import { type FixedRateSchedule, startFixedRate } from '../load/fixed-rate.ts';
import { GcPauseRecorder } from '../tracing/gc-pause-recorder.ts';
import { samplingIntervalFor } from '../tracing/tracer.ts';
import type { ClientTrace } from '../tracing/spans.ts';
import { waitFor } from '../wait-for.ts';
import { defaultGroupName, type Measurement, shareOf, type Workload } from '../workload.ts';
import { profilerFunctions } from './profiler.ts';

export interface ClientProcessOptions {
  readonly addresses: readonly string[];
  readonly workload: Workload;
  /** Which of the client processes this is, from 0. */
  readonly index: number;
}

const timeoutMs = 30_000;
const firstTimeoutMs = 10_000;
const tallied = new LoadStats();
const collections = new GcPauseRecorder();
let clients: readonly Client[] = [];
let loads: readonly LoadGenerator[] = [];
/** Of each client, in a group that is not ours. */
let keys: readonly KeyValueCommands[] = [];
let schedule: FixedRateSchedule | undefined;

/** What a `client` can be asked. */
export const clientFunctions = {
  ...profilerFunctions,

  /** Begins its load, which lasts until `finish`, or as long as the process. */
  start: async ({ addresses, index, workload }: ClientProcessOptions): Promise<void> => {
    const { inFlight, payloadBytes, perSecond, reads } = workload;
    const mine = (all: number): number => shareOf(all, index, workload.clients);
    clients = connected(addresses, workload);
    if (workload.server === undefined) {
      // With a session, each of them; then none of what is measured waits for one.
      const first = new Uint8Array(payloadBytes);
      await Promise.all(clients.map((client) => client.propose(first, { timeoutMs })));
    } else keys = await written(workload, workload.server.ttlMs);
    loads = clients.map((client, i) => {
      // Other commands in each session: one that is followed is known by its bytes.
      const seed = 1 + index * clients.length + i;
      const how = { oneIn: samplingIntervalFor(inFlight), seed, sessions: clients.length };
      const commands = keys[i] ?? new RandomCommands(payloadBytes, how);
      return new LoadGenerator(carryOf(client, reads), commands, tallied);
    });
    let turn = 0;
    if (perSecond !== undefined) {
      schedule = startFixedRate(mine(perSecond), (count, dueMs) => {
        turn += 1;
        loads[turn % loads.length]?.send(count, dueMs);
      });
      return;
    }
    for (const [i, load] of loads.entries())
      load.startClosedLoop(shareOf(mine(inFlight), i, loads.length));
  },

  /** Leaves nothing in the group. Gives how many keys had another value than they must have. */
  finish: async (): Promise<number> => {
    schedule?.stop();
    await Promise.all(loads.map((load) => load.drain()));
    const wrong = await Promise.all(keys.map((each) => each.verifyAndDeleteKeys(timeoutMs)));
    await Promise.all(clients.map((client) => client.close()));
    return wrong.reduce((sum, count) => sum + count, 0);
  },

  startTracing: async (): Promise<void> => {
    tallied.sampledCommands = [];
    collections.start();
  },
  stopTracing: async (): Promise<ClientTrace> => {
    const { sampledCommands = [] } = tallied;
    tallied.sampledCommands = undefined;
    return { commands: sampledCommands, gcPauses: collections.stop() };
  },
  sampleThroughput: async (): Promise<number> => tallied.sampleThroughput(),

  resetStats: async (): Promise<void> => tallied.reset(),
  /** A run without a single result has no latency, so it is extended until there is one. */
  measurement: (): Promise<Measurement> =>
    waitFor('the first result of the run', () => {
      const { measurement } = tallied;
      const offeredPerSecond = schedule?.offeredPerSecond() ?? 0;
      return measurement.done + measurement.errors > 0 && { ...measurement, offeredPerSecond };
    }),
} as const;

function connected(addresses: readonly string[], workload: Workload): readonly Client[] {
  const { reads, server, sessions } = workload;
  const isAnywhere = reads === 'at-least' || reads === 'local';
  return Array.from({ length: sessions }, (_, i) =>
    connectClient({
      group: server?.name ?? defaultGroupName,
      addresses: isAnywhere ? [addresses[i % addresses.length] as string] : addresses,
      connectTo: isAnywhere ? 'any' : 'leader',
      connector: tcpConnector(),
    }),
  );
}

async function written(workload: Workload, ttlMs: number): Promise<readonly KeyValueCommands[]> {
  const { KeyValueCommands: Keys } = await import('../load/key-value-commands.ts');
  const made = clients.map((client) => new Keys(client, workload));
  await Promise.all(made.map((each) => each.createKeys(ttlMs, firstTimeoutMs)));
  return made;
}

/** Each by itself: as a command, or as a question of that level. */
function carryOf(client: Client, reads: Workload['reads']): SendCommands {
  if (reads === undefined) {
    return (commands, results) => client.proposeMany(commands, results, { timeoutMs });
  }
  return (questions, answers) => {
    const level = reads === 'at-least' ? { atLeast: client.seenThrough } : reads;
    client.queryMany(questions, answers, { level, timeoutMs });
  };
}

export type ClientFunctions = typeof clientFunctions;
