#!/usr/bin/env node
/** The command line of `rsl-server`: see README.md. */
import { backupActions } from './backup/backup-actions.ts';
import { inspectActions } from './inspect/inspect-actions.ts';
import { membersActions } from './members/members-actions.ts';
import { exitCodeOf, formatFailure } from './cli/failure.ts';
import { joinGroup } from './cli/join.ts';
import { printStatus } from './cli/print-status.ts';
import { createProgram } from './cli/program.ts';
import { snapshotActions } from './snapshots/snapshot-actions.ts';
import { startServer } from './cli/start.ts';

try {
  const asking = { status: printStatus, ...membersActions, ...snapshotActions, ...backupActions };
  const actions = { start: startServer, join: joinGroup, ...asking, ...inspectActions };
  await createProgram(actions).parseAsync();
} catch (error) {
  const exitCode = exitCodeOf(error);
  if (exitCode !== 0) process.stderr.write(`${formatFailure(error)}\n`);
  process.exit(exitCode);
}
