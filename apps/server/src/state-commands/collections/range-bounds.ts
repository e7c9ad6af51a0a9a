/** Parses a range of ranks, scores or member names, and resolves it to ranks in a sorted set. */
import { afterAllMembers, type SortedSet } from '../../state/collections/sorted-set.ts';
import { CommandError } from '../command.ts';
import { parseDouble } from '../parsing/floats.ts';
import { requireInteger } from '../values.ts';

export type RangeKind = 'rank' | 'score' | 'lex';

/** `count` consecutive ranks, from `first`. */
export interface Ranks {
  readonly first: number;
  readonly count: number;
}

/** The cost, in steps (units of work), of finding both ends of each kind of range. */
export const rangeLookupSteps = { rank: 10, score: 30, lex: 240 } as const;

type Side = 'min' | 'max';
/** Resolves one end of a range to a rank: inclusive for the minimum, exclusive for the maximum. */
type Bound = (members: SortedSet) => number;

/**
 * Whether the range starts or ends just after the bound's value, rather than just before it. For
 * example, 3 < x ≤ 7 starts just after 3 and ends just after 7.
 */
const liesAfterValue = (side: Side, isExclusive: boolean): boolean =>
  side === 'min' ? isExclusive : !isExclusive;

function parseRank(text: string, side: Side): Bound {
  const rank = Number(requireInteger(text));
  return ({ size }) =>
    Math.max(0, Math.min(size, (rank < 0 ? size + rank : rank) + (side === 'max' ? 1 : 0)));
}

function parseScore(text: string, side: Side): Bound {
  const isExclusive = text.startsWith('(');
  const bound = isExclusive ? text.slice(1) : text;
  const score = parseDouble(bound) ?? parseUnusualScore(bound);
  if (Number.isNaN(score)) throw new CommandError('ERR min or max is not a float');
  const member = liesAfterValue(side, isExclusive) ? afterAllMembers : '';
  return (members) => members.rankOf({ member, score });
}

/**
 * As in Redis, a bound may be empty (meaning 0), start with spaces, or overflow a double. Anything
 * after a NUL is ignored. Returns NaN for any other text.
 */
function parseUnusualScore(text: string): number {
  const [digits = ''] = text.split('\0', 1);
  const trimmed = digits === '' ? '0' : digits.replace(/^[ \t-\r]+/, '');
  return parseDouble(trimmed) ?? (/^[\d.e+-]+$/i.test(trimmed) ? Number(trimmed) : NaN);
}

function parseName(text: string, side: Side): Bound {
  if (text === '-') return () => 0;
  if (text === '+') return ({ size }) => size;
  const isExclusive = text.startsWith('(');
  if (!isExclusive && !text.startsWith('[')) {
    throw new CommandError('ERR min or max not valid string range item');
  }
  // Appending a NUL gives the next possible name.
  const name = text.slice(1) + (liesAfterValue(side, isExclusive) ? '\0' : '');
  return (members) => members.rankOfName(name);
}

const parsers = { rank: parseRank, score: parseScore, lex: parseName };

export function parseRange(
  kind: RangeKind,
  min: string,
  max: string,
): (members: SortedSet) => Ranks {
  const [findFirst, findEnd] = [parsers[kind](min, 'min'), parsers[kind](max, 'max')];
  return (members) => {
    const first = findFirst(members);
    return { first, count: Math.max(0, findEnd(members) - first) };
  };
}
