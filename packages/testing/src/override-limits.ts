/**
 * Lets a test override derived limits, which are normally fixed or computed from other limits. For
 * example, a test can shrink the send queue and then fill it with little data.
 */
import type { Limits, PrimaryLimits } from '@rsl/core';
import { defaultPrimaryLimits, derivedLimitsKey } from '@rsl/core/internal';

/**
 * Returns a `limits` option that also replaces derived limits. For tests only: nothing checks that
 * the resulting limits fit together.
 */
export function overrideLimits(limits: Partial<Limits>): Partial<PrimaryLimits> {
  const entries = Object.entries(limits);
  const isPrimary = ([name]: [string, unknown]): boolean => name in defaultPrimaryLimits;
  const primary: Partial<PrimaryLimits> = Object.fromEntries(entries.filter(isPrimary));
  const derived = Object.fromEntries(entries.filter((entry) => !isPrimary(entry)));
  return Object.assign(primary, { [derivedLimitsKey]: derived });
}
