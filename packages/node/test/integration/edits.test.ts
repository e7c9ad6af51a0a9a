/** Deploys one edit to three processes under load. edits.long.test.ts has all the edits. */
import { test } from 'vitest';
import { deployEdits } from '../edits/deploy-scenario.ts';
import { edits } from '../edits/edits.ts';

test.each(['rolling', 'at once'] as const)('three processes get a new schema: %s', (way) =>
  deployEdits(edits.slice(3, 4), way),
);
