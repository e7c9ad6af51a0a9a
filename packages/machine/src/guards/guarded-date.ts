/** Replaces `Date` with a class that asks determinism.ts for the current time. */
import { chargeSteps, stepCosts } from './early-steps.ts';
import { type Guard, readTime } from './determinism.ts';

/** The proxy shares `Date.prototype` and constructs real dates, so `instanceof` still works. */
export function guardDate(original: DateConstructor, onNewDate?: () => void): DateConstructor {
  const read = (what: string, guard: Guard): number => readTime(what, guard) ?? original.now();
  const now = (): number => Math.floor(read('Date.now()', now));
  const toString = (): string => original.toString();
  const apply = (): string => new original(read('Date()', apply)).toString();
  const construct = (_: unknown, args: unknown[], newTarget: object): object => {
    chargeSteps(stepCosts.newDate);
    onNewDate?.();
    return Reflect.construct(
      original,
      args.length === 0 ? [read('new Date()', construct)] : args,
      newTarget === proxy ? original : (newTarget as DateConstructor),
    );
  };
  const get = (_: unknown, key: string | symbol, receiver: unknown): unknown => {
    if (key === 'now') return now;
    return key === 'toString' && receiver === proxy ? toString : Reflect.get(original, key);
  };
  const proxy: DateConstructor = new Proxy<DateConstructor>(original, { apply, construct, get });
  return proxy;
}

/** The `Date` of all copies. There is only one, because a date has only one `constructor`. */
export const copyDate: DateConstructor = /* @__PURE__ */ guardDate(Date);
