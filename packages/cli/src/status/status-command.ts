/** `rsl status`, which shows the whole group as one or more nodes see it. */
import type { Command } from 'commander';
import { timeoutOption } from '../common/option-parsers.ts';
import { printJson, printLine, printToStderr, programName } from '../common/output.ts';
import { remoteCommand, type TimedFlags } from '../common/remote.ts';
import { askEndpoints, compareAnswers } from './group-report.ts';
import { formatStatus } from './status-table.ts';

export function addStatusCommand(root: Command): void {
  remoteCommand(root, 'status')
    .description('Shows the group. Exits with 0 if healthy, 3 if degraded, 1 if unavailable.')
    .addOption(timeoutOption(5))
    .action(printStatus);
}

async function printStatus(flags: TimedFlags): Promise<void> {
  const report = compareAnswers(await askEndpoints(flags));
  const { disagreements, endpoints, exitCode, shown } = report;
  process.exitCode = exitCode;
  const { overview, status } = shown ?? {};
  // Replace the status's verdict by the one from new evidence, which the exit code reflects.
  const document = { ...status, health: overview?.health, overview, endpoints, disagreements };
  if (flags.json) printJson(document);
  else if (overview !== undefined) printLine(formatStatus(overview, report));
  if (shown !== undefined) return;
  for (const result of endpoints)
    if ('error' in result) printToStderr(`${programName}: ${result.endpoint}: ${result.error}`);
}
