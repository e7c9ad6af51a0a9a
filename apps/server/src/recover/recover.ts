import { join, resolve } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { type LockedLog, lockLog } from '@rsl/log-file';
import { isEmptyDirectory } from '../backup/is-empty-directory.ts';
import { type OperatorConsole, createOperatorConsole } from './operator-console.ts';
import type { RecoverOptions } from './recover-command.ts';
import { formatNextSteps, formatSurvivorSummary } from './messages.ts';
import { type Survivor, loadSurvivor } from './survivor.ts';

/**
 * `rsl-server recover`: the state of a survivor becomes what a new group begins with, and then the
 * old store is given up. Whatever ends it between leaves an old store that can do nothing alone.
 * Without an answer nothing is written at all.
 */
export async function recover(
  given: RecoverOptions,
  by: OperatorConsole = createOperatorConsole(),
): Promise<void> {
  const { data, to, yes } = given;
  if (!(await isEmptyDirectory(to))) {
    throw new InvalidOptionError('to', `${to} is not empty; a new group begins in one that is`);
  }
  if (!yes && by.prompt === undefined) {
    by.print(formatSurvivorSummary(await loadSurvivor(given), Date.now()));
    throw refused('nobody was there to answer: if that is what you want, run it with --yes');
  }
  const held = await lockLog(join(data, 'log'));
  try {
    const survivor = await loadSurvivor(given);
    by.print(formatSurvivorSummary(survivor, Date.now()));
    if (!yes) await expectAnswer(survivor.log.name, by);
    await goOn(given, survivor, held, by);
  } finally {
    await held.release();
  }
}

async function expectAnswer(name: string, { prompt }: OperatorConsole): Promise<void> {
  const answer = await prompt?.(`\nTo go on, type the name of the old group (${name}): `);
  if (answer?.trim() !== name) throw refused('that was not the name of the old group');
}

const refused = (why: string): InvalidOptionError =>
  new InvalidOptionError('yes', `nothing was written, for ${why}`);

async function goOn(
  { data, group, id, to }: RecoverOptions,
  { log, replayResult }: Survivor,
  held: LockedLog,
  by: OperatorConsole,
): Promise<void> {
  const member = { group: group ?? log.name, self: id ?? log.replica };
  const came = await replayResult.writeInitialState({ ...member, to: join(to, 'snapshots') });
  const { digest, slot } = came.initialState;
  try {
    held.abandon({ slot, digest, where: resolve(to) });
  } catch (error) {
    by.print(`${data} could not be given up, but ${to} was written: never start both.`);
    throw error;
  }
  by.print(formatNextSteps({ ...member, to }));
  const { bytes, initialState, location } = came;
  process.stdout.write(`${JSON.stringify({ ...initialState, bytes, location })}\n`);
}
