/**
 * Notices when a query could tell that it has got frozen copies of the state in place of views; see
 * state/scan.ts. It can do so in two ways: by catching the error of a write, and by *reflection*,
 * such as `Object.isFrozen`. The functions for that are replaced while a query runs, and while
 * top-level code runs, which may keep them.
 */
import { types } from 'node:util';
import { compileFunction } from 'node:vm';

const { apply } = Reflect;
const { isProxy } = types;
export const { freeze, isFrozen } = Object;

/** Changes whenever code may have noticed that an object is frozen. */
export const frozenUses = { count: 0 };

/** Is called with what the `catch` of a query has caught. */
export function noteCaught(exception: unknown): void {
  if (exception instanceof TypeError) frozenUses.count += 1;
}

/** A proxy has the name of the function, and looks native, which some packages check. */
const traps: ProxyHandler<CallableFunction> = {
  apply(original, self, args: unknown[]): unknown {
    const object = args[0];
    // Asking a proxy could run the application's code.
    if (isOn && typeof object === 'object' && object !== null && !isProxy(object))
      if (isFrozen(object)) frozenUses.count += 1;
    return apply(original, self, args);
  },
};

const common = ['getOwnPropertyDescriptor', 'isExtensible', 'preventExtensions'];
const ofObject = [...common, 'getOwnPropertyDescriptors', 'freeze', 'isFrozen', 'seal', 'isSealed'];
const paths = [
  ...ofObject.map((name) => `Object.${name}`),
  ...common.map((name) => `Reflect.${name}`),
];

/** Replaces the functions at `paths` that are in `from`, and returns how many it has replaced. */
type Swap = (from: readonly unknown[], to: readonly unknown[]) => number;

/** A loop over the names would add half a microsecond to each query. */
function compile(): { readonly swap: Swap; readonly read: () => unknown[] } {
  const steps = paths.map((path, i) => `if (${path} === from[${i}]) (${path} = to[${i}]), n++;`);
  const swap = `(from, to) => { let n = 0; ${steps.join(' ')} return n; }`;
  const body = `return { swap: ${swap}, read: () => [${paths.join()}] };`;
  return compileFunction(body, ['Object', 'Reflect'])(Object, Reflect);
}

let compiled: ReturnType<typeof compile> | undefined;
let originals: readonly unknown[] = [];
let guards: readonly unknown[] = [];
let isOn = false;

export const isReflectionGuarded = (): boolean => isOn;

/** A timeout may interrupt this anywhere, so `isOn` is true whenever any guard is in place. */
export function setReflectionGuards(turnsOn: boolean): void {
  if (turnsOn === isOn) return;
  const { read, swap } = (compiled ??= compile());
  isOn = true;
  if (!turnsOn) swap(guards, originals);
  else if (swap(originals, guards) < paths.length) {
    // This is the first call, or a polyfill has replaced a function.
    swap(guards, originals);
    originals = read();
    guards = originals.map((one) => (typeof one === 'function' ? new Proxy(one, traps) : one));
    swap(originals, guards);
  }
  isOn = turnsOn;
}

export function withReflectionGuards<T>(turnsOn: boolean, run: () => T): T {
  const wasOn = isOn;
  setReflectionGuards(turnsOn);
  try {
    return run();
  } finally {
    setReflectionGuards(wasOn);
  }
}
