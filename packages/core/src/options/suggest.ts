/** Checks the names of options, and builds the "did you mean" hints for misspelled names. */
import { closest, distance } from 'fastest-levenshtein';
import { InvalidOptionError } from '../errors/errors.ts';

/** Suggests the known name that is closest to `name`. If none is close, lists all known names. */
export function suggestName(name: string, known: readonly string[]): string {
  if (known.length === 0) return 'none are defined';
  const lowerCase = known.map((candidate) => candidate.toLowerCase());
  const given = name.slice(0, 64).toLowerCase();
  const nearest = closest(given, lowerCase);
  const isLikelyTypo = distance(given, nearest) <= Math.ceil(given.length / 3);
  const index = isLikelyTypo
    ? lowerCase.indexOf(nearest)
    : lowerCase.findIndex((candidate) => given.length > 2 && candidate.startsWith(given));
  return index < 0 ? `expected one of ${known.join(', ')}` : `did you mean ${known[index]}?`;
}

/** An object with every key of `T`. Omitting an option from such an object is a compile error. */
export type OptionNames<T> = Readonly<Record<keyof T, unknown>>;

/** This key is a string, because a symbol would be lost when options go to a worker thread. */
const internalOptionsKey = '@rsl/internal';

/**
 * Marks `options` so that it may also set internal options, which users cannot set. Tests,
 * benchmarks and the simulator use them to reach a limit or a timeout quickly. Nothing checks that
 * the values fit together.
 */
export const withInternalOptions = <Options extends object = object>(
  options: NoInfer<Options> | (NoInfer<Options> & Readonly<Record<string, unknown>>),
): Options => ({ ...options, [internalOptionsKey]: true });

export const allowsInternalOptions = (options: object): boolean => internalOptionsKey in options;

/**
 * Throws RSL_INVALID_OPTION, with a suggestion, if `options` has a key that `known` lacks. For
 * nested options, `prefix` (such as `'limits.'`) precedes the key in the message. The keys of
 * `internal` are options that only RSL's own tests and simulator can set. Also checks the type
 * of `signal`, which means the same in all options.
 */
export function checkOptionNames(
  options: unknown,
  known: object,
  prefix = '',
  internal?: object,
): void {
  if (typeof options !== 'object' || options === null) {
    const got = options === null ? 'null' : typeof options;
    const prefixWithoutDot = prefix.slice(0, -1);
    throw new InvalidOptionError(prefixWithoutDot || 'options', `expected an object, got ${got}`);
  }
  if ('signal' in known) checkSignal((options as { readonly signal?: unknown }).signal);
  for (const name in options) {
    if (Object.hasOwn(known, name) || !Object.hasOwn(options, name)) continue;
    const isInternal = name === internalOptionsKey || Object.hasOwn(internal ?? {}, name);
    if (isInternal && allowsInternalOptions(options)) continue;
    const reason = isInternal
      ? 'is fixed or derived, and cannot be set; remove it'
      : `unknown option; ${suggestName(name, Object.keys(known))}`;
    throw new InvalidOptionError(`${prefix}${name}`, reason);
  }
}

/** A wrong signal would otherwise throw only after the call has started, inside the replica. */
function checkSignal(signal: unknown): void {
  if (signal === undefined) return;
  // `instanceof` would refuse a signal from another `vm` context.
  const { addEventListener, removeEventListener } = (signal ?? {}) as Partial<AbortSignal>;
  if (typeof addEventListener === 'function' && typeof removeEventListener === 'function') return;
  throw new InvalidOptionError('signal', 'expected an AbortSignal, such as `controller.signal`');
}
