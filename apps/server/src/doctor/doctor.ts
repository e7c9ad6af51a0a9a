/** `rsl-server doctor`: checks whether this machine and its settings are fit to run a member. */
import { defaultTimings, silentLogger, isRslError } from '@rsl/core';
import { checkLease } from '@rsl/core/internal';
import { findIgnoredFlags } from '../cli/ignored-flags.ts';
import { hasLog } from '../cli/log-store.ts';
import { createTransportFactory } from '../cli/replica-transport.ts';
import type { StartSettings } from '../cli/start-settings.ts';
import { scaleTimings } from '../cli/timings.ts';
import { formatTable, toPrintable } from '../cli-common/format.ts';
import { logPathOf, withLogReader } from '../cli-common/offline-log.ts';
import { printLine } from '../cli-common/output.ts';
import { showProgress, withProgress } from '../cli-common/progress.ts';
import { ServerSecurity } from '../security/server-security.ts';
import { toFlagError } from '../security/tls-files.ts';
import { checkFreeSpace, checkFsync } from './disk-checks.ts';
import {
  type DoctorSettings,
  type Finding,
  fail,
  messageOf,
  ok,
  skipped,
  warn,
} from './finding.ts';
import { checkCertificates, checkClock, checkOpenFileLimit } from './host-checks.ts';
import { checkPorts, checkReachability } from './network-checks.ts';
import { findRunningServers } from './running-servers.ts';

export type CheckResult = Finding & { readonly check: string };

/** Validates the settings as `rsl-server start` does. All required flags must be present. */
type ResolveSettings = () => StartSettings;

export async function runDoctor(settings: DoctorSettings, resolve: ResolveSettings): Promise<void> {
  const checks = await withProgress(() => runChecks(settings, resolve));
  const count = (result: string): number => checks.filter((c) => c.result === result).length;
  const result = ['fail', 'warn'].find((candidate) => count(candidate) > 0) ?? 'ok';
  process.exitCode = result === 'fail' ? 1 : 0;
  if (settings.json) return printLine(JSON.stringify({ result, checks }, null, 2));
  const rows = checks.flatMap((line) => [
    [line.result, line.check, toPrintable(line.message)],
    ...(line.advice === undefined ? [] : [['', '', `→ ${line.advice}`]]),
  ]);
  const totals = ['ok', 'warn', 'fail', 'skipped'].map((name) => `${count(name)} ${name}`);
  printLine([...formatTable(rows), '', totals.join(', ')].join('\n'));
}

/** Runs one check at a time, so that none distorts the measurements of another. */
async function runChecks(
  settings: DoctorSettings,
  resolve: ResolveSettings,
): Promise<CheckResult[]> {
  showProgress({ label: 'looking for running servers' });
  const servers = await findRunningServers(settings);
  const dataAdvice = "check --data and its volume, and run this command as the server's user";
  // Each entry holds the check's name, its function, and the advice to print if it throws.
  const checks: [string, () => readonly Finding[] | Promise<readonly Finding[]>, string?][] = [
    ['settings', () => checkSettings(settings, resolve)],
    ['fsync', () => checkFsync(settings), dataAdvice],
    ['free-space', () => checkFreeSpace(settings), dataAdvice],
    ['descriptors', () => [checkOpenFileLimit(settings, servers)]],
    ['certificates', () => checkCertificates(settings), 'see `rsl-server certs --help`'],
    ['clock', () => checkClock(servers)],
    ['ports', () => checkPorts(settings, servers)],
    ['reachability', () => checkReachability(settings, servers)],
  ];
  const results: CheckResult[] = [];
  for (const [check, run, advice = 'correct this before you start the server'] of checks) {
    showProgress({ label: `checking ${check}` });
    try {
      for (const finding of await run()) results.push({ check, ...finding });
    } catch (error) {
      results.push({ check, ...fail(messageOf(toFlagError(error)), advice) });
    }
  }
  return results;
}

async function checkSettings(
  given: DoctorSettings,
  resolve: ResolveSettings,
): Promise<readonly Finding[]> {
  const { client, data, id, listen, members } = given;
  // `start` accepts `--listen` in place of `--members`.
  const missing = Object.entries({ id, client, data, members: members ?? listen })
    .filter(([, value]) => value === undefined)
    .map(([name]) => `--${name}`);
  if (missing.length > 0) {
    return [skipped(`\`start\` also needs ${missing.join(', ')}`, 'pass them, or use --config')];
  }
  const settings = resolve();
  const { electionTimeoutMs, group, lease } = settings;
  if (lease) checkLease(lease, { ...defaultTimings, ...scaleTimings(electionTimeoutMs) });
  if (hasLog(settings)) await checkLogOwner(settings);
  // Create these objects only to validate the files that they read. No port is opened.
  const security = new ServerSecurity(settings, silentLogger);
  security.tlsAcceptor?.close();
  createTransportFactory(settings, security);
  const warnings = findIgnoredFlags(settings).map(({ option, reason }) =>
    warn(`${option} is ignored: ${reason}`, 'remove it'),
  );
  return warnings.length > 0 ? warnings : [ok(`member ${id} of group ${group}`)];
}

async function checkLogOwner(settings: StartSettings): Promise<void> {
  const owner = { group: settings.group, self: settings.id };
  try {
    await withLogReader(logPathOf(settings), async (log) => log.checkLogOwner(owner));
  } catch (error) {
    // Skip the check if the log is locked, as a persistent-memory log is while its server runs.
    if (!isRslError(error, 'RSL_STORAGE_LOCKED')) throw error;
  }
}
