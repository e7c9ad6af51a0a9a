/** A value either survives a message or a snapshot exactly, or is rejected with its path. */
import assert from 'node:assert/strict';
import { runInNewContext } from 'node:vm';
import {
  decode,
  describeValue,
  encode,
  load,
  save,
  startSave,
  track,
} from '@rsl/fixtures/machine/values.ts';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';

const saveTracked = (state: object): Buffer => Buffer.concat([...startSave(track(state))]);

type Make = () => unknown;

const define = <T extends object>(object: T, key: PropertyKey, how: PropertyDescriptor): T =>
  Object.defineProperty(object, key, how);
const getter = { get: () => 1, enumerable: true, configurable: true };
const readOnly = { value: 1, enumerable: true, writable: false, configurable: true };

function detach<T extends ArrayBuffer | ArrayBufferView>(binary: T): T {
  const buffer = (ArrayBuffer.isView(binary) ? binary.buffer : binary) as ArrayBuffer;
  structuredClone(buffer, { transfer: [buffer] });
  return binary;
}

function revokedProxy(): object {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy;
}

const resizable = () => Reflect.construct(ArrayBuffer, [4, { maxByteLength: 8 }]) as ArrayBuffer;
const imitated = [Array, Map, Set, Date, ArrayBuffer, DataView, Uint8Array, Buffer];

/** Each value comes with the text that follows its path in the error. */
const unsupported: [string, Make][] = [
  [' is a function', () => () => 1],
  [' is a symbol', () => Symbol('s')],
  [' is an instance of RegExp;', () => /a/],
  [' is an instance of Error;', () => new Error('e')],
  [' is an instance of WeakMap;', () => new WeakMap()],
  [' is an instance of Promise;', () => Promise.resolve()],
  [' is an instance of Number;', () => Object(1) as object],
  [' is an instance of SharedArrayBuffer;', () => new SharedArrayBuffer(1)],
  [' is an instance of List;', () => new (class List extends Array {})()],
  [' is an instance of Bytes;', () => new (class Bytes extends Uint8Array {})(1)],
  [' is an instance of Other; use plain objects', () => new (class Other {})()],
  [' inherits from another object', () => Object.create({ a: 1 }) as object],
  ...imitated.map(({ name, prototype }): [string, Make] => [
    ` is a Proxy or an imitation of ${name}`,
    () => Object.create(prototype) as object,
  ]),
  [' is a Proxy', () => new Proxy(new Map(), {})],
  [' is a Proxy or', () => Object.setPrototypeOf(new Int8Array(1), Uint8Array.prototype) as object],
  [' ', revokedProxy],
  [' has a detached buffer', () => detach(new ArrayBuffer(4))],
  [' has a detached buffer', () => detach(new Uint8Array(4))],
  [' has a detached buffer', () => detach(new DataView(new ArrayBuffer(4)))],
  [' has a resizable buffer', resizable],
  [' has a resizable buffer', () => new Uint8Array(resizable())],
  ['.a is a getter', () => define({}, 'a', getter)],
  ['.a is non-enumerable', () => define({}, 'a', { value: 1 })],
  ['[Symbol(s)] has a symbol', () => ({ [Symbol('s')]: 1 })],
  ['.index is an extra', () => Object.assign([1], { index: 1 })],
  ['.slice is an extra', () => Object.assign([1], { slice: 1 })],
  ['.a is an extra', () => Object.assign(Array.from({ length: 100 }), { a: 1 })],
  ['.length is an extra', () => Object.assign(new Map(), { length: 1 })],
  ['.getTime is an extra', () => Object.assign(new Date(0), { getTime: 1 })],
  ['.a is an extra', () => Object.assign(Buffer.from('a'), { a: 1 })],
];

/** These become ordinary copies. */
const copied: [string, Make][] = [
  ['a Proxy', () => new Proxy({ a: 1 }, {})],
  ['shared memory', () => new Uint8Array(new SharedArrayBuffer(2))],
  ['a read-only property', () => define({}, 'a', readOnly)],
  ['a read-only element', () => define([0], 0, readOnly)],
  ['a read-only length', () => define([0], 'length', { writable: false })],
  ['a sealed empty array', () => Object.seal([])],
  ['a frozen object', () => Object.freeze({ a: 1 })],
  ['a typed array that is not extensible', () => Object.preventExtensions(new Uint8Array(1))],
];

const rejection = (text: string) =>
  expect.objectContaining({
    code: 'RSL_UNSUPPORTED_VALUE',
    message: expect.stringContaining(text),
  });

describe('an unsupported value is rejected with its path', () => {
  const wrap = (value: unknown) => ({ 'a b': [new Map([['k', new Set([0, value])]])] });
  const path = '["a b"][0].get("k").values()[1]';

  test.each(unsupported)('%#:%s', (problem, make) => {
    expect(() => encode(wrap(make()))).toThrow(rejection(`result${path}${problem}`));
    expect(() => save(wrap(make()))).toThrow(rejection(`state${path}${problem}`));
    const trackedPath = path.replace('values()[1]', 'values()[…]');
    expect(() => track(wrap(make()))).toThrow(rejection(`state${trackedPath}${problem}`));
  });

  test('a huge sparse array', () => {
    const array = Object.assign([], { length: 2 ** 32 - 1 });
    expect(() => encode(array)).toThrow(rejection('result is an array with more than'));
  });
});

const text = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 90, size: 'max' }),
  fc.string({ unit: fc.constantFrom('\ufeff', '\ud800', '\udc00', 'é', '\0', 'x'.repeat(70)) }),
  fc.constantFrom('__proto__', 'constructor', 'toJSON', 'label', 'length', '1', '0', '4294967295'),
);
const viewClasses = [DataView, Int8Array, Uint8ClampedArray, Float64Array, BigInt64Array];
const lazy = <T>(values: fc.Arbitrary<T>) => values.map((value) => () => value);
const leaf: fc.Arbitrary<Make> = fc.oneof(
  lazy(text),
  lazy(fc.oneof(fc.double(), fc.integer(), fc.maxSafeInteger())),
  lazy(fc.oneof(fc.bigInt(), fc.bigInt(-(2n ** 64n), 2n ** 64n), fc.constant(-(7n ** 900n)))),
  lazy(fc.constantFrom(null, undefined, true, false, -0, Number.NaN, 2n ** 63n, -(2n ** 63n))),
  fc.date().map((date) => () => new Date(date)),
  fc.uint8Array().map((bytes) => () => Buffer.from(bytes)),
  fc.uint8Array().map((bytes) => () => bytes.slice().buffer),
  fc.tuple(fc.constantFrom(...viewClasses), fc.uint8Array({ minLength: 24, maxLength: 24 })).map(
    ([View, bytes]) =>
      () =>
        Reflect.construct(View, [bytes.slice().buffer, 8]) as object,
  ),
);

const containers = [
  () => ({}),
  () => Object.create(null) as object,
  () => [],
  () => new Map(),
  () => new Set(),
];

function link(parent: unknown, key: string, child: unknown, other: unknown): void {
  const ordinary = { value: child, writable: true, enumerable: true, configurable: true };
  if (Array.isArray(parent)) parent[parent.length + (key.length % 3 === 0 ? 1 : 0)] = child;
  else if (parent instanceof Map) parent.set(other, child);
  else if (parent instanceof Set) parent.add(child);
  else define(parent as object, key, ordinary);
}

const keep = (object: object): object => object;
const restrictions = [keep, keep, keep, Object.preventExtensions, Object.seal, Object.freeze];

/** Containers and leaves with random links between them, so there are shared objects and cycles. */
const graphOf = (leaves: fc.Arbitrary<Make>): fc.Arbitrary<Make> =>
  fc
    .tuple(
      fc.array(fc.tuple(fc.constantFrom(...containers), fc.constantFrom(...restrictions))),
      fc.array(leaves, { minLength: 1 }),
      fc.array(fc.tuple(fc.nat(99), text, fc.nat(99), fc.nat(99)), { maxLength: 30, size: 'max' }),
    )
    .map(([kinds, makers, links]) => () => {
      const parents = kinds.map(([create]) => create());
      const all = [...makers.map((make) => make()), ...parents];
      if (parents.length === 0) return all[0];
      for (const [parent, key, child, other] of links)
        link(
          parents[parent % parents.length],
          key,
          all[child % all.length],
          all[other % all.length],
        );
      for (const [i, [, restrict]] of kinds.entries())
        (restrict as typeof keep)(parents[i] as object);
      return parents;
    });

describe.each([
  { kind: 'message', write: encode, read: decode },
  { kind: 'state', write: save, read: (bytes: Uint8Array) => load(bytes, 7) },
  {
    kind: 'tracked state',
    write: (value: unknown) => saveTracked({ value }),
    read: (bytes: Uint8Array) => (load(bytes, 1_000) as { value: unknown }).value,
  },
] as const)('a $kind', ({ kind, write, read }) => {
  function checkRoundTrip(make: Make): void {
    const bytes = write(make());
    const copy = read(bytes);
    assert.equal(describeValue(copy, 'message'), describeValue(make(), 'message'));
    assert.equal(Buffer.compare(write(copy), bytes), 0);
  }

  test('restores any supported value exactly, and the copy has the same bytes', async () => {
    await fc.assert(fc.property(graphOf(leaf), checkRoundTrip), { numRuns: 200 });
  });

  test('restores or rejects a value that may have unsupported parts', async () => {
    const odd = fc.constantFrom(...[...unsupported, ...copied].map(([, make]) => make));
    const counts = { restored: 0, rejected: 0 };
    const check = (make: Make): void => {
      try {
        write(make());
      } catch (error) {
        expect(error).toMatchObject({ code: 'RSL_UNSUPPORTED_VALUE' });
        expect((error as Error).message).toMatch(/^(result|state)[ .[]/);
        counts.rejected += 1;
        return;
      }
      checkRoundTrip(make);
      counts.restored += 1;
    };
    const leaves = fc.oneof({ weight: 3, arbitrary: leaf }, odd);
    await fc.assert(fc.property(graphOf(leaves), check), { numRuns: 150 });
    expect(Math.min(counts.restored, counts.rejected)).toBeGreaterThan(10);
  });

  test.each<[string, Make]>([
    ['a long string with a byte order mark', () => `\ufeff${'x'.repeat(100)}`],
    ['lone surrogates', () => ['\ud800', `${'x'.repeat(100)}\udc00`]],
    ['negative zero', () => [-0]],
    ['a key named __proto__', () => JSON.parse('{"__proto__":{"a":1}}') as object],
    ['Buffers from one pool', () => ['ab', 'cd', '', 'ef'].map((s) => Buffer.from(s).subarray(1))],
    [
      'adjacent views',
      () => [Buffer.from('abcd')].flatMap((b) => [b.subarray(2), b.subarray(0, 2)]),
    ],
  ])('restores %s', (_, make) => checkRoundTrip(make));

  test.each(copied)('restores %s as an ordinary value', (_, make) => {
    checkRoundTrip(make);
    expect(describeValue(read(write(make())))).toBe(
      describeValue(structuredClone(decode(encode(make())))),
    );
  });

  test('restores binary values that share memory as separate copies', () => {
    const all = Uint8Array.of(1, 2, 3, 4);
    const copy = read(write([all, all.subarray(3), all.buffer])) as [Uint8Array, ...unknown[]];
    copy[0].fill(0);
    expect(copy).toStrictEqual([new Uint8Array(4), Uint8Array.of(4), all.buffer]);
  });

  test.each<[string, () => object]>([
    ['has no prototype', () => Object.create(null)],
    ['plain', () => ({})],
    ['has an empty prototype', () => Object.create(Object.create(null))],
  ])(
    'restores an object whose prototype is empty and %s as a plain object',
    (_, createPrototype) => {
      const create = () => Object.assign(Object.create(createPrototype()) as object, { id: 'a' });
      expect(read(write(create()))).toStrictEqual({ id: 'a' });
      expect(read(write([create()]))).toStrictEqual([{ id: 'a' }]);
    },
  );

  test('restores a list of 100,000 links', () => {
    type Link = { next?: Link };
    let list: Link = {};
    for (let i = 0; i < 100_000; i += 1) list = { next: list };
    let count = 0;
    const copy = (kind === 'state' ? load : read)(write(list)) as Link;
    for (let at = copy.next; at !== undefined; at = at.next) count += 1;
    expect(count).toBe(100_000);
  });

  test('restores built-in objects of another realm as those of this realm', () => {
    const source = '({ a: [new Map([[1, new Date(5)]]), new Set([2]), new Int16Array([3])] })';
    expect(read(write(runInNewContext(source)))).toStrictEqual({
      a: [new Map([[1, new Date(5)]]), new Set([2]), new Int16Array([3])],
    });
  });

  test('gives each binary value its own memory', () => {
    const bytes = write([Buffer.from('abc'), new Uint8Array([1, 2])]);
    const original = Buffer.from(bytes);
    for (const view of read(bytes) as Uint8Array[]) {
      expect(view.buffer.byteLength).toBe(view.length);
      view.fill(0);
    }
    expect(Buffer.compare(bytes, original)).toBe(0);
  });
});
