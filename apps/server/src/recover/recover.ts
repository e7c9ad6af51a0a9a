/** `rsl-server recover`: creates a new group from a surviving replica after a majority is lost. */
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { InvalidOptionError } from '@rsl/core';
import { findExistingFile } from '@rsl/snapshot/offline';
import {
  type LockedLog,
  logPathOf,
  withLockedLog,
  withLogReader,
} from '../cli-common/offline-log.ts';
import { printJson, printToStderr } from '../cli-common/output.ts';
import { formatNextSteps, formatSurvivorSummary } from './messages.ts';
import type { RecoverOptions } from './recover-command.ts';
import { loadSurvivor, type Survivor } from './survivor.ts';

export interface OperatorConsole {
  print(this: void, text: string): void;
  /** Asks the operator a question. This property is undefined if there is no terminal. */
  readonly prompt: ((this: void, question: string) => Promise<string>) | undefined;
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
  const { to, yes } = options;
  if ((await findExistingFile(to)) !== undefined) {
    throw new InvalidOptionError('to', `${to} is not empty; recover into an empty directory`);
  }
  if (!yes && operator.prompt === undefined) {
    const survivor = await withLogReader(logPathOf(options), (log) => loadSurvivor(log, options));
    operator.print(formatSurvivorSummary(survivor, Date.now()));
    throw notConfirmedError('confirmation needs a terminal; rerun with --yes to proceed');
  }
  await withLockedLog(logPathOf(options), async (lockedLog) => {
    const survivor = await loadSurvivor(lockedLog, options);
    operator.print(formatSurvivorSummary(survivor, Date.now()));
    if (!yes) await confirm(survivor.log.name, operator);
    await createNewGroup(options, survivor, lockedLog, operator);
  });
}

async function confirm(groupName: string, { prompt }: OperatorConsole): Promise<void> {
  const answer = await prompt?.(`\nTo continue, type the name of the old group (${groupName}): `);
  if (answer?.trim() !== groupName) throw notConfirmedError('the group name did not match');
}

const notConfirmedError = (reason: string): InvalidOptionError =>
  new InvalidOptionError('yes', `nothing was written because ${reason}`);

async function createNewGroup(
  { data, group, id, to }: RecoverOptions,
  { log, replayResult }: Survivor,
  lockedLog: LockedLog,
  { print }: OperatorConsole,
): Promise<void> {
  const target = { group: group ?? log.name, to: join(to, 'snapshots') };
  const { bytes, initialState, location } = await replayResult.writeInitialState(target);
  try {
    lockedLog.abandon({ slot: initialState.slot, digest: initialState.digest, where: resolve(to) });
  } catch (error) {
    print(`${to} was written, but ${data} could not be marked as abandoned. Never run both.`);
    throw error;
  }
  print(formatNextSteps(target.group, id ?? log.replica, to));
  printJson({ ...initialState, bytes, location });
}

/** Creates a console that prints to stderr, because stdout is reserved for the JSON result. */
const createOperatorConsole = (): OperatorConsole => ({
  print: printToStderr,
  prompt: process.stdin.isTTY && process.stderr.isTTY ? promptOnTerminal : undefined,
});

async function promptOnTerminal(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return await terminal.question(question);
  } finally {
    terminal.close();
  }
}
