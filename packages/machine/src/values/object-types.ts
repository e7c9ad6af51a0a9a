/** The types of objects that can be encoded. */
import { realTimers } from '@rsl/core/protocol';
import { tags } from './tokens.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';

export interface ObjectType {
  readonly tag: number;
  readonly name: string;
}

/** Maps the name of each binary type to a function that wraps an ArrayBuffer in that type. */
export const binaryTypes = new Map<string, (buffer: ArrayBuffer) => object>([
  ['ArrayBuffer', (buffer) => buffer],
  ['Buffer', (buffer) => Buffer.from(buffer)],
]);
const builtInTypes = new Map<unknown, ObjectType>([
  [null, { tag: tags.nullPrototypeObject, name: '' }],
]);

const viewClasses: (new (buffer: ArrayBuffer) => object)[] = [
  DataView,
  Int8Array,
  Uint8Array,
  Uint8ClampedArray,
  Int16Array,
  Uint16Array,
  Int32Array,
  Uint32Array,
  Float32Array,
  Float64Array,
  BigInt64Array,
  BigUint64Array,
];
for (const View of viewClasses) {
  const { BYTES_PER_ELEMENT: elementBytes = 1 } = View as { BYTES_PER_ELEMENT?: number };
  binaryTypes.set(View.name, (buffer) => {
    if (buffer.byteLength % elementBytes === 0) return new View(buffer);
    throw new Error(`the encoded value has a ${View.name} of ${buffer.byteLength} bytes`);
  });
}
for (const { name, prototype } of [ArrayBuffer, Buffer, ...viewClasses])
  builtInTypes.set(prototype, { tag: tags.binary, name });
for (const [tag, { name, prototype }] of [
  [tags.object, Object],
  [tags.array, Array],
  [tags.map, Map],
  [tags.set, Set],
  [tags.date, realTimers.Date],
] as const)
  builtInTypes.set(prototype, { tag, name });

const plainObject = builtInTypes.get(Object.prototype) as ObjectType;
const datePrototype = realTimers.Date.prototype;
const typesInOtherRealms = new WeakMap<object, ObjectType>();

/**
 * Returns the type of an object, or else the reason why it cannot be encoded. That text follows the
 * object's path in an error message.
 */
export function typeOf(object: object): ObjectType | string {
  try {
    return typeWith(Reflect.getPrototypeOf(object));
  } catch (error) {
    throwIfLimit(error);
    return ' throws when it is read; use plain data instead';
  }
}

/** Like `typeOf`, for an object with this prototype. May throw. */
export function typeWith(prototype: object | null): ObjectType | string {
  if (prototype === Object.prototype) return plainObject;
  const type = builtInTypes.get(prototype) ?? typesInOtherRealms.get(prototype as object);
  return type ?? findType(prototype as object);
}

const basesOfSubtypes = new Map<object | null, object>();

/** Returns the built-in prototype for which `prototype` stands, or else `prototype`. */
export const withoutSubtype = (prototype: object | null): object | null =>
  prototype === Object.prototype ? prototype : (basesOfSubtypes.get(prototype) ?? prototype);

/** Lets the objects with `prototype` count as those with the built-in prototype `base`. */
export function addSubtype(prototype: object, base: object): void {
  builtInTypes.set(prototype, builtInTypes.get(base) as ObjectType);
  basesOfSubtypes.set(prototype, base);
}

/** True for the subclass that the fake timers of Jest, Vitest and Sinon put in place of `Date`. */
export const isFakeDate = (prototype: object | null): boolean =>
  Reflect.getPrototypeOf(prototype ?? {}) === datePrototype &&
  Reflect.get(prototype?.constructor ?? {}, 'isFake') === true;

function findType(prototype: object): ObjectType | string {
  if (isFakeDate(prototype)) return typeWith(datePrototype);
  // Some parsers, such as Fastify's, give their results an empty prototype, to make them faster.
  let base: object | null = prototype;
  while (base !== null && Reflect.ownKeys(base).length === 0) base = Reflect.getPrototypeOf(base);
  if (base === null || base === Object.prototype) return plainObject;
  const { constructor } = prototype;
  if (typeof constructor !== 'function' || constructor.prototype !== prototype)
    return ' inherits from another object; use a plain object';
  // Test runners run code in `vm` contexts, each of which has its own built-in classes.
  const isNative = /\{\s*\[native code]\s*}$/.test(Function.prototype.toString.call(constructor));
  const type = [...builtInTypes.values()].find(({ name }) => isNative && name === constructor.name);
  if (type !== undefined) typesInOtherRealms.set(prototype, type);
  const name = constructor.name || 'an anonymous class';
  return type ?? ` is an instance of ${name}; use plain objects, arrays, Map and Set instead`;
}
