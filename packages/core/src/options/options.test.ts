/** Tests the error messages for invalid options. */
import { withInternalOptions } from './suggest.ts';
import { defaultLimits, defaultPrimaryTimings, deriveTimings } from '../limits.ts';
import { expect, test } from 'vitest';
import { checkGroup, resolveLimits } from './options.ts';

test('reports the type of a group name that is not a string, and otherwise its size', () => {
  expect(() => checkGroup(undefined)).toThrow('expected a string, got undefined');
  expect(() => checkGroup('é'.repeat(65))).toThrow('expected 1 to 128 bytes of UTF-8, got 130');
});

test('derives the retry timeouts from heartbeatMs and leaderStallMs', () => {
  expect(deriveTimings({ ...defaultPrimaryTimings, heartbeatMs: 500 })).toMatchObject({
    candidateTimeoutMsMin: 2_000,
    learnRetryMs: 2_000,
    learnStallMs: 20_000,
  });
  expect(deriveTimings({ ...defaultPrimaryTimings, heartbeatMs: 16 }).learnStallMs).toBe(2_000);
  expect(deriveTimings({ ...defaultPrimaryTimings, leaderStallMs: 5_000 }).learnStallMs).toBe(
    10_000,
  );
});

test('accepts an internal option only from withInternalOptions, even on another thread', () => {
  expect(() => resolveLimits({ pendingCallsMax: 1 } as object)).toThrow('cannot be set');
  expect(resolveLimits(structuredClone(withInternalOptions({ pendingCallsMax: 1 })))).toEqual({
    ...defaultLimits,
    pendingCallsMax: 1,
  });
  expect(() => resolveLimits(withInternalOptions({ pendingCallMax: 1 }))).toThrow('unknown option');
});
