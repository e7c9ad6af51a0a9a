// In each test file of a copy: the first contract that a test breaks goes with its result.
import { configureGlobal } from 'fast-check';
import { afterEach, beforeEach } from 'vitest';

// The same cases every time, and nobody needs the smallest one that kills.
configureGlobal({ seed: 1, endOnFailure: true });

interface Broken {
  rslViolatedContract?: string | undefined;
}
const broken = globalThis as Broken;

beforeEach(() => {
  broken.rslViolatedContract = undefined;
});
afterEach(({ task }) => {
  Object.assign(task.meta, { broken: broken.rslViolatedContract });
});
