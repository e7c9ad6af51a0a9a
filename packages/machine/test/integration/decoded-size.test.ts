/** Measures the memory of decoded values. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

test('a decoded object is small, even if its property names are large integers', async () => {
  const program = fileURLToPath(new URL('../values/decoded-size-process.ts', import.meta.url));
  const args = [...process.execArgv, '--expose-gc', '--single-threaded', program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  const bytesByName = JSON.parse(stdout) as Record<string, number>;
  // V8 would give `{ 1023: 0 }` an array of 12 KB.
  for (const [name, bytes] of Object.entries(bytesByName))
    expect.soft(bytes, name).toBeLessThan(600);
  // A loaded state must be no larger than the saved one. An object made from `{}` would take 64.
  expect(bytesByName['one field']).toBeLessThan(54);
  // A lower value would be an error of measurement.
  expect(bytesByName['one field']).toBeGreaterThan(24);
});
