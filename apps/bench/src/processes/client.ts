/** A child process that opens client sessions to the group and generates load on them. */
import { type Client, connectClient } from '@rsl/client';
import { tcpConnector } from '@rsl/transport-tcp';
import type { FixedRateSchedule } from '../load/fixed-rate.ts';
import type { KeyValueCommands } from '../load/key-value-commands.ts';
import { LoadGenerator, LoadStats, type SendCommands, startLoad } from '../load/load-generator.ts';
import { RandomCommands } from '../load/random-commands.ts';
import { sum } from '../math.ts';
import { waitFor } from '../wait-for.ts';
import { defaultGroupName, type Measurement, evenShareOf, type Workload } from '../workload.ts';

export interface ClientProcessOptions {
  readonly addresses: readonly string[];
  readonly workload: Workload;
  /** The zero-based index of this client process. */
  readonly index: number;
}

const timeoutMs = 30_000;
const setupTimeoutMs = 10_000;
const stats = new LoadStats();
let clients: readonly Client[] = [];
let generators: readonly LoadGenerator[] = [];
/** The keys that each client uses. Empty unless the load goes to a running `rsl-server` group. */
let keySets: readonly KeyValueCommands[] = [];
let schedule: FixedRateSchedule | undefined;

/** The RPC functions of a `client` child process. */
export const clientFunctions = {
  /** Starts the load, which runs until `finish` is called or the process exits. */
  start: async ({ addresses, index, workload }: ClientProcessOptions): Promise<void> => {
    clients = connectSessions(addresses, workload);
    if (workload.server === undefined) {
      // A client's first command opens its session. Send it now, so that opening is not measured.
      const firstCommand = new Uint8Array(workload.payloadBytes);
      await Promise.all(clients.map((client) => client.propose(firstCommand, { timeoutMs })));
    } else keySets = await createKeySets(workload, workload.server.ttlMs);
    const senders = clients.map((client) => createSender(client, workload.reads));
    startSending(senders, workload, index);
  },

  /** Stops the load and deletes the keys it used. Returns how many keys had a wrong value. */
  finish: async (): Promise<number> => {
    schedule?.stop();
    await Promise.all(generators.map((generator) => generator.drain()));
    const mismatches = await Promise.all(
      keySets.map((keys) => keys.verifyAndDeleteKeys(timeoutMs)),
    );
    await Promise.all(clients.map((client) => client.close()));
    return sum(mismatches);
  },

  resetStats: async (): Promise<void> => stats.reset(),
  /**
   * Returns the run's statistics. Waits for at least one result, so that there is a latency to
   * report.
   */
  measurement: (): Promise<Measurement> =>
    waitFor('the first result of the run', () => {
      const { measurement } = stats;
      const offeredPerSecond = schedule?.offeredPerSecond() ?? 0;
      const hasResult = measurement.completed + measurement.errors > 0;
      return hasResult && { ...measurement, offeredPerSecond };
    }),
} as const;

/**
 * Starts this process's share of the load, divided equally among `senders`. `index` is the
 * zero-based index of this client process.
 */
function startSending(senders: readonly SendCommands[], workload: Workload, index: number): void {
  const { inFlight, payloadBytes, perSecond, sessions } = workload;
  generators = senders.map((send, i) => {
    const options = { seed: 1 + index * senders.length + i, sessions };
    return new LoadGenerator(send, keySets[i] ?? new RandomCommands(payloadBytes, options), stats);
  });
  const shareOf = (total: number): number => evenShareOf(total, index, workload.clients);
  const share = { inFlight: shareOf(inFlight), perSecond: perSecond && shareOf(perSecond) };
  schedule = startLoad(generators, share);
}

function connectSessions(addresses: readonly string[], workload: Workload): readonly Client[] {
  const { reads, server, sessions } = workload;
  const usesAnyReplica = reads === 'at-least' || reads === 'local';
  return Array.from({ length: sessions }, (_, i) =>
    connectClient({
      group: server?.name ?? defaultGroupName,
      addresses: usesAnyReplica ? [addresses[i % addresses.length] as string] : addresses,
      connectTo: usesAnyReplica ? 'any' : 'leader',
      connector: tcpConnector(),
    }),
  );
}

async function createKeySets(
  workload: Workload,
  ttlMs: number,
): Promise<readonly KeyValueCommands[]> {
  const { KeyValueCommands } = await import('../load/key-value-commands.ts');
  const created = clients.map((client) => new KeyValueCommands(client, workload));
  await Promise.all(created.map((keys) => keys.createKeys(ttlMs, setupTimeoutMs)));
  return created;
}

/** Returns a function that proposes commands, or sends queries if `reads` sets a read level. */
function createSender(client: Client, reads: Workload['reads']): SendCommands {
  if (reads === undefined) {
    return (commands, results) => client.proposeMany(commands, results, { timeoutMs });
  }
  return (queries, results) => {
    const consistency = reads === 'at-least' ? { atLeast: client.seenThrough } : reads;
    client.queryMany(queries, results, { consistency, timeoutMs });
  };
}

export type ClientFunctions = typeof clientFunctions;
