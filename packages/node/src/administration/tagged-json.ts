/**
 * Writes a machine's values as JSON, and reads them back. A value that JSON lacks becomes an object
 * with one key that starts with `$`, as in `{ "$bigint": "12" }`.
 */
import { inspect, types } from 'node:util';
import { InvalidOptionError } from '@rsl/core';

const mapValues = (object: object, convert: (value: unknown) => unknown): object =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, convert(value)]));

const isPlainNumber = (value: number): boolean =>
  Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0);

function tagOf(object: object): string | undefined {
  const [key, ...others] = Object.keys(object);
  return key?.startsWith('$') && others.length === 0 ? key : undefined;
}

const typedArrayTag = /^\$((Int|Uint)(8|16|32)|Uint8Clamped|Float(32|64)|Big(Int|Uint)64)Array$/;

/** Returns a value that `JSON.stringify` writes without loss. */
export function toTaggedJson(value: unknown): unknown {
  if (value === undefined) return { $undefined: true };
  if (typeof value === 'bigint') return { $bigint: String(value) };
  if (typeof value === 'number' && !isPlainNumber(value)) return { $number: inspect(value) };
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return Array.from(value, toTaggedJson);
  if (value instanceof Date) return { $date: value.toJSON() };
  if (value instanceof Uint8Array) return { $bytes: Buffer.from(value).toString('base64') };
  if (value instanceof Map) return { $map: Array.from(value, toTaggedJson) };
  if (value instanceof Set) return { $set: Array.from(value, toTaggedJson) };
  if (types.isTypedArray(value))
    return { [`$${value[Symbol.toStringTag]}`]: Array.from<unknown, unknown>(value, toTaggedJson) };
  if (value instanceof ArrayBuffer) return toTaggedJson(new Uint8Array(value));
  if (value instanceof DataView)
    return toTaggedJson(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  const object = mapValues(value, toTaggedJson);
  return tagOf(object) === undefined ? object : { $object: object };
}

/** The inverse of `toTaggedJson`. Throws RSL_INVALID_OPTION for an unknown or malformed tag. */
export function fromTaggedJson(json: unknown): unknown {
  if (typeof json !== 'object' || json === null) return json;
  if (Array.isArray(json)) return json.map(fromTaggedJson);
  const tag = tagOf(json);
  if (tag === undefined) return mapValues(json, fromTaggedJson);
  const content: unknown = Reflect.get(json, tag);
  if (tag === '$undefined') return undefined;
  if (typeof content === 'string') {
    if (tag === '$bigint' && /^-?\d+$/.test(content)) return BigInt(content);
    if (tag === '$number' && /^(NaN|-?Infinity|-?\d[\d.]*(e[+-]?\d+)?)$/.test(content))
      return Number(content);
    if (tag === '$date' && !Number.isNaN(Date.parse(content))) return new Date(content);
    if (tag === '$bytes' && /^[A-Za-z\d+/]*={0,2}$/.test(content))
      return Buffer.from(content, 'base64');
  } else if (Array.isArray(content)) {
    const items = content.map(fromTaggedJson);
    if (tag === '$set') return new Set(items);
    if (tag === '$map' && items.every(isPair)) return new Map(items);
    const elementType = tag.startsWith('$Big') ? 'bigint' : 'number';
    if (typedArrayTag.test(tag) && items.every((item) => typeof item === elementType))
      return (Reflect.get(globalThis, tag.slice(1)) as typeof Array).from(items);
  } else if (tag === '$object' && typeof content === 'object' && content !== null) {
    return mapValues(content, fromTaggedJson);
  }
  const examples =
    '{"$bigint":"12"}, {"$date":"2030-01-31T12:00Z"}, {"$bytes":"BASE64"}, {"$set":[1]}, ' +
    '{"$map":[["a",1]]}, {"$number":"NaN"}, {"$undefined":true} or {"$object":{"$key":1}}';
  throw new InvalidOptionError('argument', `cannot read this ${tag}; write it like ${examples}`);
}

const isPair = (item: unknown): item is [unknown, unknown] =>
  Array.isArray(item) && item.length === 2;
