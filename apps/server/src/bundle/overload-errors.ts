/** Turns the replies that refuse a command for overload into errors that the replica can count. */
import { OverloadedError } from '@rsl/core';
import { overloaded } from '../state/error-messages.ts';
import { CommandError } from '../state-commands/command.ts';

const prefix = 'RSL_OVERLOADED ';

export const workBudgetError = new OverloadedError('workBudget', overloaded.slice(prefix.length));

/** Apart from the work budget, only a lack of memory causes such a reply. */
export const overloadErrorOf = (error: unknown): OverloadedError | undefined =>
  error instanceof CommandError && error.message.startsWith(prefix)
    ? new OverloadedError('memoryBytesMax', error.message.slice(prefix.length))
    : undefined;
