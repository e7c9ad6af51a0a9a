/** Hosts keep nothing of the groups that they have deleted. */
import { test } from 'vitest';
import { runChurnScenario } from '../churn-scenario.ts';

test('creating and deleting 12 groups returns memory and disk use to their starting level', () =>
  runChurnScenario(12, 256 * 1024));
