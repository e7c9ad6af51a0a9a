/** Range checks for the package's integer options. */
import { InvalidOptionError } from '@rsl/core';
import { checkInteger } from '@rsl/core/internal';

export type Range = readonly [min: number, max: number];

/** Applies the defaults. Throws RSL_INVALID_OPTION for an unknown or out-of-range option. */
export function resolveIntegers<Name extends string>(
  options: Readonly<Record<string, number | undefined>>,
  defaults: Readonly<Record<Name, number>>,
  ranges: Readonly<Record<Name, Range>>,
): Record<Name, number> {
  const resolved: Record<Name, number> = { ...defaults };
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    if (!Object.hasOwn(ranges, name)) throw new InvalidOptionError(name, 'unknown option');
    const [min, max] = ranges[name as Name];
    resolved[name as Name] = checkInteger(name, value, min, max);
  }
  return resolved;
}
