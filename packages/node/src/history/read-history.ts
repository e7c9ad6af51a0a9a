/** `readHistory`: checks its options, and opens the history of a group. */
import { InvalidOptionError } from '@rsl/core';
import { checkOptionNames, checkPath, type DecidedLog, type OptionNames } from '@rsl/core/protocol';
import type { Machine } from '@rsl/machine';
import type { History, HistoryOptions } from './api.ts';
import { byteLevelAdvice } from './history-machine.ts';
import { HistoryReader } from './history-reader.ts';
import { openSource } from './history-source.ts';
import type { ReplayExtras } from './recorded-replay.ts';

const optionNames: OptionNames<HistoryOptions> = {
  archive: true,
  dataDir: true,
  group: true,
  releases: true,
  machine: true,
  store: true,
  after: true,
  sinceMs: true,
  untilMs: true,
  follow: true,
  signal: true,
  logger: true,
};

/**
 * Lists every call, timer, hook and migration that a group has executed, with its outcome and the
 * paths that it has changed. It executes an archive or a stopped node's log in this process, and
 * yields a slot only after comparing its outcomes with the recorded ones. It runs no effects, and
 * changes no files. For the types of the queries, call it as `readHistory<typeof machine>(…)`.
 *
 * It rejects, or the loop throws, with:
 *
 * - RSL_LOG_TRUNCATED if the position has expired, or at a gap of the archive.
 * - RSL_WRONG_STORE if the position or a file belongs to another group.
 * - RSL_LOG_CORRUPT if a file is missing or damaged.
 * - RSL_REPLAY_MISMATCH if a slot turns out differently than it did in the group.
 * - RSL_INVALID_OPTION for a byte-level machine, or if the position is ahead without `follow`.
 */
export async function readHistory<M extends Machine = Machine>(
  options: HistoryOptions<M>,
): Promise<History<M>> {
  return (await openHistory(options)) as History as History<M>;
}

/** `log` takes the place of the log in `dataDir`. */
export async function openHistory(
  options: HistoryOptions,
  { log, ...extras }: ReplayExtras & { readonly log?: DecidedLog } = {},
): Promise<HistoryReader> {
  checkOptions(options);
  const reader = new HistoryReader(await openSource(options, log), options, extras);
  try {
    await reader.start();
    return reader;
  } catch (error) {
    await reader.close().catch(() => {});
    throw error;
  }
}

function checkOptions(options: HistoryOptions): void {
  checkOptionNames(options, optionNames);
  const { after, archive, dataDir, follow = false, machine, signal, sinceMs, store } = options;
  const refuseIf = (isWrong: boolean, option: string, problem: string): void => {
    if (isWrong) throw new InvalidOptionError(option, problem);
  };
  const hasOneSource = (archive === undefined) !== (dataDir === undefined);
  refuseIf(!hasOneSource, 'archive', 'pass either `archive` or `dataDir`');
  for (const name of ['archive', 'dataDir', 'releases'] as const)
    if (options[name] !== undefined) checkPath(name, options[name]);
  for (const name of ['sinceMs', 'untilMs'] as const) {
    const { [name]: ms = 0 } = options;
    const isTime = typeof ms === 'number' && !Number.isNaN(new Date(ms).getTime());
    refuseIf(!isTime, name, 'expected Unix milliseconds, as from Date.now()');
  }
  refuseIf((sinceMs ?? -Infinity) > (options.untilMs ?? Infinity), 'untilMs', 'is before sinceMs');
  refuseIf(typeof follow !== 'boolean', 'follow', 'expected a boolean');
  refuseIf(follow && dataDir !== undefined, 'follow', 'needs `archive`, not `dataDir`');
  refuseIf(typeof (after ?? '') !== 'string', 'after', 'expected the position of an entry');
  refuseIf(
    signal !== undefined && typeof signal?.aborted !== 'boolean',
    'signal',
    'expected an AbortSignal',
  );
  refuseIf(store !== undefined && typeof store !== 'function', 'store', 'expected a function');
  const isDefined = machine === undefined || Reflect.has(Object(machine), 'definition');
  refuseIf(!isDefined, 'machine', `expected the result of defineMachine. ${byteLevelAdvice}`);
}
