#!/usr/bin/env node
/** The entry point of `rsl-server`. README.md describes the command line. */
import { enableLookupProcess } from '@rsl/transport-tcp';
import { backupActions } from './backup/backup-actions.ts';
import { joinGroup } from './cli/join.ts';
import { printFailure } from './cli/logger.ts';
import { createProgram } from './cli/program.ts';
import { resetTime } from './cli/reset-time.ts';
import { startServer } from './cli/start.ts';
import { exitCodeOf, formatFailure } from './cli-common/failure.ts';
import { inspectActions } from './inspect/inspect-actions.ts';
import { leaderActions } from './leader/leader-actions.ts';
import { membersActions } from './members/members-actions.ts';
import { snapshotActions } from './snapshots/snapshot-actions.ts';
import { printStatus } from './status/print-status.ts';

enableLookupProcess();
try {
  await createProgram({
    start: startServer,
    join: joinGroup,
    status: printStatus,
    resetTime,
    ...membersActions,
    ...leaderActions,
    ...snapshotActions,
    ...backupActions,
    ...inspectActions,
  }).parseAsync();
} catch (error) {
  const exitCode = exitCodeOf(error);
  if (exitCode !== 0) printFailure(formatFailure(error));
  process.exit(exitCode);
}
