/** Simulates slots that end processes, and an operator who skips at right and wrong moments. */
import { test } from 'vitest';
import { simulateUntil } from './simulate-until.ts';
import { goalOf, skipFaults } from './skip-goals.ts';

const slow = { timeout: 600_000 };

test.for(['inline', 'thread'] as const)('no skip undoes a finished slot (%s)', slow, (mode) => {
  const situations = ['stuckMembers', 'refusedAsFinishedByOne', 'abandoned'] as const;
  return simulateUntil(skipFaults, situations.map(goalOf), { mode, faultPhaseMs: 500 });
});
