// All three members of a group are replaced, one after the other, under load of Redis clients that
// know all six addresses: no command may fail, or be missing at a new member. Says how much slower
// the group was meanwhile, and for how long nobody was answered. Everything is on one machine,
// where a process that starts takes the processors of those that serve: so the new servers follow
// the group before anything is measured. The last line is JSON.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';
import { waitingFor } from '../../cluster/deadline.ts';
import { localHosts } from '../../cluster/hosts.ts';
import { Operator } from '../../cluster/operator.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { portsPerServer, type Server, serversOn } from '../../cluster/servers.ts';
import { missingAt } from '../migrate/judge.ts';
import { checkSpeedOption, integerOption, missSpeedTarget } from '../suite.ts';
import { Load } from './load.ts';

const { values } = parseArgs({
  options: { 'per-second': { type: 'string', default: '2000' }, ...checkSpeedOption },
});
const perSecond = integerOption('per-second', values['per-second'], 1);

const clients = 24;
const calmMs = 8_000;
/** Enforced only with --check-speed. */
const dipPercentMax = 5;
/** What it should be where nothing else runs; a busy machine pauses by itself. */
const pauseMsAim = 100;

/** The longest time in which nobody was answered, by what went on. */
interface Pauses {
  readonly changingMs: number;
  readonly leavingMs: number;
}

const directory = mkdtempSync(join(tmpdir(), 'rsl-replace-'));
const servers = serversOn({
  hosts: localHosts(6),
  first: [1, 2, 3],
  directory,
  firstPort: await freePortRange(6 * portsPerServer),
});
const operator = new Operator(servers);

try {
  for (const server of servers) mkdirSync(server.options.directory, { recursive: true });
  for (const server of servers.slice(0, 3)) server.start();
  await pWaitFor(
    async () => (await operator.state())?.number === 1,
    waitingFor('the group to form'),
  );
  await replaceAll();
} finally {
  await Promise.all(servers.map((server) => server.kill()));
  rmSync(directory, { recursive: true, force: true });
}

async function replaceAll(): Promise<void> {
  for (const server of servers.slice(3)) server.start();
  await pWaitFor(async () => {
    const known = (await operator.state())?.members.map(({ id }) => id) ?? [];
    return servers.every(({ id }) => known.includes(id));
  }, waitingFor('the new servers to follow the group'));
  const endpoints = servers.map(({ endpoint }) => endpoint);
  const load = new Load(endpoints, { clients, perSecond });
  await pWaitFor(() => load.acknowledged.length > 0, waitingFor('the first write'));
  await wait(2_000);
  load.take(performance.now());
  const calmFromMs = performance.now();
  await wait(calmMs);
  const calm = load.take(calmFromMs);
  const fromMs = performance.now();
  const members = [1, 2, 3];
  const pauses: Pauses[] = [];
  for (const old of [1, 2, 3]) pauses.push(await replaceOne(old, members, load));
  const meanwhile = load.take(fromMs);
  await load.end();
  const dip = 100 * (1 - meanwhile.perSecond / calm.perSecond);
  const exitCodes = servers.slice(0, 3).map(({ exitCode }) => exitCode);
  const { acknowledged, errors, moves: reconnects } = load;
  const missing = await Promise.all(servers.slice(3).map((one) => missingAt(one, acknowledged)));
  const kept = { acknowledged: acknowledged.length, missing };
  const failed = {
    ...kept,
    failed: errors.length,
    errors: errors.slice(0, 3),
    reconnects,
    exitCodes,
  };
  const dips = { dipPercent: Number(dip.toFixed(1)), dipPercentMax };
  const { longestPauseMs } = meanwhile;
  console.log(
    JSON.stringify({ calm, meanwhile, pauses, ...failed, ...dips, longestPauseMs, pauseMsAim }),
  );
  const isWell = [errors.length, ...missing, ...exitCodes].every((count) => count === 0);
  if (!isWell) process.exitCode = 1;
  if (values['check-speed'] && dip > dipPercentMax) {
    missSpeedTarget(`throughput fell by ${dips.dipPercent} %, more than ${dipPercentMax} %`);
  }
}

/** Gives its place to another one, and waits until it has ended by itself. */
async function replaceOne(old: number, members: number[], load: Load): Promise<Pauses> {
  const [from, to] = [servers[old - 1], servers[old + 2]] as [Server, Server];
  let sinceMs = performance.now();
  const pauseMs = (): number => {
    const ms = load.pauseMs(sinceMs);
    sinceMs = performance.now();
    return ms;
  };
  members.splice(members.indexOf(old), 1, to.id);
  const changeFromMs = sinceMs;
  await operator.change(members);
  const tookMs = Math.round(performance.now() - changeFromMs);
  const changingMs = pauseMs();
  await pWaitFor(() => !from.isRunning, waitingFor(`removed server ${old} to exit`));
  const pauses = { changingMs, leavingMs: pauseMs() };
  console.log(`${to.id} in place of ${old}: in ${tookMs} ms; pauses ${JSON.stringify(pauses)}`);
  return pauses;
}

async function wait(ms: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, ms));
}
