/**
 * Gives each evaluation of a copy its own global object, with only the globals of JavaScript and
 * Node. Packages such as zod keep settings there, which no other release must see.
 */
import vm from 'node:vm';
import type { CopyGuards } from '@rsl/machine/internal';
import { loadDependency } from './dependencies.ts';

export interface GlobalScope {
  /** The common globals. The script takes them as parameters, which are fast to read. */
  readonly parameters: Record<string, unknown>;
  /** Resolves all other names, as the object of a `with` statement. */
  readonly fallback: object;
}

let nativeNames: readonly string[] | undefined;

/** True for a global of JavaScript that this runtime lacks, such as `Temporal` before Node 26. */
function needsPolyfill(name: string): boolean {
  nativeNames ??= vm.runInNewContext('Object.getOwnPropertyNames(globalThis)') as string[];
  const isStandard = name in loadDependency('globals').builtin || name === 'Temporal';
  return isStandard && !nativeNames.includes(name);
}

/** These hold data of one process or host, which no other replica has. */
const storageNames = ['localStorage', 'sessionStorage'];

/** `hasStorage` is for a copy that an earlier version of RSL has run with `storageNames`. */
export function createGlobalScope(guards: CopyGuards, hasStorage: boolean): GlobalScope {
  const { builtin, nodeBuiltin } = loadDependency('globals');
  const global: Record<string, unknown> = {};
  const define = (name: string | symbol, value: unknown): unknown =>
    Object.defineProperty(global, name, { value, writable: true, configurable: true });
  for (const name of Object.keys({ ...builtin, ...nodeBuiltin })) {
    if (!(name in globalThis) || (!hasStorage && storageNames.includes(name))) continue;
    // Node loads many of its globals on first use.
    const get = (): unknown => guards.guardAsync(name, Reflect.get(globalThis, name));
    const set = (value: unknown): void => void define(name, value);
    Object.defineProperty(global, name, { get, set, configurable: true });
  }
  const replaced = { ...guards.globals, global, globalThis: global };
  for (const [name, value] of Object.entries(replaced))
    define(name, guards.guardAsync(name, value));
  // The application's polyfill is not part of the release, and a later deploy may remove it.
  for (const name of Object.getOwnPropertyNames(global).filter(needsPolyfill)) delete global[name];
  define(Symbol.toStringTag, 'global');

  // Strict code cannot have a parameter named `eval`.
  const names = [...Object.keys({ ...builtin, ...replaced }), 'Buffer'].filter(
    (name) => name in global && name !== 'eval',
  );
  return {
    parameters: Object.fromEntries(names.map((name) => [name, global[name]])),
    // Claim the application's globals too, so that they read as undefined.
    fallback: new Proxy(global, { has: (_, name) => name in global || name in globalThis }),
  };
}
