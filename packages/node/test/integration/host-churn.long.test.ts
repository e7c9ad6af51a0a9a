/** Hosts keep nothing of the groups that they have deleted. */
import { test } from 'vitest';
import { runChurnScenario } from '../churn-scenario.ts';

test(
  'creating and deleting 500 groups returns memory and disk use to their starting level',
  () => runChurnScenario(500, 4 * 1024 * 1024),
  1_800_000,
);
