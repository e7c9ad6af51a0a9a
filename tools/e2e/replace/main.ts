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
import { waitOptions } from '../../cluster/deadline.ts';
import { localHosts } from '../../cluster/hosts.ts';
import { MembershipOperator } from '../../cluster/membership-operator.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { portsPerServer, type ServerProcess, createServers } from '../../cluster/servers.ts';
import { countMissingKeys } from '../migrate/verify.ts';
import { checkSpeedOption, parseIntegerOption, reportMissedSpeedTarget } from '../suite.ts';
import { FixedRateLoad } from './load.ts';

const { values } = parseArgs({
  options: { 'per-second': { type: 'string', default: '2000' }, ...checkSpeedOption },
});
const perSecond = parseIntegerOption('per-second', values['per-second'], 1);

const clients = 24;
const calmMs = 8_000;
/** Enforced only with --check-speed. */
const dipPercentMax = 5;
/** What it should be where nothing else runs; a busy machine pauses by itself. */
const pauseMsTarget = 100;

/** The longest time in which nobody was answered, by what went on. */
interface Pauses {
  readonly changingMs: number;
  readonly leavingMs: number;
}

const directory = mkdtempSync(join(tmpdir(), 'rsl-replace-'));
const servers = createServers({
  hosts: localHosts(6),
  initialMemberIds: [1, 2, 3],
  directory,
  firstPort: await freePortRange(6 * portsPerServer),
});
const operator = new MembershipOperator(servers);

try {
  for (const server of servers) mkdirSync(server.options.directory, { recursive: true });
  for (const server of servers.slice(0, 3)) server.start();
  await pWaitFor(
    async () => (await operator.fetchMembership())?.number === 1,
    waitOptions('the group to form'),
  );
  await replaceAll();
} finally {
  await Promise.all(servers.map((server) => server.kill()));
  rmSync(directory, { recursive: true, force: true });
}

async function replaceAll(): Promise<void> {
  for (const server of servers.slice(3)) server.start();
  await pWaitFor(async () => {
    const known = (await operator.fetchMembership())?.members.map(({ id }) => id) ?? [];
    return servers.every(({ id }) => known.includes(id));
  }, waitOptions('the new servers to follow the group'));
  const endpoints = servers.map(({ endpoint }) => endpoint);
  const load = new FixedRateLoad(endpoints, { clients, perSecond });
  await pWaitFor(() => load.acknowledged.length > 0, waitOptions('the first write'));
  await wait(2_000);
  load.collectStats(performance.now());
  const calmFromMs = performance.now();
  await wait(calmMs);
  const baseline = load.collectStats(calmFromMs);
  const fromMs = performance.now();
  const members = [1, 2, 3];
  const pauses: Pauses[] = [];
  for (const old of [1, 2, 3]) pauses.push(await replaceOne(old, members, load));
  const duringReplacement = load.collectStats(fromMs);
  await load.stop();
  const dip = 100 * (1 - duringReplacement.perSecond / baseline.perSecond);
  const exitCodes = servers.slice(0, 3).map(({ exitCode }) => exitCode);
  const { acknowledged, errors, reconnects } = load;
  const missing = await Promise.all(
    servers.slice(3).map((one) => countMissingKeys(one, acknowledged)),
  );
  const kept = { acknowledged: acknowledged.length, missing };
  const failed = {
    ...kept,
    failed: errors.length,
    errors: errors.slice(0, 3),
    reconnects,
    exitCodes,
  };
  const dips = { dipPercent: Number(dip.toFixed(1)), dipPercentMax };
  const { longestPauseMs } = duringReplacement;
  console.log(
    JSON.stringify({
      baseline,
      duringReplacement,
      pauses,
      ...failed,
      ...dips,
      longestPauseMs,
      pauseMsTarget,
    }),
  );
  const isWell = [errors.length, ...missing, ...exitCodes].every((count) => count === 0);
  if (!isWell) process.exitCode = 1;
  if (values['check-speed'] && dip > dipPercentMax) {
    reportMissedSpeedTarget(
      `throughput fell by ${dips.dipPercent} %, more than ${dipPercentMax} %`,
    );
  }
}

/** Gives its place to another one, and waits until it has ended by itself. */
async function replaceOne(old: number, members: number[], load: FixedRateLoad): Promise<Pauses> {
  const [from, to] = [servers[old - 1], servers[old + 2]] as [ServerProcess, ServerProcess];
  let sinceMs = performance.now();
  const pauseMs = (): number => {
    const ms = load.longestPauseSince(sinceMs);
    sinceMs = performance.now();
    return ms;
  };
  members.splice(members.indexOf(old), 1, to.id);
  const changeFromMs = sinceMs;
  await operator.changeMembers(members);
  const tookMs = Math.round(performance.now() - changeFromMs);
  const changingMs = pauseMs();
  await pWaitFor(() => !from.isRunning, waitOptions(`removed server ${old} to exit`));
  const pauses = { changingMs, leavingMs: pauseMs() };
  console.log(`${to.id} in place of ${old}: in ${tookMs} ms; pauses ${JSON.stringify(pauses)}`);
  return pauses;
}

async function wait(ms: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, ms));
}
