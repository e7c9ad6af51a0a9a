/** Replaces `Date` with a class that asks determinism.ts for the current time. */
import { callSitesOf } from './call-sites.ts';
import { currentPhase, readTime } from './determinism.ts';

type Callee = (...args: never[]) => unknown;

/**
 * The proxy shares `Date.prototype` and constructs real dates, so `instanceof` still works.
 * `isExempt` says whether the caller of a function gets the real time.
 */
export function guardDate(
  original: DateConstructor,
  isExempt: (callee: Callee) => boolean = () => false,
): DateConstructor {
  const read = (what: string, callee: Callee): number =>
    (isExempt(callee) ? undefined : readTime(what)) ?? original.now();
  const now = (): number => Math.floor(read('Date.now()', now));
  const toString = (): string => original.toString();
  const apply = (): string => new original(read('Date()', apply)).toString();
  const construct = (_: unknown, args: unknown[], newTarget: object): object =>
    Reflect.construct(
      original,
      args.length === 0 ? [read('new Date()', construct)] : args,
      newTarget === proxy ? original : (newTarget as DateConstructor),
    );
  const get = (_: unknown, key: string | symbol, receiver: unknown): unknown => {
    if (key === 'now') return now;
    return key === 'toString' && receiver === proxy ? toString : Reflect.get(original, key);
  };
  const proxy: DateConstructor = new Proxy<DateConstructor>(original, { apply, construct, get });
  return proxy;
}

/** The start of the file name of each copy's script. */
export const copyScriptPrefix = 'rsl-release-';

/** An external logger that a copy's top-level code creates must not get the fixed time. */
const isExternalInSetUp = (callee: Callee): boolean =>
  currentPhase() === 'set-up' &&
  callSitesOf(callee)[0]?.getFileName()?.includes(copyScriptPrefix) === false;

/** The `Date` of all copies. There is only one, because a date has only one `constructor`. */
export const copyDate: DateConstructor = /* @__PURE__ */ guardDate(Date, isExternalInSetUp);
