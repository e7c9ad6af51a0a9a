/** Parses the arguments that the list commands and the blocking commands have in common. */
import type { Args } from '../../args.ts';
import type { ReadonlyEntry } from '../../state/entry.ts';
import { syntaxError } from '../../state/error-messages.ts';
import { parseInteger } from '../../state/integers.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import type { ListEnd } from '../../state/list.ts';
import type { Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { ignoreCommandErrors } from '../keys/estimates.ts';

/** Asks for up to `count` items from the first of `keys` that exists. */
export interface PopRequest {
  readonly keys: readonly string[];
  /** The end to pop from. For a sorted set, `left` means the lowest scores. */
  readonly end: ListEnd;
  readonly count: number;
}

/** Returns the entry of the first key that exists. */
export function findFirstExisting(
  keyspace: Keyspace,
  keys: readonly string[],
): ReadonlyEntry | undefined {
  for (const key of keys) {
    const entry = keyspace.find(key);
    if (entry !== undefined) return entry;
  }
  return undefined;
}

/**
 * Parses `numkeys key... LEFT|RIGHT [COUNT count]`, starting at argument `first`. The sorted set
 * commands pass MIN and MAX as the keywords, in place of LEFT and RIGHT.
 */
export function parseMultiPop(
  args: Args,
  first: number,
  [left, right]: readonly [string, string] = ['LEFT', 'RIGHT'],
): PopRequest {
  const keyCount = requireAtLeast(1, args.text(first), 'ERR numkeys should be greater than 0');
  const directionIndex = first + 1 + keyCount;
  if (!args.is(directionIndex, left) && !args.is(directionIndex, right))
    throw new CommandError(syntaxError);
  const hasCount = args.is(directionIndex + 1, 'COUNT') && directionIndex + 2 < args.count;
  const count = hasCount
    ? requireAtLeast(1, args.text(directionIndex + 2), 'ERR count should be greater than 0')
    : 1;
  if (args.count > directionIndex + (hasCount ? 3 : 1)) throw new CommandError(syntaxError);
  const keys = args.texts(first + 1).slice(0, keyCount);
  return { keys, end: args.is(directionIndex, left) ? 'left' : 'right', count };
}

export function requireAtLeast(min: number, text: string, message: string): number {
  const value = parseInteger(text);
  if (value === undefined || value < min) throw new CommandError(message);
  return Number(value);
}

/** Combines `parse` and `estimate` into a cost estimator. It does not throw CommandError. */
export const createEstimator = <Request>(
  parse: (args: Args) => Request,
  estimate: (keyspace: Keyspace, request: Request, work: Work) => void,
) => ignoreCommandErrors((keyspace, args, work) => estimate(keyspace, parse(args), work));
