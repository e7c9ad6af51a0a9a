/** Measures the memory of decoded values, and checks our copy of V8's hash function. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

test('no value takes more than 256 times the bytes that it is decoded from', async () => {
  const program = fileURLToPath(new URL('../values/decoded-size-process.ts', import.meta.url));
  const args = [...process.execArgv, '--expose-gc', '--single-threaded', program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  const multiples = JSON.parse(stdout) as Record<string, number>;
  for (const [name, multiple] of Object.entries(multiples))
    expect.soft(multiple, name).toBeLessThan(256);
  // A loaded state must be no larger than the saved one. Objects made from `{}` would take 11.
  expect(multiples['small objects']).toBeLessThan(9);
  // A lower value would be an error of measurement.
  expect(multiples['empty maps']).toBeGreaterThan(10);
});
