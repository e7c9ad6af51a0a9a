/** `rsl doctor`: checks whether this machine and its settings are fit to run a member. */
import { existsSync } from 'node:fs';
import { isRslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { readLocation } from '@rsl/node/internal';
import { formatTable, toPrintable } from '../common/format.ts';
import { isHostDirectory, logPathOf, withLogReader } from '../common/offline-log.ts';
import { printLine } from '../common/output.ts';
import { showProgress, withProgress } from '../common/progress.ts';
import { toFlagError } from '../common/tls-files.ts';
import { checkFreeSpace, checkFsync } from './disk-checks.ts';
import { type DoctorSettings, type Finding, fail, ok, skipped } from './finding.ts';
import { checkCertificates, checkClock, checkOpenFileLimit } from './host-checks.ts';
import { checkPorts, checkReachability } from './network-checks.ts';
import { findRunningServers } from './running-servers.ts';

export type CheckResult = Finding & { readonly check: string };

export async function runDoctor(settings: DoctorSettings): Promise<void> {
  const checks = await withProgress(() => runChecks(settings));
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
async function runChecks(settings: DoctorSettings): Promise<CheckResult[]> {
  showProgress({ label: 'looking for running nodes' });
  const servers = await findRunningServers(settings);
  const dataAdvice = "check --data and its volume, and run this command as the node's user";
  // Each entry holds the check's name, its function, and the advice to print if it throws.
  const checks: [string, () => readonly Finding[] | Promise<readonly Finding[]>, string?][] = [
    ['settings', () => checkSettings(settings)],
    ['fsync', () => checkFsync(settings), dataAdvice],
    ['free-space', () => checkFreeSpace(settings), dataAdvice],
    ['descriptors', () => [checkOpenFileLimit(settings, servers)]],
    ['certificates', () => checkCertificates(settings), 'see `rsl certs --help`'],
    ['clock', () => checkClock(servers)],
    ['ports', () => checkPorts(settings, servers)],
    ['reachability', () => checkReachability(settings, servers)],
  ];
  const results: CheckResult[] = [];
  for (const [check, run, advice = 'correct this before you start the node'] of checks) {
    showProgress({ label: `checking ${check}` });
    try {
      for (const finding of await run()) results.push({ check, ...finding });
    } catch (error) {
      results.push({ check, ...fail(messageOf(toFlagError(error)), advice) });
    }
  }
  return results;
}

async function checkSettings(settings: DoctorSettings): Promise<readonly Finding[]> {
  const { data, group, id, log } = settings;
  const findings = (await settings.checkSettings?.()) ?? [];
  if (data === undefined || id === undefined)
    return findings.length > 0
      ? findings
      : [skipped('the data is unchecked', 'pass --data and --id')];
  const hasOwnLog =
    !isHostDirectory(data) && (log ? existsSync(log) : readLocation(data) !== undefined);
  try {
    if (hasOwnLog)
      await withLogReader(log ? { kind: 'nvm', path: log } : logPathOf({ data }), async (reader) =>
        reader.checkLogOwner({ group, self: id }),
      );
  } catch (error) {
    // Skip the check if the log is locked, as a persistent-memory log is while its node runs.
    if (!isRslError(error, 'RSL_STORAGE_LOCKED')) throw error;
  }
  return findings.length > 0 ? findings : [ok(`member ${id} of group ${group}`)];
}
