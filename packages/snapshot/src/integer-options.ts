/** Range checks for the package's integer options. */
import { InvalidOptionError } from '@rsl/core';

export type Range = readonly [min: number, max: number];

export function checkInteger(name: string, value: number, [min, max]: Range): number {
  if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
  const reason = `expected an integer from ${min} to ${max}, got ${String(value)}`;
  throw new InvalidOptionError(name, reason);
}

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
    resolved[name as Name] = checkInteger(name, value, ranges[name as Name]);
  }
  return resolved;
}
