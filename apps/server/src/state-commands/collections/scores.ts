/** ZADD and ZINCRBY, and the commands that look up single members of a sorted set. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { type ScoredMember, SortedSet } from '../../state/collections/sorted-set.ts';
import { syntaxError } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { CommandError } from '../command.ts';
import { formatDouble, notAFloat, parseDouble } from '../parsing/floats.ts';
import { sortedSetOf } from '../values.ts';
import { finishChange, openForAdding } from './changes.ts';

const optionNames = ['NX', 'XX', 'GT', 'LT', 'CH', 'INCR'] as const;
type Option = (typeof optionNames)[number];

/** Returns the score-member pairs in `args`. Adds any flags, such as NX, to `options`. */
function parseItems(args: Args, options: Set<Option>): ScoredMember[] {
  const optionAt = (index: number) => optionNames.find((name) => args.is(index, name));
  let i = 1;
  for (let option = optionAt(i); option !== undefined; option = optionAt(++i)) options.add(option);
  if (i === args.count || (args.count - i) % 2 !== 0) throw new CommandError(syntaxError);
  if (options.has('NX') && options.has('XX')) {
    throw new CommandError('ERR XX and NX options at the same time are not compatible');
  }
  if ((['GT', 'LT', 'NX'] as const).filter((name) => options.has(name)).length > 1) {
    throw new CommandError('ERR GT, LT, and/or NX options at the same time are not compatible');
  }
  if (options.has('INCR') && args.count - i > 2) {
    throw new CommandError('ERR INCR option supports a single increment-element pair');
  }
  const items: ScoredMember[] = [];
  for (; i < args.count; i += 2) {
    const score = parseDouble(args.text(i));
    if (score === undefined) throw new CommandError(notAFloat);
    items.push({ member: args.text(i + 1), score });
  }
  return items;
}

/** Returns a member's new score, or undefined if NX, XX, GT or LT prevents the change. */
function nextScore(
  old: number | undefined,
  given: number,
  options: Set<Option>,
): number | undefined {
  if (old === undefined) return options.has('XX') ? undefined : given;
  if (options.has('NX')) return undefined;
  const score = options.has('INCR') ? old + given : given;
  if (Number.isNaN(score)) throw new CommandError('ERR resulting score is not a number (NaN)');
  const isExcluded = (options.has('GT') && score <= old) || (options.has('LT') && score >= old);
  return isExcluded ? undefined : score;
}

/** Returns the handler for ZADD, or for ZINCRBY if `implied` is INCR. */
export const createZaddHandler =
  (...implied: Option[]) =>
  (keyspace: Keyspace, args: Args, reply: ReplySink): void => {
    const options = new Set(implied);
    const items = parseItems(args, options);
    const [key, isIncrement] = [args.text(0), options.has('INCR')];
    if (options.has('XX') && keyspace.find(key) === undefined) {
      return isIncrement ? reply.null() : reply.integer(0);
    }
    const newMembersMax = options.has('XX') ? 0 : items.length;
    const entry = openForAdding(keyspace, key, SortedSet, newMembersMax);
    let [added, changed] = [0, 0];
    let score: number | undefined;
    for (const item of items) {
      const old = (entry.value as SortedSet).get(item.member)?.score;
      score = nextScore(old, item.score, options);
      if (score === undefined || score === old) continue;
      entry.setScore(item.member, score);
      changed++;
      if (old === undefined) added++;
    }
    const keyspaceEvent = isIncrement ? 'zincr' : 'zadd';
    if (changed > 0) finishChange(keyspace, entry, keyspaceEvent);
    if (isIncrement) writeScore(reply, score);
    else reply.integer(options.has('CH') ? changed : added);
  };

export function writeScore(reply: ReplySink, score: number | undefined): void {
  if (score === undefined) reply.null();
  else reply.double(formatDouble(score));
}

/** Returns the handler for ZRANK (ascending) or ZREVRANK (descending). */
export const findRank =
  (order: 'ascending' | 'descending') =>
  (keyspace: Keyspace, args: Args, reply: ReplySink): void => {
    const members = sortedSetOf(keyspace.find(args.text(0)));
    const item = members?.get(args.text(1));
    if (members === undefined || item === undefined) return reply.null();
    const rank = members.rankOf(item);
    reply.integer(order === 'ascending' ? rank : members.size - 1 - rank);
  };
