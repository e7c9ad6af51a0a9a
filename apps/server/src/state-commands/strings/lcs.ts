/** LCS, which finds the longest common subsequence of two strings by dynamic programming. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { syntaxError } from '../../state/error-messages.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { isString } from '../../state/paged-string.ts';
import type { Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { requireInteger, stringOrEmpty } from '../values.ts';

/** A part of the subsequence that is contiguous in both strings. */
interface Match {
  startA: number;
  startB: number;
  length: number;
}

const tableCellsPerWorkStep = 12;
const replyBytesPerMatch = 64;

export function estimateLcs(keyspace: Keyspace, args: Args, work: Work): void {
  const a = stringOrEmpty(keyspace, args.text(0));
  const b = stringOrEmpty(keyspace, args.text(1));
  work.itemSteps += Math.ceil(((a.length + 1) * (b.length + 1)) / tableCellsPerWorkStep);
  work.replyBytes += Math.min(a.length, b.length) * replyBytesPerMatch;
}

export function lcs(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const values = [0, 1].map((i) => keyspace.find(args.text(i))?.value ?? '');
  if (!values.every(isString)) {
    throw new CommandError('ERR The specified keys must contain string values');
  }
  const { flags, matchLengthMin } = parseOptions(args);
  const [a = '', b = ''] = values.map(String);
  const matches = findMatches(a, b);
  const text = matches.reduce(
    (rest, { startA, length }) => a.slice(startA, startA + length) + rest,
    '',
  );
  if (flags.has('LEN')) return reply.integer(text.length);
  if (!flags.has('IDX')) return reply.bulk(text);
  const listed = matches.filter(({ length }) => length >= matchLengthMin);
  reply.map(2);
  reply.bulk('matches');
  reply.array(listed.length);
  for (const { startA, startB, length } of listed) {
    reply.array(flags.has('WITHMATCHLEN') ? 3 : 2);
    for (const start of [startA, startB]) {
      reply.array(2);
      reply.integer(start);
      reply.integer(start + length - 1);
    }
    if (flags.has('WITHMATCHLEN')) reply.integer(length);
  }
  reply.bulk('len');
  reply.integer(text.length);
}

function parseOptions(args: Args): { flags: Set<string>; matchLengthMin: number } {
  const flags = new Set<string>();
  let matchLengthMin = 0;
  for (let i = 2; i < args.count; i++) {
    const option = args.text(i).toUpperCase();
    if (['LEN', 'IDX', 'WITHMATCHLEN'].includes(option)) flags.add(option);
    else if (option === 'MINMATCHLEN' && i + 1 < args.count)
      matchLengthMin = Number(requireInteger(args.text(++i)));
    else throw new CommandError(syntaxError);
  }
  if (flags.has('LEN') && flags.has('IDX')) {
    throw new CommandError('ERR If you want both the length and indexes, please just use IDX.');
  }
  return { flags, matchLengthMin };
}

/** Returns the matches from last to first. Breaks ties between subsequences as Redis does. */
function findMatches(a: string, b: string): Match[] {
  const width = b.length + 1;
  // 16 bits are enough. A subsequence is no longer than the shorter string, and the limit on a
  // command's work keeps that string far below 2¹⁶ bytes.
  const lengths = new Uint16Array((a.length + 1) * width);
  // The length of the LCS of the first `i` bytes of `a` and the first `j` bytes of `b`.
  const lengthOf = (i: number, j: number): number => lengths[i * width + j] as number;
  for (let i = 1; i <= a.length; i++) {
    const byte = a.charCodeAt(i - 1);
    for (let j = 1; j < width; j++) {
      lengths[i * width + j] =
        byte === b.charCodeAt(j - 1)
          ? lengthOf(i - 1, j - 1) + 1
          : Math.max(lengthOf(i - 1, j), lengthOf(i, j - 1));
    }
  }
  const matches: Match[] = [];
  for (let [i, j] = [a.length, b.length]; i > 0 && j > 0; ) {
    let length = 0;
    for (; i > 0 && a[i - 1] === b[j - 1]; i--, j--) length++;
    if (length > 0) matches.push({ startA: i, startB: j, length });
    else if (lengthOf(i - 1, j) > lengthOf(i, j - 1)) i--;
    else j--;
  }
  return matches;
}
