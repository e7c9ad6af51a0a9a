/**
 * Makes a shallow copy of an object for encoding, and detects anything that encoding would lose.
 */
import util, { types } from 'node:util';
import { isRslError } from '@rsl/core';
import { isFakeDate, typeWith } from './object-types.ts';
import { tags } from './tokens.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';

/** Stands for a missing element of a sparse array. */
export const hole = Symbol('hole');

/** A shallow copy of an object. Later changes to the object do not affect it. */
export class Contents {
  tag: number = tags.object;
  /** The name of the type. */
  name = '';
  prototype: object | null = null;
  /** Elements, or alternating keys and values. A date or binary value has one item, its data. */
  items: unknown[] = [];
  /**
   * Why the object cannot be encoded, such as ' has a detached buffer'. The text follows the
   * object's path in an error message. It must be the same on every version of Node, because
   * replicas compare the errors of commands.
   */
  problem: string | undefined;
}

/** The property under which a handler's view of a part of the state has its `ReadableView`. */
export const viewKey: unique symbol = Symbol('view');

export interface ReadableView {
  readonly value: object;
  readInto(contents: Contents): void;
}

export const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null;

export const propertyPath = (key: string): string =>
  /^[A-Za-z_$][\w$]{0,99}$/.test(key) ? `.${key}` : `[${JSON.stringify(key.slice(0, 100))}]`;

const keyPath = (key: string | symbol): string =>
  typeof key === 'string' ? propertyPath(key) : `[${String(key)}]`;

/** A `quick` read calls getters, and overlooks symbols and non-enumerable properties. */
type Care = 'quick' | 'thorough';

/** Returns a shallow copy of `object`. Failures go to `problem`, except those of limits. */
export function readContents(object: object, care: Care = 'thorough'): Contents {
  const contents = new Contents();
  try {
    contents.problem = read(object, contents, care);
  } catch (error) {
    throwIfLimit(error);
    if (types.isNativeError(error) && isRslError(error, 'RSL_UNSUPPORTED_VALUE')) throw error;
    contents.problem = ' throws when it is read; use plain data instead';
  }
  return contents;
}

/** Fills `contents`. Like its helpers, returns the `problem`, or undefined on success. */
function read(object: object, contents: Contents, care: Care): string | undefined {
  contents.prototype = Reflect.getPrototypeOf(object);
  const type = typeWith(contents.prototype);
  if (typeof type === 'string') return type;
  const { name, tag } = type;
  contents.tag = tag;
  contents.name = name;
  const view = (object as { [viewKey]?: ReadableView })[viewKey];
  if (view?.value === object) {
    view.readInto(contents);
    return undefined;
  }
  if (tag >= tags.object)
    return care === 'quick' ? readEnumerable(object, contents) : readProperties(object, contents);
  if (!isGenuine(object, contents))
    return ` is a Proxy or an imitation of ${name}; use a real ${name} instead`;
  if (tag === tags.array) return readElements(object as unknown[], contents, care);
  if (tag === tags.binary) return readBinary(object, contents);
  const keys = care === 'quick' ? Object.keys(object) : Reflect.ownKeys(object);
  // Fake timers give each of their dates a `constructor` of its own.
  if (keys[0] === 'constructor' && isFakeDate(contents.prototype)) keys.shift();
  if (keys.length > 0) return extraPropertyProblem(object, name);
  const { items } = contents;
  if (tag === tags.date) contents.items = [(object as Date).getTime()];
  else if (tag === tags.set) for (const element of object as Set<unknown>) items.push(element);
  else for (const [key, value] of object as Map<unknown, unknown>) items.push(key, value);
  return undefined;
}

/** False for an object that has the prototype of a built-in class, but is not an instance. */
function isGenuine(object: object, { name, tag }: Contents): boolean {
  if (tag === tags.array) return Array.isArray(object);
  if (tag === tags.set) return types.isSet(object);
  if (tag === tags.map) return types.isMap(object);
  if (tag === tags.date) return types.isDate(object);
  if (name === 'ArrayBuffer') return types.isArrayBuffer(object);
  if (name === 'DataView') return types.isDataView(object);
  const actualName = (object as Uint8Array)[Symbol.toStringTag] as string | undefined;
  return actualName === (name === 'Buffer' ? 'Uint8Array' : name);
}

function readEnumerable(object: object, contents: Contents): undefined {
  const keys = Object.keys(object);
  const items = (contents.items = new Array<unknown>(2 * keys.length));
  for (let i = 0; i < keys.length; i += 1) {
    const key = (items[2 * i] = keys[i] as string);
    items[2 * i + 1] = (object as Record<string, unknown>)[key];
  }
}

/** True for every name that is an array index. */
export function startsWithDigit(name: string): boolean {
  if (name.length === 0) return false;
  const code = name.charCodeAt(0);
  return code >= 0x30 && code <= 0x39;
}

function readProperties(object: object, contents: Contents): string | undefined {
  const keys = Object.getOwnPropertyNames(object);
  // Allocate the exact size, because `push` would reserve extra memory.
  const items = (contents.items = new Array<unknown>(2 * keys.length));
  for (let i = 0; i < keys.length; i += 1) {
    const key = keys[i] as string;
    const descriptor = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
    if (descriptor.writable === undefined) return `${propertyPath(key)} is a getter or setter`;
    if (descriptor.enumerable !== true)
      return `${propertyPath(key)} is non-enumerable or read-only; use an ordinary property`;
    items[2 * i] = key;
    items[2 * i + 1] = descriptor.value;
  }
  const symbols = Object.getOwnPropertySymbols(object);
  return symbols.length > 0
    ? `${keyPath(symbols[0] as symbol)} has a symbol as its key`
    : undefined;
}

/** Holes are encoded one by one, so a huge sparse array is refused. */
export const holesMax = 1_048_576;

/** Returns `array`, or a copy in which each missing element is `hole`. */
export const withHoles = (array: unknown[]): unknown[] =>
  array.includes(undefined) ? Array.from(array, (item, i) => (i in array ? item : hole)) : array;

/** Overlooks non-enumerable names, since finding those would turn each index into a string. */
function readElements(array: unknown[], contents: Contents, care: Care): string | undefined {
  const { length } = array;
  const values = (contents.items = Object.values(array));
  if (length - values.length > holesMax)
    return ` is an array with more than ${holesMax} holes; use a Map`;
  let elementCount = length;
  if (values.length !== length || Array.prototype.includes.call(array, undefined)) {
    contents.items = Array.from({ length }, (_, i) => (i in array ? array[i] : hole));
    elementCount = contents.items.filter((item) => item !== hole).length;
  }
  const hasSymbols = care === 'thorough' && Object.getOwnPropertySymbols(array).length > 0;
  const hasOnlyElements = values.length === elementCount && !hasSymbols;
  return hasOnlyElements ? undefined : extraPropertyProblem(array, 'Array');
}

/** Copies a binary value. For a typed array or DataView, copies only the bytes in its range. */
function readBinary(binary: object, contents: Contents): string | undefined {
  const view = ArrayBuffer.isView(binary) ? binary : undefined;
  const buffer = (view?.buffer ?? binary) as ArrayBuffer & Record<string, unknown>;
  if (buffer['resizable'] === true || buffer['growable'] === true)
    return ' has a resizable buffer; use a copy';
  if (buffer.byteLength === 0 && buffer.detached) return ' has a detached buffer';
  const hasNoExtraProperties = types.isTypedArray(binary)
    ? isBareTypedArray(binary)
    : Reflect.ownKeys(binary).length === 0;
  if (!hasNoExtraProperties) return extraPropertyProblem(binary, contents.name);
  const bytes = new Uint8Array(buffer, view?.byteOffset ?? 0, (view ?? buffer).byteLength);
  contents.items.push(new Uint8Array(bytes));
  return undefined;
}

/** Taken before view-adapters.ts replaces it with one that copies its arguments. */
const { isDeepStrictEqual } = util;
/** Listing more elements takes longer than a comparison, which skips them. */
const listedElementsMax = 128;

/** True if the array has no enumerable property other than its elements. */
function isBareTypedArray(array: NodeJS.TypedArray): boolean {
  const { length } = array;
  if (length > listedElementsMax || Object.getOwnPropertySymbols(array).length > 0)
    return isDeepStrictEqual(array, array.subarray());
  return Object.values(array).length === length;
}

function extraPropertyProblem(object: object, type: string): string {
  const key = Reflect.ownKeys(object).findLast((own) => own !== 'length' || type !== 'Array') ?? '';
  return `${keyPath(key)} is an extra property of the ${type}; store it elsewhere`;
}
