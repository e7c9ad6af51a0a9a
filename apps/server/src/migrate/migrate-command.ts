/** `rsl-server migrate`: moves the log of a stopped server to another store. */
import { resolve } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { nvmLog } from '@rsl/log-nvm';
import { migrateLog } from '@rsl/node';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { hasLog } from '../cli/log-store.ts';
import { logPathOf } from '../cli-common/offline-log.ts';
import { parseGroupName, parseReplicaId } from '../cli-common/option-parsers.ts';
import { printJson, printToStderr, stderrLogger } from '../cli-common/output.ts';
import { showProgress, withProgress } from '../cli-common/progress.ts';

interface Store {
  /** The log's path on persistent memory. If omitted, the log is in the data directory. */
  readonly log?: string;
}

interface MigrateOptions {
  readonly id: number;
  readonly group: string;
  readonly data: string;
  readonly from: Store;
  readonly to: Store;
  readonly logBytes: number;
}

/** Adds `migrate` to `root`, reusing the `--log-bytes` option of the `start` command. */
export function addMigrateCommand(root: Command, start: Command): void {
  const logBytes = start.options.find(({ long }) => long === '--log-bytes');
  root
    .command('migrate')
    .description('Moves the log of a stopped replica to another store. Rerun it if interrupted.')
    .requiredOption('--id <n>', 'ID of the replica', parseReplicaId)
    .requiredOption('--data <directory>', 'data directory of the replica')
    .option('--group <name>', 'name of its group', parseGroupName, 'default')
    .requiredOption('--from <store>', "current store: 'file' (in --data) or nvm:PATH", parseStore)
    .requiredOption('--to <store>', "new store: 'file' (in --data) or nvm:PATH", parseStore)
    .addOption(Object.assign(new Option('--log-bytes'), logBytes, { helpGroupHeading: undefined }))
    .action((options: MigrateOptions) => withProgress(() => migrate(options)));
}

function parseStore(text: string): Store {
  if (text === 'file') return {};
  if (/^nvm:./.test(text)) return { log: resolve(text.slice('nvm:'.length)) };
  throw new InvalidArgumentError("Expected 'file' or nvm:PATH.");
}

async function migrate({ data, from, group, id, logBytes, to }: MigrateOptions): Promise<void> {
  const source = logPathOf({ data, ...from }).path;
  if (!hasLog({ data, ...from }))
    throw new InvalidOptionError('from', `no log in ${source}; check --data and --from`);
  const result = await migrateLog({
    id,
    group,
    dataDir: data,
    from: from.log === undefined ? {} : nvmLog(from.log),
    to: to.log === undefined ? {} : nvmLog(to.log, { bytes: logBytes }),
    logger: { ...stderrLogger, warn: createWarningPrinter() },
    onProgress: ({ firstSlot, lastSlot, slot, step }) =>
      showProgress({
        label: `${step} the log`,
        done: slot - firstSlot + 1,
        total: lastSlot - firstSlot + 1,
        unit: 'slots',
      }),
  });
  const flag = to.log === undefined ? 'without --log' : `with --log nvm:${to.log}`;
  printToStderr(`Migrated the log. Start the server ${flag}. You can delete ${source}.`);
  printJson(result);
}

/**
 * Returns a function that prints each distinct warning once. Warnings would otherwise repeat,
 * because a migration opens each store twice.
 */
function createWarningPrinter(): (fields: object, message: string) => void {
  const printed = new Set<string>();
  return (fields, message) => {
    const line = `rsl-server: ${message} ${JSON.stringify(fields)}`;
    if (!printed.has(line)) printToStderr(line);
    printed.add(line);
  };
}
