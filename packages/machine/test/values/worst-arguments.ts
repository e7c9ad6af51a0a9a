/**
 * The most expensive arguments that we know, as the tokens that a hostile client would send. Tests
 * and the scenario `worst-requests` use them.
 */
import {
  argumentTokensMax,
  bucketKeysMax,
  keyLengthMax,
  v8HashOf,
} from '../../src/values/argument-limits.ts';
import { packTokens, tags } from '../../src/values/tokens.ts';

type Tokens = unknown[];

export const encodeCall = (name: string, argument: Tokens): Uint8Array =>
  new Uint8Array(packTokens([name as unknown].concat(argument)));

export const container = (tag: number, items: readonly Tokens[]): Tokens => [
  null,
  tag,
  items.length,
  ...items.flat(),
];

/** An array of as many items as fit into the default `commandBytesMax` and into `tokensMax`. */
function arrayOf(item: (i: number) => Tokens, tokensMax = argumentTokensMax): Tokens {
  const sample = item(0);
  const bytes = packTokens(sample).length;
  const length = Math.min((tokensMax - 4) / sample.length, 1_000_000 / bytes);
  return container(
    tags.array,
    Array.from({ length }, (_, i) => item(i)),
  );
}

/** Returns `count` keys for which the last `bits` bits of V8's hash are 0. */
export function collidingKeys<K extends number | bigint>(
  count: number,
  bits: number,
  keyOf: (i: number) => K,
): K[] {
  const keys: K[] = [];
  for (let i = 0; keys.length < count; i += 1)
    if ((v8HashOf(keyOf(i)) & (2 ** bits - 1)) === 0) keys.push(keyOf(i));
  return keys;
}

const setOf = (keys: readonly unknown[]): Tokens => [null, tags.set, keys.length, ...keys];
const letter = (i: number): string => String.fromCharCode(58 + ((Math.imul(i, i) >>> 7) % 69));
const objectWith = (names: readonly string[]): Tokens =>
  container(
    tags.object,
    names.flatMap((name) => [[name], [0]]),
  );

/** The arguments that are within the limits. */
export const worstAccepted: Readonly<Record<string, () => Tokens>> = {
  'empty maps': () => arrayOf(() => [null, tags.map, 0]),
  'arrays of one element': () => arrayOf(() => [null, tags.array, 1, 0]),
  'empty buffers': () => arrayOf(() => [null, tags.binary, 'Buffer', new Uint8Array(0)], 31_250),
  holes: () => arrayOf(() => [null, tags.hole]),
  'objects that all differ in shape': () =>
    arrayOf((i) => objectWith(Array.from({ length: 16 }, (_, j) => letter(16 * i + j)))),
  'one object with many names': () =>
    objectWith(Array.from({ length: 10_250 }, (_, i) => `k${i.toString(36)}`)),
  'objects like { 18: 0 }': () => arrayOf(() => objectWith(['18']), 34_500),
  'objects like { 30: 0 }': () => arrayOf(() => objectWith(['30']), 34_500),
  'objects like { 1023: 0 }': () => arrayOf(() => objectWith(['1023']), 9_000),
  'sets with full buckets': () => {
    const set = setOf(collidingKeys(bucketKeysMax, 5, (i) => i));
    return arrayOf(() => set);
  },
  'colliding digits': () => setOf(Array.from({ length: 62_000 }, (_, i) => `${i * 128}`)),
  'a set of fractions': () => setOf(Array.from({ length: 62_000 }, (_, i) => i + 0.5)),
};

/** The arguments that are not, each with a part of the error's message. */
export const worstRefused: Readonly<Record<string, readonly [() => Tokens, string]>> = {
  'too many objects like { 1023: 0 }': [
    () => arrayOf(() => objectWith(['1023']), 25_000),
    'integers as',
  ],
  'too many objects with their indexes out of order': [
    () => arrayOf(() => objectWith(['4700', '2500', '1000']), 5_000),
    'integers as',
  ],
  'too many buffers': [
    () => arrayOf(() => [null, tags.binary, 'Buffer', new Uint8Array(0)], 31_500),
    'more than 62500',
  ],
  'too many names': [
    () => objectWith(Array.from({ length: 10_500 }, (_, i) => `k${i}`)),
    'more than 62500',
  ],
  'too many integers as names': [
    () => arrayOf(() => objectWith(['2000']), 35_000),
    'more than 62500',
  ],
  'too many tokens': [() => arrayOf(() => [null, tags.map, 0], Infinity), 'more than 62500'],
  'colliding integers': [() => setOf(collidingKeys(2_000, 10, (i) => i)), 'collide'],
  'colliding bigints': [
    () => {
      const keyOf = (i: number): Tokens => [null, tags.bigint, (BigInt(i) << 64n).toString(16)];
      return container(
        tags.set,
        Array.from({ length: 20_000 }, (_, i) => keyOf(i)),
      );
    },
    'collide',
  ],
  'long keys': [
    () => setOf(Array.from({ length: 60 }, (_, i) => `${i}`.padStart(keyLengthMax + 1))),
    'has a key of more than',
  ],
  'a long name': [() => objectWith(['x'.repeat(keyLengthMax + 1)]), 'has a key of more than'],
  'a huge bigint': [() => [null, tags.bigint, 'f'.repeat(1_000_000)], 'is a bigint of more than'],
  'a chain of references': [
    () => arrayOf((i) => [null, tags.array, 1, null, tags.reference, i], 40_000),
    'a reference',
  ],
  'deep nesting': [() => [...Array<Tokens>(257).fill([null, tags.array, 1]).flat(), 0], 'nested'],
  'an error at the very end': [() => arrayOf(() => [null, tags.map, 0]).slice(0, -1), 'incomplete'],
};
