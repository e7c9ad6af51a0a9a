/** Simulates skips until they have met with every situation that the `fatalSlot` fault aims at. */
import { test } from 'vitest';
import { type SkipSituation, skipSituations } from '../../src/checkers/skips.ts';
import { simulateUntil } from './simulate-until.ts';
import { goalOf, rareSnapshots, skipFaults } from './skip-goals.ts';

const slow = { timeout: 1_200_000 };
const goals = (Object.keys(skipSituations) as SkipSituation[]).map(goalOf);

test('skips are safe in every situation', slow, () =>
  simulateUntil(skipFaults, goals, { ...rareSnapshots, clients: 4, faultPhaseMs: 500 }),
);
