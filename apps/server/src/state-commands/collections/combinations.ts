/** Parses, estimates and runs the commands that combine several sets or sorted sets. */
import type { Args } from '../../args.ts';
import { SetValue } from '../../state/collections/item-table.ts';
import { compareScored, SortedSet } from '../../state/collections/sorted-set.ts';
import { Entry } from '../../state/entry.ts';
import { syntaxError } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { framingBytes, type Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { requireAtLeast } from '../lists/requests.ts';
import { parseDouble } from '../parsing/floats.ts';
import { requireInteger, setOf } from '../values.ts';
import { type Combination, combine, type Operation } from './algebra.ts';
import { estimateStore, store } from './changes.ts';
import {
  tryChargeSteps,
  type Planner,
  scoreReplyBytes,
  stepsTo,
  stepsToCompareNames,
} from './plan.ts';
import { createSortedEntry, writeMembers } from './ranges.ts';

interface CommandForm {
  readonly type: 'set' | 'zset';
  readonly operation: Operation;
  /** Whether the command returns the members, stores them, or returns their number. */
  readonly output: 'members' | 'store' | 'count';
}

const emptySet = new SetValue();
/** The worst-case cost of parsing an argument, in steps (the unit of a command's work limit). */
const stepsPerArgument = 32;
/** Hashing this many bytes of member names costs one step. */
const hashedBytesPerStep = 32;

const nameSuffixes = { members: '', store: 'store', count: 'card' };
const commandNameOf = ({ operation, output, type }: CommandForm): string =>
  `${type === 'set' ? 's' : 'z'}${operation}${nameSuffixes[output]}`;

function lookUp(keyspace: Keyspace, keys: string[], { operation, type }: CommandForm): Combination {
  const operands = keys.map((key) => {
    const entry = keyspace.find(key);
    const members =
      type === 'zset' && entry?.value instanceof SortedSet ? entry.value : setOf(entry);
    return { members: members ?? emptySet, textBytes: entry?.itemTextBytes ?? 0, weight: 1 };
  });
  return { operation, operands, aggregate: 'SUM', limit: Infinity, withScores: false };
}

/** Parses `LIMIT n`, starting at argument `first`. The last LIMIT wins, and 0 means unlimited. */
function parseLimit(args: Args, first: number): number {
  let limit = 0;
  for (let i = first; i < args.count; i += 2) {
    if (!args.is(i, 'LIMIT') || i + 1 === args.count) throw new CommandError(syntaxError);
    limit = requireAtLeast(0, args.text(i + 1), "ERR LIMIT can't be negative");
  }
  return limit === 0 ? Infinity : limit;
}

function parseSets(keyspace: Keyspace, args: Args, form: CommandForm): Combination {
  const firstKey = form.output === 'members' ? 0 : 1; // Skips `destination` or `numkeys`.
  const words = args.texts(firstKey);
  if (form.output !== 'count') return lookUp(keyspace, words, form);
  const keyCount = requireAtLeast(1, args.text(0), 'ERR numkeys should be greater than 0');
  if (keyCount > words.length) {
    throw new CommandError("ERR Number of keys can't be greater than number of args");
  }
  const limit = parseLimit(args, 1 + keyCount);
  return { ...lookUp(keyspace, words.slice(0, keyCount), form), limit };
}

function parseSortedSets(keyspace: Keyspace, args: Args, form: CommandForm): Combination {
  const firstKey = form.output === 'store' ? 2 : 1;
  const keyCount = Number(requireInteger(args.text(firstKey - 1)));
  if (keyCount < 1) {
    throw new CommandError(
      `ERR at least 1 input key is needed for '${commandNameOf(form)}' command`,
    );
  }
  const firstOption = firstKey + keyCount;
  if (firstOption > args.count) throw new CommandError(syntaxError);
  const combination = lookUp(keyspace, args.texts(firstKey).slice(0, keyCount), form);
  if (form.output === 'count') return { ...combination, limit: parseLimit(args, firstOption) };
  const isWeighted = form.operation !== 'diff';
  for (let i = firstOption; i < args.count; i++) {
    if (isWeighted && args.is(i, 'WEIGHTS') && i + keyCount < args.count) {
      for (const operand of combination.operands) operand.weight = parseWeight(args.text(++i));
    } else if (isWeighted && args.is(i, 'AGGREGATE')) {
      combination.aggregate = parseAggregate(args, ++i);
    } else if (form.output === 'members' && args.is(i, 'WITHSCORES')) combination.withScores = true;
    else throw new CommandError(syntaxError);
  }
  return combination;
}

function parseWeight(text: string): number {
  const weight = parseDouble(text);
  if (weight === undefined) throw new CommandError('ERR weight value is not a float');
  return weight;
}

function parseAggregate(args: Args, index: number): Combination['aggregate'] {
  const aggregate = (['SUM', 'MIN', 'MAX'] as const).find((name) => args.is(index, name));
  if (aggregate === undefined) throw new CommandError(syntaxError);
  return aggregate;
}

/**
 * Adds the command's worst-case cost to `work`. A union visits the members of all operands. The
 * other operations visit those of the first operand, and look each one up in the other operands.
 */
function estimate(work: Work, { withScores, operands }: Combination, form: CommandForm): void {
  const isUnion = form.operation === 'union';
  const visited = isUnion ? operands : operands.slice(0, 1);
  const count = visited.reduce((sum, { members }) => sum + members.size, 0);
  const textBytes = visited.reduce((sum, operand) => sum + operand.textBytes, 0);
  const textSteps = Math.floor(textBytes / hashedBytesPerStep);
  work.itemSteps += isUnion
    ? count * stepsTo.changeHashTable + textSteps
    : (count * stepsTo.lookUp + textSteps) * operands.length;
  if (form.output === 'store') estimateStore(work, form.type, count, textBytes);
  if (form.output !== 'members') return;
  work.itemSteps += form.type === 'set' ? count : count * stepsTo.sort + textSteps;
  if (form.type === 'zset') work.itemSteps += stepsToCompareNames(count, textBytes);
  if (withScores) work.itemSteps += count * stepsTo.formatScore;
  work.replyBytes += textBytes + count * (framingBytes + (withScores ? scoreReplyBytes : 0));
}

export function planCombination(
  type: CommandForm['type'],
  operation: Operation,
  output: CommandForm['output'],
): Planner {
  const form = { type, operation, output };
  return (keyspace, args) => {
    const combination = (type === 'set' ? parseSets : parseSortedSets)(keyspace, args, form);
    // Sort by size, because an intersection iterates over its first operand. Redis adds scores in
    // this order too, so floating-point sums round the same way.
    if (operation !== 'diff') combination.operands.sort((a, b) => a.members.size - b.members.size);
    return {
      estimate(work) {
        // Charge for parsing. Only the sorted-set commands can have a weight to parse for each key.
        if (type === 'zset') tryChargeSteps(work, args.count * stepsPerArgument);
        estimate(work, combination, form);
      },
      execute(reply) {
        const items = combine(combination);
        if (output === 'count') reply.integer(items.length);
        else if (output === 'store') {
          const result = (type === 'set' ? createSetEntry : createSortedEntry)(args.text(0), items);
          reply.integer(store(keyspace, result, commandNameOf(form)));
        } else if (type === 'zset') {
          items.sort(compareScored);
          writeMembers(reply, items, combination.withScores ? 'with-scores' : 'names');
        } else {
          reply.set(items.length);
          for (const { member } of items) reply.bulk(member);
        }
      },
    };
  };
}

function createSetEntry(key: string, items: readonly { member: string }[]): Entry {
  const entry = new Entry(key, new SetValue(), /* generation */ 0);
  for (const { member } of items) entry.addMember(member);
  return entry;
}
