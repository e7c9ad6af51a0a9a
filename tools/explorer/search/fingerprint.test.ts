/** Tests which objects get the same fingerprint. */
import { expect, test } from 'vitest';
import { Fingerprinter } from './fingerprint.ts';

class Box {
  content: unknown;
  label = '';

  constructor(content: unknown) {
    this.content = content;
  }
}

test('objects that differ in any way get different fingerprints, and equal ones the same', () => {
  const createItems = (shared = new Box(1)): unknown[] =>
    [
      [0, 1, -1, 0.5, 2 ** 40, Infinity, -Infinity, 1n, '1', '', true, false, null, undefined],
      [[], [[]], [[], 1], [[1]], {}, { a: 1 }, { b: 1 }, Uint8Array.of(1), [1]],
      [new Set([1, 2]), new Set([2, 1]), new Map([[1, 2]]), new Box(1), new Box(2)],
      [
        [shared, shared],
        [shared, new Box(1)],
      ],
    ].flat();
  const fingerprinter = new Fingerprinter([]);
  const hashes = createItems().map((item) => fingerprinter.hash(item));
  expect(new Set(hashes).size).toBe(hashes.length);
  expect(createItems().map((item) => fingerprinter.hash(item))).toEqual(hashes);
});

test('only the named fields are left out', () => {
  const fingerprinter = new Fingerprinter(['Box.label']);
  const labeled = Object.assign(new Box(1), { label: 'a' });
  expect(fingerprinter.hash(labeled)).toBe(fingerprinter.hash(new Box(1)));
  expect(fingerprinter.hash(labeled)).not.toBe(fingerprinter.hash(new Box(2)));
});

test('an object with invisible private fields is refused', () => {
  class Counter {
    #count = 0;

    next(): number {
      return (this.#count += 1);
    }
  }
  const hash = (): string => new Fingerprinter([]).hash([new Counter()]);
  expect(hash).toThrow('cannot see the state of a Counter');
});
