/** Tests the ranges of the primary limits, and that the derived limits fit together. */
import { expect, test } from 'vitest';
import {
  alwaysFitsBytes,
  defaultLimits,
  frameOverheadBytes,
  highestLimits,
  payloadBytesMaxOf,
  type PrimaryLimits,
} from './limits.ts';
import { resolveLimits } from './options/options.ts';

const MiB = 1024 * 1024;
const primaryNames = Object.keys(highestLimits) as (keyof PrimaryLimits)[];
const invalid = (name: string, message: RegExp): unknown =>
  expect.objectContaining({ option: `limits.${name}`, message: expect.stringMatching(message) });

test.each(primaryNames)('%s must be in its range', (name) => {
  const max = highestLimits[name];
  expect(resolveLimits({ [name]: max })[name]).toBe(max);
  for (const value of [0, 1.5, max + 1])
    expect(() => resolveLimits({ [name]: value })).toThrow(invalid(name, new RegExp(`to ${max}`)));
});

test('setting a derived limit fails, and names a primary limit to set instead', () => {
  const derivedNames = Object.keys(defaultLimits).filter((name) => !(name in highestLimits));
  const advice = new RegExp(`is derived .* set (only )?(${primaryNames.join('|')})`);
  expect(derivedNames).toContain('frameBytesMax');
  for (const name of derivedNames) {
    const hasAlternative = name !== 'pendingReadsMax' && name !== 'pendingCallsMax';
    const message = hasAlternative ? advice : /cannot be set; remove it/;
    expect(() => resolveLimits({ [name]: 1 })).toThrow(invalid(name, message));
  }
});

const valuesOf = (name: keyof PrimaryLimits) => [1, defaultLimits[name], highestLimits[name]];
const combinations = valuesOf('commandBytesMax').flatMap((commandBytesMax) =>
  valuesOf('batchBytesMax').flatMap((batchBytesMax) =>
    valuesOf('slotsInFlightMax').map((slotsInFlightMax) => {
      return { commandBytesMax, batchBytesMax, slotsInFlightMax };
    }),
  ),
);

test.each(combinations)('the limits derived from %o fit together', (primary) => {
  const limits = resolveLimits(primary);
  const { frameBytesMax, logQueueBytesMax } = limits;
  const payloadBytes = payloadBytesMaxOf(limits);
  const highestValueBytes = highestLimits.batchBytesMax + highestLimits.commandBytesMax;
  expect(Object.values(limits).every((value) => Number.isInteger(value) && value >= 1)).toBe(true);
  expect(frameBytesMax).toBeGreaterThanOrEqual(highestValueBytes + frameOverheadBytes);
  expect(limits.sendQueueBytesMax).toBeGreaterThan(frameBytesMax);
  expect(limits.forwardedBytesMax).toBeGreaterThanOrEqual(2 * payloadBytes);
  expect(limits.voteAheadSlotsMax).toBeGreaterThanOrEqual(2 * limits.slotsInFlightMax);
  expect(logQueueBytesMax).toBeGreaterThanOrEqual(limits.undecidedBytesMax);
  expect(logQueueBytesMax).toBeGreaterThan(resolveLimits(highestLimits).sendQueueBytesMax);
  expect(limits.logReserveBytes).toBeGreaterThanOrEqual(limits.undecidedBytesMax);
  expect(limits.logReserveBytes).toBeGreaterThanOrEqual(2 * alwaysFitsBytes);
  // The file log takes 128 MiB in one append, and the rings use 32-bit offsets.
  expect(logQueueBytesMax + frameBytesMax).toBeLessThanOrEqual(128 * MiB);
  expect(Math.max(limits.undecidedBytesMax, 2 * limits.stagedBytesMax)).toBeLessThan(2 ** 30);
});
