/** Checks that the mutant list is up to date, and tests how verdicts are reached. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { mutants } from './list/all.ts';
import { type Mutant, applyMutant } from './mutant.ts';
import { type TrialRunner, testMutant, checkControlRun } from './verdict.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test('every mutant applies exactly once', () => {
  const problems = mutants.flatMap((mutant) => {
    try {
      applyMutant(read(mutant.file), mutant);
      return [];
    } catch (error) {
      return [String(error)];
    }
  });
  expect(problems).toEqual([]);
});

test('there are at most 180 mutants, each with a unique name and a killer that exists', () => {
  const names = mutants.map(({ name }) => name);
  expect(names.length).toBeLessThanOrEqual(180);
  expect(names.filter((name, i) => names.indexOf(name) !== i)).toEqual([]);
  expect(mutants.filter(({ killer }) => !existsSync(join(root, killer)))).toEqual([]);
});

test('each mutant is named after a safety rule, and each safety rule has a mutant', () => {
  const ids = read('docs/internals/protocol.md').match(/(?<=^- \*\*)[HPQRSV]\d+[a-z]?(?=\.)/gm);
  // Q4 defines local reads, which guarantee nothing that a mutant could break.
  const rules = new Set(ids?.filter((id) => id !== 'Q4'));
  expect(new Set(mutants.map(({ name }) => name.split(':')[0]))).toEqual(rules);
});

const mutant = mutants[0] as Mutant;

/** Creates a fake runner that returns the same response to every trial. */
const fakeRunner = (response: Awaited<ReturnType<TrialRunner['runTrial']>>): TrialRunner => ({
  withMutant: (_, run) => run(),
  runTrial: async () => response,
});

test('a timeout does not count as a kill', async () => {
  const failure = { test: 'it waits', message: 'Test timed out in 5000ms.' };
  for (const response of [{ passed: 3, failure }, undefined])
    expect((await testMutant(mutant, fakeRunner(response))).outcome).toBe('timed out');
});

test('a mutant that breaks loading the test file does not apply', async () => {
  const failure = { test: undefined, message: 'syntax error' };
  const verdict = await testMutant(mutant, fakeRunner({ passed: 0, failure }));
  expect(verdict).toMatchObject({ outcome: 'does not apply' });
});

test.each([
  ['it fails: anyway', { passed: 1, failure: { test: 'it fails', message: 'anyway' } }],
  ['no test ran', { passed: 0, failure: undefined }],
  ['timed out', undefined],
])('the control run reports "%s"', async (message, response) => {
  expect(await checkControlRun('a', fakeRunner(response))).toMatch(message);
});
