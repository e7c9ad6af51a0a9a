/** Defines the subcommands that work on backups and data directories, without a node. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { applicationVersionMax } from '@rsl/core/internal';
import { lockLog } from '@rsl/log-file';
import { checkLoadable, checkNoLaterSlots } from '@rsl/node/internal';
import { restoreBackup } from '@rsl/snapshot/offline';
import { type Command, Option } from 'commander';
import { addArchiveOption } from '../common/archive-option.ts';
import { isHostDirectory, prepareTarget } from '../common/offline-log.ts';
import {
  collectSkipSlot,
  parseBoundedInteger,
  parseGroupName,
  parseSlot,
} from '../common/option-parsers.ts';
import { printJson } from '../common/output.ts';
import { parseTime } from '../common/parse-time.ts';
import { showOfflineProgress, withProgress } from '../common/progress.ts';
import { exportBackup } from './export-backup.ts';
import { importDatabase } from './import-database.ts';
import { type RecoverOptions, recover } from './recover.ts';
import { type BuiltInMachine, type ReplayOptions, runReplay } from './replay.ts';

interface RestoreOptions {
  readonly data: string;
  readonly group?: string;
  readonly onHost: boolean;
  /** The slot after which the new group continues. See `RestoreTarget.slot` in @rsl/snapshot. */
  readonly slot?: number;
}

const stripScheme = (text: string): string => text.replace(/^nvm:/, '');

const collectCallId = (id: string, ids: readonly string[] = []): string[] => [...ids, id];

export function addOfflineCommands(root: Command, builtIn: BuiltInMachine | undefined): void {
  root
    .command('restore')
    .description('Prepares the data directory of a member of a new group from a backup.')
    .argument('<backup>', 'a snapshot file, or a directory whose newest snapshot is used')
    .requiredOption('--data <directory>', "a new or empty data directory, or a host's")
    .option('--group <name>', 'name of the new group; required for a host', parseGroupName)
    .option('--on-host', '--data is for a host that has never been started', false)
    .option('--slot <slot>', "slot to continue after (default: the backup's + 10^12)", parseSlot)
    .action((backup: string, options: RestoreOptions) => restore(backup, options, builtIn));
  if (builtIn === undefined) addConversions(root);
  addReplay(root, builtIn);
  const description = 'Creates a new group from one survivor after a majority is lost for good.';
  addReplaying(root.command('recover').description(description), builtIn)
    .requiredOption('--to <directory>', 'data directory of the new node (empty or missing) or host')
    .option('--new-group <name>', 'name of the new group (default: unchanged)', parseGroupName)
    .option('--yes', 'do not ask for confirmation', false)
    .action((options: RecoverOptions) => withProgress(() => recover({ ...options, builtIn })));
}

/** Adds the options of a command that executes a log. */
function addReplaying(command: Command, builtIn: BuiltInMachine | undefined): Command {
  command
    .requiredOption('--data <directory>', 'data directory of the stopped node or host')
    .option('--group <name>', 'the group, if --data belongs to a host', parseGroupName)
    .option('--log <path>', 'the log, if it has moved since the node ran', stripScheme)
    .option('--skip-slot <n>', 'slot that hung or crashed (repeatable)', collectSkipSlot, [])
    .option('--accept-mismatch-at <slot>', 'accept a replay that differs in this slot', parseSlot);
  const machineHelp =
    'module that exports the machine, and `store` for a state on disk; a slot of another release ' +
    'runs the stored copy of that release';
  if (builtIn !== undefined) return command;
  const store = new Option('--store <kind>', 'the store of a state on disk').choices(['sqlite']);
  return command.option('--machine <path>', machineHelp).addOption(store);
}

function addReplay(root: Command, builtIn: BuiltInMachine | undefined): void {
  const description = 'Executes an archive, or the log of a stopped node, and modifies neither.';
  const command = addReplaying(root.command('replay').description(description), builtIn);
  addArchiveOption(command, 'data', 'folder of `backup --follow`, in place of --data');
  if (builtIn === undefined) {
    command
      .option('--releases <directory>', 'code that --archive may run, such as its own `releases`')
      .option('--use-machine', 'run --machine in place of the stored releases', false)
      .option('--without <id>', 'call to leave out, from `history` (repeatable)', collectCallId)
      .option('--yes', 'do not ask for confirmation of --without', false);
  }
  command
    .option('--backup <path>', "backup file or directory to start from (default: the source's own)")
    .option('--start-through <slot>', 'start from no snapshot after this slot', parseSlot)
    .option('--through <slot>', 'last slot to execute (default: last decided slot)', parseSlot)
    .option('--at <time>', 'time to stop at in --archive, as in 2027-01-05T14:30:00Z', parseTime)
    .option('--to <directory>', 'new or empty directory for a snapshot of the resulting state')
    .action((options: ReplayOptions) => runReplay({ ...options, builtIn }));
}

function addConversions(root: Command): void {
  root
    .command('export')
    .description("Prints the state in a backup as JSON. Needs none of the application's code.")
    .argument('<backup>', 'a snapshot file, or a directory whose newest snapshot is used')
    .option('--sqlite <file>', 'write a state in SQLite to this new database file instead')
    .action(exportBackup);
  root
    .command('import')
    .description('Turns a SQLite database into a backup, which `restore` takes.')
    .argument('<file>', 'the database, which is only read')
    .requiredOption(
      '--migration <n>',
      "the machine's last migration that the tables already reflect, or 1 for none",
      (text) => parseBoundedInteger(text, 1, applicationVersionMax),
    )
    .requiredOption('--to <directory>', 'new or empty directory for the backup')
    .action(importDatabase);
}

async function restore(
  backup: string,
  options: RestoreOptions,
  builtIn: BuiltInMachine | undefined,
): Promise<void> {
  const { data, group = 'default', onHost, slot } = options;
  const isHost = onHost || isHostDirectory(data);
  if (isHost && options.group === undefined)
    throw new InvalidOptionError('--group', `required, because ${data} belongs to a host`);
  await checkNoLaterSlots(backup);
  const log = join(data, 'log');
  const lock = isHost && existsSync(join(log, 'identity')) ? await lockLog(log) : undefined;
  try {
    const store = await prepareTarget('data', data, isHost ? group : undefined);
    await withProgress(() =>
      checkLoadable({ backup, onProgress: showOfflineProgress }, builtIn?.().checker),
    );
    const source = { backup, group, ...(slot !== undefined && { slot }) };
    const { bytes, initialState, location } = await withProgress(() =>
      store((to) => restoreBackup({ ...source, to, onProgress: showOfflineProgress })),
    );
    printJson({ ...initialState, bytes, location });
  } finally {
    await lock?.release();
  }
}
