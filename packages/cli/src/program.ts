/** Assembles the subcommands of `rsl`, and runs a program that has them. */
import { jsRuntime } from '@rsl/core/protocol';
import type { Command } from 'commander';
import { addOfflineCommands } from './backup/offline-commands.ts';
import type { BuiltInMachine } from './backup/replay.ts';
import { addCallCommands } from './calls/call-commands.ts';
import { addWorkCommands } from './calls/work-commands.ts';
import { addCertsCommands } from './certs/certs-command.ts';
import { exitCodeOf, formatFailure } from './common/failure.ts';
import { printJson, printToStderr, setJsonOutput, setProgramName } from './common/output.ts';
import { type RemoteFlags, remoteCommand, withAnyNode } from './common/remote.ts';
import { addDoctorCommand, type DoctorExtension } from './doctor/doctor-command.ts';
import { addHistoryCommand } from './history/history-command.ts';
import { addInspectCommands } from './inspect/inspect-command.ts';
import { addLeaderCommands } from './leader/leader-command.ts';
import { addMembersCommands } from './members/members-command.ts';
import { ConfigurableProgram } from './settings/configurable-program.ts';
import { runnableCommandsOf } from './settings/scopes.ts';
import { addSkipCommand } from './slots/skip-command.ts';
import { addUnblockCommand } from './slots/unblock-command.ts';
import { addSnapshotCommands } from './snapshots/snapshot-command.ts';
import { addCanStopCommand } from './status/can-stop-command.ts';
import { addDashboardCommand } from './status/dashboard-command.ts';
import { addStatusCommand } from './status/status-command.ts';
import { addUsersCommands } from './users/users-command.ts';

/** What a program that starts nodes itself, such as `rsl-server`, knows about them. */
export interface OperatorCommandOptions {
  /** The machine for `replay` and `recover`, which then have no `--machine` option. */
  readonly machine?: BuiltInMachine;
  readonly doctor?: DoctorExtension;
}

/**
 * Creates a program without subcommands, whose flags may also come from variables and `--config`.
 * It throws instead of exiting. `warn` receives a line for each variable that is ignored.
 */
export function createBaseProgram(name: string, warn = printToStderr): Command {
  setProgramName(name);
  return new ConfigurableProgram(name, (text) => warn(`${name}: ${text}`))
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
}

/** Adds every subcommand of `rsl` to `root`, and returns `root`. */
export function addOperatorCommands(root: Command, options: OperatorCommandOptions = {}): Command {
  const ownCount = root.commands.length;
  addStatusCommand(root);
  addCanStopCommand(root);
  addDashboardCommand(root);
  addMembersCommands(root);
  addLeaderCommands(root);
  addCallCommands(root);
  addWorkCommands(root);
  addSkipCommand(root);
  addUnblockCommand(root);
  addSnapshotCommands(root);
  addOfflineCommands(root, options.machine);
  if (options.machine === undefined) addHistoryCommand(root);
  addInspectCommands(root, options.machine);
  addDoctorCommand(root, options.doctor);
  remoteCommand(root, 'reset-time')
    .description("Moves the group's time back. Run it after correcting clocks that were ahead.")
    .action(async (flags: RemoteFlags) =>
      printJson(await withAnyNode(flags, (node) => node.call('group.reset-time'))),
    );
  addCertsCommands(root);
  addUsersCommands(root);
  for (const command of root.commands.slice(ownCount).flatMap(runnableCommandsOf)) {
    if (!command.options.some(({ long }) => long === '--json'))
      command.option('--json', 'print only JSON on stdout', false);
    command.hook('preAction', () => setJsonOutput(command.opts()['json'] === true));
  }
  return root;
}

/** Runs the process's command line. After a failure, passes one line to `print` and exits. */
export async function runProgram(program: Command, print = printToStderr): Promise<void> {
  try {
    jsRuntime.checkVersion();
    await program.parseAsync();
  } catch (error) {
    const exitCode = exitCodeOf(error);
    if (exitCode !== 0) print(formatFailure(error));
    process.exit(exitCode);
  }
}
