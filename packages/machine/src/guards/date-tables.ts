/**
 * While imported code runs, a date's `constructor` is the guard that stands in for `Date`. A cloner
 * such as rfdc looks that up in a `Map` that it has filled earlier, with the real `Date` as a key.
 * From the first date on, `Map.prototype.get` therefore also tries the real `Date`.
 */
type Get = (this: unknown, key: unknown) => unknown;

const { apply } = Reflect;
const prototype = Map.prototype as { get: Get };
const realDates = new WeakMap<object, object>();
let original: Get | undefined;
let isAdapted = false;

function get(this: unknown, key: unknown): unknown {
  const value: unknown = apply(original as Get, this, [key]);
  const real = typeof key === 'function' && value === undefined ? realDates.get(key) : undefined;
  return real === undefined ? value : apply(original as Get, this, [real]);
}

export function adaptDateTables(guard: object, real: object): void {
  if (isAdapted) return;
  realDates.set(guard, real);
  original = prototype.get;
  prototype.get = get;
  isAdapted = true;
}

export function restoreDateTables(): void {
  if (isAdapted) prototype.get = original as Get;
  isAdapted = false;
}
