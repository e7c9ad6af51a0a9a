// One torture run: clients work during the faults, and then every check must pass.
import { crc32 } from 'node:zlib';
import { SeededRandom } from '@rsl/core/testing';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { RedisClient } from './redis-client.ts';
import { assertEqualStates, assertServing, fetchValues } from './final-checks.ts';
import type { ClusterUnderTest } from './cluster.ts';
import type { History } from './history.ts';
import { type IncrementCounts, IncrementLog, checkIncrements } from './increments.ts';
import { checkHistory, TortureFailure } from './check-history.ts';
import { SessionClient } from './session-client.ts';
import { Workload } from './workload.ts';

export interface TortureOptions {
  readonly seed: number;
  /** Of this run, if several share one history. */
  readonly name?: string;
  readonly clientsPerReplica: number;
  /** Clients of @rsl/core/client, where the group takes such. */
  readonly sessionClients: number;
  /** See `SessionClientOptions`: the check of increments has to fail. */
  readonly retriesAsNew: boolean;
  readonly pauseMsMax: number;
  /** Then a client gives up the connection. */
  readonly replyTimeoutMs: number;
  readonly reconnectDelayMs: number;
  /** From the start until a write is acknowledged through every replica. */
  readonly startTimeoutMs: number;
  /** From the end of the faults until a write is acknowledged through every replica. */
  readonly serveTimeoutMs: number;
  /** And from then on until all states are equal. */
  readonly convergeTimeoutMs: number;
}

export const defaultOptions = {
  clientsPerReplica: 4,
  sessionClients: 4,
  retriesAsNew: false,
  pauseMsMax: 6,
  replyTimeoutMs: 4_000,
  reconnectDelayMs: 20,
  startTimeoutMs: hangTimeoutMs,
  serveTimeoutMs: hangTimeoutMs,
  convergeTimeoutMs: hangTimeoutMs,
} as const;

export interface TortureReport {
  readonly keys: number;
  readonly digest: string;
  readonly executedThrough: number;
  readonly servingAfterMs: number;
  readonly convergedAfterMs: number;
  readonly increments: IncrementCounts;
}

/** Numbers of its own for each purpose, from one seed. */
export const createRandom = (seed: number, purpose: string): SeededRandom =>
  new SeededRandom(crc32(`${purpose} ${seed}`));

/**
 * Clients write and read while `faults` happen; then the group must serve, all states must be
 * equal, and every key's history linearizable. Throws TortureFailure.
 */
export async function runTorture(
  group: ClusterUnderTest,
  options: TortureOptions,
  history: History,
  faults: () => Promise<void>,
): Promise<TortureReport> {
  try {
    return await run(group, options, history, faults);
  } catch (error) {
    if (!(error instanceof TortureFailure) || error.kind !== 'liveness') throw error;
    // A group that hangs may have done worse before: that is the news then.
    checkHistory(history.operations);
    assertNothingStrange(group, history);
    throw error;
  }
}

async function run(
  group: ClusterUnderTest,
  options: TortureOptions,
  history: History,
  faults: () => Promise<void>,
): Promise<TortureReport> {
  group.start();
  await assertServing(group, options.startTimeoutMs);
  const increments = new IncrementLog();
  const redisClients = startClients(group, options, history);
  const clients = [
    ...redisClients,
    ...startSessionClients(group, options, increments, history.unexpectedReplies),
  ];
  let servingAfterMs: number;
  try {
    await faults();
    await group.heal();
    servingAfterMs = await assertServing(group, options.serveTimeoutMs);
  } catch (error) {
    for (const client of redisClients) client.abort();
    throw error;
  } finally {
    await Promise.all(clients.map((client) => client.stop()));
  }
  assertNothingStrange(group, history);
  const equalFromMs = performance.now();
  const states = await assertEqualStates(group, history, options.convergeTimeoutMs);
  const convergedAfterMs = Math.round(performance.now() - equalFromMs);
  assertNothingStrange(group, history);
  const { keys } = checkHistory(history.operations);
  const told = await assertIncrements(group, increments);
  return {
    ...states,
    keys,
    servingAfterMs: Math.round(servingAfterMs),
    convergedAfterMs,
    increments: told,
  };
}

/** As every replica has them. */
async function assertIncrements(
  group: ClusterUnderTest,
  { all, keys }: IncrementLog,
): Promise<IncrementCounts> {
  const values = await Promise.all(group.endpoints.map((endpoint) => fetchValues(endpoint, keys)));
  const counts = values.map((valueOf) => checkIncrements(all, valueOf));
  return counts[0] ?? checkIncrements([], () => 0);
}

const sessionDepth = 4;

function startSessionClients(
  { sessionAddresses: addresses }: ClusterUnderTest,
  options: TortureOptions,
  increments: IncrementLog,
  unexpectedReplies: string[],
): SessionClient[] {
  const { name: run = '', pauseMsMax, retriesAsNew, seed } = options;
  const count = addresses.length === 0 ? 0 : options.sessionClients;
  return Array.from({ length: count }, (_, n) => {
    const name = `${run}${run === '' ? '' : '.'}session-${n + 1}`;
    const random = createRandom(seed, `client ${name}`);
    const pace = { depth: sessionDepth, pauseMsMax, retriesAsNew };
    return new SessionClient({ name, addresses, increments, random, unexpectedReplies, ...pace });
  });
}

function startClients(
  group: ClusterUnderTest,
  options: TortureOptions,
  history: History,
): RedisClient[] {
  const { seed, name: run = '', clientsPerReplica } = options;
  const { pauseMsMax, replyTimeoutMs, reconnectDelayMs } = options;
  const workload = new Workload(createRandom(seed, `workload ${run}`), (key) =>
    history.unknownWritesTo(key),
  );
  return group.endpoints.flatMap((endpoint, i) =>
    Array.from({ length: clientsPerReplica }, (_, n) => {
      const name = `${run}${run === '' ? '' : '.'}${i + 1}.${n + 1}`;
      const random = createRandom(seed, `client ${name}`);
      // Every other client has several commands under way, which a server may take as one.
      const depth = n % 2 === 0 ? 1 : 3;
      const pace = { depth, pauseMsMax, replyTimeoutMs, reconnectDelayMs };
      return new RedisClient({ name, endpoint, workload, history, random, ...pace });
    }),
  );
}

function assertNothingStrange(group: ClusterUnderTest, history: History): void {
  if (group.unexpectedExits.length > 0) {
    throw new TortureFailure('contract', `ended by itself: ${group.unexpectedExits.join(', ')}`);
  }
  if (history.unexpectedReplies.length > 0) {
    const some = history.unexpectedReplies.slice(0, 5).join('; ');
    throw new TortureFailure('contract', `replies that nobody may get: ${some}`);
  }
}
