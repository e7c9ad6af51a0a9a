/** Tests that a state which fits in the heap also fits after a restart. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

type Results = Record<string, { loaded: number; peak: number; isSame: boolean }>;

test('a loaded state takes no more heap than the saved one, and saves the same bytes', async () => {
  const program = fileURLToPath(new URL('../../values/loaded-size-process.ts', import.meta.url));
  // Code that V8 discards would count as a change of the state's size.
  const flags = ['--expose-gc', '--single-threaded', '--no-flush-bytecode'];
  const args = [...process.execArgv, ...flags, program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  for (const [name, { isSame, loaded, peak }] of Object.entries(JSON.parse(stdout) as Results)) {
    expect.soft(isSame, name).toBe(true);
    expect.soft(loaded, name).toBeGreaterThan(0.25); // Less would be an error of measurement.
    expect.soft(loaded, name).toBeLessThan(1.05);
    expect.soft(peak, name).toBeLessThan(1.35);
  }
});
