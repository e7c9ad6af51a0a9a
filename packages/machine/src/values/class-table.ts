/** The types of objects that can be encoded: some built-in ones, and the classes a user lists. */
import { InvalidOptionError } from '@rsl/core';
import { SnapshotMap } from './snapshot-map.ts';
import { isEncodedLosslessly, tags } from './tokens.ts';

/** Classes, keyed by the name under which their instances are stored. A name must never change. */
export type Classes = Readonly<Record<string, abstract new (...args: never) => object>>;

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
  [tags.date, Date],
  [tags.snapshotMap, SnapshotMap],
] as const)
  builtInTypes.set(prototype, { tag, name });

/** Thrown when an encoded value is well formed, but refers to a class that is not in `classes`. */
export class UnknownClassError extends Error {
  readonly className: string;

  constructor(name: string) {
    super(`the value contains an instance of ${name.slice(0, 100)}; add that class to \`classes\``);
    this.className = name.slice(0, 100);
  }
}

export class ClassTable {
  readonly #types = new Map(builtInTypes);
  readonly #prototypes = new Map<string, object>();

  /** Throws RSL_INVALID_OPTION for a class whose instances cannot be restored from their fields. */
  constructor(classes: Classes = {}) {
    if (typeof classes !== 'object' || classes === null)
      throw new InvalidOptionError('classes', 'expected an object with one class for each name');
    for (const [name, listed] of Object.entries(classes)) {
      const prototype = typeof listed === 'function' ? (listed.prototype as object) : undefined;
      if (typeof prototype !== 'object' || prototype === null)
        throw new InvalidOptionError(`classes.${name}`, `expected a class, got ${typeof listed}`);
      if (builtInTypes.has(prototype)) continue;
      if (!isEncodedLosslessly(name))
        throw new InvalidOptionError(`classes.${name}`, 'the name is not well-formed text');
      const problem = this.#types.has(prototype) ? 'is listed twice' : whyNotRestorable(prototype);
      if (problem !== undefined) throw new InvalidOptionError(`classes.${name}`, problem);
      this.#types.set(prototype, { tag: tags.instance, name });
      this.#prototypes.set(name, prototype);
    }
  }

  get names(): string[] {
    return [...this.#prototypes.keys()];
  }

  typeOf(prototype: object | null): ObjectType | undefined {
    return this.#types.get(prototype) ?? typeInOtherRealm(prototype as object);
  }

  /** Returns what a decoded binary value becomes. */
  adaptBinary(binary: object): object {
    return binary;
  }

  /** Creates an instance without running its constructor. */
  instantiate(name: string): object {
    const prototype = this.#prototypes.get(name);
    if (prototype === undefined) throw new UnknownClassError(name);
    return Object.create(prototype) as object;
  }
}

/** The source text of the class that `prototype` belongs to; empty if it belongs to none. */
function sourceOf(prototype: object): string {
  const { constructor } = prototype;
  const isClass = typeof constructor === 'function' && constructor.prototype === prototype;
  return isClass ? Function.prototype.toString.call(constructor) : '';
}

const isNative = (prototype: object): boolean =>
  /\{\s*\[native code]\s*}$/.test(sourceOf(prototype));

const typesInOtherRealms = new WeakMap<object, ObjectType>();

/**
 * Returns the type of a built-in class from another realm. Test runners run code in `vm` contexts,
 * each of which has its own copies of the built-in classes.
 */
function typeInOtherRealm(prototype: object): ObjectType | undefined {
  const cached = typesInOtherRealms.get(prototype);
  if (cached !== undefined || !isNative(prototype)) return cached;
  const type = [...builtInTypes.values()].find(({ name }) => name === prototype.constructor.name);
  if (type !== undefined) typesInOtherRealms.set(prototype, type);
  return type;
}

/** Matches the helpers into which TypeScript, esbuild, Babel and SWC compile private members. */
const compiledPrivateMember = /_(?:classPrivate|class_private|_private(?:Get|Set|Add))/;
const privateAccess = /\.(#[\p{ID_Start}$_][\p{ID_Continue}$]*)/gu;
const staticDeclaration = /\bstatic[\s*]*(?:(?:async|get|set)[\s*]*)?(#[\p{ID_Continue}$]+)/gu;

/**
 * Returns true if a class's source uses private members. Ignores static members, which are not part
 * of an instance.
 */
function hasPrivateMembers(source: string): boolean {
  const namesOf = (pattern: RegExp) => Array.from(source.matchAll(pattern), ([, name]) => name);
  const statics = namesOf(staticDeclaration);
  const isInstanceMember = (name: string | undefined): boolean => !statics.includes(name);
  return compiledPrivateMember.test(source) || namesOf(privateAccess).some(isInstanceMember);
}

/** Returns why a class's instances cannot be restored from their fields, or undefined. */
export function whyNotRestorable(classPrototype: object): string | undefined {
  let prototype: object | null = classPrototype;
  for (; prototype !== null; prototype = Object.getPrototypeOf(prototype) as object | null) {
    const { name } = prototype.constructor ?? Object;
    if ((builtInTypes.has(prototype) || isNative(prototype)) && name !== 'Object')
      return `cannot be or extend the built-in class ${name}, whose contents are not fields`;
    if (hasPrivateMembers(sourceOf(prototype)))
      return `${name} has #private members, which cannot be saved; use ordinary fields instead`;
  }
  return undefined;
}
