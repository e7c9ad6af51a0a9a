/**
 * The functions that the checks in the application's own files call; see bundle/insert-checks.ts.
 * Each copy of a release holds the text of this file, so that earlier and later versions of RSL run
 * the copy with the same checks. The file is published as it is, and may import only types.
 */
import type { checkSupport } from '@rsl/machine/internal';

type Support = typeof checkSupport;

/** Naming it here gives a copy a new ID, and makes a library that lacks it refuse the copy. */
export const hashesSql = (support: Support): boolean => support.hashesSql;

/** A caller can pass `['__proto__']` for a string. */
const toKey = (key: unknown): unknown =>
  typeof key === 'object' && key !== null ? String(key as unknown) : key;

/** True if `object[key]` would give a prototype, a class, or a method that all objects share. */
function leadsToBuiltIn(object: unknown, key: string, { builtInPrototypes }: Support): boolean {
  if (object === undefined || object === null) return false;
  let owner = Object(object) as object | null;
  // The view of a stored collection replaces the methods, which count as the built-in ones.
  if (object instanceof Map) owner = Map.prototype;
  else if (object instanceof Set) owner = Set.prototype;
  else if (Object.hasOwn(owner as object, key)) return false;
  while (owner !== null && !Object.hasOwn(owner, key)) owner = Reflect.getPrototypeOf(owner);
  if (owner === null) return false;
  if (key === '__proto__' || key === 'constructor') return true;
  const { value } = Reflect.getOwnPropertyDescriptor(owner, key) ?? {};
  return builtInPrototypes.has(owner) && typeof value === 'function';
}

const identity = (value: unknown): unknown => value;

/** What the library calls, unlike the other functions, which the inserted text calls. */
export interface CheckHooks {
  /** Follows the top-level code of the copy, and of each file that it requires. */
  readonly __rslEndLoad: () => void;
  readonly __rslBeginCall: () => void;
}

const isReference = (value: unknown): value is object =>
  typeof value === 'function' || (typeof value === 'object' && value !== null);

const prototypeOf = (object: object): object | null => Reflect.getPrototypeOf(object);

/** The same names as in bundle/module-data-checks.ts. */
const changingMethodName = new RegExp(
  '^(push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|add|delete|clear|append|next|' +
    'return|throw|resize|(set|write|swap|transfer|getOrInsert)\\w*)$',
);

/** Returns the built-in methods that change their `this`. */
function listChangingMethods(): Set<unknown> {
  const classes = [Array, Map, Set, WeakMap, WeakSet, Date, ArrayBuffer, DataView, Buffer];
  const iterators = [[].values(), new Map().values(), new Set().values(), ''.matchAll(/./g)];
  const prototypes = [
    ...[...classes, Uint8Array, URLSearchParams].map(({ prototype }) => prototype as object),
    ...[...iterators, Uint8Array.prototype, function* () {}.prototype].map(prototypeOf),
  ] as object[];
  return new Set(
    prototypes.flatMap((prototype) =>
      Object.getOwnPropertyNames(prototype)
        .filter((name) => changingMethodName.test(name))
        .map((name): unknown => Reflect.get(prototype, name)),
    ),
  );
}

/** The variables of one run of a file, a function or a block, by name. */
class Scope {
  variables: Record<string, () => unknown>;

  constructor(variables: Scope['variables']) {
    this.variables = variables;
  }

  /** Is called once, when loading has ended. */
  takeValues(): [name: string, value: unknown][] {
    const entries = Object.entries(this.variables);
    this.variables = {};
    return entries.map(([name, read]) => {
      try {
        return [name, read()];
      } catch (error) {
        if (error instanceof RangeError) throw error;
        return [name, undefined]; // The code has not reached the declaration.
      }
    });
  }
}

/** Returns the values of the private fields that one class has given to `object`. */
type ReadFields = (object: object) => unknown[];

/**
 * Finds the *module data*: the scopes that the application's top-level code has entered, and the
 * objects that their variables reach, except for caches and what those hold. That set is fixed when
 * loading ends, so a call is refused on every replica or on none.
 */
class ModuleData {
  /** For each object, the variable that reaches it. */
  readonly names = new WeakMap<object, string>();
  /** Each global or sticky regular expression, with its `lastIndex` after loading. */
  readonly patterns: [RegExp, number][] = [];
  /** The scopes that `collect` has not seen yet. */
  readonly scopes: Scope[] = [];
  /** The scopes that were entered to compute the argument of `cache`, by that argument. */
  readonly scopesOfValues = new WeakMap<object, Scope[]>();
  /** Has the application's classes, and their prototypes. */
  readonly ownClasses = new WeakMap<object, ReadFields | undefined>();
  #hasBuffers = false;
  readonly #support: Support;
  readonly #values = new Map<Scope, unknown[]>();
  readonly #weakMaps = new Set<WeakMap<object, unknown>>();

  constructor(support: Support) {
    this.#support = support;
  }

  /** Returns undefined unless `object` is module data, or a view of its memory. */
  nameOf(object: unknown): string | undefined {
    const name = this.names.get(object as object);
    if (name !== undefined || !this.#hasBuffers) return name;
    return ArrayBuffer.isView(object) ? this.names.get(object.buffer) : undefined;
  }

  /** Compilers keep private fields in weak maps, and the entry of a new instance ends with it. */
  isNewInstance(key: unknown): boolean {
    if (!isReference(key) || this.names.has(key)) return false;
    return !this.#support.builtInPrototypes.has(prototypeOf(key) as object);
  }

  collect(): void {
    const reached = new Map<object, string>();
    for (const scope of this.scopes.splice(0)) this.#addScope(scope, reached);
    // A weak map cannot be listed, so each object is looked up in the weak maps found so far.
    for (let count = -1; count < this.#weakMaps.size;) {
      count = this.#weakMaps.size;
      this.#addReachable(reached);
    }
    const cached = new Map<object, string>();
    for (const [object, name] of reached)
      if (this.#support.isCache(object)) cached.set(object, name);
    this.#addReachable(cached);
    for (const [object, name] of reached) if (!cached.has(object)) this.#protect(object, name);
    this.#values.clear();
  }

  #addScope(scope: Scope, reached: Map<object, string>): void {
    const entries = scope.takeValues();
    const values = entries.map(([, value]) => value);
    this.#values.set(scope, values);
    reached.set(scope, '');
    for (const [name, value] of entries) {
      if (!isReference(value) || reached.has(value)) continue;
      reached.set(value, name);
      // A compiler may have turned a class into a function.
      const prototype: unknown = typeof value === 'function' && value.prototype;
      if (isReference(prototype) && !this.ownClasses.has(prototype))
        this.ownClasses.set(prototype, undefined);
    }
  }

  #addReachable(reached: Map<object, string>): void {
    for (const [object, name] of reached) {
      const add = (value: unknown): void => {
        if (isReference(value) && !reached.has(value)) reached.set(value, name);
      };
      this.scopesOfValues.get(object)?.forEach(add);
      for (const weakMap of this.#weakMaps) add(WeakMap.prototype.get.call(weakMap, object));
      if (this.#support.nodeTypes.isProxy(object)) continue;
      if (object instanceof Scope) this.#values.get(object)?.forEach(add);
      else this.#forEachPart(object, add);
    }
  }

  /** Runs none of the application's code, and does not look into the instances of a package. */
  #forEachPart(object: object, add: (value: unknown) => void): void {
    const { builtInPrototypes, nodeTypes: types } = this.#support;
    if (builtInPrototypes.has(object) || types.isModuleNamespaceObject(object)) return;
    if (ArrayBuffer.isView(object)) {
      // A small `Buffer` shares its memory with unrelated ones.
      if (object.byteLength === object.buffer.byteLength) add(object.buffer);
      return;
    }
    if (types.isWeakMap(object)) this.#weakMaps.add(object as WeakMap<object, unknown>);
    if (types.isSet(object)) Set.prototype.forEach.call(object, add);
    if (types.isMap(object))
      for (const entry of Map.prototype.entries.call(object)) entry.forEach(add);
    const prototype = prototypeOf(object);
    if (prototype === URL.prototype) add((object as URL).searchParams);
    // This covers `Object.create(defaults)`.
    const hasClass = prototype !== null && Object.hasOwn(prototype, 'constructor');
    if (!hasClass) add(prototype);
    let isOpen = !hasClass || builtInPrototypes.has(prototype) || typeof object === 'function';
    for (let owner: object | null = object; owner !== null; owner = prototypeOf(owner)) {
      isOpen ||= this.ownClasses.has(owner);
      this.ownClasses.get(owner)?.(object).forEach(add);
    }
    if (!isOpen) return;
    // Listing the keys of a large array would be slow.
    if (Array.isArray(object)) Object.values(object).forEach(add);
    else
      for (const key of Reflect.ownKeys(object))
        add(Reflect.getOwnPropertyDescriptor(object, key)?.value);
  }

  #protect(object: object, name: string): void {
    const { nodeTypes: types } = this.#support;
    this.#hasBuffers ||= types.isAnyArrayBuffer(object);
    if (!types.isRegExp(object)) this.names.set(object, name);
    else if (object.global || object.sticky) this.patterns.push([object, object.lastIndex]);
  }
}

/** Returns the functions with which top-level code reports its variables and classes. */
function createLoadChecks(data: ModuleData, { isTopLevel }: Support) {
  const enter = (variables: Scope['variables']): Scope => {
    const scope = new Scope(variables);
    data.scopes.push(scope);
    return scope;
  };
  return {
    /** A scope that closures use starts with `__rslIsLoading() && __rslEnter({ a: () => a })`. */
    __rslIsLoading: isTopLevel,
    __rslEnter: enter,

    /** Starts each class that top-level code defines. */
    __rslClass: (target: { name: unknown; prototype: object }, readFields?: ReadFields): void => {
      data.ownClasses.set(target, readFields).set(target.prototype, readFields);
      enter({ [typeof target.name === 'string' ? target.name : 'a class']: () => target });
    },

    /** Wraps each argument of `bind`, which no variable may reach. */
    __rslKeep: (value: unknown): unknown => {
      if (isTopLevel()) enter({ 'a bound function': () => value });
      return value;
    },

    /** `cache(f())` becomes `cache(__rslOwn(__rslMark(), f()))`, to include the closures of `f`. */
    __rslMark: (): number => data.scopes.length,
    __rslOwn: (mark: number, value: unknown): unknown => {
      if (isReference(value) && mark < data.scopes.length)
        data.scopesOfValues.set(value, data.scopes.slice(mark));
      return value;
    },

    __rslEndLoad: (): void => {
      if (!isTopLevel()) data.collect();
    },

    /** A loop over `exec` is correct code, so a pattern is reset instead of being refused. */
    __rslBeginCall: (): void => {
      for (const [pattern, lastIndex] of data.patterns)
        if (pattern.lastIndex !== lastIndex) pattern.lastIndex = lastIndex;
    },
  };
}

const functionsOf = (owner: object, ...names: string[]): unknown[] =>
  names.map((name): unknown => Reflect.get(owner, name));

const weakMethods = [
  ...functionsOf(WeakMap.prototype, 'set'),
  ...functionsOf(WeakSet.prototype, 'add'),
];
/** These change their first argument, in ways that are put back for a stored constant. */
const writers = [
  ...functionsOf(Object, 'assign'),
  ...functionsOf(Reflect, 'set', 'deleteProperty'),
  ...functionsOf(Buffer.prototype as object, 'copy'),
];
/** These change it in other ways. */
const definers = [
  ...functionsOf(Object, 'defineProperty', 'defineProperties', 'setPrototypeOf'),
  ...functionsOf(Reflect, 'defineProperty', 'setPrototypeOf'),
];

/** Returns the functions that refuse a change of module data. */
function createChangeChecks(data: ModuleData, support: Support) {
  const { isRestoredAfterCall, refuseIfInCall } = support;
  const methods = listChangingMethods();

  const refuse = (name: string): void =>
    refuseIfInCall('variable', `changed the module data in ${name}, which is not saved`);

  function checkChange(object: unknown): unknown {
    const name = data.nameOf(object);
    if (name !== undefined && !isRestoredAfterCall(object as object)) refuse(name);
    return object;
  }

  function checkMethod(object: unknown, method: unknown, first?: unknown): void {
    if (!methods.has(method) || (weakMethods.includes(method) && data.isNewInstance(first))) return;
    checkChange(object);
  }

  return {
    /** `object.key = value` becomes `__rslChange(object).key = value`. */
    __rslChange: checkChange,

    /** `object.add(a)` becomes `__rslMethod(object, 'add', a).add(a)`, if `a` is a variable. */
    __rslMethod: (object: unknown, key: unknown, first?: unknown): unknown => {
      if (data.nameOf(object) !== undefined)
        checkMethod(object, Reflect.get(object as object, key as string), first);
      return object;
    },

    /** `object[key]()` becomes `__rslHold(object)[__rslMethodKey(__rslHeld(), key)]()`. */
    __rslMethodKey: (object: unknown, key: unknown): unknown => {
      if (typeof key === 'string' && data.nameOf(object) !== undefined)
        checkMethod(object, Reflect.get(object as object, key));
      return key;
    },

    /** `method.call(object)` becomes `method.call(__rslThis(method, object))`. */
    __rslThis: (method: unknown, object: unknown): unknown => {
      if (data.nameOf(object) !== undefined) checkMethod(object, method);
      return object;
    },

    /** `method.bind(object)` becomes `__rslBound(method, object, method.bind(object))`. */
    __rslBound: (method: unknown, object: unknown, bound: (...args: unknown[]) => unknown) =>
      methods.has(method) ? (...args: unknown[]) => (checkChange(object), bound(...args)) : bound,

    /** `assign(object)` becomes `assign(__rslTarget(assign, object))`. */
    __rslTarget: (callee: unknown, object: unknown): unknown => {
      const name = data.nameOf(object);
      if (name === undefined) return object;
      if (definers.includes(callee)) refuse(name);
      return writers.includes(callee) ? checkChange(object) : object;
    },
  };
}

/** Returns the functions that refuse an assignment to a variable that outlives the call. */
function createAssignChecks(data: ModuleData, { refuseIfInCall }: Support) {
  return {
    /** `name = value` becomes `__rslAssign('name')(name = value)`, for a top-level variable. */
    __rslAssign: (name: string): typeof identity => {
      refuseIfInCall('variable', `assigned to the top-level variable ${name}, which is not saved`);
      return identity;
    },

    /** Like `__rslAssign`, for a closure's variable. `scope` is false if a call has created it. */
    __rslAssignIn: (scope: Scope | false, name: string): typeof identity => {
      if (scope !== false && data.names.has(scope))
        refuseIfInCall('variable', `assigned to the closure variable ${name}, which is not saved`);
      return identity;
    },

    /** Puts a check before an expression. */
    __rslAfter: (_check: unknown, value: unknown): unknown => value,
  };
}

/** Returns the functions that keep a `catch` from hiding a limit of the runtime. */
function createCatchChecks({ caughtErrors, checkCaught }: Support) {
  const deliberate = new WeakSet<object>();
  /** Stands for the error of a write to a frozen object, and has no cause that could be a limit. */
  const failedWrite = new TypeError();
  return {
    /** Each `catch` starts with `__rslErrors.unchecked++; __rslCaught(error)`. */
    __rslErrors: caughtErrors,
    __rslCaught: (error: unknown): void =>
      checkCaught(deliberate.has(error as object) ? undefined : error),

    /** Starts each `catch` of a package, which may have a correct way around a limit. */
    __rslPackageCaught: (error: unknown): void => {
      if (!(error instanceof TypeError)) return;
      caughtErrors.unchecked += 1;
      checkCaught(failedWrite);
    },

    /** Wraps `new RangeError()`, which is no limit, whatever its message. */
    __rslDeliberate: (error: object): object => {
      deliberate.add(error);
      return error;
    },
  };
}

export function createChecks(support: Support): Record<string, unknown> {
  const { builtInNames, pollTimeLimit, refuseIfInCall } = support;
  const { shortcuts } = support as Partial<Support>;
  const toElementKey = shortcuts?.toElementKey ?? ((_: unknown, index: number) => index);
  const data = new ModuleData(support);
  let held: unknown;

  function checkKey(object: unknown, key: string): void {
    if (leadsToBuiltIn(object, key, support))
      refuseIfInCall('key', `used "${key}" as a key, which the object inherits from its prototype`);
  }

  function checkRead(object: unknown, given: unknown): unknown {
    const key = toKey(given);
    if (typeof key === 'string' && builtInNames.has(key)) checkKey(object, key);
    return key;
  }

  return {
    ...createLoadChecks(data, support),
    ...createChangeChecks(data, support),
    ...createAssignChecks(data, support),
    ...createCatchChecks(support),

    /** Starts each function and each iteration of a loop. */
    __rslPoll: pollTimeLimit,

    /** `object[key]` becomes `object[__rslRead(object, key)]`. */
    __rslRead: checkRead,

    /** Like `__rslRead`, where the key is used only once, and `object` surely is the one read. */
    __rslGet: (object: unknown, given: unknown): unknown =>
      typeof given === 'number' ? toElementKey(object, given) : checkRead(object, given),

    /** Like `__rslRead`, for a plain assignment. That stores any key but one. */
    __rslWrite: (object: unknown, given: unknown): unknown => {
      const key = toKey(given);
      if (key === '__proto__') checkKey(object, key);
      return key;
    },

    /** Wraps each source of `Object.assign`, which would take this key for the prototype. */
    __rslSource: (source: unknown): unknown => {
      if (Object.hasOwn(source ?? {}, '__proto__')) checkKey({}, '__proto__');
      return source;
    },

    /** `f()[key]` becomes `__rslHold(f())[__rslRead(__rslHeld(), key)]`, which calls `f` once. */
    __rslHold: (object: unknown): unknown => (held = object),
    __rslHeld: (): unknown => held,

    /** Starts each class, whose name the bundler may change. A static member `name` is writable. */
    __rslName: (target: object, value: string): void => {
      if (Reflect.getOwnPropertyDescriptor(target, 'name')?.writable === false)
        Reflect.defineProperty(target, 'name', { value });
    },
  };
}
