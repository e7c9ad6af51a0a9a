/** Implements `rsl replay --without`, which leaves calls out and lists what follows from that. */
import { InvalidOptionError, type StateMachine } from '@rsl/core';
import { type CallDifference, UndoingMachine } from '@rsl/machine/internal';
import { toTaggedJson } from '@rsl/node/internal';
import type { ReplayOptions } from '@rsl/snapshot/offline';
import { createOperatorConsole, notConfirmedError } from '../common/operator-console.ts';
import { printJson } from '../common/output.ts';
import { eraseProgress } from '../common/progress.ts';

export interface WithoutOptions {
  /** The IDs of the calls, as `rsl history` prints them. */
  readonly without?: readonly string[];
  readonly yes?: boolean;
  readonly useMachine?: boolean;
}

type Changes = Pick<ReplayOptions, 'beforeSave' | 'startThrough' | 'stateMachine'>;

/** Returns the options that make a replay leave the calls out. `load` creates a new instance. */
export async function withoutCalls(
  { useMachine, without: callIds = [], yes }: WithoutOptions,
  { startThrough = Infinity, to }: Pick<ReplayOptions, 'startThrough' | 'to'>,
  load: () => Promise<StateMachine>,
): Promise<Changes> {
  const option = '--without';
  if (useMachine === true)
    throw new InvalidOptionError(option, 'compares with the stored code; omit --use-machine');
  let count = -new Set(callIds).size;
  const onDifference = (difference: CallDifference): void => {
    count += 1;
    printJson(toTaggedJson(difference));
  };
  const [original, altered] = [await load(), await load()];
  const stateMachine = new UndoingMachine(original, altered, { option, callIds, onDifference });
  async function beforeSave(): Promise<void> {
    stateMachine.checkComplete();
    eraseProgress();
    const { print, prompt } = createOperatorConsole();
    print(
      `${count} later ${count === 1 ? 'call turns' : 'calls turn'} out differently. Results that ` +
        'callers have received, and effects that were delivered, are not taken back.',
    );
    if (to === undefined || yes === true) return;
    if (prompt === undefined)
      throw notConfirmedError('confirmation needs a terminal; rerun with --yes to proceed');
    const answer = await prompt(`To write this state to ${to}, type "yes": `);
    if (answer.trim() !== 'yes') throw notConfirmedError('the answer was not "yes"');
  }
  const lastUnaltered = stateMachine.firstSlot - 1;
  return { stateMachine, beforeSave, startThrough: Math.min(startThrough, lastUnaltered) };
}

/** A wrong ID is found in the middle of its slot, which wraps the error. */
export function rethrowWrongId(error: unknown): never {
  const cause = error instanceof Error ? error.cause : undefined;
  throw cause instanceof InvalidOptionError && cause.option === '--without' ? cause : error;
}
