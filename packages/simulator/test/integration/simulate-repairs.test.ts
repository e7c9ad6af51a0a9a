/** Simulates an operator who applies repairs that nothing calls for. */
import { test } from 'vitest';
import { simulateUntil } from './simulate-until.ts';

/** The goals take many seeds, and over a minute of CPU time. */
const slow = { timeout: 600_000 };

test('a needless skip or renewal changes no acknowledged result', slow, () =>
  simulateUntil(
    { needlessRepair: 3 },
    [
      ({ operator }) => (operator.skipsRefused ?? 0) > 1,
      ({ operator }) => (operator.skipsWithdrawn ?? 0) > 0,
      ({ operator }) => (operator.offlineSkipsRefused ?? 0) > 0,
      ({ operator }) => (operator.needlessRenewals ?? 0) > 0,
    ],
    // A snapshot that includes the slot would refuse the skip, whatever the log has recorded.
    { snapshots: () => ({ everySlots: 100_000, everyBytes: 2 ** 30 }) },
  ),
);
