/** Runs only the lease cases of the conformance suite, as a quick check for lease mutants. */
import { logStoreCases } from '@rsl/testing';
import { expect, test } from 'vitest';
import { createTempDirectory, openFileLog } from './fixture.ts';

const cases = logStoreCases.filter(({ name }) => name.includes('lease'));

test('the conformance suite has lease cases', () => {
  expect(cases.length).toBeGreaterThan(0);
});

for (const { name, run } of cases) {
  test(name, () => {
    const directory = createTempDirectory();
    return run(() => openFileLog(directory));
  });
}
