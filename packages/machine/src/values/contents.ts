/**
 * Makes a shallow copy of an object for encoding, and detects anything that encoding would lose.
 */
import { isDeepStrictEqual, types } from 'node:util';
import { type ClassTable, whyNotRestorable } from './class-table.ts';
import type { Key } from './key-order.ts';
import type { MapView, ValueObserver } from './map-view.ts';
import type { MemoryRange } from './overlap-detector.ts';
import { freezeForSave, isSnapshotMap, type SnapshotMap } from './snapshot-map.ts';
import { integrityLevels, tags, type Integrity } from './tokens.ts';

/** Stands for a missing element of a sparse array. */
export const hole = Symbol('hole');

/** A shallow copy of an object. Later changes to the object do not affect it. */
export class Contents {
  tag: number = tags.object;
  /** The name of the class or of the binary type. */
  name = '';
  /** Elements, or alternating keys and values. A date or binary value has one item, its data. */
  items: unknown[] = [];
  integrity: Integrity = integrityLevels.none;
  /**
   * Why the object cannot be encoded, such as ' has a detached buffer'. The text follows the
   * object's path in an error message. It must be the same on every version of Node, because
   * replicas compare the errors of commands.
   */
  problem: string | undefined;
  /** A view of a `SnapshotMap` that is being saved. The encoder reads it into `items` gradually. */
  view: MapView<Key, unknown> | undefined;
  /** For a binary value, the buffer and the range that it occupies. */
  memory: MemoryRange | undefined;
}

export const propertyPath = (key: string): string =>
  /^[A-Za-z_$][\w$]{0,99}$/.test(key) ? `.${key}` : `[${JSON.stringify(key.slice(0, 100))}]`;

const keyPath = (key: string | symbol): string =>
  typeof key === 'string' ? propertyPath(key) : `[${String(key)}]`;

/**
 * Returns a shallow copy of `object`. Never throws: failures are reported in `problem`.
 *
 * Omit `saveObserver` for arguments and results. Pass it when saving the state, so that the copy:
 * - records whether the object is frozen or sealed;
 * - holds a point-in-time view of a `SnapshotMap` instead of its entries.
 */
export function readContents(
  object: object,
  classes: ClassTable,
  saveObserver: ValueObserver | undefined,
): Contents {
  const contents = new Contents();
  try {
    contents.problem = read(object, contents, classes, saveObserver);
  } catch {
    contents.problem = ' throws when it is read; use plain data instead';
  }
  return contents;
}

/** Fills `contents`. Like its helpers, returns the `problem`, or undefined on success. */
function read(
  object: object,
  contents: Contents,
  classes: ClassTable,
  saveObserver: ValueObserver | undefined,
): string | undefined {
  const isSaving = saveObserver !== undefined;
  if (isSaving && types.isProxy(object)) return ' is a Proxy; store plain data';
  const prototype = Object.getPrototypeOf(object) as object | null;
  const type = classes.typeOf(prototype);
  if (type === undefined) return unsupportedTypeProblem(prototype as object);
  const { name, tag } = type;
  contents.tag = tag;
  contents.name = name;
  if (isSaving && !Object.isExtensible(object)) contents.integrity = integrityOf(object, tag);
  // Tags from `tags.object` upward denote plain objects and instances of user-defined classes.
  if (tag >= tags.object) return readProperties(object, contents, isSaving);
  if (!isGenuine(object, contents))
    return ` is a Proxy or an imitation of ${name}; use a real ${name} instead`;
  if (tag === tags.array) return readElements(object as unknown[], contents, isSaving);
  if (tag === tags.binary) return readBinary(object, contents, isSaving);
  if (Reflect.ownKeys(object).length > 0) return extraPropertyProblem(object, name);
  const { items } = contents;
  if (tag === tags.date) items.push((object as Date).getTime());
  else if (tag === tags.set) for (const element of object as Set<unknown>) items.push(element);
  else if (tag === tags.snapshotMap && isSaving)
    contents.view = freezeForSave(object as SnapshotMap<Key, unknown>, saveObserver);
  else for (const [key, value] of object as Map<unknown, unknown>) items.push(key, value);
  return undefined;
}

function unsupportedTypeProblem(prototype: object): string {
  const { constructor } = prototype;
  if (typeof constructor !== 'function' || constructor.prototype !== prototype)
    return ' inherits from another object; use a plain object or a class';
  const name = constructor.name || 'an anonymous class';
  if (Object.hasOwn(prototype, Symbol.toStringTag) && name === 'SnapshotMap')
    return ' is a SnapshotMap of another copy of @rsl/machine; run "npm dedupe"';
  return whyNotRestorable(prototype) === undefined
    ? ` is an instance of ${name}; add that class to \`classes\``
    : ` is an instance of ${name}, which cannot be encoded; use plain data instead`;
}

/** False for an object that has the prototype of a built-in class, but is not an instance. */
function isGenuine(object: object, { name, tag }: Contents): boolean {
  if (tag === tags.array) return Array.isArray(object);
  if (tag === tags.set) return types.isSet(object);
  if (tag === tags.map) return types.isMap(object);
  if (tag === tags.date) return types.isDate(object);
  if (tag === tags.snapshotMap) return isSnapshotMap(object);
  if (name === 'ArrayBuffer') return types.isArrayBuffer(object);
  if (name === 'DataView') return types.isDataView(object);
  const actualName = (object as Uint8Array)[Symbol.toStringTag] as string | undefined;
  return actualName === (name === 'Buffer' ? 'Uint8Array' : name);
}

/** Returns the integrity level of an object that is known to be non-extensible. */
function integrityOf(object: object, tag: number): Integrity {
  if (tag === tags.binary || !Object.isSealed(object)) return integrityLevels.nonExtensible;
  // V8 reports an empty array as frozen even if its length can still change.
  const canGrow = tag === tags.array && descriptorOf(object, 'length').writable === true;
  return !canGrow && Object.isFrozen(object) ? integrityLevels.frozen : integrityLevels.sealed;
}

const descriptorOf = (object: object, key: string | number): PropertyDescriptor =>
  Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;

function propertyProblem(
  { configurable, enumerable, writable }: PropertyDescriptor,
  integrity: Integrity,
  isSaving: boolean,
): string | undefined {
  if (writable === undefined) return ' is a getter or setter; move it to a class';
  const isLocked =
    (!writable && integrity < integrityLevels.frozen) ||
    (configurable !== true && integrity < integrityLevels.sealed);
  return enumerable !== true || (isSaving && isLocked) ? attributesProblem : undefined;
}

const attributesProblem = ' is non-enumerable or read-only; use an ordinary property';

function readProperties(object: object, contents: Contents, isSaving: boolean): string | undefined {
  const { integrity } = contents;
  const keys = Object.getOwnPropertyNames(object);
  // Allocate the exact size, because `push` would reserve extra memory.
  const items = (contents.items = new Array<unknown>(2 * keys.length));
  for (let i = 0; i < keys.length; i += 1) {
    const key = keys[i] as string;
    const descriptor = descriptorOf(object, key);
    const problem = propertyProblem(descriptor, integrity, isSaving);
    if (problem !== undefined) return propertyPath(key) + problem;
    items[2 * i] = key;
    items[2 * i + 1] = descriptor.value;
  }
  const symbols = Object.getOwnPropertySymbols(object);
  return symbols.length > 0
    ? `${keyPath(symbols[0] as symbol)} has a symbol as its key`
    : undefined;
}

/**
 * Arrays up to this length have their properties inspected one by one, which is slow. A longer
 * array is only compared with its `slice()`. That detects extra properties, but not getters or
 * non-enumerable or read-only properties.
 */
const inspectedElementsMax = 16;
/** Holes are encoded one by one, so a huge sparse array is refused. */
const holesMax = 1_048_576;

function readElements(array: unknown[], contents: Contents, isSaving: boolean): string | undefined {
  const { integrity, items } = contents;
  const { length } = array;
  const isInspected = length <= inspectedElementsMax;
  let holes = 0;
  // Unlike a copy that is built with `push`, a slice takes no more memory than the array.
  const isSliced = isSaving && !isInspected && !array.includes(undefined);
  if (isSliced) contents.items = array.slice();
  for (let i = 0; i < length && !isSliced; i += 1) {
    if (!(i in array)) {
      holes += 1;
      if (holes > holesMax) return ` is an array with more than ${holesMax} holes; use a Map`;
      items.push(hole);
      continue;
    }
    if (isInspected && isSaving) {
      const problem = propertyProblem(descriptorOf(array, i), integrity, isSaving);
      if (problem !== undefined) return `[${i}]${problem}`;
    }
    items.push(array[i]);
  }
  const isFrozen = integrity === integrityLevels.frozen;
  if (isSaving && !isFrozen && descriptorOf(array, 'length').writable !== true)
    return `.length${attributesProblem}`;
  const hasOnlyElements = isInspected
    ? Reflect.ownKeys(array).length === length - holes + 1 // The extra key is `length`.
    : isDeepStrictEqual(array, array.slice());
  return hasOnlyElements ? undefined : extraPropertyProblem(array, 'Array');
}

/** Copies a binary value. For a typed array or DataView, copies only the bytes in its range. */
function readBinary(binary: object, contents: Contents, isSaving: boolean): string | undefined {
  const view = ArrayBuffer.isView(binary) ? binary : undefined;
  const buffer = (view?.buffer ?? binary) as ArrayBuffer & Record<string, unknown>;
  if (buffer['resizable'] === true || buffer['growable'] === true)
    return ' has a resizable buffer; use a copy';
  if (isSaving && types.isSharedArrayBuffer(buffer)) return ' is in shared memory; use a copy';
  const bufferBytes = buffer.byteLength;
  if (bufferBytes === 0 && isDetached(buffer)) return ' has a detached buffer';
  const hasNoExtraProperties = types.isTypedArray(binary)
    ? isDeepStrictEqual(binary, binary.subarray())
    : Reflect.ownKeys(binary).length === 0;
  if (!hasNoExtraProperties) return extraPropertyProblem(binary, contents.name);
  const start = view?.byteOffset ?? 0;
  const length = view?.byteLength ?? bufferBytes;
  contents.memory = { buffer, bufferBytes, start, length };
  contents.items.push(new Uint8Array(new Uint8Array(buffer, start, length)));
  return undefined;
}

/**
 * True if `buffer` is detached, in which case creating a view of it throws. Node 20 lacks
 * `ArrayBuffer.prototype.detached`.
 */
function isDetached(buffer: ArrayBuffer): boolean {
  try {
    void new Uint8Array(buffer);
    return false;
  } catch {
    return true;
  }
}

function extraPropertyProblem(object: object, type: string): string {
  const key = Reflect.ownKeys(object).findLast((own) => own !== 'length' || type !== 'Array') ?? '';
  return `${keyPath(key)} is an extra property of the ${type}; store it elsewhere`;
}
