/** `rsl history`: prints each call that a group has executed as a line of JSON. */
import { rmSync } from 'node:fs';
import { InvalidOptionError } from '@rsl/core';
import type { HistoryOptions, Machine, StatePath } from '@rsl/node';
import { type HistoryReader, openHistory } from '@rsl/node/internal';
import { type Command, Option } from 'commander';
import { importMachine } from '../backup/load-machine.ts';
import { logOptionsOf } from '../backup/replay.ts';
import { importSqliteStore } from '../backup/sqlite-store.ts';
import { addArchiveOption } from '../common/archive-option.ts';
import { logPathOf, withLogReader } from '../common/offline-log.ts';
import { onExitSignal } from '../common/on-exit-signal.ts';
import { parseGroupName } from '../common/option-parsers.ts';
import { printToStderr, programName, stderrLogger } from '../common/output.ts';
import { parseTime } from '../common/parse-time.ts';
import { showOfflineProgress, withProgress } from '../common/progress.ts';
import { JsonLines, toJson } from './json-lines.ts';
import { createPathFilter, type MatchedCall, parsePath } from './path-filter.ts';

interface HistoryFlags {
  readonly archive?: string;
  readonly data?: string;
  readonly group?: string;
  readonly releases?: string;
  readonly machine?: string;
  readonly store?: 'sqlite';
  readonly since?: number;
  readonly until?: number;
  readonly path?: readonly string[];
  readonly follow: boolean;
}

export function addHistoryCommand(root: Command): void {
  const command = root
    .command('history')
    .description('Prints each call, timer, hook and migration, and the paths that it has changed.')
    .requiredOption('--data <directory>', 'data directory of a stopped node or host')
    .option('--group <name>', 'the group, if --data belongs to a host', parseGroupName);
  addArchiveOption(command, 'data', 'folder of `backup --follow`, in place of --data')
    .option('--releases <directory>', 'code that --archive may run, such as its own `releases`')
    .option('--machine <path>', 'module that exports the machine, and `store` for a state on disk')
    .addOption(new Option('--store <kind>', 'the store of a state on disk').choices(['sqlite']))
    .option('--since <time>', 'time to start at, as in 2027-01-05T14:30:00Z', parseTime)
    .option('--until <time>', 'time to end at', parseTime)
    .option('--path <path>', 'only the changes of this value, such as tenants.42', parsePath)
    .option('--follow', 'wait for further calls at the end of --archive', false)
    .action((flags: HistoryFlags) => runHistory(flags).catch(rethrowWithFlags));
}

const flagsByOption: Readonly<Record<string, string>> = {
  dataDir: 'data',
  sinceMs: 'since',
  untilMs: 'until',
};

/** Makes an error of `readHistory` name the flags in place of its options. */
function rethrowWithFlags(error: unknown): never {
  if (!(error instanceof InvalidOptionError) || error.option.startsWith('--')) throw error;
  const flagOf = (option: string): string => `--${flagsByOption[option] ?? option}`;
  error.message = error.message
    .replace(error.option, flagOf)
    .replace(/`(archive|dataDir|follow|machine)`/g, (_, option: string) => flagOf(option));
  throw error;
}

async function runHistory(flags: HistoryFlags): Promise<void> {
  const { archive, data, follow, group, releases, since, until } = flags;
  const module = flags.machine === undefined ? undefined : await importMachine(flags.machine);
  const createStore = module?.store ?? (flags.store && (await importSqliteStore('--store')));
  const output = new JsonLines();
  let scratch: string | undefined;
  const cancelCleanUp = onExitSignal(() => {
    output.flush();
    if (scratch !== undefined) rmSync(scratch, { recursive: true, force: true });
  });
  const options: HistoryOptions = {
    archive,
    dataDir: data,
    group,
    releases,
    follow,
    sinceMs: since,
    untilMs: until,
    machine: module?.machine as Machine | undefined,
    store: createStore && ((directory) => createStore((scratch = directory))),
    signal: output.signal,
    logger: stderrLogger,
  };
  const run = (): Promise<void> =>
    data === undefined
      ? printHistory(options, {}, flags, output)
      : withLogReader(logPathOf({ data }), async (reader) => {
          const log = await reader.openDecidedLog(logOptionsOf({ ...flags, data, skipSlot: [] }));
          return printHistory(options, { log }, flags, output);
        });
  try {
    // A progress bar would overwrite the lines on the same terminal.
    await (process.stdout.isTTY || follow ? run() : withProgress(run));
  } finally {
    await output.end().finally(cancelCleanUp);
  }
}

async function printHistory(
  options: HistoryOptions,
  source: Parameters<typeof openHistory>[1],
  { path, since = -Infinity }: HistoryFlags,
  output: JsonLines,
): Promise<void> {
  const history = await openHistory(options, {
    ...source,
    onProgress: showOfflineProgress,
    ...(path && { createFilter: (changes) => createPathFilter(path, changes) }),
  });
  try {
    let count = 0;
    for await (const { calls, timeMs } of history) {
      if (calls.length === 0) continue;
      const time = new Date(timeMs).toISOString();
      for (const call of calls)
        if (timeMs >= since || call.kind === 'snapshot') output.add(lineOf(call, time));
      count += calls.length;
      if (output.mustWait) await output.drain();
    }
    if (output.signal.aborted) return;
    if (path !== undefined) printValue(history, path, output, count);
    const { unverifiedSlots } = history;
    if (unverifiedSlots > 0)
      warn(`slots that have no record of their outcomes, and were not checked: ${unverifiedSlots}`);
  } finally {
    await history.close();
  }
}

const warn = (text: string): void => printToStderr(`${programName}: ${text}`);

function lineOf(call: MatchedCall, time: string): object {
  const { caller, id, kind, name } = call;
  const [args, result, error] = [toJson(call.args), toJson(call.result), toJson(call.error)];
  const [changed, value] = [toJson(call.changed), toJson(call.value)];
  return { id, time, kind, name, args, caller, result, error, changed, value };
}

function printValue(
  history: HistoryReader,
  texts: readonly string[],
  output: JsonLines,
  callCount: number,
): void {
  const at = { slot: history.at.slot, time: new Date(history.at.timeMs).toISOString() };
  const paths = history.changes.find(texts) as StatePath[];
  for (const path of paths)
    output.add({ ...at, path: toJson(path), exists: true, value: toJson(history.get(path)) });
  if (paths.length > 0) return;
  output.add({ ...at, path: texts, exists: false });
  if (callCount === 0)
    warn(`found nothing at this path; if a key has a dot, write it as in '["users","a.b"]'`);
}
