/** Round trips, and a description of values that does not use the encoding. */
import { crc32 } from '@rsl/bytes';
import type { Heap } from '@rsl/core';
import { ReadSets } from '../../src/state/read-sets.ts';
import { SaveSource } from '../../src/state/save-source.ts';
import { Tracker } from '../../src/state/tracker.ts';
import { saveState, StateLoader } from '../../src/values/state-codec.ts';
import { packTokens, unpackTokens } from '../../src/values/tokens.ts';
import { readValue, tokensOf, type ValueName } from '../../src/values/value-codec.ts';

export const encode = (value: unknown, name: ValueName = 'result'): Uint8Array =>
  new Uint8Array(packTokens(tokensOf('header', value, name).slice(1)));

export const decode = (bytes: Uint8Array): unknown =>
  readValue(unpackTokens(bytes.subarray(), 0, bytes.length), 0);

/** Encodes ordinary objects in the format of a snapshot. */
export const save = (state: unknown): Buffer =>
  Buffer.concat([...saveState({ state, version: 1 })]);

export const track = (state: object): Tracker =>
  new Tracker(state, new ReadSets({ isTracked: true }));

/** Runs `command` on the tracked state, in a slot of its own. */
export function runCommand<S>(tracker: Tracker, command: (state: S) => unknown): void {
  command(tracker.begin(Infinity) as S);
  tracker.commit();
  tracker.endSlot();
}

/** Saves gradually, as a machine does. The save begins when its first chunk is requested. */
export const startSave = (tracker: Tracker, stepWeight?: number, heap?: Heap) =>
  saveState(
    { state: tracker.root, version: 1 },
    () => new SaveSource(tracker.saves, heap),
    stepWeight,
  );

export function load(bytes: Uint8Array, chunkBytes = bytes.length): unknown {
  const loader = new StateLoader();
  for (let i = 0; i < bytes.length; i += chunkBytes) loader.add(bytes.subarray(i, i + chunkBytes));
  return loader.end().state;
}

/**
 * Lists everything that a handler can observe in a value, one line for each object. The kind
 * `message` leaves out which objects and properties are read-only, which no copy preserves.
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
    if (object instanceof Map || object instanceof Set)
      for (const entry of object.entries()) words.push(...entry.map(nameOf));
    if (object instanceof Date) words.push(object.getTime());
    if (object instanceof ArrayBuffer) words.push(...new Uint8Array(object));
    if (ArrayBuffer.isView(object))
      words.push(crc32(new Uint8Array(object.buffer, object.byteOffset, object.byteLength)));
    lines.push(words.join(' '));
  }
  return lines.join('\n');
}
