/**
 * Finds the data that the functions of an imported machine can reach through their variables, so
 * that a test can compare it before and after a call. A node checks each write instead.
 */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { types } from 'node:util';
import { isCache } from '../guards/cache.ts';
import type { Introspection } from './introspection.ts';
import { itemsOf, NotedObject } from './object-items.ts';

/** Each call compares at most this many items, which keeps a test with large tables fast. */
const itemsMax = 5_000;
const testFile = /\.(test|spec)\.\w+$|[\\/]__(mocks|tests)__[\\/]/;
/** The variables of Istanbul's counters. */
const coverageName = /^(cov_|__cov)/;
/** The temporaries and the caches of template literals that compilers generate. */
const generatedName = /^(_[a-z]\d*|_ref\d*|_\w*\$[\w$]*|_?templateObject_?\d*)$/;

export interface ModuleData {
  /** The objects to compare, each with the variable that reaches it. */
  readonly objects: Map<object, { readonly name: string; readonly noted: NotedObject }>;
  /** Variables and private fields, which can be read but not put back. */
  readonly hidden: { readonly name: string; readonly read: () => unknown[] }[];
  /** Each global or sticky regular expression, with its first `lastIndex`. */
  readonly patterns: [RegExp, number][];
}

export class ModuleDataFinder {
  readonly #data: ModuleData = { objects: new Map(), hidden: [], patterns: [] };
  readonly #introspection: Introspection;
  readonly #module: string;
  readonly #reached = new Map<object, string>();
  readonly #origins = new Map<object, 'own' | 'other' | 'native'>();
  #itemCount = 0;

  /** `module` is the path of the machine's module. */
  constructor(introspection: Introspection, module: string) {
    this.#introspection = introspection;
    this.#module = realpathSync(module);
  }

  find(handlers: readonly object[]): ModuleData {
    for (const handler of handlers) this.#add(handler, 'a handler');
    const caches = new Set<object>();
    for (const [object, name] of this.#reached) {
      if (isCache(object)) caches.add(object);
      else if (!types.isProxy(object) || isNamespace(object)) this.#visit(object, name);
    }
    for (const object of caches) {
      this.#data.objects.delete(object);
      for (const item of types.isProxy(object) ? [] : itemsOf(object))
        if (this.#reached.has(item as object)) caches.add(item as object);
    }
    return this.#data;
  }

  #add(value: unknown, name: string): void {
    if (Object(value) === value && !this.#reached.has(value as object))
      this.#reached.set(value as object, name);
  }

  #visit(object: object, name: string): void {
    if (types.isRegExp(object)) {
      if (object.global || object.sticky) this.#data.patterns.push([object, object.lastIndex]);
      return;
    }
    const type: unknown =
      typeof object === 'function' ? object : Reflect.getPrototypeOf(object)?.constructor;
    const origin = typeof type === 'function' ? this.#originOf(type) : 'native';
    if (origin === 'other' && !ArrayBuffer.isView(object)) return;
    if (typeof object === 'function' && origin !== 'own') return;
    if (typeof object === 'function') this.#visitVariables(object);
    if (origin === 'own') this.#visitClass(object, type as object, name);
    if (isNamespace(object)) return this.#visitExports(object);
    const items = itemsOf(object);
    // A package may keep its own data in a plain object that has its methods.
    if (this.#itemCount + items.length > itemsMax || this.#hasForeignFunction(items)) return;
    this.#itemCount += items.length + 1;
    this.#data.objects.set(object, { name, noted: new NotedObject(object) });
    for (const item of items) this.#add(item, name);
  }

  #visitExports(namespace: object): void {
    const entries = Object.entries(namespace);
    if (this.#hasForeignFunction(entries.map(([, value]) => value as unknown))) return;
    for (const [name, value] of entries) this.#add(value, name);
  }

  #visitVariables(method: object): void {
    const source = Function.prototype.toString.call(method);
    const read = () => this.#introspection.variablesOf(method);
    for (const [name, value] of read()) {
      if (coverageName.test(name)) continue;
      this.#add(value, name);
      // A compiler's helper may replace itself in its first call.
      if (generatedName.test(name) || typeof value === 'function') continue;
      if (!mayAssign(source, name)) continue; // Reading variables is slow.
      const readOne = (): unknown[] => [read().find(([other]) => other === name)?.[1]];
      this.#data.hidden.push({ name, read: readOne });
    }
  }

  #visitClass(object: object, type: object, name: string): void {
    if (object !== type) this.#add(type, name);
    if (!/\.#\w/.test(Function.prototype.toString.call(type))) return;
    if ((this.#itemCount += 100) > itemsMax) return;
    const read = (): unknown[] => this.#introspection.privateFieldsOf(object);
    this.#data.hidden.push({ name, read });
    for (const value of read()) this.#add(value, name);
  }

  #hasForeignFunction(items: readonly unknown[]): boolean {
    return items.some((item) => typeof item === 'function' && this.#originOf(item) === 'other');
  }

  /** A mock counts as another's function, because it may record its calls. */
  #originOf(method: object): 'own' | 'other' | 'native' {
    let origin = this.#origins.get(method);
    if (origin !== undefined) return origin;
    const file = this.#introspection.fileOf(method);
    if (file === undefined) origin = 'native';
    else if (file === this.#module) origin = 'own';
    else if (!isAbsolute(file) || testFile.test(file)) origin = 'other';
    else origin = packageOf(file) === packageOf(this.#module) ? 'own' : 'other';
    this.#origins.set(method, origin);
    return origin;
  }
}

const isNamespace = (object: object): boolean =>
  !types.isProxy(object) &&
  Reflect.getOwnPropertyDescriptor(object, Symbol.toStringTag)?.value === 'Module';

/** May also be true for a local variable of the same name. */
function mayAssign(source: string, name: string): boolean {
  const word = `(?<![\\w$.])${name.replaceAll('$', '\\$')}(?![\\w$])`;
  const operator = '(\\+\\+|--|[-+*/%&|^?]*=(?![=>])|[<>]{2,3}=|[^=;()]*[\\]}]\\s*=(?![=>]))';
  return new RegExp(`(\\+\\+|--)\\s*${word}|${word}\\s*${operator}`).test(source);
}

function packageOf(path: string): string {
  const folder = dirname(path);
  return folder === path || existsSync(join(folder, 'package.json')) ? folder : packageOf(folder);
}
