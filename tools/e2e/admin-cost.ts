/**
 * Measures what monitoring costs a saturated group. Periods with an open dashboard and a scrape of
 * every server each second alternate with periods that have neither. The browser runs on the same
 * machine, so its own work counts too. Prints a JSON summary as the last line.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../cluster/deadline.ts';
import { localHosts } from '../cluster/hosts.ts';
import { freePortRange } from '../cluster/ports.ts';
import {
  createGroup,
  createServers,
  portsPerServer,
  ServerProcess,
  waitForLeader,
} from '../cluster/servers.ts';
import * as suite from './suite.ts';

const { values } = parseArgs({
  options: { pairs: { type: 'string', default: '90' }, ...suite.checkSpeedOption },
});
const pairs = suite.parseIntegerOption('pairs', values.pairs, 2);
const programs = { chromium: 'chromium', 'redis-benchmark': 'redis-tools' };
const missing = suite.describeMissingPrograms(programs);
if (missing !== undefined) suite.skipSuite('admin-cost', missing);

const periodSeconds = 2;
const warmUpPeriods = 15;
const ratioMin = 0.97;

const directory = mkdtempSync(join(tmpdir(), 'rsl-admin-cost-'));
const firstPort = await freePortRange(3 * portsPerServer + 4);
const proxyPort = firstPort + 3 * portsPerServer;
const adminAddressOf = (id: number): string => `127.0.0.1:${proxyPort + id}`;
const servers = createServers({ hosts: localHosts(3), directory, firstPort }).map(
  ({ id, options }) =>
    new ServerProcess({ ...options, extraArgs: ['--admin', adminAddressOf(id)] }),
);
for (const server of servers) server.start();
await createGroup(servers);
const clients = servers.map((server) => server.createClient());
const leader = servers[(await waitForLeader(clients)) - 1] as ServerProcess;

/** Counting the page's requests shows that it really works during the measurement. */
let polls = 0;
const proxy = createServer(({ url = '' }, response) => {
  if (url.startsWith('/api/dashboard')) polls++;
  get(`http://${adminAddressOf(leader.id)}${url}`, (reply) => {
    reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers));
  }).on('error', () => response.destroy());
}).listen(proxyPort, '127.0.0.1');

const browserArgs = [
  ...'--headless --disable-gpu --no-first-run --window-size=1280,1000'.split(' '),
  ...'--disable-background-networking --disable-component-update --disable-sync'.split(' '),
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
  `--user-data-dir=${join(directory, 'browser')}`,
  '--remote-debugging-port=0',
  `http://127.0.0.1:${proxyPort}/`,
];
const browser = spawn('chromium', browserArgs, { detached: true, stdio: 'ignore' });
const signalBrowser = (signal: NodeJS.Signals) => process.kill(-Number(browser.pid), signal);
const loadArgs = `-p ${leader.options.clientPort} -t set -P 16 -r 10000 -n 2000000000 -q`;
const load = spawn('redis-benchmark', loadArgs.split(' '), { stdio: 'ignore' });

try {
  await pWaitFor(() => polls > 0, waitOptions('the dashboard'));
  for (let i = 0; i < warmUpPeriods; i++) await measure('monitored');
  polls = 0;
  const rates = { monitored: [] as number[], alone: [] as number[] };
  for (let pair = 0; pair < pairs; pair++) {
    // The order changes with each pair, so that a drift in speed favors neither side.
    const order = ['alone', 'monitored'] as const;
    for (const mode of pair % 2 === 0 ? order : order.toReversed())
      rates[mode].push(await measure(mode));
  }
  report(rates.alone, rates.monitored);
} finally {
  signalBrowser('SIGKILL');
  load.kill();
  proxy.close().closeAllConnections();
  for (const client of clients) client.disconnect();
  await Promise.all(servers.map((server) => server.stop('SIGKILL')));
  rmSync(directory, { recursive: true, force: true });
}

/** Returns the commands per second of one period. */
async function measure(mode: 'alone' | 'monitored'): Promise<number> {
  const [commandsBefore, startMs] = [await countCommands(), performance.now()];
  signalBrowser(mode === 'alone' ? 'SIGSTOP' : 'SIGCONT');
  for (let second = 0; second < periodSeconds; second++)
    await Promise.all([sleep(1_000), ...(mode === 'alone' ? [] : servers.map(scrape))]);
  if (load.exitCode !== null) throw new Error('redis-benchmark has exited');
  return (1_000 * ((await countCommands()) - commandsBefore)) / (performance.now() - startMs);
}

async function countCommands(): Promise<number> {
  const info = await (clients[leader.id - 1] as Redis).info('stats');
  return Number(/total_commands_processed:(\d+)/.exec(info)?.[1]);
}

async function scrape({ id }: ServerProcess): Promise<void> {
  const [response] = await once(get(`http://${adminAddressOf(id)}/metrics`), 'response');
  if (!(await text(response)).includes('rsl_has_leader')) throw new Error(`cannot scrape ${id}`);
}

function report(alone: readonly number[], monitored: readonly number[]): void {
  const mean = (all: readonly number[]): number => all.reduce((a, b) => a + b) / all.length;
  const differences = alone.map((rate, i) => ((monitored[i] as number) - rate) / mean(alone));
  const change = mean(differences);
  const variance = mean(differences.map((difference) => (difference - change) ** 2));
  const summary = {
    pairs,
    alonePerSecond: Math.round(mean(alone)),
    monitoredPerSecond: Math.round(mean(monitored)),
    ratio: Number((1 + change).toFixed(3)),
    standardError: Number(Math.sqrt(variance / (pairs - 1)).toFixed(3)),
    pollsPerSecond: Number((polls / pairs / periodSeconds).toFixed(2)),
  };
  console.log(JSON.stringify(summary));
  // The page polls a healthy group every two seconds.
  if (summary.pollsPerSecond < 0.4) throw new Error('the dashboard did not keep polling');
  if (values['check-speed'] && summary.ratio <= ratioMin)
    suite.reportMissedSpeedTarget(`monitoring leaves ${summary.ratio} of the throughput`);
}
