/** Runs the subcommand that the command line names, and exits if it fails. */
import { enableLookupProcess } from '@rsl/transport-tcp';
import { backupActions } from '../backup/backup-actions.ts';
import { joinGroup } from './join.ts';
import { printFailure } from './logger.ts';
import { createProgram } from './program.ts';
import { resetTime } from './reset-time.ts';
import { startServer } from './start.ts';
import { exitCodeOf, formatFailure } from '../cli-common/failure.ts';
import { inspectActions } from '../inspect/inspect-actions.ts';
import { leaderActions } from '../leader/leader-actions.ts';
import { membersActions } from '../members/members-actions.ts';
import { snapshotActions } from '../snapshots/snapshot-actions.ts';
import { printStatus } from '../status/print-status.ts';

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
