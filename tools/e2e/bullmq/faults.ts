/**
 * Runs BullMQ jobs through kills and partitions of the leader, and checks that no acknowledged job
 * is lost. With `--sentinel`, runs Redis with Sentinel instead of rsl-server, and only reports the
 * result. Prints a JSON summary as the last line.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';
import { connectAndSend, type Endpoint, type Reply } from '../../cluster/connection.ts';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { localHosts, NamespaceHosts, namespacesUnavailableReason } from '../../cluster/hosts.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { median, portsPerServer } from '../../cluster/servers.ts';
import * as suite from '../suite.ts';
import { Application, queueName } from './application.ts';
import { type Deployment, RslDeployment, SentinelDeployment } from './deployments.ts';
import { isDurable } from './job-history.ts';

const { values } = parseArgs({
  options: {
    jobs: { type: 'string', default: '50000' },
    faults: { type: 'string', default: '20' },
    'timeout-ms': { type: 'string', default: '10000' },
    sentinel: { type: 'boolean', default: false },
  },
});
const faults = suite.parseIntegerOption('faults', values.faults, 1);
const jobs = suite.parseIntegerOption('jobs', values.jobs, 300 * faults);
const timeoutMs = suite.parseIntegerOption('timeout-ms', values['timeout-ms'], 1_000);
const missing = suite.describeMissingPrograms({ 'redis-server': 'redis-server' });
if (values.sentinel && missing !== undefined) suite.skipSuite('bullmq', missing);

/** `partition-peers` leaves the leader its clients. `partition` cuts it off from them too. */
type FaultKind = 'kill' | 'partition-peers' | 'partition';

const noPartitionsReason = namespacesUnavailableReason();
if (noPartitionsReason !== undefined) suite.skipPart('network partitions', noPartitionsReason);
const kinds: readonly FaultKind[] =
  noPartitionsReason === undefined ? ['kill', 'partition-peers', 'kill', 'partition'] : ['kill'];
const firstPort = await freePortRange(3 * portsPerServer);
const namespaces = noPartitionsReason === undefined ? new NamespaceHosts(3) : undefined;
const hosts = namespaces?.hosts ?? localHosts(3);
const everyHost = [...hosts.keys()];
const directory = mkdtempSync(join(tmpdir(), 'rsl-bullmq-'));
const options = { hosts, directory, firstPort, timeoutMs };
const deployment: Deployment = values.sentinel
  ? new SentinelDeployment(options)
  : new RslDeployment(options);
/** For each fault, the longest time that an `add` took. */
const pausesMs: Partial<Record<FaultKind, number[]>> = {};
let application: Application | undefined;

try {
  await deployment.start();
  await waitUntilHealthy();
  const { sentinels, connection } = deployment;
  application = new Application({ sentinels, connection, timeoutMs });
  await application.waitUntilReady();
  for (let round = 0; round < faults; round++) await runRound(application, round);
  await verifyAndReport(application);
} finally {
  await application?.close();
  await deployment.close();
  namespaces?.remove();
  rmSync(directory, { recursive: true, force: true });
}

/**
 * Adds an equal share of the jobs: some before the fault, about half while it strikes, and a
 * quarter once there is a new leader. The fault lasts until workers have taken all waiting jobs.
 */
async function runRound(app: Application, round: number): Promise<void> {
  const kind = kinds[round % kinds.length] as FaultKind;
  const addUpTo = (fraction: number): void =>
    app.addUpTo(Math.round((jobs * (round + fraction)) / faults));
  const waitForAdds = (): Promise<void> =>
    pWaitFor(() => app.addsInFlight === 0, waitOptions('the adds to be acknowledged'));
  addUpTo(0.25);
  await waitForAdds();
  const victim = await waitForLeader(everyHost);
  app.longestAddMs = 0;
  addUpTo(0.3);
  // Strike just after a job has started and further adds have been sent.
  await once(app, 'run', { signal: AbortSignal.timeout(hangTimeoutMs) });
  addUpTo(0.75);
  await setImmediate();
  const load = `${app.addsInFlight} adds and ${app.runningJobs} jobs in flight`;
  await setFault(kind, victim, 'on');
  const survivors = everyHost.filter((i) => i !== victim);
  await waitForLeader(survivors);
  addUpTo(1);
  await waitForAdds();
  const isTaken = async (): Promise<boolean> => (await countJobs(survivors, 'wait')) === 0;
  await pWaitFor(isTaken, waitOptions('the workers to take the waiting jobs', 100));
  (pausesMs[kind] ??= []).push(app.longestAddMs);
  const result = `the slowest add took ${app.longestAddMs} ms`;
  console.log(`fault ${round + 1}: ${kind} of leader ${victim + 1} with ${load}: ${result}`);
  await setFault(kind, victim, 'off');
  await waitUntilHealthy();
}

async function setFault(kind: FaultKind, victim: number, state: 'on' | 'off'): Promise<void> {
  const isOn = state === 'on';
  if (kind === 'kill') return await deployment.servers[victim]?.[isOn ? 'kill' : 'start']();
  if (kind === 'partition') return namespaces?.[isOn ? 'isolate' : 'reconnect'](victim);
  for (const peer of everyHost.filter((i) => i !== victim)) {
    namespaces?.[isOn ? 'blockTraffic' : 'unblockTraffic'](victim, peer);
    namespaces?.[isOn ? 'blockTraffic' : 'unblockTraffic'](peer, victim);
  }
}

/** Waits until the given hosts agree that one of them is the leader, and returns it. */
async function waitForLeader(among: readonly number[]): Promise<number> {
  let leader = -1;
  const agree = async (): Promise<boolean> => {
    const leaders = await Promise.all(among.map((i) => deployment.leaderSeenBy(i)));
    leader = leaders[0] ?? -1;
    return among.includes(leader) && leaders.every((other) => other === leader);
  };
  await pWaitFor(agree, waitOptions('a leader', 100));
  return leader;
}

function waitUntilHealthy(): Promise<void> {
  return pWaitFor(() => deployment.isHealthy(), waitOptions('all servers to recover', 100));
}

async function askLeader(among: readonly number[], ...args: string[]): Promise<Reply> {
  const endpoint = deployment.servers[await waitForLeader(among)]?.endpoint as Endpoint;
  return await connectAndSend(endpoint, args, hangTimeoutMs).catch(() => null);
}

/** Returns the number of jobs in the given states at one instant, unless the request fails. */
function countJobs(among: readonly number[], ...states: ('wait' | 'active')[]): Promise<Reply> {
  const sum = states.map((_, i) => `redis.call('LLEN', KEYS[${i + 1}])`).join(' + ');
  const keys = states.map((state) => `bull:${queueName}:${state}`);
  return askLeader(among, 'EVAL_RO', `return ${sum}`, `${keys.length}`, ...keys);
}

async function readFinished(state: 'completed' | 'failed'): Promise<Set<string>> {
  const ids = await pWaitFor(
    async () => {
      const reply = await askLeader(everyHost, 'ZRANGE', `bull:${queueName}:${state}`, '0', '-1');
      return Array.isArray(reply) && pWaitFor.resolveWith(reply as string[]);
    },
    waitOptions(`the ${state} jobs`, 100),
  );
  return new Set(ids);
}

async function verifyAndReport(app: Application): Promise<void> {
  // A job whose delivery was interrupted stays active until BullMQ finds that it has stalled.
  const isEmpty = async (): Promise<boolean> =>
    (await countJobs(everyHost, 'wait', 'active')) === 0;
  await pWaitFor(isEmpty, waitOptions('the remaining jobs to finish', 200));
  const [completed, failed] = [await readFinished('completed'), await readFinished('failed')];
  const verdict = app.history.check({ completed, failed });
  const pauses = Object.entries(pausesMs).map(([kind, all]) => [
    kind,
    { medianMs: median(all), longestMs: Math.max(...all) },
  ]);
  const { unexpectedExits } = deployment;
  const summary = {
    system: values.sentinel ? 'Redis with Sentinel' : 'rsl-server',
    faults,
    ...verdict,
    ...app.counts,
    pauses: Object.fromEntries(pauses),
    errors: app.errorCounts,
    unexpectedExits,
  };
  console.log(JSON.stringify(summary));
  const hasPassed = verdict.acknowledged === jobs && isDurable(verdict) && !unexpectedExits.length;
  if (!hasPassed && !values.sentinel) process.exitCode = 1;
}
