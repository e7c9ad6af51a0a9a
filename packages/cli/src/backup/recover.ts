/**
 * `rsl recover`: creates a new group from a surviving replica after a majority is lost.
 *
 * The group must be a new one. Shrinking the old group's quorum could produce two disjoint
 * majorities with the same group ID.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { markRecovered } from '@rsl/node/internal';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import {
  isHostDirectory,
  type LockedLog,
  type LogReader,
  logPathOf,
  prepareTarget,
  sourceFilesOf,
  withLockedLog,
  withLogReader,
} from '../common/offline-log.ts';
import {
  createOperatorConsole,
  notConfirmedError,
  type OperatorConsole,
} from '../common/operator-console.ts';
import { printJson } from '../common/output.ts';
import { formatNextSteps, formatSurvivorSummary, type Survivor } from './recover-messages.ts';
import { logOptionsOf, replayLog, type SourceOptions } from './replay.ts';

export interface RecoverOptions extends SourceOptions {
  /** The data directory for the new group's first node. It is a host's if `data` is. */
  readonly to: string;
  /** Defaults to the name of the old group. */
  readonly newGroup?: string;
  /** Skips the confirmation prompt. */
  readonly yes: boolean;
}

/**
 * Once the operator confirms, writes the new group's state and then marks the old log as abandoned,
 * so that the old replica can never start again. A crash between the two steps is safe, because the
 * old replica cannot form a quorum by itself.
 */
export async function recover(
  options: RecoverOptions,
  operator: OperatorConsole = createOperatorConsole(),
): Promise<void> {
  const { data, group, newGroup = group, to, yes } = options;
  const source = sourceFilesOf(options);
  const store = await prepareTarget('to', to, isHostDirectory(data) ? newGroup : undefined);
  if (existsSync(join(source, 'recovered')))
    throw new InvalidOptionError('data', `${source} was already recovered as a new group`);
  const printSummary = (survivor: Survivor): void =>
    operator.print(formatSurvivorSummary(survivor, Date.now()));
  if (!yes && operator.prompt === undefined) {
    await withLogReader(logPathOf(options), (log) => withSurvivor(log, options, printSummary));
    throw notConfirmedError('confirmation needs a terminal; rerun with --yes to proceed');
  }
  await withLockedLog(logPathOf(options), (lockedLog) =>
    withSurvivor(lockedLog, options, async (survivor) => {
      printSummary(survivor);
      if (!yes) await confirm(survivor.log.name, operator);
      await createNewGroup({ ...options, storeSnapshot: store }, survivor, lockedLog, operator);
    }),
  );
}

async function withSurvivor(
  reader: LogReader,
  options: RecoverOptions,
  use: (survivor: Survivor) => unknown,
): Promise<void> {
  const directory = join(sourceFilesOf(options), 'snapshots');
  const inspected = existsSync(directory) ? (await inspectSnapshots(directory)).snapshots : [];
  const snapshot = inspected.find(({ meta }) => meta !== undefined)?.meta;
  const log = await reader.openSurvivorLog({ ...logOptionsOf(options), snapshot });
  const [membership] = [log.membership, snapshot?.membership]
    .filter((candidate) => candidate !== undefined)
    .toSorted((a, b) => b.number - a.number);
  if (membership === undefined || membership.number === 0)
    throw new InvalidOptionError(
      'data',
      `${options.data} never joined a group; nothing to recover`,
    );
  await replayLog(options, { log }, (replayResult) => use({ log, membership, replayResult }));
}

async function confirm(groupName: string, { prompt }: OperatorConsole): Promise<void> {
  const answer = await prompt?.(`\nTo continue, type the name of the old group (${groupName}): `);
  if (answer?.trim() !== groupName) throw notConfirmedError('the group name did not match');
}

async function createNewGroup(
  options: RecoverOptions & { readonly storeSnapshot: Awaited<ReturnType<typeof prepareTarget>> },
  { log, replayResult }: Survivor,
  lockedLog: LockedLog,
  { print }: OperatorConsole,
): Promise<void> {
  const { data, newGroup: group = log.name, storeSnapshot, to } = options;
  const { bytes, initialState, location } = await storeSnapshot((snapshots) =>
    replayResult.writeInitialState({ group, to: snapshots }),
  );
  try {
    const successor = { slot: initialState.slot, digest: initialState.digest, where: resolve(to) };
    // The other groups of a host still need its log.
    if (isHostDirectory(data)) markRecovered(sourceFilesOf(options), successor.where);
    else lockedLog.abandon(successor);
  } catch (error) {
    print(`${to} was written, but ${data} could not be marked as abandoned. Never run both.`);
    throw error;
  }
  print(formatNextSteps(group, to));
  printJson({ ...initialState, bytes, location });
}
