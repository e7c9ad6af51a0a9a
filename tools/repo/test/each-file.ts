/** Vitest runs this before each test file. */
import { configureGlobal } from 'fast-check';
import { vi } from 'vitest';

// Test files share a worker process. Each file still gets its own instances of the test helpers,
// which hold state and register hooks when they load.
vi.resetModules();

// Property tests use the same cases on every run, so that a failure points at the change under
// test. RSL_PROPERTY_SEED sets another seed, or `fresh` for a random one.
const seed = process.env['RSL_PROPERTY_SEED'] ?? '1';
if (seed !== 'fresh' && !Number.isInteger(Number(seed))) {
  throw new Error(`RSL_PROPERTY_SEED must be an integer or "fresh", got ${JSON.stringify(seed)}`);
}
configureGlobal(seed === 'fresh' ? {} : { seed: Number(seed) });
