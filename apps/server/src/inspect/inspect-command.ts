/** Defines the `inspect log` and `inspect snapshots` subcommands. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { parseSlot } from '../cli-common/option-parsers.ts';

export interface InspectLogOptions {
  readonly directory: string;
  readonly json: boolean;
  /** Defaults to all groups in the log. */
  readonly group?: string;
  /** The inclusive range of slots whose records are printed. */
  readonly from: number;
  readonly to: number;
  /** Also print the bytes of each value. */
  readonly values: boolean;
}

export interface InspectSnapshotsOptions {
  readonly directory: string;
  readonly json: boolean;
  /** Read and verify the content, not just headers and footers. */
  readonly verify: boolean;
}

export interface InspectActions {
  inspectLog(this: void, options: InspectLogOptions): Promise<void>;
  inspectSnapshots(this: void, options: InspectSnapshotsOptions): Promise<void>;
}

const slotMax = Number.MAX_SAFE_INTEGER;
const jsonHelp = 'print one JSON object per line; the last line is the summary';

export function addInspectCommands(root: Command, actions: InspectActions): void {
  const inspect = root
    .command('inspect')
    .description('Examines the files of a replica without modifying them.');
  inspect
    .command('log')
    .description('Prints and verifies a log. Exits with 1 if it is damaged.')
    .argument('<directory>', 'the log directory (<data>/log), or nvm:PATH for persistent memory')
    .option('--json', jsonHelp, false)
    .option('--group <name>', 'if several groups share the log, print only this one')
    .addOption(slotOption('--from <slot>', 'first slot whose records are printed', 0))
    .addOption(slotOption('--to <slot>', 'last slot whose records are printed', slotMax))
    .option('--values', 'also print the bytes of each value', false)
    .action((directory: string, options: Omit<InspectLogOptions, 'directory'>) => {
      if (options.from > options.to) throw new InvalidArgumentError('--from must not exceed --to.');
      return actions.inspectLog({ directory, ...options });
    });
  inspect
    .command('snapshots')
    .description('Lists the snapshots in a directory. Exits with 1 if any is damaged.')
    .argument('<directory>', 'the snapshot directory (<data>/snapshots)')
    .option('--json', jsonHelp, false)
    .option('--verify', 'read and verify the content of each snapshot', false)
    .action((directory: string, options: Omit<InspectSnapshotsOptions, 'directory'>) =>
      actions.inspectSnapshots({ directory, ...options }),
    );
}

const slotOption = (flags: string, description: string, defaultValue: number): Option =>
  new Option(flags, description).default(defaultValue, 'none').argParser(parseSlot);
