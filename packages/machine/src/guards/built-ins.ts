/**
 * Finds and undoes a call's changes to the built-in objects that a caller's key can lead to. The
 * application's own files cannot get that far in a copy, which checks their keys, but packages can.
 */
import { refuseIfInCall } from './determinism.ts';
import { isReflectionGuarded, withReflectionGuards } from './frozen-objects.ts';
import { compileSameMethods, descriptorOf, looksNative } from './same-methods.ts';

/** The prototypes that the values of a state or of an argument lead to. */
export const builtInPrototypes: ReadonlySet<object> = new Set([
  ...[Object, Function, Array, String, Number, Boolean, BigInt].map(({ prototype }) => prototype),
  ...[Map, Set, Date, Buffer, ArrayBuffer, DataView].map(({ prototype }) => prototype),
  Object.getPrototypeOf(Uint8Array.prototype) as object,
]);

const watched: Readonly<Record<string, object>> = {
  Object,
  'Object.prototype': Object.prototype,
  'Array.prototype': Array.prototype,
  'Function.prototype': Function.prototype,
  Array,
};
const { defineProperty, deleteProperty, ownKeys } = Reflect;

interface Baseline {
  readonly properties: Map<string, Map<string | symbol, PropertyDescriptor>>;
  readonly isIntact: () => boolean;
}

let baseline: Baseline | undefined;

/** Accepts the current contents, which the application may have changed between two calls. */
export function noteBuiltIns(): void {
  if (baseline?.isIntact() === true) return;
  if (isReflectionGuarded()) return withReflectionGuards(/* turnsOn */ false, noteBuiltIns);
  if (baseline === undefined) protectMethods();
  const properties: Baseline['properties'] = new Map();
  for (const [name, object] of Object.entries(watched))
    properties.set(name, new Map(ownKeys(object).map((key) => [key, descriptorOf(object, key)])));
  const hasSameMethods = compileSameMethods(Object.values(watched));
  const count = countKeys();
  baseline = { properties, isIntact: () => hasSameMethods() && countKeys() === count };
}

/** Checking the properties of each method would be slow, and no correct program adds any. */
function protectMethods(): void {
  for (const prototype of builtInPrototypes) {
    for (const key of ownKeys(prototype).filter((name) => name !== 'constructor')) {
      const { value } = descriptorOf(prototype, key);
      // A test's spy is not native, and needs its properties.
      if (looksNative(value) || prototype === Buffer.prototype) Object.preventExtensions(value);
    }
  }
}

const emptyArray: object = [];

/** An assignment adds an enumerable key, which these loops find on any of the prototypes. */
function countKeys(): number {
  let count = 0;
  for (const _ in Object) count += 1;
  for (const _ in Array) count += 1;
  for (const _ in emptyArray) count += 1;
  return count;
}

/** Undoes any change, and then fails the call. Until then, this can use no watched method. */
export function restoreBuiltIns(): void {
  if (baseline === undefined || baseline.isIntact()) return;
  let changed = 'a built-in object';
  baseline.properties.forEach((descriptors, name) => {
    const object = watched[name] as object;
    const keys = ownKeys(object);
    for (let i = 0; i < keys.length; i += 1) {
      const key = keys[i] as string | symbol;
      if (!descriptors.has(key) && deleteProperty(object, key)) changed = `${name}.${String(key)}`;
    }
    descriptors.forEach((descriptor, key) => {
      if (descriptorOf(object, key).value === descriptor.value) return;
      defineProperty(object, key, descriptor);
      changed = `${name}.${String(key)}`;
    });
  });
  try {
    refuseIfInCall('key', `changed ${changed.slice(0, 100)}, which all code shares`);
  } catch {
    // The caller takes the error from `callRefusal`.
  }
}
