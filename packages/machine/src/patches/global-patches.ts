/**
 * Patches the process's globals for as long as a machine's code runs. A copy of a release has
 * guarded globals of its own, and needs few patches. A module that Node has imported has none.
 */
import nodeCrypto from 'node:crypto';
import {
  adaptApply,
  adaptBind,
  adaptReplacedMethods,
} from '../state/collections/native-methods.ts';
import { noteBuiltIns, restoreBuiltIns } from '../guards/built-ins.ts';
import { adaptDateTables, restoreDateTables } from '../guards/date-tables.ts';
import { guardRandom, readExternalRandom } from '../guards/determinism.ts';
import { type Forbidden, forbidden, guardFunction } from '../guards/forbidden-functions.ts';
import { copyDate, guardDate } from '../guards/guarded-date.ts';
import { adaptClone, adaptGetPrototype } from './view-adapters.ts';

export type CodeKind = 'copy' | 'imported';

/** `unguarded` code gets the real clocks and random sources, and only the adapters to views. */
type Patches = CodeKind | 'unguarded';

let patchedFor: Patches | undefined;
let undoPatches: (() => void) | undefined;
let undoAdapters = (): void => {};

export const runningCodeKind = (): Patches | undefined => patchedFor;

/** Calls `run` with the patches for `kind`, or with none if `kind` is undefined. */
export function withPatchedGlobals<T>(kind: Patches | undefined, run: () => T): T {
  const outer = patchedFor;
  patchFor(kind);
  try {
    return run();
  } catch (error) {
    // This must precede the removal of the patches, which it would take for a call's changes.
    if (kind === 'copy' || kind === 'imported') restoreBuiltIns();
    throw error;
  } finally {
    patchFor(outer);
  }
}

function patchFor(kind: Patches | undefined): void {
  if (kind === patchedFor) return;
  undoPatches?.();
  undoPatches = undefined;
  if (kind === 'copy') undoPatches = patchForCopy();
  else if (kind === 'imported') undoPatches = patchForImported();
  if (patchedFor === undefined) undoAdapters = adaptToViews();
  else if (kind === undefined) undoAdapters();
  if (patchedFor === undefined) noteBuiltIns();
  patchedFor = kind;
}

const functionPrototype = Function.prototype as { bind: (...args: unknown[]) => unknown };

/** Like `guardOf`, but spares each query the lookup while the original stays the same. */
function memoized<T extends object>(create: (original: T) => T): (original: T) => T {
  let last: { readonly original: T; readonly adapter: T } | undefined;
  return (original) => {
    if (last?.original !== original) last = { original, adapter: guardOf(original, create) };
    return last.adapter;
  };
}

const cloneFor = memoized(adaptClone);
const ofObjectFor = memoized(adaptGetPrototype);
const ofReflectFor = memoized(adaptGetPrototype);
const bindFor = memoized(adaptBind);
const applyFor = memoized(adaptApply);

function adaptToViews(): () => void {
  adaptReplacedMethods();
  const { structuredClone } = globalThis; // Jest's jsdom lacks it.
  const [ofObject, ofReflect] = [Object.getPrototypeOf, Reflect.getPrototypeOf];
  globalThis.structuredClone &&= cloneFor(structuredClone);
  Object.getPrototypeOf = ofObjectFor(ofObject);
  Reflect.getPrototypeOf = ofReflectFor(ofReflect);
  const { apply } = Reflect;
  const { bind } = functionPrototype;
  functionPrototype.bind = bindFor(bind);
  Reflect.apply = applyFor(apply);
  return () => {
    globalThis.structuredClone &&= structuredClone;
    Object.getPrototypeOf = ofObject;
    Reflect.getPrototypeOf = ofReflect;
    Reflect.apply = apply;
    functionPrototype.bind = bind;
  };
}

const realRandom = Math.random;
const externalRandom = (): number => readExternalRandom() ?? realRandom();
const datePrototype: { constructor: unknown } = Date.prototype;

/**
 * Makes `date.constructor === Date` hold, inside the copy and outside it. The globals also serve
 * external packages, and code that the copy compiles with `Function`.
 */
function patchForCopy(): () => void {
  const date = Date;
  const { constructor } = datePrototype;
  const { random } = Math;
  globalThis.Date = datePrototype.constructor = copyDate;
  Math.random = externalRandom;
  return () => {
    globalThis.Date = date;
    datePrototype.constructor = constructor;
    Math.random = random;
  };
}

/**
 * The guard of each original, for each of its names. A test's fake timers can replace the originals
 * at any time.
 */
const guards = new WeakMap<object, Record<string, object>>();

function guardOf<T extends object>(original: T, create: (original: T) => T, name = ''): T {
  let byName = guards.get(original);
  if (byName === undefined) guards.set(original, (byName = {}));
  return (byName[name] ??= create(original)) as T;
}

function guardImportedDate(real: DateConstructor): DateConstructor {
  const guard: DateConstructor = guardDate(real, () => {
    if (patchedFor === 'imported') adaptDateTables(guard, real);
  });
  return guard;
}

/** `process.env` is left alone, because `console.log` and many packages read it. */
function patchForImported(): () => void {
  const patched: [owner: object, key: string, original: object][] = [];
  const patch = <T extends object>(object: object, key: string, guard: (original: T) => T) => {
    const original = Reflect.get(object, key) as T | undefined;
    if (original === undefined) return;
    const owner = Object.hasOwn(object, key) ? object : (Object.getPrototypeOf(object) as object);
    patched.push([owner, key, original]);
    Reflect.set(owner, key, guardOf(original, guard, key));
  };
  const patchAll = (object: object, functions: Forbidden): void => {
    for (const key of functions.keys)
      patch(object, key, () => guardFunction(object, key, functions));
  };
  patch(globalThis, 'Date', guardImportedDate);
  // Packages recognize a date by `date.constructor === Date`.
  const { prototype } = Date;
  const { constructor } = prototype;
  Reflect.set(prototype, 'constructor', Date);
  patch(Math, 'random', guardRandom);
  patchAll(performance, forbidden.performance);
  if ('Temporal' in globalThis) patchAll(Temporal.Now, forbidden.temporal);
  patchAll(process.hrtime, forbidden.hrtime);
  patchAll(process, forbidden.process);
  patchAll(nodeCrypto.webcrypto, forbidden.webCrypto);
  patchAll(nodeCrypto, forbidden.nodeCrypto);
  return () => {
    restoreDateTables();
    Reflect.set(prototype, 'constructor', constructor);
    for (const [owner, key, original] of patched) Reflect.set(owner, key, original);
  };
}
