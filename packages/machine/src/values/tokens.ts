/**
 * The encoding of JavaScript values. A value is flattened into a list of *tokens*, which msgpackr
 * packs as one MessagePack array. msgpackr thus sees only scalars that it preserves exactly.
 * Neither encoding nor decoding recurses, so a long linked list cannot overflow the stack.
 *
 * Booleans, ordinary numbers and strings, and 64-bit bigints are one token each. Any other value is
 * written as `null`, a tag, and the value's contents. For example, the two-element array
 * `['a', true]` becomes `null, tags.array, 2, 'a', true`.
 *
 * Objects are numbered in order of appearance, and a repeated object is written as its number,
 * except in an argument. In a snapshot, repeated property names are also written as
 * numbers. Replicas compare these bytes, so the encoding of a value must never change.
 */
import { Packr, REUSE_BUFFER_MODE } from 'msgpackr/pack';
import { Unpackr } from 'msgpackr/unpack';
import { copyTo } from '@rsl/bytes';

export const tags = {
  null: 0,
  undefined: 1,
  negativeZero: 2,
  nan: 3, // Not packed as a float, because its bits differ between processors.
  bigint: 4, // Hexadecimal digits, with a sign.
  utf16: 5, // The UTF-16 code units of a string that fails `isEncodedLosslessly`.
  hole: 6, // A missing element of a sparse array.
  reference: 7, // The number of an earlier object.
  date: 9, // Unix milliseconds, or null for an invalid date.
  binary: 10, // The name of the type, and the bytes.
  // Containers: the number of items, then the items. Keys and values alternate.
  array: 11,
  set: 12,
  map: 13,
  object: 15,
  nullPrototypeObject: 16,
} as const;

const byteOrderMark = 0xfeff;

/**
 * True if msgpackr preserves the string exactly. It loses lone surrogates, which UTF-8 cannot
 * encode. It can also lose a leading byte order mark, because it decodes long strings with
 * TextDecoder.
 */
export const isEncodedLosslessly = (text: string): boolean =>
  // Node 20 has `isWellFormed`, but the ES2023 types do not.
  (text as unknown as { isWellFormed(): boolean }).isWellFormed() &&
  (text === '' || text.charCodeAt(0) !== byteOrderMark);

/** True if `value` is encoded as itself, without a tag. */
export function isSingleToken(value: unknown): boolean {
  if (typeof value === 'string') return isEncodedLosslessly(value);
  if (typeof value === 'number') return !Number.isNaN(value) && !Object.is(value, -0);
  if (typeof value === 'bigint') return BigInt.asIntN(64, value) === value;
  return typeof value === 'boolean';
}

const packr = new Packr({ useRecords: false });
const unpackr = new Unpackr({ useRecords: false });

/**
 * If an output exceeds this size, msgpackr's buffer is replaced with a small one to free memory.
 */
const retainedOutputBytesMax = 1024 * 1024;
const packBufferBytes = 64 * 1024;

/** msgpackr's buffer. Its latest output is the range [start, end). */
type PackBuffer = Buffer & { readonly start: number; readonly end: number };

const pack = (tokens: readonly unknown[]): PackBuffer =>
  packr.pack(tokens, REUSE_BUFFER_MODE) as PackBuffer;

function releaseIfLarge({ end, start }: PackBuffer): void {
  if (end - start > retainedOutputBytesMax)
    packr.useBuffer(Buffer.allocUnsafeSlow(packBufferBytes));
}

function viewOfOutput(output: PackBuffer): Uint8Array {
  const { buffer, byteOffset, end, start } = output;
  releaseIfLarge(output);
  return new Uint8Array(buffer, byteOffset + start, end - start);
}

/** Packs `tokens`. Returns a view into msgpackr's buffer, which later calls do not overwrite. */
export const packTokens = (tokens: readonly unknown[]): Uint8Array => viewOfOutput(pack(tokens));

/** Like `packTokens`, but returns a string with one character for each byte. */
export function packTokensToLatin1(tokens: readonly unknown[]): string {
  const output = pack(tokens);
  releaseIfLarge(output);
  return output.toString('latin1', output.start, output.end);
}

/** Reusable arrays for outputs of 0 to 32 bytes. They avoid the cost of creating a view. */
const smallOutputs = Array.from({ length: 33 }, (_, length) => new Uint8Array(length));

/** Like `packTokens`, but the bytes are valid only until the next call. */
export function packTokensIntoScratch(tokens: readonly unknown[]): Uint8Array {
  const output = pack(tokens);
  const { end, start } = output;
  const bytes = smallOutputs[end - start];
  if (bytes === undefined) return viewOfOutput(output);
  for (let i = start; i < end; i += 1) bytes[i - start] = output[i] as number;
  return bytes;
}

/**
 * A reusable buffer into which small inputs are copied. Otherwise msgpackr would create a DataView
 * for each input array, which takes longer than decoding a small value.
 */
const smallInput = new Uint8Array(4_096);

/**
 * Decodes the range [start, end) of untrusted bytes. A binary token is a view that is valid only
 * until the next call.
 */
export function unpackTokens(bytes: Uint8Array, start: number, end: number): unknown[] {
  checkScalarArray(bytes, start, end);
  return unpack(bytes, start, end) as unknown[];
}

/** Decodes only the first token of the array in `bytes`. Throws if there is none. */
export function unpackFirstToken(bytes: Uint8Array): unknown {
  const start = firstTokenAt(bytes, 0);
  const end = start < bytes.length ? endOfScalar(bytes, start) : Infinity;
  if (end > bytes.length) throw new Error('the MessagePack array has no complete element');
  return unpack(bytes, start, end);
}

function unpack(bytes: Uint8Array, start: number, end: number): unknown {
  const length = end - start;
  if (length > smallInput.length) {
    // Pass a new view, because msgpackr adds a `dataView` property to the array that it is given.
    const view = new Uint8Array(bytes.buffer, bytes.byteOffset + start, length);
    return unpackr.unpack(view);
  }
  copyTo(smallInput, 0, bytes, start, end);
  return unpackr.unpack(smallInput, length);
}

/** The position of the first token of the array at `start`. Throws if there is no array. */
export function firstTokenAt(bytes: Uint8Array, start: number): number {
  const type = bytes[start] ?? 0;
  // The MessagePack array types are fixarray (0x90 to 0x9f), array 16 and array 32.
  if (type >= 0x90 && type <= 0x9f) return start + 1;
  if (type === 0xdc || type === 0xdd) return start + (type === 0xdc ? 3 : 5);
  throw new Error('the bytes do not start with a MessagePack array');
}

/** The number of tokens that the array at `start` claims to have. Throws if there is no array. */
export function tokenCountAt(bytes: Uint8Array, start: number): number {
  const width = firstTokenAt(bytes, start) - start - 1;
  return width === 0 ? (bytes[start] as number) - 0x90 : uintAt(bytes, start + 1, width);
}

/** Returns the token at `position` if it is an integer of type fixint, uint 8, 16 or 32. */
export function unsignedAt(bytes: Uint8Array, position: number, end: number): number | undefined {
  if (position >= end) return undefined;
  const type = bytes[position] as number;
  if (type < 0x80) return type;
  if (type < 0xcc || type > 0xce) return undefined;
  const width = 1 << (type - 0xcc);
  return position + width < end ? uintAt(bytes, position + 1, width) : undefined;
}

/**
 * Throws unless the range holds exactly one array of scalars. Deeply nested arrays could overflow
 * one replica's stack but not another's, and msgpackr's extension types let a few bytes expand to a
 * huge value.
 */
function checkScalarArray(bytes: Uint8Array, start: number, end: number): void {
  let position = firstTokenAt(bytes, start);
  let count = tokenCountAt(bytes, start);
  for (; count > 0 && position < end; count -= 1) position = endOfScalar(bytes, position);
  if (count > 0 || position !== end)
    throw new Error(`the MessagePack array does not fill its ${end - start} bytes exactly`);
}

/** The payload sizes of the types 0xca (float 32) to 0xd3 (int 64). */
const numberSizes = [4, 8, 1, 2, 4, 8, 1, 2, 4, 8];

/** Returns the position after the token at `position`. Throws if that is not a scalar. */
export function endOfScalar(bytes: Uint8Array, position: number): number {
  const type = bytes[position] as number;
  const next = position + 1;
  if (type < 0x80 || type >= 0xe0) return next; // fixint
  if (type === 0xc0 || type === 0xc2 || type === 0xc3) return next; // nil, false, true
  if (type >= 0xa0 && type < 0xc0) return next + type - 0xa0; // fixstr
  if (type >= 0xca && type <= 0xd3) return next + (numberSizes[type - 0xca] as number);
  const isBinary = type >= 0xc4 && type <= 0xc6;
  const isString = type >= 0xd9 && type <= 0xdb;
  if (!isBinary && !isString)
    throw new Error(`the MessagePack type 0x${type.toString(16)} is not allowed here`);
  const lengthBytes = 1 << (type - (isBinary ? 0xc4 : 0xd9));
  return next + lengthBytes + uintAt(bytes, next, lengthBytes);
}

function uintAt(bytes: Uint8Array, position: number, width: number): number {
  let value = 0;
  for (let i = 0; i < width; i += 1) value = value * 256 + (bytes[position + i] ?? 0);
  return value;
}
