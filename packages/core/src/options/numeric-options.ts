/** Resolves an option that is an object of integers, such as `limits` or `timings`. */
import { checkInteger } from './check-integer.ts';
import { checkOptionNames } from './suggest.ts';

const valueMax = 2 ** 31;

/** `Name` covers the *primary* values, which users can set. `Resolved` adds the derived ones. */
interface NumericSchema<Name extends string, Resolved> {
  /** A value can be set to 0 only if that is its default. */
  readonly defaults: Readonly<Record<Name, number>>;
  /** Without this, each value is at most 2^31. */
  readonly highest?: Readonly<Record<NoInfer<Name>, number>>;
  readonly derive: (primary: Record<NoInfer<Name>, number>) => Resolved;
}

/**
 * Fills in the primary values that `given` omits, and derives the others from them. Throws
 * RSL_INVALID_OPTION, which names `option`, for an unknown name or a value out of range.
 */
export function resolveNumericOptions<Name extends string, Resolved extends object>(
  option: string,
  given: Partial<Record<NoInfer<Name>, number>> = {},
  { defaults, derive, highest }: NumericSchema<Name, Resolved>,
): Resolved {
  checkOptionNames(given, defaults, `${option}.`, /* internal */ derive(defaults));
  const primary: Record<Name, number> = { ...defaults };
  for (const name of Object.keys(defaults) as Name[]) {
    const value = given[name];
    if (value === undefined) continue;
    const min = defaults[name] === 0 ? 0 : 1;
    primary[name] = checkInteger(`${option}.${name}`, value, min, highest?.[name] ?? valueMax);
  }
  const resolved = derive(primary);
  // `given` has derived values only if a test has marked it with `withInternalOptions`.
  const overrides = Object.entries(given).filter(
    ([name, value]) => value !== undefined && Object.hasOwn(resolved, name),
  );
  return { ...resolved, ...Object.fromEntries(overrides) };
}
