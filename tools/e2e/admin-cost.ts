/**
 * Measures what monitoring costs a saturated group. Periods with an open dashboard and a scrape of
 * every server each second alternate with periods that have neither. The browser runs on the same
 * machine, so its own work counts too. Prints a JSON summary as the last line.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { waitUntil } from '../cluster/deadline.ts';
import { freePortRange } from '../cluster/ports.ts';
import type { ServerProcess } from '../cluster/servers.ts';
import { type TestCluster, withCluster } from '../cluster/test-cluster.ts';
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

const proxyPort = await freePortRange(4);
const adminAddressOf = (id: number): string => `127.0.0.1:${proxyPort + id}`;
/** Counting the page's requests shows that it really works during the measurement. */
let polls = 0;

await withCluster({ extraArgs: (id) => ['--admin', adminAddressOf(id)] }, async (cluster) => {
  const { leader } = await cluster.findRoles();
  const signalBrowser = openDashboard(cluster, leader);
  const loadArgs = `-p ${leader.options.clientPort} -t set -P 16 -r 10000 -n 2000000000 -q`;
  const load = spawn('redis-benchmark', loadArgs.split(' '), { stdio: 'ignore' });
  cluster.onClose(() => load.kill());
  const countCommands = async (): Promise<number> =>
    Number(
      /total_commands_processed:(\d+)/.exec(await cluster.clientOf(leader).info('stats'))?.[1],
    );

  /** Returns the commands per second of one period. */
  async function measure(mode: 'alone' | 'monitored'): Promise<number> {
    const [commandsBefore, startMs] = [await countCommands(), performance.now()];
    signalBrowser(mode === 'alone' ? 'SIGSTOP' : 'SIGCONT');
    for (let second = 0; second < periodSeconds; second++)
      await Promise.all([sleep(1_000), ...(mode === 'alone' ? [] : cluster.servers.map(scrape))]);
    if (load.exitCode !== null) throw new Error('redis-benchmark has exited');
    return (1_000 * ((await countCommands()) - commandsBefore)) / (performance.now() - startMs);
  }

  await waitUntil('the dashboard', () => polls > 0);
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
});

/** Opens the dashboard of `server` in a browser. Returns a function that signals the browser. */
function openDashboard(cluster: TestCluster, server: ServerProcess) {
  const proxy = createServer(({ url = '' }, response) => {
    if (url.startsWith('/api/dashboard')) polls++;
    get(`http://${adminAddressOf(server.id)}${url}`, (reply) => {
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers));
    }).on('error', () => response.destroy());
  }).listen(proxyPort, '127.0.0.1');
  cluster.onClose(() => proxy.close().closeAllConnections());
  const args = [
    ...'--headless --disable-gpu --no-first-run --window-size=1280,1000'.split(' '),
    ...'--disable-background-networking --disable-component-update --disable-sync'.split(' '),
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    `--user-data-dir=${join(cluster.directory, 'browser')}`,
    '--remote-debugging-port=0',
    `http://127.0.0.1:${proxyPort}/`,
  ];
  const browser = spawn('chromium', args, { detached: true, stdio: 'ignore' });
  const signalBrowser = (signal: NodeJS.Signals) => process.kill(-Number(browser.pid), signal);
  cluster.onClose(() => signalBrowser('SIGKILL'));
  return signalBrowser;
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
