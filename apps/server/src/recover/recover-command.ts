/** Defines the `recover` subcommand. docs/guide/backup.md explains its risks. */
import type { Command } from 'commander';
import {
  collectSkipSlot,
  parseGroupName,
  parseNvmLogPath,
  parseReplicaId,
  parseSlot,
} from '../cli-common/option-parsers.ts';

export interface RecoverOptions {
  /** The data directory of the surviving replica. */
  readonly data: string;
  /**
   * The path of the log, if it is on persistent memory. By default, the log is read from `data`.
   */
  readonly log?: string;
  /** The data directory for the new group's first replica. Must be empty or missing. */
  readonly to: string;
  /** `id` and `group` default to those of the surviving replica. */
  readonly id?: number;
  readonly group?: string;
  /**
   * Slots not to execute, for example because they crash the state machine. Slots that the log
   * already marks as skipped by an operator need not be listed.
   */
  readonly skipSlot: readonly number[];
  /** The slot of an RSL_REPLAY_MISMATCH to accept. */
  readonly acceptMismatchAt?: number;
  /** Skips the confirmation prompt. */
  readonly yes: boolean;
}

export interface RecoverActions {
  recover(this: void, options: RecoverOptions): Promise<void>;
}

export function addRecoverCommand(root: Command, actions: RecoverActions): void {
  root
    .command('recover')
    .description('Creates a new group from one survivor after the permanent loss of a majority.')
    .requiredOption('--data <directory>', 'data directory of the survivor, which must be stopped')
    .option('--log <nvm:path>', 'its log, if that is on persistent memory', parseNvmLogPath)
    .requiredOption('--to <directory>', 'data directory of the new replica (empty or missing)')
    .option('--id <n>', 'ID of the new replica (default: unchanged)', parseReplicaId)
    .option('--group <name>', 'name of the new group (default: unchanged)', parseGroupName)
    .option('--skip-slot <n>', 'additional slot to skip (repeatable)', collectSkipSlot, [])
    .option('--accept-mismatch-at <slot>', 'accept a replay that differs in this slot', parseSlot)
    .option('--yes', 'do not ask for confirmation', false)
    .action((options: RecoverOptions) => actions.recover(options));
}
