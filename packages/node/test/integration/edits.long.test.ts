/** Deploys all edits to three processes under load. */
import { test } from 'vitest';
import { deployEdits } from '../edits/deploy-scenario.ts';
import { edits } from '../edits/edits.ts';

test.each(['rolling', 'at once'] as const)('three processes get eleven edits: %s', (way) =>
  deployEdits(edits, way),
);
