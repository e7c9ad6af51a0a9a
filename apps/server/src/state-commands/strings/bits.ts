/**
 * SETBIT, GETBIT, BITCOUNT, BITPOS and BITOP, which treat a string as a sequence of bits. Bit 0 is
 * the most significant bit of the first byte. Costs are in *steps*, the server's units of work.
 */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { syntaxError } from '../../state/error-messages.ts';
import { parseInteger } from '../../state/integers.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { memoryModel, withHeapOverhead } from '../../state/memory-model.ts';
import { pageBytes, PagedString, type StringValue } from '../../state/paged-string.ts';
import type { Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { setString } from '../set-string.ts';
import { checkRoomForKeys, requireInteger, stringOf, stringOrEmpty } from '../values.ts';
import { clampRange, estimateWrite, resolveRange, stepsPerPage, writeBytes } from './ranges.ts';

/** Counting, searching or combining this many bytes costs one step. */
const scannedBytesPerStep = 96;
/** Redis refuses higher offsets. Writes are further limited by the maximum length of a string. */
const bitOffsetMax = 2 ** 32 - 1;

/** `unitBits` multiplies the offset. */
export function requireBitOffset(text: string, unitBits = 1): number {
  const offset = Number(parseInteger(text) ?? -1) * unitBits;
  if (offset >= 0 && offset <= bitOffsetMax) return offset;
  throw new CommandError('ERR bit offset is not an integer or out of range');
}

export const byteIndexOf = (bitOffset: number): number => Math.floor(bitOffset / 8);
/** A string is followed by zero bytes. */
export const byteAt = (value: StringValue, index: number): number =>
  index < value.length ? value.charCodeAt(index) : 0;
const maskOf = (bitOffset: number): number => 0x80 >> (bitOffset % 8);
const bitAt = (value: StringValue, offset: number): number =>
  Number((byteAt(value, byteIndexOf(offset)) & maskOf(offset)) !== 0);

export function getBit(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const offset = requireBitOffset(args.text(1));
  reply.integer(bitAt(stringOf(keyspace.find(args.text(0))) ?? '', offset));
}

export function estimateSetBit(keyspace: Keyspace, args: Args, work: Work): void {
  work.itemSteps += stepsPerPage;
  estimateWrite(keyspace, args.text(0), byteIndexOf(requireBitOffset(args.text(1))) + 1, work);
}

export function setBit(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const [key, offset] = [args.text(0), requireBitOffset(args.text(1))];
  const bit = parseInteger(args.text(2));
  if (bit !== 0 && bit !== 1) throw new CommandError('ERR bit is not an integer or out of range');
  const value = stringOf(keyspace.find(key)) ?? '';
  const [index, oldBit] = [byteIndexOf(offset), bitAt(value, offset)];
  if (bit !== oldBit || index >= value.length) {
    const byte = byteAt(value, index) ^ (bit === oldBit ? 0 : maskOf(offset));
    writeBytes(keyspace, key, index, String.fromCharCode(byte));
    keyspace.notify('string', 'setbit', key);
  }
  reply.integer(oldBit);
}

/** A range of bits of a string. `end` is exclusive, and may be below `start`. */
interface BitRange {
  readonly value: StringValue;
  readonly start: number;
  readonly end: number;
}

/** Returns the number of bits in the unit that the optional argument `index` names. */
function parseUnitBits(args: Args, index: number): number {
  if (index >= args.count || args.is(index, 'BYTE')) return 8;
  if (args.is(index, 'BIT')) return 1;
  throw new CommandError(syntaxError);
}

/** As in Redis, the range is not checked if the key is missing. */
function parseBitCount(keyspace: Keyspace, args: Args): BitRange {
  const value = stringOf(keyspace.find(args.text(0)));
  if (value === undefined) return { value: '', start: 0, end: 0 };
  if (args.count === 1) return { value, start: 0, end: 8 * value.length };
  if (args.count === 2 || args.count > 4) throw new CommandError(syntaxError);
  const [first, last] = [requireInteger(args.text(1)), requireInteger(args.text(2))];
  if (first < 0 && first > last) return { value, start: 0, end: 0 };
  const unit = parseUnitBits(args, 3);
  const [start, end] = resolveRange(Number(first), Number(last), (8 / unit) * value.length);
  return { value, start: unit * start, end: unit * end };
}

/** Returns undefined if the key is missing. */
function parseBitPos(keyspace: Keyspace, args: Args): BitRange | undefined {
  const bit = requireInteger(args.text(1));
  if (bit !== 0 && bit !== 1) throw new CommandError('ERR The bit argument must be 1 or 0.');
  const value = stringOf(keyspace.find(args.text(0)));
  if (value === undefined) return undefined;
  if (args.count > 5) throw new CommandError(syntaxError);
  const first = args.count > 2 ? Number(requireInteger(args.text(2))) : 0;
  const unit = parseUnitBits(args, 4);
  const last = args.count > 3 ? Number(requireInteger(args.text(3))) : -1;
  const [start, end] = clampRange(first, last, (8 / unit) * value.length);
  return { value, start: unit * start, end: unit * end };
}

const scanStepsOf = (range: BitRange | undefined): number =>
  range === undefined
    ? 0
    : stepsPerPage + Math.floor(Math.max(0, range.end - range.start) / 8 / scannedBytesPerStep);

export function estimateBitCount(keyspace: Keyspace, args: Args, work: Work): void {
  work.itemSteps += scanStepsOf(parseBitCount(keyspace, args));
}

export function estimateBitPos(keyspace: Keyspace, args: Args, work: Work): void {
  work.itemSteps += scanStepsOf(parseBitPos(keyspace, args));
}

const chunkBytes = 16 * pageBytes;
const chunkWords = new Int32Array(chunkBytes / 4);
const chunk = Buffer.from(chunkWords.buffer);

/**
 * Copies the range to `chunk`, one piece after another. For each piece, yields the offset of its
 * first bit and its number of 32-bit words. The bits of `filler` replace those outside the range.
 */
function* loadChunks(
  { end, start, value }: BitRange,
  filler: 0 | 0xff,
): Generator<[bitOffset: number, wordCount: number], void> {
  const endIndex = start < end ? Math.ceil(end / 8) : 0;
  const replaceBits = (index: number, mask: number): void =>
    void chunk.writeUInt8((chunk.readUInt8(index) & ~mask) | (filler & mask), index);
  for (let index = byteIndexOf(start); index < endIndex; index += chunkBytes) {
    const length = chunk.write(
      value.slice(index, Math.min(endIndex, index + chunkBytes)),
      'latin1',
    );
    const wordCount = Math.ceil(length / 4);
    chunk.fill(filler, length, 4 * wordCount);
    if (8 * index < start) replaceBits(0, 0xff & ~(0xff >> (start % 8)));
    if (8 * (index + length) > end) replaceBits(length - 1, 0xff >> (end % 8));
    yield [8 * index, wordCount];
  }
}

/** Adds neighboring bits in parallel: first pairs, then groups of four, and then the four bytes. */
function countOnes(wordCount: number): number {
  let count = 0;
  for (let i = 0; i < wordCount; i++) {
    const word = chunkWords[i] as number;
    const pairs = (word - ((word >>> 1) & 0x55555555)) | 0;
    const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
    count += Math.imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
  }
  return count;
}

export function bitCount(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  let count = 0;
  for (const [, words] of loadChunks(parseBitCount(keyspace, args), 0)) count += countOnes(words);
  reply.integer(count);
}

/** Returns the offset in `chunk` of the first bit that differs from those of `filler`, or −1. */
function findBit(wordCount: number, filler: 0 | 0xff): number {
  const skipped = filler === 0 ? 0 : -1;
  for (let i = 0; i < wordCount; i++)
    if (chunkWords[i] !== skipped) return 32 * i + Math.clz32(chunk.readInt32BE(4 * i) ^ skipped);
  return -1;
}

export function bitPos(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const range = parseBitPos(keyspace, args);
  const seeksZero = args.text(1) === '0';
  if (range === undefined) return reply.integer(seeksZero ? 0 : -1);
  const filler = seeksZero ? 0xff : 0;
  for (const [bitOffset, wordCount] of loadChunks(range, filler)) {
    const found = findBit(wordCount, filler);
    if (found >= 0) return reply.integer(bitOffset + found);
  }
  // Without an explicit end, the search continues into the zero bytes after the string.
  const isOpenEnded = args.count < 4 && range.start < range.end;
  reply.integer(seeksZero && isOpenEnded ? range.end : -1);
}

const operations = ['AND', 'OR', 'XOR', 'NOT'] as const;
type Operation = (typeof operations)[number];
const firstSourceIndex = 2;

export function estimateBitOp(keyspace: Keyspace, args: Args, work: Work): void {
  let lengthMax = 0;
  for (const key of args.texts(firstSourceIndex)) {
    const { length } = stringOrEmpty(keyspace, key);
    lengthMax = Math.max(lengthMax, length);
    work.itemSteps += stepsPerPage + Math.floor(length / scannedBytesPerStep);
  }
  work.itemSteps += 2 * stepsPerPage * Math.ceil(lengthMax / pageBytes);
  work.growthBytes += withHeapOverhead(lengthMax) + memoryModel.pagedStringBytes;
}

export function bitOp(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const operation = operations.find((name) => args.is(0, name));
  if (operation === undefined) throw new CommandError(syntaxError);
  if (operation === 'NOT' && args.count > firstSourceIndex + 1)
    throw new CommandError('ERR BITOP NOT must be called with a single source key.');
  const sources = args.texts(firstSourceIndex).map((key) => stringOf(keyspace.find(key)) ?? '');
  const result = combine(operation, sources);
  const key = args.text(1);
  const current = keyspace.find(key);
  if (result.length > 0) {
    if (current === undefined) checkRoomForKeys(keyspace, 1);
    setString(keyspace, key, result.length > pageBytes ? result : result.toString());
  } else if (current !== undefined) {
    keyspace.remove(current);
    keyspace.notify('generic', 'del', key);
  }
  reply.integer(result.length);
}

const resultWords = new Int32Array(chunkBytes / 4);
const resultChunk = Buffer.from(resultWords.buffer);

/** Each function merges the first words of `chunk` into `resultChunk`. */
const mergeByOperation: Record<Operation, (wordCount: number) => void> = {
  NOT(wordCount) {
    for (let i = 0; i < wordCount; i++) resultWords[i] = ~(chunkWords[i] as number);
  },
  AND(wordCount) {
    for (let i = 0; i < wordCount; i++) (resultWords[i] as number) &= chunkWords[i] as number;
    resultWords.fill(0, wordCount);
  },
  OR(wordCount) {
    for (let i = 0; i < wordCount; i++) (resultWords[i] as number) |= chunkWords[i] as number;
  },
  XOR(wordCount) {
    for (let i = 0; i < wordCount; i++) (resultWords[i] as number) ^= chunkWords[i] as number;
  },
};

function combine(operation: Operation, sources: readonly StringValue[]): PagedString {
  const result = new PagedString();
  const length = sources.reduce((max, source) => Math.max(max, source.length), 0);
  // A source that has ended is dropped, so that the work is proportional to the sources' lengths.
  let remaining = sources;
  for (let index = 0; index < length; index += chunkBytes) {
    const end = Math.min(length, index + chunkBytes);
    remaining = remaining.filter((source) => source.length > index);
    resultWords.fill(operation === 'AND' && remaining.length === sources.length ? -1 : 0);
    for (const value of remaining) {
      const range = { value, start: 8 * index, end: 8 * Math.min(end, value.length) };
      for (const [, wordCount] of loadChunks(range, 0)) mergeByOperation[operation](wordCount);
    }
    result.write(index, resultChunk.toString('latin1', 0, end - index));
  }
  return result;
}
