/** Runs before each test file in a sandbox. Attaches the first violated contract to each result. */
import { configureGlobal } from 'fast-check';
import { afterEach, beforeEach } from 'vitest';

// Use a fixed seed for repeatable results, and skip shrinking because any failure is a kill.
configureGlobal({ seed: 1, endOnFailure: true });

const globals = globalThis as { rslViolatedContract?: string | undefined };

beforeEach(() => {
  globals.rslViolatedContract = undefined;
});
afterEach(({ task }) => {
  Object.assign(task.meta, { violatedContract: globals.rslViolatedContract });
});
