import type { Command } from 'commander';

/** What `rsl-server recover` was told. */
export interface RecoverOptions {
  /** Of the survivor. */
  readonly data: string;
  /** Of the new group's first replica: empty, or made. */
  readonly to: string;
  /** As the survivor, unless given. */
  readonly id?: number;
  readonly group?: string;
  readonly skipSlot: readonly number[];
  /** Nobody is asked. */
  readonly yes: boolean;
}

export interface RecoverActions {
  recover(this: void, given: RecoverOptions): Promise<void>;
}

/** How options that other commands have too are read. */
interface Parsers {
  readonly id: (text: string) => number;
  readonly group: (text: string) => string;
  readonly slots: (text: string, before: readonly number[]) => readonly number[];
}

/** `recover`: read docs/guide/operations.md first. */
export function addRecoverCommand(root: Command, actions: RecoverActions, parse: Parsers): void {
  root
    .command('recover')
    .description('Forms a new group of one survivor, when a majority is gone for good.')
    .requiredOption('--data <directory>', 'of the survivor, which is stopped')
    .requiredOption('--to <directory>', 'of the new group’s first replica: empty, or made')
    .option('--id <n>', 'the new replica, if not that of the survivor', parse.id)
    .option('--group <name>', 'of the new group, if not that of the old one', parse.group)
    .option('--skip-slot <n>', 'as the servers of the group were started', parse.slots, [])
    .option('--yes', 'do it without asking', false)
    .action((given: RecoverOptions) => actions.recover(given));
}
