// Real server processes on real files under concurrent clients, while they are killed, stopped and
// cut off as a seed says. Afterwards the group must serve, all replicas must be equal, and the
// history of every key linearizable. The last line is JSON.
// Exit codes: 127 crash or contract, 128 liveness, 129 safety.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { hangMs } from '../../cluster/deadline.ts';
import { whyNoNamespaces } from '../../cluster/hosts.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { portsPerServer } from '../../cluster/servers.ts';
import { checkSpeedOption, integerOption, missSpeedTarget, refuse, skipPart } from '../suite.ts';
import { assertLive } from './finish.ts';
import { History } from './history.ts';
import { lineOf } from './increments.ts';
import { type FailureKind, TortureFailed } from './judge.ts';
import { ProcessGroup } from './process-group.ts';
import { drawSchedule, performSchedule } from './schedule.ts';
import { defaultOptions, randomOf, torture, type TortureReport } from './torture.ts';

const text = { type: 'string' } as const;
const { values } = parseArgs({
  options: {
    seconds: { ...text, default: '30' },
    seed: { ...text, default: '1' },
    replicas: { ...text, default: '3' },
    build: { ...text, default: 'production' },
    lease: text,
    'snapshot-every-slots': { ...text, default: '50' },
    'no-cuts': { type: 'boolean', default: false },
    'retries-as-new': { type: 'boolean', default: false },
    ...checkSpeedOption,
  },
});
const seconds = integerOption('seconds', values.seconds, 1);
const seed = integerOption('seed', values.seed, 0);
const replicas = integerOption('replicas', values.replicas, 1);
const snapshotEverySlots = integerOption('snapshot-every-slots', values['snapshot-every-slots'], 1);
const firstPort = await freePortRange(replicas * portsPerServer);
const build = values.build === 'development' ? 'development' : 'production';
if (build !== values.build)
  refuse(`--build must be production or development, but is "${values.build}".`);

const exitCodes: Readonly<Record<FailureKind, number>> = {
  contract: 127,
  liveness: 128,
  safety: 129,
};

/** Enforced only with --check-speed. */
const speedTargetsMs = { servedAfterMs: 30_000, equalAfterMs: 60_000 } as const;
/** Acknowledged commands between two moments at which no fault is active. */
const progressMin = 100;

const whyNoCuts = values['no-cuts'] ? undefined : whyNoNamespaces();
if (whyNoCuts !== undefined) skipPart('network partitions', whyNoCuts);
console.log(`seed ${seed}: ${replicas} replicas, ${seconds} s, ${build} build`);

const directory = mkdtempSync(join(tmpdir(), 'rsl-torture-'));
const withNetworks = !values['no-cuts'] && whyNoCuts === undefined;
const { lease } = values;
const group = new ProcessGroup({
  replicas,
  directory,
  firstPort,
  build,
  withNetworks,
  snapshotEverySlots,
  ...(lease === undefined ? {} : { lease }),
});
const faults = drawSchedule(randomOf(seed, 'schedule'), {
  replicas,
  milliseconds: seconds * 1_000,
});
const history = new History();
let acknowledgedBefore = 0;
const startMs = performance.now();
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void group.close().then(() => process.exit(130)));
}

try {
  const retriesAsNew = values['retries-as-new'];
  const report = await torture(group, { ...defaultOptions, seed, retriesAsNew }, history, () =>
    performSchedule(faults, group, progress),
  );
  await group.close();
  console.log(lineOf(report.increments));
  if (values['check-speed']) checkSpeed(report);
  summarize('ok', report);
  rmSync(directory, { recursive: true, force: true });
} catch (error) {
  await group.close();
  const kind = error instanceof TortureFailed ? error.kind : 'contract';
  console.error(`seed ${seed}: ${kind}: ${error instanceof TortureFailed ? error.message : ''}`);
  if (!(error instanceof TortureFailed)) console.error(error);
  writeFileSync(join(directory, 'history.json'), JSON.stringify(history.operations));
  console.error(`data, logs and history are kept in ${directory}`);
  console.error(`To repeat the run: npm run e2e -- torture ${process.argv.slice(2).join(' ')}`);
  summarize(kind, { directory });
  process.exitCode = exitCodes[kind];
}

async function progress(): Promise<void> {
  await assertLive(`${progressMin} acknowledged commands between faults`, hangMs, async () =>
    history.acknowledged >= acknowledgedBefore + progressMin ? true : undefined,
  );
  acknowledgedBefore = history.acknowledged;
}

function checkSpeed(report: TortureReport): void {
  for (const name of ['servedAfterMs', 'equalAfterMs'] as const) {
    const [tookMs, targetMs] = [report[name], speedTargetsMs[name]];
    if (tookMs > targetMs) missSpeedTarget(`${name} is ${tookMs}, more than ${targetMs}`);
  }
}

function summarize(
  verdict: FailureKind | 'ok',
  rest: TortureReport | { readonly directory: string },
): void {
  const took = Math.round((performance.now() - startMs) / 1_000);
  const { acknowledged, operations } = history;
  console.log(
    JSON.stringify({
      seed,
      verdict,
      replicas,
      seconds: took,
      ...rest,
      acknowledged,
      judged: operations.length,
      faults: group.performed,
      snapshots: group.snapshots,
      commands: history.countsByCommand(),
    }),
  );
}
