/**
 * Checks untrusted MessagePack before msgpackr decodes it. Deep nesting overflows the stack at a
 * depth that differs between replicas. msgpackr's own extensions (references, records and string
 * bundles) let a few hundred bytes expand to a value that takes years to encode or print.
 * Also removes from encoded values the one detail that depends on the processor.
 */

/** The maximum number of arrays and maps that may enclose a value. */
export const nestingDepthMax = 256;

/** For each enclosing array or map, the number of values that it still lacks. */
const enclosing = new Float64Array(nestingDepthMax);

/** The payload sizes of the tokens 0xca (float 32) to 0xd8 (fixext 16). */
const fixedSizes = [4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 16];
const undefinedExtension = 0;
const timestampExtension = 0xff;

/** Throws unless the range holds exactly one value that is safe to decode. Allocates nothing. */
export function checkMsgpack(bytes: Uint8Array, start = 0, end = bytes.length): void {
  let position = start;
  let depth = 0;
  let remaining = 1;
  while (remaining > 0) {
    if (position >= end) throw new Error('the MessagePack value is incomplete');
    const token = bytes[position] as number;
    const children = childCountAt(bytes, position, token);
    position = endOfToken(bytes, position, token, checkExtension);
    remaining -= 1;
    if (children > 0) {
      if (depth === nestingDepthMax)
        throw new Error(`arrays and maps are nested more than ${nestingDepthMax} deep`);
      enclosing[depth] = remaining;
      depth += 1;
      remaining = children;
    }
    for (; remaining === 0 && depth > 0; depth -= 1) remaining = enclosing[depth - 1] as number;
  }
  if (position !== end)
    throw new Error(`expected ${position - start} bytes of MessagePack, got ${end - start}`);
}

const float64Token = 0xcb;
const canonicalNaN = Uint8Array.of(0x7f, 0xf8, 0, 0, 0, 0, 0, 0);

/**
 * Gives every NaN in the encoder's output the same bits. `0 / 0` has the sign bit set on x86 but
 * not on ARM. JavaScript cannot tell the two apart, but replicas compare the encoded bytes.
 */
export function canonicalizeNaNs(bytes: Uint8Array): Uint8Array {
  for (let position = 0; position < bytes.length; ) {
    const token = bytes[position] as number;
    if (token === float64Token && isNaNAt(bytes, position + 1))
      bytes.set(canonicalNaN, position + 1);
    position = endOfToken(bytes, position, token);
  }
  return bytes;
}

function isNaNAt(bytes: Uint8Array, position: number): boolean {
  const high = lengthAt(bytes, position, 2) & 0x7fff;
  return high > 0x7ff0 || (high === 0x7ff0 && lengthAt(bytes, position + 2, 6) > 0);
}

/** The number of values in the array or map that starts at `position`; 0 for other types. */
function childCountAt(bytes: Uint8Array, position: number, token: number): number {
  if (token < 0x80) return 0;
  if (token < 0x90) return 2 * (token - 0x80);
  if (token < 0xa0) return token - 0x90;
  if (token < 0xdc || token > 0xdf) return 0;
  const count = lengthAt(bytes, position + 1, token % 2 === 0 ? 2 : 4);
  return token < 0xde ? count : 2 * count;
}

/** The position after a value, or after the header of an array or map. */
function endOfToken(
  bytes: Uint8Array,
  position: number,
  token: number,
  onExtension?: typeof checkExtension,
): number {
  const next = position + 1;
  if (token < 0xa0 || token >= 0xe0) return next;
  if (token < 0xc0) return next + token - 0xa0;
  if (token >= 0xdc) return next + (token % 2 === 0 ? 2 : 4);
  if (token >= 0xd9) return endOfPayload(bytes, next, 1 << (token - 0xd9));
  if (token >= 0xd4) onExtension?.(bytes[next]);
  if (token >= 0xca) return next + (token >= 0xd4 ? 1 : 0) + (fixedSizes[token - 0xca] as number);
  if (token >= 0xc7) {
    const width = 1 << (token - 0xc7);
    onExtension?.(bytes[next + width]);
    return endOfPayload(bytes, next, width) + 1;
  }
  if (token >= 0xc4) return endOfPayload(bytes, next, 1 << (token - 0xc4));
  if (token === 0xc1) throw new Error('0xc1 is not a MessagePack type');
  return next;
}

const endOfPayload = (bytes: Uint8Array, position: number, width: number): number =>
  position + width + lengthAt(bytes, position, width);

function lengthAt(bytes: Uint8Array, position: number, width: number): number {
  let length = 0;
  for (let i = 0; i < width; i += 1) length = length * 256 + (bytes[position + i] ?? 0);
  return length;
}

function checkExtension(type: number | undefined): void {
  if (type === undefinedExtension || type === timestampExtension) return;
  throw new Error(`the MessagePack extension type ${type} is not supported`);
}
