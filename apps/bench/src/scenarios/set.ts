// SET from redis-benchmark, 64 at a time on each of 50 connections: the three durable replicas of
// `npm start`, and one redis-server that syncs before it answers, in turn. Needs redis-server,
// redis-cli and redis-benchmark. The last line is JSON.
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  benchmark,
  leaderPort,
  ports,
  redis,
  started,
  stopped,
} from '../../../../tools/cluster/local-cluster.ts';
import { median } from '../../../../tools/cluster/servers.ts';
import { exitCodeOf, type Verdict } from '../../../../tools/cluster/verdict.ts';

const { values } = parseArgs({ options: { small: { type: 'boolean', default: false } } });

const rounds = values.small ? 1 : 5;
const requests = values.small ? 64_000 : 1_000_000;
/** A multiple of 64: redis-benchmark sends no fewer at a time. */
const counted = 64_000;
const perSecondMin = 200_000;
const ratioMin = 0.3;
const theirPort = 26_400;
const load = ['-P', '64', '-d', '64', '-r', '100000', '-n', String(requests)];

const folder = mkdtempSync(join(tmpdir(), 'rsl-set-'));
const durable = ['--appendonly', 'yes', '--appendfsync', 'always', '--save', ''];
const place = ['--bind', '127.0.0.1', '--port', String(theirPort), '--dir', folder];
const theirs = spawn('redis-server', [...place, ...durable], { stdio: ['ignore', 'pipe', 'pipe'] });
/** What measures fails then, and everything is put away as after any failure. */
const interrupted = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interrupted.abort());

let ours: ChildProcess | undefined;
try {
  await new Promise<void>((resolve, reject) => {
    theirs.on('error', reject);
    theirs.on('exit', (code) => reject(new Error(`redis-server ended with ${code}`)));
    theirs.stdout.on('data', (said: Buffer) => said.includes('Ready to accept') && resolve());
  });
  ours = await started(join(folder, 'rsl'));
  const report = await measured();
  await stopped(ours);
  console.log(JSON.stringify(report));
  process.exitCode = exitCodeOf(report);
} finally {
  theirs.kill('SIGKILL');
  // Whatever has failed before is what is said.
  if (ours !== undefined) await stopped(ours).catch(() => {});
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

async function perSecondAt(port: number): Promise<number> {
  return (await benchmark(port, ['set'], load, interrupted.signal))['SET'] ?? NaN;
}

async function measured(): Promise<Verdict & Record<string, unknown>> {
  const seen: { rsl: number; redis: number }[] = [];
  for (let i = 0; i <= rounds; i += 1) {
    const round = { rsl: await perSecondAt(leaderPort()), redis: await perSecondAt(theirPort) };
    // The first one warms both up.
    if (i > 0) seen.push(round);
  }
  console.table(seen);
  const perSecond = median(seen.map(({ rsl }) => rsl));
  const ratio = Number(median(seen.map((round) => round.rsl / round.redis)).toFixed(2));
  // With --small it is only seen whether it works.
  const isFast = values.small || (perSecond >= perSecondMin && ratio >= ratioMin);
  return { perSecond, perSecondMin, ratio, ratioMin, isRight: await isAllKept(), isFast };
}

/** That a SET is lost nobody would see. So the same load counts, and each replica has the sum. */
async function isAllKept(): Promise<boolean> {
  const counting = ['-P', '64', '-n', String(counted)];
  await benchmark(leaderPort(), ['incr'], counting, interrupted.signal);
  return ports.every((port) => Number(redis(port, 'get', 'counter:__rand_int__')) === counted);
}
