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
const scannedBytesPerStep = 2;
const replyBytesPerMatch = 64;

export function estimateLcs(keyspace: Keyspace, args: Args, work: Work): void {
  const a = stringOrEmpty(keyspace, args.text(0));
  const b = stringOrEmpty(keyspace, args.text(1));
  work.itemSteps += Math.ceil(((a.length + 1) * (b.length + 1)) / tableCellsPerWorkStep);
  // Both strings are also scanned, which dominates if one of them is very short.
  work.itemSteps += Math.floor((a.length + b.length) / scannedBytesPerStep);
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
  const rowWords = Math.ceil(b.length / 32);
  const table = computeTable(a, b, rowWords);
  const isRedundant = (i: number, j: number): boolean =>
    (((table[i * rowWords + (j >> 5)] as number) >>> (j & 31)) & 1) === 1;
  const matches: Match[] = [];
  for (let [i, j] = [a.length, b.length]; i > 0 && j > 0;) {
    let length = 0;
    for (; i > 0 && a[i - 1] === b[j - 1]; i--, j--) length++;
    if (length > 0) matches.push({ startA: i, startB: j, length });
    else if (isRedundant(i, j - 1)) j--;
    else i--;
  }
  return matches;
}

/**
 * Returns one row of bits for each prefix of `a`. Bit `j` of row `i` is 1 if `b[j]` is redundant:
 * appending it to the first `j` bytes of `b` does not lengthen their LCS with the first `i` bytes
 * of `a`. See Crochemore et al., "A fast and practical bit-vector algorithm for the LCS problem",
 * 2001.
 */
function computeTable(a: string, b: string, rowWords: number): Int32Array {
  const table = new Int32Array((a.length + 1) * rowWords).fill(-1, 0, rowWords);
  const positionsByByte = findPositions(a, b, rowWords);
  for (let i = 0; i < a.length; i++) {
    const positions = positionsByByte[a.charCodeAt(i)] as Int32Array;
    for (let word = 0, carry = 0; word < rowWords; word++) {
      const above = table[i * rowWords + word] as number;
      const matching = above & (positions[word] as number);
      const sum = (above >>> 0) + (matching >>> 0) + carry;
      carry = sum > 0xffff_ffff ? 1 : 0;
      table[(i + 1) * rowWords + word] = sum | (above & ~matching);
    }
  }
  return table;
}

/** For each byte that occurs in `a`, returns a row of bits that marks where it occurs in `b`. */
function findPositions(a: string, b: string, rowWords: number): (Int32Array | undefined)[] {
  const positionsByByte = Array<Int32Array | undefined>(256);
  for (let i = 0; i < a.length; i++) positionsByByte[a.charCodeAt(i)] ??= new Int32Array(rowWords);
  for (let j = 0; j < b.length; j++) {
    const positions = positionsByByte[b.charCodeAt(j)];
    if (positions !== undefined) (positions[j >> 5] as number) |= 1 << (j & 31);
  }
  return positionsByByte;
}
