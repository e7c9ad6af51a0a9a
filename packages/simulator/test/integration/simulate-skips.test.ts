/** Simulates slots that end processes, and an operator who skips at right and wrong moments. */
import { test } from 'vitest';
import { simulateUntil } from './simulate-until.ts';
import { goalOf, skipFaults } from './skip-goals.ts';

const slow = { timeout: 600_000 };
/** Most of a skip's time is spent waiting, so short ticks would only slow the test down. */
const timings = { tickMs: 100, heartbeatMs: 200, electionTimeoutMsMin: 800, quiesceAfterMs: 0 };

test.for(['inline', 'thread'] as const)('no skip undoes a finished slot (%s)', slow, (mode) => {
  const situations = ['fatalForAll', 'fatalForSome', 'abandoned'] as const;
  return simulateUntil(skipFaults, situations.map(goalOf), { mode, faultPhaseMs: 500, timings });
});
