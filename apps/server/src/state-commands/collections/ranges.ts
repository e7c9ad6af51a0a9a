/** The commands that read, store, count or remove a range of a sorted set. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { type ScoredMember, SortedSet } from '../../state/collections/sorted-set.ts';
import { Entry } from '../../state/entry.ts';
import { syntaxError } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import type { Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { formatDouble } from '../parsing/floats.ts';
import { requireInteger, sortedSetOf } from '../values.ts';
import { estimateStore, removeAll, removeItems, store } from './changes.ts';
import { estimateScore } from './listing.ts';
import { tryChargeSteps, type Planner, stepsTo, stepsToCompareNames } from './plan.ts';
import { parseRange, type RangeKind, type Ranks, rangeLookupSteps } from './range-bounds.ts';

/** A range of the sorted set `members`: `count` items, starting at rank `first`. */
export interface Selection extends Ranks {
  readonly members: SortedSet;
}

/**
 * The options that a command's name implies, as in ZREVRANGEBYSCORE. The command's arguments can
 * set an option only if it is undefined here.
 */
interface ImpliedOptions {
  readonly kind?: RangeKind;
  readonly isReversed?: boolean;
}

const noMembers = new SortedSet();

/** Parses the options. `keyIndex` locates the source key: 1 for ZRANGESTORE, and 0 otherwise. */
function parseOptions(args: Args, keyIndex: 0 | 1, implied: ImpliedOptions) {
  const isRangeStore = keyIndex === 1;
  let { isReversed, kind } = implied;
  let [withScores, offset, limit] = [false, 0, -1];
  for (let i = keyIndex + 3; i < args.count; i++) {
    if (!isRangeStore && args.is(i, 'WITHSCORES')) withScores = true;
    else if (args.is(i, 'LIMIT') && i + 2 < args.count) {
      offset = Number(requireInteger(args.text(++i)));
      limit = Number(requireInteger(args.text(++i)));
    } else if (isReversed === undefined && args.is(i, 'REV')) isReversed = true;
    else if (kind === undefined && args.is(i, 'BYLEX')) kind = 'lex';
    else if (kind === undefined && args.is(i, 'BYSCORE')) kind = 'score';
    else throw new CommandError(syntaxError);
  }
  kind ??= 'rank';
  if (kind === 'rank' && limit !== -1) {
    throw new CommandError(
      `${syntaxError}, LIMIT is only supported in combination with either BYSCORE or BYLEX`,
    );
  }
  if (kind === 'lex' && withScores) {
    throw new CommandError(`${syntaxError}, WITHSCORES not supported in combination with BYLEX`);
  }
  return { kind, isReversed: isReversed === true, withScores, offset, limit };
}

function select(keyspace: Keyspace, args: Args, keyIndex: 0 | 1, implied: ImpliedOptions) {
  const { withScores, isReversed, kind, limit, offset } = parseOptions(args, keyIndex, implied);
  const [from, to] = [args.text(keyIndex + 1), args.text(keyIndex + 2)];
  // A reversed BYSCORE or BYLEX range is given with its maximum first.
  const findRanks =
    isReversed && kind !== 'rank' ? parseRange(kind, to, from) : parseRange(kind, from, to);
  const members = sortedSetOf(keyspace.find(args.text(keyIndex))) ?? noMembers;
  let { count, first } = findRanks(members);
  if (kind !== 'rank') {
    // Apply LIMIT. Of the ranks 0 to 9, `LIMIT 2 3` selects 2 to 4, or 5 to 7 if reversed.
    const remaining = offset < 0 ? 0 : Math.max(0, count - offset);
    count = limit < 0 ? remaining : Math.min(limit, remaining);
    first += isReversed ? remaining - count : offset;
  } else if (isReversed) first = members.size - first - count; // Count from the highest item.
  return { members, first, count, kind, isReversed, withScores };
}

export const selectedItemsOf = ({ count, first, members }: Selection): ScoredMember[] =>
  members.range(first, count);

/**
 * Returns the selected items, and adds the cost of visiting them to `work`. Returns [] if that cost
 * exceeds the work limit.
 */
export const itemsForEstimate = (work: Work, selection: Selection): ScoredMember[] =>
  tryChargeSteps(work, selection.count * stepsTo.walkTree) ? selectedItemsOf(selection) : [];

const textBytesOf = (items: readonly ScoredMember[]): number =>
  items.reduce((sum, { member }) => sum + member.length, 0);

/**
 * Writes `items` as an array in one of these shapes:
 * - `names`: only the members.
 * - `pairs`: a nested [member, score] array for each item.
 * - `flat`: members and scores, alternating.
 * - `with-scores`: `pairs` in RESP3, and `flat` in RESP2.
 */
export function writeMembers(
  reply: ReplySink,
  items: readonly ScoredMember[],
  shape: 'names' | 'with-scores' | 'pairs' | 'flat',
): void {
  const isNested = shape === 'pairs' || (shape === 'with-scores' && reply.version === 3);
  reply.array(items.length * (isNested || shape === 'names' ? 1 : 2));
  for (const { member, score } of items) {
    if (isNested) reply.array(2);
    reply.bulk(member);
    if (shape !== 'names') reply.double(formatDouble(score));
  }
}

export function createSortedEntry(key: string, items: readonly ScoredMember[]): Entry {
  const entry = new Entry(key, new SortedSet(), /* generation */ 0);
  for (const { member, score } of items) entry.setScore(member, score);
  return entry;
}

export const planRange =
  (implied: ImpliedOptions): Planner =>
  (keyspace, args) => {
    const selection = select(keyspace, args, /* keyIndex */ 0, implied);
    const { withScores, isReversed, kind } = selection;
    return {
      estimate(work) {
        work.itemSteps += rangeLookupSteps[kind];
        for (const { member, score } of itemsForEstimate(work, selection)) {
          work.addString(member);
          if (withScores) estimateScore(work, score);
        }
      },
      execute(reply) {
        const items = selectedItemsOf(selection);
        writeMembers(
          reply,
          isReversed ? items.reverse() : items,
          withScores ? 'with-scores' : 'names',
        );
      },
    };
  };

export const planRangeStore: Planner = (keyspace, args) => {
  const selection = select(keyspace, args, /* keyIndex */ 1, {});
  return {
    estimate(work) {
      work.itemSteps += rangeLookupSteps[selection.kind];
      estimateStore(work, 'zset', selection.count, textBytesOf(itemsForEstimate(work, selection)));
    },
    execute(reply) {
      const result = createSortedEntry(args.text(0), selectedItemsOf(selection));
      reply.integer(store(keyspace, result, 'zrangestore'));
    },
  };
};

export const planRangeCount =
  (kind: RangeKind): Planner =>
  (keyspace, args) => ({
    estimate(work) {
      work.itemSteps += rangeLookupSteps[kind];
    },
    execute: (reply) => reply.integer(select(keyspace, args, /* keyIndex */ 0, { kind }).count),
  });

export function estimateRemoval(work: Work, selection: Selection): void {
  // Removing every member deletes the key, without visiting the members.
  if (selection.count === selection.members.size) return;
  work.itemSteps += selection.count * stepsTo.changeTree;
  const textBytes = textBytesOf(itemsForEstimate(work, selection));
  work.itemSteps += stepsToCompareNames(selection.count, textBytes);
}

export function removeRange(
  keyspace: Keyspace,
  key: string,
  selection: Selection,
  event: string,
): void {
  const entry = keyspace.find(key);
  if (entry === undefined || selection.count === 0) return;
  if (selection.count === selection.members.size) return removeAll(keyspace, entry, event);
  const names = selectedItemsOf(selection).map(({ member }) => member);
  removeItems(keyspace, key, SortedSet, names, event);
}

export const planRangeRemoval =
  (kind: RangeKind): Planner =>
  (keyspace, args) => {
    const selection = select(keyspace, args, /* keyIndex */ 0, { kind });
    return {
      estimate(work) {
        work.itemSteps += rangeLookupSteps[kind];
        estimateRemoval(work, selection);
      },
      execute(reply) {
        removeRange(keyspace, args.text(0), selection, `zremrangeby${kind}`);
        reply.integer(selection.count);
      },
    };
  };
