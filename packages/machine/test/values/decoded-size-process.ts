/**
 * Decodes arrays of small objects, and prints as JSON the bytes of memory that each object retains.
 * It needs its own process, because other tests' garbage would distort the heap's size.
 */
import { tags } from '../../src/values/tokens.ts';
import { readValue } from '../../src/values/value-codec.ts';

const count = 20_000;

function usedBytes(): number {
  // One collection can leave garbage behind that only the next one frees.
  for (let i = 0; i < 2; i += 1) (globalThis.gc as () => void)();
  return process.memoryUsage().heapUsed;
}

const objects = {
  'one field': [null, tags.object, 2, 'x', 0],
  'a small integer name': [null, tags.object, 2, '18', 0],
  'a large integer name': [null, tags.object, 2, '1023', 0],
  'integer names with gaps': [null, tags.object, 6, '0', 0, '1000', 0, '2000', 0],
  'no prototype': [null, tags.nullPrototypeObject, 2, '1023', 0],
};

const retained: unknown[] = [];

function decode(object: unknown[]): void {
  const tokens = [null, tags.array, count, ...Array<unknown[]>(count).fill(object).flat()];
  retained.push(readValue(tokens, /* position */ 0));
}

function measure(object: unknown[]): number {
  decode(object);
  const withValue = usedBytes();
  retained.length = 0;
  return (withValue - usedBytes()) / count;
}

const results = Object.entries(objects).map(([name, tokens]) => [name, measure(tokens)]);
console.log(JSON.stringify(Object.fromEntries(results)));
