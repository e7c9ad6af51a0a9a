/** Skips the tests of a file, with the reason, if an addon that they need could not be built. */
import { relative } from 'node:path';
import { beforeEach, expect, inject } from 'vitest';
import { root } from '../conventions/all-files.ts';
import { addonsNeededBy } from './needed-addons.ts';

const reason = addonsNeededBy(relative(root, expect.getState().testPath ?? ''))
  .map((folder) => inject('addonSkipReasons')[folder])
  .find((skipReason) => skipReason !== '');

if (reason !== undefined) beforeEach((context) => context.skip(reason));
