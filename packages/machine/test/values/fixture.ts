/** Classes, round trips, and a description of values that does not use the encoding. */
import { crc32 } from '@rsl/bytes';
import { ClassTable } from '../../src/values/class-table.ts';
import { SnapshotMap } from '../../src/values/snapshot-map.ts';
import { saveState, StateLoader } from '../../src/values/state-codec.ts';
import { packTokens, unpackTokens } from '../../src/values/tokens.ts';
import { readValue, tokensOf, type ValueName } from '../../src/values/value-codec.ts';

export class Base {
  get label(): string {
    return 'inherited';
  }

  set label(_: string) {
    throw new Error('an inherited setter ran');
  }
}

export class Derived extends Base {}

export const classes = new ClassTable({ Base, Derived });

export const encode = (value: unknown, name: ValueName = 'result'): Uint8Array =>
  new Uint8Array(packTokens(tokensOf('header', value, name, classes).slice(1)));

export const decode = (bytes: Uint8Array): unknown =>
  readValue(unpackTokens(bytes.subarray(), 0, bytes.length), 0, classes);

export const startSave = (state: unknown, stepWeight?: number) =>
  saveState({ state, version: 1 }, classes, stepWeight);

export const save = (state: unknown): Buffer => Buffer.concat([...startSave(state)]);

export function load(bytes: Uint8Array, chunkBytes = bytes.length): unknown {
  const loader = new StateLoader(classes);
  for (let i = 0; i < bytes.length; i += chunkBytes) loader.add(bytes.subarray(i, i + chunkBytes));
  return loader.end().state;
}

/**
 * Lists everything that a handler can observe in a value, one line for each object. A message does
 * not preserve which objects and properties are read-only.
 */
export function describeValue(root: unknown, kind: 'state' | 'message' = 'state'): string {
  const numbers = new Map<unknown, number>();
  const nameOf = (value: unknown): string => {
    if (typeof value === 'string')
      return value.length > 1_000 ? `${value.length} characters` : JSON.stringify(value);
    if (typeof value !== 'object' || value === null)
      return `${typeof value} ${Object.is(value, -0) ? '-0' : String(value)}`;
    if (!numbers.has(value)) numbers.set(value, numbers.size);
    return `#${numbers.get(value)}`;
  };
  const lines = [nameOf(root)];
  for (const object of numbers.keys() as Iterable<object>) {
    const words: unknown[] = [Object.getPrototypeOf(object)?.constructor.name];
    if (kind === 'state') words.push(Object.isExtensible(object));
    for (const key of Reflect.ownKeys(object)) {
      const { value, ...flags } = Object.getOwnPropertyDescriptor(object, key) ?? {};
      words.push(nameOf(key), nameOf(value), flags.enumerable);
      if (kind === 'state') words.push(flags.writable, flags.configurable);
    }
    if (object instanceof Map || object instanceof Set || object instanceof SnapshotMap)
      for (const entry of object.entries()) words.push(...entry.map(nameOf));
    if (object instanceof Date) words.push(object.getTime());
    if (object instanceof ArrayBuffer) words.push(...new Uint8Array(object));
    if (ArrayBuffer.isView(object))
      words.push(crc32(new Uint8Array(object.buffer, object.byteOffset, object.byteLength)));
    lines.push(words.join(' '));
  }
  return lines.join('\n');
}
