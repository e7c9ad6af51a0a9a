/**
 * The encoding of JavaScript values. A value is flattened into a list of *tokens*, which msgpackr
 * packs as one MessagePack array. msgpackr thus sees only scalars that it preserves exactly.
 * Only shallow values are handled by recursion, so a long linked list cannot overflow the stack.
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
 * True if a token preserves the string exactly. UTF-8 cannot encode lone surrogates, and
 * TextDecoder drops a leading byte order mark.
 */
export const isEncodedLosslessly = (text: string): boolean =>
  text.isWellFormed() && (text.length === 0 || text.charCodeAt(0) !== byteOrderMark);

/** True if `value` is encoded as itself, without a tag. */
export function isSingleToken(value: unknown): boolean {
  if (typeof value === 'string') return isEncodedLosslessly(value);
  if (typeof value === 'number') return !Number.isNaN(value) && !Object.is(value, -0);
  if (typeof value === 'bigint') return BigInt.asIntN(64, value) === value;
  return typeof value === 'boolean';
}

/** For a longer string, a loop is slower than a call of `Buffer.byteLength`. */
const scannedLengthMax = 24;

export function utf8BytesOf(text: string): number {
  if (text.length > scannedLengthMax) return Buffer.byteLength(text);
  let bits = 0;
  for (let i = 0; i < text.length; i += 1) bits |= text.charCodeAt(i);
  return bits < 0x80 ? text.length : Buffer.byteLength(text);
}

/** A close upper bound on the bytes of a packed token. */
export function bytesMaxOfToken(token: unknown): number {
  if (typeof token === 'string') return (token.length < 64 ? 2 : 5) + utf8BytesOf(token);
  if (typeof token === 'number') return (token & 0xffff) === token ? 3 : 9;
  if (token === null || typeof token === 'boolean') return 1;
  return typeof token === 'object' ? 5 + (token as Uint8Array).length : 9;
}

// Disable msgpackr's records, which would make a value's bytes depend on earlier values.
const packr = new Packr({ useRecords: false });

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
 * Decodes the range [start, end) of untrusted bytes. A binary token is a view of `bytes`.
 *
 * Throws unless the range holds exactly one array of scalars. msgpackr would accept more: deeply
 * nested arrays, which could overflow one replica's stack but not another's, and extension types,
 * which let a few bytes expand to a huge value.
 */
export function unpackTokens(bytes: Uint8Array, start: number, end: number): unknown[] {
  let position = firstTokenAt(bytes, start);
  const count = tokenCountAt(bytes, start);
  if (count > end - position) throw wrongSizeError(end - start);
  const tokens = new Array<unknown>(count);
  for (let i = 0; i < count; i += 1) {
    const next = position < end ? endOfScalar(bytes, position) : end + 1;
    if (next > end) throw wrongSizeError(end - start);
    tokens[i] = scalarAt(bytes, position, next);
    position = next;
  }
  if (position !== end) throw wrongSizeError(end - start);
  return tokens;
}

const wrongSizeError = (bytes: number): Error =>
  new Error(`the MessagePack array does not fill its ${bytes} bytes exactly`);

/** Decodes only the first token of the array in `bytes`. Throws if there is none. */
export function unpackFirstToken(bytes: Uint8Array): unknown {
  const start = firstTokenAt(bytes, 0);
  const end = start < bytes.length ? endOfScalar(bytes, start) : Infinity;
  if (end > bytes.length) throw new Error('the MessagePack array has no complete element');
  return scalarAt(bytes, start, end);
}

const numberBytes = new DataView(new ArrayBuffer(8));

/** Decodes the token at `position`, given its `endOfScalar`. */
function scalarAt(bytes: Uint8Array, position: number, end: number): unknown {
  const type = bytes[position] as number;
  const next = position + 1;
  if (type < 0x80) return type;
  if (type < 0xc0) return stringAt(bytes, next, end);
  if (type <= 0xc3) return type === 0xc0 ? null : type === 0xc3;
  if (type >= 0xe0) return type - 0x100;
  if (type >= 0xd9) return stringAt(bytes, next + (1 << (type - 0xd9)), end);
  if (type >= 0xcc && type <= 0xce) return uintAt(bytes, next, end - next);
  if (type <= 0xc6) return bytes.subarray(next + (1 << (type - 0xc4)), end);
  for (let i = next; i < end; i += 1) numberBytes.setUint8(i - next, bytes[i] as number);
  if (type === 0xca) return numberBytes.getFloat32(0);
  if (type === 0xcb) return numberBytes.getFloat64(0);
  if (type === 0xcf) return numberBytes.getBigUint64(0);
  if (type === 0xd3) return numberBytes.getBigInt64(0);
  return numberBytes.getInt32(0) >> (32 - 8 * (end - next)); // int 8, 16 or 32
}

/** Reusable arrays for the characters of short strings, by length. */
const charCodes = Array.from({ length: 65 }, (_, length) => Array.from({ length }, () => 0));
const textDecoder = new TextDecoder();

/**
 * Short ASCII strings, by a hash. Each row repeats its property names, and V8 must look up a new
 * string in its table of names before it can add the property.
 */
const recentStrings = Array.from({ length: 1_024 }, () => '');
const recentLengthMax = 16;

function stringAt(bytes: Uint8Array, start: number, end: number): string {
  const length = end - start;
  if (length > recentLengthMax) return createString(bytes, start, end);
  let hash = length;
  for (let i = start; i < end; i += 1) hash = (31 * hash + (bytes[i] as number)) & 0x3ff;
  const recent = recentStrings[hash] as string;
  if (recent.length === length) {
    let i = 0;
    while (i < length && recent.charCodeAt(i) === bytes[start + i]) i += 1;
    if (i === length) return recent;
  }
  const text = createString(bytes, start, end);
  // Invalid UTF-8 can also give one character per byte, but that is U+FFFD, which equals no byte.
  if (text.length === length) recentStrings[hash] = text;
  return text;
}

/** The string shares memory with nothing, so the state can keep it. */
function createString(bytes: Uint8Array, start: number, end: number): string {
  if (end - start < charCodes.length) {
    const codes = charCodes[end - start] as number[];
    let bits = 0;
    for (let i = 0; i < codes.length; i += 1) bits |= codes[i] = bytes[start + i] as number;
    if (bits < 0x80) return String.fromCharCode.apply(undefined, codes);
  }
  return textDecoder.decode(bytes.subarray(start, end));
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
