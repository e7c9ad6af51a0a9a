/**
 * Finds and undoes a call's changes to the built-in objects that a caller's key can lead to. The
 * application's own files cannot get that far in a copy (see inserted-checks.ts), but packages can.
 */
import { compileFunction } from 'node:vm';
import { refuseIfInCall } from './determinism.ts';

const { defineProperty, deleteProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;
const { getPrototypeOf, setPrototypeOf } = Reflect;
const { is } = Object;

/** The classes that the values of a state or of an argument lead to. */
const classes: readonly { readonly name: string; readonly prototype: object }[] = [
  Object,
  Function,
  Array,
  String,
  Number,
  Boolean,
  BigInt,
  Map,
  Set,
  Date,
  Buffer,
  ArrayBuffer,
  DataView,
  Object.getPrototypeOf(Uint8Array),
];

export const builtInPrototypes: ReadonlySet<object> = new Set(classes.map((one) => one.prototype));

/** The contents of one built-in object before a call. */
interface Contents {
  readonly name: string;
  readonly object: object;
  readonly prototype: object | null;
  readonly keys: readonly (string | symbol)[];
  readonly descriptors: Readonly<Record<string | symbol, PropertyDescriptor>>;
}

let baseline: { readonly all: readonly Contents[]; readonly isIntact: () => boolean } | undefined;

/** Accepts the current contents, which the application may have changed between two calls. */
export function noteBuiltIns(): void {
  if (baseline?.isIntact() === true) return;
  const holders = classes.flatMap((one) => [
    contentsOf(one.name, one),
    contentsOf(`${one.name}.prototype`, one.prototype),
  ]);
  const methods = holders.flatMap(({ descriptors, keys, name }) =>
    keys
      .filter((key) => key !== 'constructor' && typeof descriptors[key]?.value === 'function')
      .map((key) => contentsOf(`${name}.${String(key)}`, descriptors[key]?.value)),
  );
  const all = [...holders, ...methods];
  baseline = { all, isIntact: compileCheck(all) };
}

function contentsOf(name: string, object: object): Contents {
  const keys = ownKeys(object);
  const descriptors: Record<string | symbol, PropertyDescriptor> = Object.create(null);
  for (const key of keys) descriptors[key] = descriptorOf(object, key);
  return { name, object, prototype: getPrototypeOf(object), keys, descriptors };
}

/** The result inherits nothing, because a call may add `get` to `Object.prototype`. */
const descriptorOf = (object: object, key: string | symbol): PropertyDescriptor =>
  ({ __proto__: null, ...getOwnPropertyDescriptor(object, key) }) as PropertyDescriptor;

const datePrototype = Date.prototype;

/** global-patches.ts replaces this property for each call, and restores it. */
const isPatched = (object: object, key: string | symbol): boolean =>
  object === datePrototype && key === 'constructor';

/** The check runs after every call. Loops would take tens of microseconds, so it is generated. */
function compileCheck(all: readonly Contents[]): () => boolean {
  const names = new Map<unknown, string>();
  const nameOf = (value: unknown): string => {
    if (!names.has(value)) names.set(value, `v${names.size}`);
    return names.get(value) as string;
  };
  const checks = all.flatMap(({ descriptors, keys, object, prototype }) => {
    const self = nameOf(object);
    const changes = keys
      .filter((key) => typeof key === 'string')
      .filter((key) => descriptors[key]?.writable && !isPatched(object, key))
      .map((key) => `${self}[${JSON.stringify(key)}] !== ${nameOf(descriptors[key]?.value)}`);
    // A method whose prototype is replaced with data loses `call`, which is faster to check.
    changes.push(
      builtInPrototypes.has(object)
        ? `${nameOf(getPrototypeOf)}(${self}) !== ${nameOf(prototype)}`
        : `${self}.call !== ${nameOf(Reflect.get(object, 'call'))}`,
    );
    return [`if (${changes.join(' || ')}) return false;`, checkOfKeys(object, self)];
  });
  const body = `return () => { ${checks.join('\n')} return true; }`;
  const create = compileFunction(body, [...names.values()]);
  return Reflect.apply(create, undefined, [...names.keys()]) as () => boolean;
}

/** An assignment adds an enumerable key. Listing the many that Buffer has would be slow. */
function checkOfKeys(object: object, name: string): string {
  if (object === Buffer || object === Buffer.prototype) return '';
  const isNew = ['true'];
  for (const key in object) isNew.push(`key !== ${JSON.stringify(key)}`);
  return `for (const key in ${name}) if (${isNew.join(' && ')}) return false;`;
}

/** Undoes any change, and then fails the call. Until then, this can use no built-in method. */
export function restoreBuiltIns(): void {
  if (baseline === undefined || baseline.isIntact()) return;
  let changed = 'a built-in object';
  for (let i = 0; i < baseline.all.length; i += 1)
    changed = restore(baseline.all[i] as Contents) ?? changed;
  try {
    refuseIfInCall('key', `changed ${changed.slice(0, 100)}, which all code shares`);
  } catch {
    // The caller takes the error from `callRefusal`.
  }
}

/** Returns the name of a property that had changed, if any. */
function restore({ descriptors, keys, name, object, prototype }: Contents): string | undefined {
  let changed: string | symbol | undefined;
  if (getPrototypeOf(object) !== prototype && setPrototypeOf(object, prototype))
    changed = '__proto__';
  const current = ownKeys(object);
  for (let i = 0; i < current.length; i += 1) {
    const key = current[i] as string | symbol;
    if (!(key in descriptors) && deleteProperty(object, key)) changed = key;
  }
  for (let i = 0; i < keys.length; i += 1) {
    const key = keys[i] as string | symbol;
    const descriptor = descriptors[key] as PropertyDescriptor;
    if (isPatched(object, key) || is(descriptorOf(object, key).value, descriptor.value)) continue;
    defineProperty(object, key, descriptor);
    changed = key;
  }
  return changed === undefined ? undefined : `${name}.${String(changed)}`;
}
