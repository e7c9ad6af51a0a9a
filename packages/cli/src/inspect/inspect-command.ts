/** Defines the `inspect log` and `inspect snapshots` subcommands. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { BuiltInMachine } from '../backup/replay.ts';
import { formatFailure } from '../common/failure.ts';
import { parseSlot } from '../common/option-parsers.ts';
import { type InspectLogOptions, printLog } from './inspect-log.ts';
import { type InspectSnapshotsOptions, printSnapshots } from './inspect-snapshots.ts';
import { TextWriter } from './text-writer.ts';

const slotMax = Number.MAX_SAFE_INTEGER;
const jsonHelp = 'print one JSON object per line; the last line is the summary';

export function addInspectCommands(root: Command, builtIn?: BuiltInMachine): void {
  const inspect = root
    .command('inspect')
    .description('Examines the files of a replica without modifying them.');
  inspect
    .command('log')
    .description('Prints and verifies a log. Exits with 1 if it is damaged.')
    .argument(
      '<directory>',
      'a data directory, its log directory, or nvm:PATH for persistent memory',
    )
    .option('--json', jsonHelp, false)
    .option('--group <name>', 'if several groups share the log, print only this one')
    .addOption(slotOption('--from <slot>', 'first slot whose records are printed', 0))
    .addOption(slotOption('--to <slot>', 'last slot whose records are printed', slotMax))
    .option('--values', 'also print the bytes of each value', false)
    .action((directory: string, options: Omit<InspectLogOptions, 'directory'>) => {
      if (options.from > options.to) throw new InvalidArgumentError('--from must not exceed --to.');
      return runInspection((output) => printLog({ directory, ...options }, output));
    });
  inspect
    .command('snapshots')
    .description('Lists the snapshots in a directory. Exits with 1 if any is damaged.')
    .argument('<directory>', 'a data directory, or a directory of snapshots or backups')
    .option('--group <name>', 'the group, if the directory belongs to a host')
    .option('--json', jsonHelp, false)
    .option('--verify', 'verify and decode the content of each snapshot', false)
    .action((directory: string, options: Omit<InspectSnapshotsOptions, 'directory'>) =>
      runInspection((output) => printSnapshots({ directory, ...options, builtIn }, output)),
    );
}

const slotOption = (flags: string, description: string, defaultValue: number): Option =>
  new Option(flags, description).default(defaultValue, 'none').argParser(parseSlot);

/** Exits with 0 if the files are intact, 1 if they are corrupt, and 2 on an error. */
async function runInspection(
  print: (output: TextWriter) => Promise<{ readonly damageCount: number }>,
): Promise<void> {
  // Exit quietly if the reader of stdout closes the pipe, as `| head` does.
  process.stdout.on('error', () => process.exit(2));
  const output = new TextWriter(process.stdout);
  try {
    const { damageCount } = await print(output);
    await output.flush();
    process.exitCode = damageCount === 0 ? 0 : 1;
  } catch (error) {
    await output.flush();
    process.stderr.write(`${formatFailure(error)}\n`);
    process.exitCode = 2;
  }
}
