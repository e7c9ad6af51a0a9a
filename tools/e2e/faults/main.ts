/** `npm run e2e -- faults <schedule>...`: runs each schedule of faults on a new cluster. */
import { parseArgs } from 'node:util';
import { namespacesUnavailableReason } from '../../cluster/hosts.ts';
import { withCluster } from '../../cluster/test-cluster.ts';
import * as suite from '../suite.ts';
import { catchUp } from './catch-up.ts';
import { clientFailover } from './client-failover.ts';
import { failover } from './failover.ts';
import { migrate } from './migrate.ts';
import { replace } from './replace.ts';
import { rollingRestart } from './rolling-restart.ts';
import type { Schedule, ScheduleOptions } from './schedule.ts';
import { slowLinks } from './slow-links.ts';

const schedules: Readonly<Record<string, Schedule>> = {
  failover,
  'client-failover': clientFailover,
  restart: rollingRestart,
  migrate,
  replace,
  'catch-up': catchUp,
  ...slowLinks,
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    tls: { type: 'boolean', default: false },
    isolation: { type: 'string', default: 'inline' },
    'election-timeout-ms': { type: 'string' },
    rounds: { type: 'string' },
    commands: { type: 'string', default: '200000' },
    'per-second': { type: 'string', default: '2000' },
    'queue-ms': { type: 'string', default: '5000' },
    ...suite.checkSpeedOption,
  },
});
const options: ScheduleOptions = {
  rounds:
    values.rounds === undefined ? undefined : suite.parseIntegerOption('rounds', values.rounds, 1),
  commands: suite.parseIntegerOption('commands', values.commands, 1_000),
  perSecond: suite.parseIntegerOption('per-second', values['per-second'], 1),
  queueMs: suite.parseIntegerOption('queue-ms', values['queue-ms'], 1),
  reportSlow: values['check-speed'] ? suite.reportMissedSpeedTarget : () => {},
};

const selected = (positionals.length > 0 ? positionals : ['']).flatMap((wanted) => {
  const found = Object.entries(schedules).filter(([name]) => `${name}/`.startsWith(`${wanted}/`));
  if (found.length > 0) return found;
  return suite.exitWithUsageError(`Name schedules from: ${Object.keys(schedules).join(', ')}.`);
});

let passed = 0;
for (const [name, schedule] of selected) {
  const unavailableReason = schedule.namespaces && namespacesUnavailableReason();
  if (unavailableReason !== undefined) {
    const isRequired = schedule.namespaces === 'required';
    suite.skipPart(isRequired ? name : 'network partitions', unavailableReason);
    if (isRequired) continue;
  }
  const useNamespaces = schedule.namespaces !== undefined && unavailableReason === undefined;
  const extraArgs = ['--isolation', values.isolation];
  const timeoutMs = values['election-timeout-ms'] ?? schedule.electionTimeoutMs;
  if (timeoutMs !== undefined) extraArgs.push('--election-timeout-ms', `${timeoutMs}`);
  console.log(`Running ${name}...`);
  const clusterOptions = { ...schedule.cluster, extraArgs, useNamespaces, useTls: values.tls };
  await withCluster(clusterOptions, (cluster) => schedule.run(cluster, options));
  passed += 1;
}
suite.printCounts({ passed, skipped: selected.length - passed });
