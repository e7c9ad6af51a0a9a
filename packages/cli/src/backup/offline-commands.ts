/** Defines the subcommands that work on backups and data directories, without a node. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { applicationVersionMax } from '@rsl/core/internal';
import { lockLog } from '@rsl/log-file';
import { checkLoadable, checkNoLaterSlots } from '@rsl/node/internal';
import { restoreBackup } from '@rsl/snapshot/offline';
import { type Command, Option } from 'commander';
import { isHostDirectory, prepareTarget } from '../common/offline-log.ts';
import {
  collectSkipSlot,
  parseBoundedInteger,
  parseGroupName,
  parseSlot,
} from '../common/option-parsers.ts';
import { printJson } from '../common/output.ts';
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
  const addReplaying = (name: string, description: string): Command => {
    const command = root
      .command(name)
      .description(description)
      .requiredOption('--data <directory>', 'data directory of the stopped node or host')
      .option('--group <name>', 'the group, if --data belongs to a host', parseGroupName)
      .option('--log <path>', 'the log, if it has moved since the node ran', stripScheme)
      .option('--skip-slot <n>', 'additional slot to skip (repeatable)', collectSkipSlot, [])
      .option(
        '--accept-mismatch-at <slot>',
        'accept a replay that differs in this slot',
        parseSlot,
      );
    const machineHelp =
      'module that exports the machine, and `store` for a state on disk (default: the copies of ' +
      'the code in --data)';
    if (builtIn !== undefined) return command;
    const store = new Option('--store <kind>', 'the store of a state on disk').choices(['sqlite']);
    return command.option('--machine <path>', machineHelp).addOption(store);
  };
  addReplaying('replay', 'Executes the log of a stopped node without modifying its data.')
    .option('--backup <path>', "backup file or directory to start from (default: --data's own)")
    .option('--through <slot>', 'last slot to execute (default: last decided slot)', parseSlot)
    .option('--to <directory>', 'new or empty directory for a snapshot of the resulting state')
    .action((options: ReplayOptions) => runReplay({ ...options, builtIn }));
  addReplaying(
    'recover',
    'Creates a new group from one survivor after a majority is lost for good.',
  )
    .requiredOption('--to <directory>', 'data directory of the new node (empty or missing) or host')
    .option('--new-group <name>', 'name of the new group (default: unchanged)', parseGroupName)
    .option('--yes', 'do not ask for confirmation', false)
    .action((options: RecoverOptions) => withProgress(() => recover({ ...options, builtIn })));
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
