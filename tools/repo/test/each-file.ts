/** Vitest runs this before each test file. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { configureGlobal } from 'fast-check';
import { afterEach, vi } from 'vitest';
import { root } from '../conventions/all-files.ts';

// A test behaves the same whether vitest was started in its package or in the root.
process.chdir(root);

// Test files share a worker process. Each file still gets its own instances of the test helpers,
// which hold state and register hooks when they load.
vi.resetModules();

// Vitest resets stubs only before a test, so those of the previous file's last test would still
// apply while this file loads and runs `beforeAll`.
vi.unstubAllEnvs().unstubAllGlobals().useRealTimers();

// The rings of a replica with a worker are shared memory, which does not make V8 collect garbage
// any sooner. A process that starts thousands of such replicas could use up the machine's memory.
const bufferBytesMax = 2 ** 30;
afterEach(() => {
  if (process.memoryUsage().arrayBuffers <= bufferBytesMax) return;
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
});

// Property tests use the same cases on every run, so that a failure points at the change under
// test. RSL_PROPERTY_SEED sets another seed, or `fresh` for a random one.
const seed = process.env['RSL_PROPERTY_SEED'] ?? '1';
if (seed !== 'fresh' && !Number.isInteger(Number(seed))) {
  throw new Error(`RSL_PROPERTY_SEED must be an integer or "fresh", got ${JSON.stringify(seed)}`);
}
configureGlobal(seed === 'fresh' ? {} : { seed: Number(seed) });
