/** One torture run: applies load during the faults, then runs every check. */
import { crc32 } from 'node:zlib';
import { SeededRandom } from '@rsl/testing';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { RedisClient } from './redis-client.ts';
import { assertEqualStates, assertServing, fetchValues } from './final-checks.ts';
import type { ClusterUnderTest } from './cluster.ts';
import { type CoordinationCounts, CoordinationLoad } from './coordination.ts';
import type { History } from './history.ts';
import { type IncrementCounts, IncrementLog, checkIncrements } from './increments.ts';
import { checkHistory, TortureFailure } from './check-history.ts';
import { SessionClient } from './session-client.ts';
import { Workload } from './workload.ts';

export interface TortureOptions {
  readonly seed: number;
  /** Distinguishes this run's clients when several runs share one history. */
  readonly name?: string;
  readonly clientsPerReplica: number;
  /** The number of @rsl/client clients. Ignored if the cluster has no session addresses. */
  readonly sessionClients: number;
  /** Makes the increment check fail on purpose; see `SessionClientOptions`. */
  readonly retriesAsNew: boolean;
  /** Adds locks, scripts and a blocking queue, which need real servers. */
  readonly hasCoordination?: boolean;
  readonly pauseMsMax: number;
  /** A client closes its connection after waiting this long for a reply. */
  readonly replyTimeoutMs: number;
  readonly reconnectDelayMs: number;
  /** From the start until a write is acknowledged through every replica. */
  readonly startTimeoutMs: number;
  /** From the end of the faults until a write is acknowledged through every replica. */
  readonly serveTimeoutMs: number;
  /** From the end of the load until all replicas have identical state. */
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
  readonly coordination: CoordinationCounts | undefined;
}

/** Derives an independent generator for each purpose from one seed. */
export const createRandom = (seed: number, purpose: string): SeededRandom =>
  new SeededRandom(crc32(`${purpose} ${seed}`));

/**
 * Runs clients while `runFaults` runs. Then checks that the cluster accepts writes, all replicas
 * are identical, and every key's history is linearizable. Throws TortureFailure otherwise.
 */
export async function runTorture(
  cluster: ClusterUnderTest,
  options: TortureOptions,
  history: History,
  runFaults: () => Promise<void>,
): Promise<TortureReport> {
  try {
    return await runAndCheck(cluster, options, history, runFaults);
  } catch (error) {
    if (!(error instanceof TortureFailure) || error.kind !== 'liveness') throw error;
    // A safety violation or crash before the hang is more serious, so report that instead.
    checkHistory(history.operations);
    assertNoUnexpectedEvents(cluster, history);
    throw error;
  }
}

async function runAndCheck(
  cluster: ClusterUnderTest,
  options: TortureOptions,
  history: History,
  runFaults: () => Promise<void>,
): Promise<TortureReport> {
  await cluster.start();
  await assertServing(cluster, options.startTimeoutMs);
  const increments = new IncrementLog();
  const redisClients = startRedisClients(cluster, options, history);
  const clients = [
    ...redisClients,
    ...startSessionClients(cluster, options, increments, history.unexpectedReplies),
  ];
  const coordination = options.hasCoordination
    ? new CoordinationLoad(cluster.endpoints, history.unexpectedReplies)
    : undefined;
  let servingAfterMs: number;
  try {
    await runFaults();
    await cluster.heal();
    servingAfterMs = await assertServing(cluster, options.serveTimeoutMs);
    await coordination?.assertProgress(options.serveTimeoutMs);
  } catch (error) {
    for (const client of redisClients) client.abort();
    throw error;
  } finally {
    await Promise.all([...clients.map((client) => client.stop()), coordination?.stop()]);
  }
  assertNoUnexpectedEvents(cluster, history);
  const convergeStartMs = performance.now();
  const states = await assertEqualStates(cluster, history, options.convergeTimeoutMs);
  const convergedAfterMs = Math.round(performance.now() - convergeStartMs);
  assertNoUnexpectedEvents(cluster, history);
  const { keys } = checkHistory(history.operations);
  const incrementCounts = await assertIncrements(cluster, increments);
  return {
    ...states,
    keys,
    servingAfterMs: Math.round(servingAfterMs),
    convergedAfterMs,
    increments: incrementCounts,
    coordination: await coordination?.check(),
  };
}

/** Checks the increments against the final values on every replica. */
async function assertIncrements(
  cluster: ClusterUnderTest,
  { all, keys }: IncrementLog,
): Promise<IncrementCounts> {
  const values = await Promise.all(
    cluster.endpoints.map((endpoint) => fetchValues(endpoint, keys)),
  );
  const counts = values.map((valueOf) => checkIncrements(all, valueOf));
  return counts[0] ?? checkIncrements([], () => 0);
}

const sessionDepth = 4;

function startSessionClients(
  { sessionAddresses: addresses, sessionTls: tls }: ClusterUnderTest,
  options: TortureOptions,
  increments: IncrementLog,
  unexpectedReplies: string[],
): SessionClient[] {
  const { name: runName = '', pauseMsMax, retriesAsNew, seed } = options;
  const count = addresses.length === 0 ? 0 : options.sessionClients;
  return Array.from({ length: count }, (_, n) => {
    const name = `${runName}${runName === '' ? '' : '.'}session-${n + 1}`;
    const random = createRandom(seed, `client ${name}`);
    const settings = { depth: sessionDepth, pauseMsMax, retriesAsNew };
    return new SessionClient({
      tls,
      name,
      addresses,
      increments,
      random,
      unexpectedReplies,
      ...settings,
    });
  });
}

function startRedisClients(
  cluster: ClusterUnderTest,
  options: TortureOptions,
  history: History,
): RedisClient[] {
  const { seed, name: runName = '', clientsPerReplica } = options;
  const { pauseMsMax, replyTimeoutMs, reconnectDelayMs } = options;
  const workload = new Workload(createRandom(seed, `workload ${runName}`), (key) =>
    history.unknownWritesTo(key),
  );
  return cluster.endpoints.flatMap((endpoint, i) =>
    Array.from({ length: clientsPerReplica }, (_, n) => {
      const name = `${runName}${runName === '' ? '' : '.'}${i + 1}.${n + 1}`;
      const random = createRandom(seed, `client ${name}`);
      // Every second client pipelines commands, which the server may batch into one proposal.
      const depth = n % 2 === 0 ? 1 : 3;
      const settings = { depth, pauseMsMax, replyTimeoutMs, reconnectDelayMs };
      return new RedisClient({ name, endpoint, workload, history, random, ...settings });
    }),
  );
}

function assertNoUnexpectedEvents(cluster: ClusterUnderTest, history: History): void {
  if (cluster.unexpectedExits.length > 0) {
    throw new TortureFailure('contract', `unexpected exits: ${cluster.unexpectedExits.join(', ')}`);
  }
  if (history.unexpectedReplies.length > 0) {
    const examples = history.unexpectedReplies.slice(0, 5).join('; ');
    throw new TortureFailure('contract', `unexpected replies: ${examples}`);
  }
}
