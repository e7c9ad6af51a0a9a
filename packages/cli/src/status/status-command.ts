/** `rsl status`, which shows the whole group as one or more nodes see it. */
import type { Command } from 'commander';
import { addArchiveOption } from '../common/archive-option.ts';
import { parseBoundedInteger, timeoutOption } from '../common/option-parsers.ts';
import { printJson, printLine, printToStderr, programName } from '../common/output.ts';
import { remoteCommand, type TimedFlags } from '../common/remote.ts';
import { type ArchiveStatusFlags, printArchiveStatus } from './archive-status.ts';
import { askEndpoints, compareAnswers } from './group-report.ts';
import { formatStatus } from './status-table.ts';

export function addStatusCommand(root: Command): void {
  const command = remoteCommand(root, 'status')
    .description('Shows the group. Exits with 0 if healthy, 3 if degraded, 1 if unavailable.')
    .addOption(timeoutOption(5));
  const help = 'show this archive instead; exits with 3 if it is behind, 1 if it is damaged';
  const parseSeconds = (text: string): number => parseBoundedInteger(text, 1, 1_000_000_000);
  addArchiveOption(command, 'address', help)
    .option('--max-lag <seconds>', 'the lag beyond which --archive is behind', parseSeconds, 60)
    .option('--quick', 'check only the headers and sizes of the files in --archive', false)
    .action((flags: TimedFlags & Omit<ArchiveStatusFlags, 'archive'> & { archive?: string }) => {
      const { archive } = flags;
      return archive === undefined ? printStatus(flags) : printArchiveStatus({ ...flags, archive });
    });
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
