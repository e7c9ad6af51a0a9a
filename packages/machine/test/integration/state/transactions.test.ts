/** Property tests: generated handlers behave on a tracked state as they do on ordinary objects. */
import { compareChecksums, compareWithModel } from '@rsl/fixtures/machine/compare.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

const runParameters = (count: number) => ({
  numRuns: count * Number(process.env['RSL_PROPERTY_RUNS'] ?? 1),
});
const byte = fc.noBias(fc.integer({ min: 0, max: 255 }));
const code = fc.array(byte, { maxLength: 60, size: 'max' }).map((bytes) => Uint8Array.from(bytes));
const steps = (maxLength: number) =>
  fc.array(fc.record({ code, extras: fc.noBias(fc.nat(63)) }), { maxLength, size: 'max' });

test('results, states, saves and watches equal those of untracked code', async () => {
  await fc.assert(fc.asyncProperty(steps(20), compareWithModel), runParameters(300));
});

test('a command that writes or returns anything else has another checksum', async () => {
  let differences = 0;
  const property = fc.property(steps(3), code, fc.nat(), byte, (history, original, at, value) => {
    if (original.length === 0) return;
    const edited = original.with(at % original.length, value);
    if (compareChecksums(history, original, edited)) differences += 1;
  });
  await fc.assert(property, runParameters(1_000));
  expect(differences).toBeGreaterThan(100);
});
