/** Defines the `backup`, `restore`, `replay` and `recover` subcommands. */
import type { HostPort } from '@rsl/transport-tcp';
import type { Command } from 'commander';
import {
  clientOption,
  collectSkipSlot,
  parseGroupName,
  parseNvmLogPath,
  parseSlot,
} from '../cli-common/option-parsers.ts';
import { addRecoverCommand, type RecoverActions } from '../recover/recover-command.ts';

export interface BackupOptions {
  /** The address at which the running server accepts Redis clients. */
  readonly client: HostPort;
  readonly to: string;
}

export interface RestoreOptions {
  readonly backup: string;
  readonly data: string;
  readonly group: string;
  /** The slot after which the new group continues. See `RestoreTarget.slot` in @rsl/snapshot. */
  readonly slot?: number;
}

export interface ReplayOptions {
  /** The replica's data directory. Replay does not modify it. */
  readonly data: string;
  /** The log's path, if it is on persistent memory. By default, the log is read from `data`. */
  readonly log?: string;
  /** The last slot to execute. Defaults to the last slot known to be decided. */
  readonly through?: number;
  /** Slots not to execute, in addition to those that the log marks as skipped by an operator. */
  readonly skipSlot: readonly number[];
  /** The slot of an RSL_REPLAY_MISMATCH to accept. */
  readonly acceptMismatchAt?: number;
  /** If set, a snapshot of the resulting state is written to this directory. */
  readonly to?: string;
}

export interface BackupActions extends RecoverActions {
  backup(this: void, options: BackupOptions): Promise<void>;
  restore(this: void, options: RestoreOptions): Promise<void>;
  replay(this: void, options: ReplayOptions): Promise<void>;
}

export function addBackupCommands(root: Command, actions: BackupActions): void {
  root
    .command('backup')
    .description('Saves a snapshot on a running server and copies it to a directory.')
    .addOption(clientOption())
    .requiredOption('--to <directory>', 'directory to copy the snapshot to, created if missing')
    .action((options: BackupOptions) => actions.backup(options));
  root
    .command('restore')
    .description('Initializes a replica of a new group from a backup.')
    .argument('<backup>', 'a snapshot file, or a directory whose newest snapshot is used')
    .requiredOption('--data <directory>', 'new or empty data directory for the new replica')
    .option('--group <name>', 'name of the new group', parseGroupName, 'default')
    .option('--slot <slot>', "slot to continue after (default: the backup's + 10^12)", parseSlot)
    .action((backup: string, options: Omit<RestoreOptions, 'backup'>) =>
      actions.restore({ backup, ...options }),
    );
  root
    .command('replay')
    .description('Executes the log of a stopped replica without modifying its data.')
    .requiredOption('--data <directory>', 'data directory of the replica')
    .option('--log <nvm:path>', 'its log, if that is on persistent memory', parseNvmLogPath)
    .option('--through <slot>', 'last slot to execute (default: last decided slot)', parseSlot)
    .option('--skip-slot <n>', 'additional slot to skip (repeatable)', collectSkipSlot, [])
    .option('--accept-mismatch-at <slot>', 'accept a replay that differs in this slot', parseSlot)
    .option('--to <directory>', 'new or empty directory for a snapshot of the resulting state')
    .action((options: ReplayOptions) => actions.replay(options));
  addRecoverCommand(root, actions);
}
