/** Runs the conformance suites against the in-memory log, transport and snapshot store. */
import { describe, test } from 'vitest';
import { logSuite, snapshotSuite, transportSuite } from './memory-suites.ts';

describe.each([
  ['memoryLog', logSuite()],
  ['memoryTransport', transportSuite()],
  ['memorySnapshots', snapshotSuite()],
])('%s', (_, cases) => {
  for (const { name, run } of cases) test(name, run);
});
