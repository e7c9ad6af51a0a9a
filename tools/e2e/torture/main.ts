/**
 * `npm run e2e -- torture`: kills, pauses and partitions real server processes under concurrent
 * load, following a seeded schedule. Afterwards the group must accept writes, all replicas must be
 * identical, and every key's history must be linearizable. Prints a JSON summary as the last line.
 * Exit codes: 127 crash or contract, 128 liveness, 129 safety.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { namespacesUnavailableReason } from '../../cluster/hosts.ts';
import { TestCluster } from '../../cluster/test-cluster.ts';
import {
  checkSpeedOption,
  parseIntegerOption,
  reportMissedSpeedTarget,
  exitWithUsageError,
  skipPart,
} from '../suite.ts';
import { assertEventually } from './final-checks.ts';
import { History } from './history.ts';
import { formatIncrementCounts } from './increments.ts';
import { type FailureKind, TortureFailure } from './check-history.ts';
import { ProcessCluster } from './process-cluster.ts';
import { generateSchedule, runSchedule } from './fault-schedule.ts';
import { defaultOptions, createRandom, runTorture, type TortureReport } from './torture.ts';

const stringOption = { type: 'string' } as const;
const { values } = parseArgs({
  options: {
    seconds: { ...stringOption, default: '30' },
    seed: { ...stringOption, default: '1' },
    replicas: { ...stringOption, default: '3' },
    build: { ...stringOption, default: 'production' },
    lease: stringOption,
    'snapshot-every-slots': { ...stringOption, default: '50' },
    tls: { type: 'boolean', default: false },
    'no-partitions': { type: 'boolean', default: false },
    'retries-as-new': { type: 'boolean', default: false },
    ...checkSpeedOption,
  },
});
const seconds = parseIntegerOption('seconds', values.seconds, 1);
const seed = parseIntegerOption('seed', values.seed, 0);
const replicas = parseIntegerOption('replicas', values.replicas, 1);
const snapshotEverySlots = parseIntegerOption(
  'snapshot-every-slots',
  values['snapshot-every-slots'],
  1,
);
const build = values.build === 'development' ? 'development' : 'production';
if (build !== values.build) {
  exitWithUsageError(`--build must be production or development, got "${values.build}".`);
}

const exitCodes: Readonly<Record<FailureKind, number>> = {
  contract: 127,
  liveness: 128,
  safety: 129,
};

/** Enforced only with --check-speed. */
const speedTargetsMs = { servingAfterMs: 30_000, convergedAfterMs: 60_000 } as const;
/** The commands that must be acknowledged between consecutive fault-free periods. */
const progressMin = 100;

const noPartitionsReason = values['no-partitions'] ? undefined : namespacesUnavailableReason();
if (noPartitionsReason !== undefined) skipPart('network partitions', noPartitionsReason);
const security = values.tls ? 'mutual TLS' : 'plaintext';
console.log(`seed ${seed}: ${replicas} replicas, ${seconds} s, ${build} build, ${security}`);

const directory = mkdtempSync(join(tmpdir(), 'rsl-torture-'));
const useNamespaces = !values['no-partitions'] && noPartitionsReason === undefined;
const servers = await TestCluster.create(directory, {
  size: replicas,
  build,
  useNamespaces,
  useTls: values.tls,
  snapshotEverySlots,
  lease: values.lease,
});
const cluster = new ProcessCluster(servers);
const faults = generateSchedule(createRandom(seed, 'schedule'), {
  replicas,
  durationMs: seconds * 1_000,
});
const history = new History();
let acknowledgedBefore = 0;
const startMs = performance.now();
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void servers.close().then(() => process.exit(130)));
}

try {
  const retriesAsNew = values['retries-as-new'];
  const options = { ...defaultOptions, seed, retriesAsNew, hasCoordination: true };
  const report = await runTorture(cluster, options, history, () =>
    runSchedule(faults, cluster, waitForProgress),
  );
  await servers.close();
  console.log(formatIncrementCounts(report.increments));
  if (values['check-speed']) checkSpeed(report);
  summarize('ok', report);
  rmSync(directory, { recursive: true, force: true });
} catch (error) {
  await servers.close();
  const kind = error instanceof TortureFailure ? error.kind : 'contract';
  console.error(`seed ${seed}: ${kind}: ${error instanceof TortureFailure ? error.message : ''}`);
  if (!(error instanceof TortureFailure)) console.error(error);
  writeFileSync(join(directory, 'history.json'), JSON.stringify(history.operations));
  console.error(`The data, logs and history are in ${directory}`);
  console.error(`To repeat the run: npm run e2e -- torture ${process.argv.slice(2).join(' ')}`);
  summarize(kind, { directory });
  process.exitCode = exitCodes[kind];
}

async function waitForProgress(): Promise<void> {
  await assertEventually(
    `${progressMin} acknowledged commands between faults`,
    hangTimeoutMs,
    async () => (history.acknowledged >= acknowledgedBefore + progressMin ? true : undefined),
  );
  acknowledgedBefore = history.acknowledged;
}

function checkSpeed(report: TortureReport): void {
  for (const name of ['servingAfterMs', 'convergedAfterMs'] as const) {
    const [tookMs, targetMs] = [report[name], speedTargetsMs[name]];
    if (tookMs > targetMs) reportMissedSpeedTarget(`${name} is ${tookMs}, more than ${targetMs}`);
  }
}

function summarize(
  verdict: FailureKind | 'ok',
  details: TortureReport | { readonly directory: string },
): void {
  const elapsedSeconds = Math.round((performance.now() - startMs) / 1_000);
  const { acknowledged, operations } = history;
  console.log(
    JSON.stringify({
      seed,
      verdict,
      replicas,
      seconds: elapsedSeconds,
      ...details,
      acknowledged,
      checkedOperations: operations.length,
      faults: cluster.faultCounts,
      snapshots: cluster.snapshotCounts,
      commands: history.countsByCommand(),
    }),
  );
}
