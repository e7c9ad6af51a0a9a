/**
 * Replaces all three members of a group, one at a time, under load from Redis clients that know all
 * six addresses. No command may fail or be missing on a new member. The last line is a JSON summary
 * with the drop in throughput and the longest pause.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { localHosts } from '../../cluster/hosts.ts';
import { MembershipOperator } from '../../cluster/membership-operator.ts';
import { freePortRange } from '../../cluster/ports.ts';
import {
  portsPerServer,
  type ServerProcess,
  createGroup,
  createServers,
} from '../../cluster/servers.ts';
import { countMissingKeys } from '../migrate/verify.ts';
import { checkSpeedOption, parseIntegerOption, reportMissedSpeedTarget } from '../suite.ts';
import { FixedRateLoad } from './load.ts';

const { values } = parseArgs({
  options: { 'per-second': { type: 'string', default: '2000' }, ...checkSpeedOption },
});
const perSecond = parseIntegerOption('per-second', values['per-second'], 1);

const clients = 24;
const baselineMs = 8_000;
/** Enforced only with --check-speed. */
const dipPercentMax = 5;
/** Only reported. It assumes an idle machine, because a busy one causes pauses by itself. */
const pauseMsTarget = 100;

/** The longest gap between replies in each phase of one replacement. */
interface Pauses {
  readonly duringChangeMs: number;
  readonly duringExitMs: number;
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
  await createGroup(servers);
  await pWaitFor(
    async () => (await operator.fetchMembership())?.number === 1,
    waitOptions('the group to be created'),
  );
  await replaceAll();
} finally {
  await Promise.all(servers.map((server) => server.kill()));
  rmSync(directory, { recursive: true, force: true });
}

async function replaceAll(): Promise<void> {
  // Start the new servers before measuring, because their startup takes CPU time from the others.
  for (const server of servers.slice(3)) server.start();
  for (const server of servers.slice(3))
    await pWaitFor(() => operator.isAnswering(server), waitOptions('the new servers to start'));
  const endpoints = servers.map(({ endpoint }) => endpoint);
  const load = new FixedRateLoad(endpoints, { clients, perSecond });
  await pWaitFor(() => load.acknowledged.length > 0, waitOptions('the first write'));
  await wait(2_000);
  load.collectStats(performance.now());
  const baselineStartMs = performance.now();
  await wait(baselineMs);
  const baseline = load.collectStats(baselineStartMs);
  const replacementStartMs = performance.now();
  const members = [1, 2, 3];
  const pauses: Pauses[] = [];
  for (const oldId of [1, 2, 3]) pauses.push(await replaceMember(oldId, members, load));
  const duringReplacement = load.collectStats(replacementStartMs);
  await load.stop();
  const dip = 100 * (1 - duringReplacement.perSecond / baseline.perSecond);
  const exitCodes = servers.slice(0, 3).map(({ exitCode }) => exitCode);
  const { acknowledged, errors, reconnects } = load;
  const missing = await Promise.all(
    servers.slice(3).map((server) => countMissingKeys(server, acknowledged)),
  );
  const correctness = {
    acknowledged: acknowledged.length,
    missing,
    failed: errors.length,
    errors: errors.slice(0, 3),
    reconnects,
    exitCodes,
  };
  const dipPercent = Number(dip.toFixed(1));
  const { longestPauseMs } = duringReplacement;
  console.log(
    JSON.stringify({
      baseline,
      duringReplacement,
      pauses,
      ...correctness,
      dipPercent,
      dipPercentMax,
      longestPauseMs,
      pauseMsTarget,
    }),
  );
  const isCorrect = [errors.length, ...missing, ...exitCodes].every((count) => count === 0);
  if (!isCorrect) process.exitCode = 1;
  if (values['check-speed'] && dip > dipPercentMax) {
    reportMissedSpeedTarget(`throughput fell by ${dipPercent}%, more than ${dipPercentMax}%`);
  }
}

/** Replaces one member with a new server, and waits until the removed server exits. */
async function replaceMember(
  oldId: number,
  members: number[],
  load: FixedRateLoad,
): Promise<Pauses> {
  const [oldServer, newServer] = [servers[oldId - 1], servers[oldId + 2]] as [
    ServerProcess,
    ServerProcess,
  ];
  let sinceMs = performance.now();
  const measurePauseMs = (): number => {
    const ms = load.longestPauseSince(sinceMs);
    sinceMs = performance.now();
    return ms;
  };
  members.splice(members.indexOf(oldId), 1, newServer.id);
  const changeStartMs = sinceMs;
  await operator.changeMembers(members);
  const tookMs = Math.round(performance.now() - changeStartMs);
  const duringChangeMs = measurePauseMs();
  await pWaitFor(() => !oldServer.isRunning, waitOptions(`removed server ${oldId} to exit`));
  const pauses = { duringChangeMs, duringExitMs: measurePauseMs() };
  console.log(
    `replaced ${oldId} with ${newServer.id} in ${tookMs} ms; pauses ${JSON.stringify(pauses)}`,
  );
  return pauses;
}

async function wait(ms: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, ms));
}
