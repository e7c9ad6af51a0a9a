/** Reads what one object holds, and finds anything in it that the encoding would lose. */
import { isDeepStrictEqual, types } from 'node:util';
import type { ClassTable } from './class-table.ts';
import { tags, type Integrity } from './tokens.ts';

/** Stands for a missing element of a sparse array. */
export const hole = Symbol('hole');

/** A shallow copy of an object. Later changes to the object do not affect it. */
export class Contents {
  readonly tag: number;
  /** The name of the class or of the binary type. */
  readonly name: string;
  /** Elements, or alternating keys and values. A date or binary value has one item, its data. */
  items: unknown[] = [];
  integrity: Integrity = 0;
  /** Why the object cannot be encoded, as text that continues the object's path. */
  problem: string | undefined;
  /** The entries of a `SnapshotMap`. The writer reads them into `items` one at a time. */
  entries: (Iterable<unknown[]> & { readonly size: number; close(): void }) | undefined;

  constructor(tag: number, name: string) {
    this.tag = tag;
    this.name = name;
  }
}

export const propertyPath = (key: string): string =>
  /^[A-Za-z_$][\w$]*$/.test(key) ? `.${key}` : `[${JSON.stringify(key.slice(0, 100))}]`;

/**
 * Copies everything but the entries of a `SnapshotMap`. `isState` also records whether the object
 * is frozen or sealed. An argument or a result is a new copy that its receiver may change.
 */
export function readContents(object: object, classes: ClassTable, isState: boolean): Contents {
  const prototype = Object.getPrototypeOf(object) as object | null;
  const type = classes.typeOf(prototype);
  const contents = new Contents(type?.tag ?? tags.object, type?.name ?? '');
  if (type === undefined) contents.problem = unsupportedType(object);
  else if (isState && types.isProxy(object)) contents.problem = ' is a Proxy; store plain data';
  else {
    if (isState) contents.integrity = integrityOf(object);
    if (type.tag >= tags.object) readProperties(object, contents, isState);
    else if (type.tag === tags.array) readElements(object as unknown[], contents);
    else readBuiltIn(object, contents);
  }
  return contents;
}

function unsupportedType(object: object): string {
  const { constructor } = Object.getPrototypeOf(object) as object;
  if (typeof constructor !== 'function' || constructor.prototype !== Object.getPrototypeOf(object))
    return ' inherits from another object; use a plain object or a class';
  const { name } = constructor;
  return Object.prototype.toString.call(object) === '[object Object]'
    ? ` is an instance of ${name || 'an anonymous class'}; add that class to \`classes\``
    : ` is an instance of ${name}, which cannot be encoded; use plain data instead`;
}

function integrityOf(object: object): Integrity {
  if (Object.isExtensible(object)) return 0;
  if (Object.isFrozen(object)) return 3;
  return Object.isSealed(object) ? 2 : 1;
}

function readProperties(object: object, contents: Contents, isState: boolean): void {
  const { integrity, items } = contents;
  for (const key of Object.getOwnPropertyNames(object)) {
    const { configurable, enumerable, value, writable } = Object.getOwnPropertyDescriptor(
      object,
      key,
    ) as PropertyDescriptor;
    const isLocked =
      (writable !== true && integrity < 3) || (configurable !== true && integrity < 2);
    if (writable === undefined)
      contents.problem = `${propertyPath(key)} is a getter or setter; move it to a class`;
    else if (enumerable !== true || (isState && isLocked))
      contents.problem = `${propertyPath(key)} is hidden or read-only; use an ordinary property`;
    items.push(key, value);
  }
  const [symbol] = Object.getOwnPropertySymbols(object);
  if (symbol !== undefined) contents.problem = `[${String(symbol)}] has a symbol as its key`;
}

/** Listing the keys of a longer array is slower than comparing the array with a copy. */
const listedElementsMax = 16;
/** Holes are encoded one by one, so a huge sparse array is refused. */
const holesMax = 1_048_576;

function readElements(array: readonly unknown[], contents: Contents): void {
  const { items } = contents;
  let holes = 0;
  for (let i = 0; i < array.length && holes <= holesMax; i += 1) {
    const element = array[i];
    const isHole = element === undefined && !(i in array);
    if (isHole) holes += 1;
    items.push(isHole ? hole : element);
  }
  if (holes > holesMax) {
    contents.problem = ` is an array with more than ${holesMax} holes; use a Map instead`;
    return;
  }
  const hasOnlyElements =
    array.length > listedElementsMax
      ? isDeepStrictEqual(array, array.slice())
      : Reflect.ownKeys(array).length === array.length - holes + 1;
  if (!hasOnlyElements) contents.problem = extraProperty(array, 'Array');
}

function readBuiltIn(object: object, contents: Contents): void {
  const { items, name, tag } = contents;
  if (tag === tags.map)
    for (const [key, value] of object as Map<unknown, unknown>) items.push(key, value);
  else if (tag === tags.set) for (const element of object as Set<unknown>) items.push(element);
  else if (tag === tags.date) items.push((object as Date).getTime());
  else if (tag === tags.binary) items.push(new Uint8Array(bytesOf(object)));
  const hasNoProperties = types.isTypedArray(object)
    ? isDeepStrictEqual(object, object.subarray())
    : Reflect.ownKeys(object).length === 0;
  if (!hasNoProperties) contents.problem = extraProperty(object, name);
}

/** A view of the memory of an ArrayBuffer, a typed array or a DataView. */
export const bytesOf = (binary: object): Uint8Array =>
  ArrayBuffer.isView(binary)
    ? new Uint8Array(binary.buffer, binary.byteOffset, binary.byteLength)
    : new Uint8Array(binary as ArrayBuffer);

function extraProperty(object: object, type: string): string {
  const key = Reflect.ownKeys(object).findLast((own) => own !== 'length') ?? '';
  const path = typeof key === 'string' ? propertyPath(key) : `[${String(key)}]`;
  return `${path} is an extra property of the ${type}, and would be lost; store it elsewhere`;
}
