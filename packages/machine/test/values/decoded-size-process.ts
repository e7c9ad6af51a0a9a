/**
 * Decodes expensive values, and prints as JSON the bytes of memory that each retains per byte of
 * input. It needs its own process, because other tests' garbage would distort the heap's size.
 */
import { container, encodeCall, worstAccepted } from '@rsl/fixtures/machine/worst-arguments.ts';
import { tags, unpackTokens } from '../../src/values/tokens.ts';
import { readValue } from '../../src/values/value-codec.ts';

function usedBytes(): number {
  // One collection can leave garbage behind that only the next one frees.
  for (let i = 0; i < 2; i += 1) (globalThis.gc as () => void)();
  const { arrayBuffers, heapUsed } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const repeat = (item: unknown[]) => () =>
  container(tags.array, Array<unknown[]>(20_000).fill(item));

/** Values that a result or a state may hold, but an argument may not. */
const others = {
  'small objects': repeat([null, tags.object, 2, 'x', 0]),
  'plain objects': repeat([null, tags.object, 2, '1023', 0]),
  'objects with gaps': repeat([null, tags.object, 6, '0', 0, '1000', 0, '2000', 0]),
  'objects without a prototype': repeat([null, tags.nullPrototypeObject, 2, '1023', 0]),
};

const retained: unknown[] = [];

function measure(bytes: Uint8Array, isArgument: boolean): number {
  const decode = (): void =>
    void retained.push(readValue(unpackTokens(bytes, 0, bytes.length), 1, isArgument));
  decode();
  const withValue = usedBytes();
  retained.length = 0;
  return (withValue - usedBytes()) / bytes.length;
}

const results = Object.entries({ ...worstAccepted, ...others }).map(([name, tokens]) => [
  name,
  measure(encodeCall('name', tokens()), name in worstAccepted),
]);
console.log(JSON.stringify(Object.fromEntries(results)));
