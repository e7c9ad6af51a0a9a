/** Checks that the mutant list is up to date, and tests how verdicts are reached. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { renderMutantsDocument, type MutantRecord } from './document.ts';
import { mutants } from './list/all.ts';
import { type Mutant, applyMutant } from './mutant.ts';
import { documentFile, resultsFile, summarizeVerdicts } from './report.ts';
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

test('every mutant has a unique name and killers that exist', () => {
  const names = mutants.map(({ name }) => name);
  expect(names.filter((name, i) => names.indexOf(name) !== i)).toEqual([]);
  const killerFiles = mutants.flatMap(({ name, killers }) =>
    killers.map((file) => ({ name, file })),
  );
  expect(killerFiles.filter(({ file }) => !existsSync(join(root, file)))).toEqual([]);
  expect(mutants.filter(({ killers }) => killers.length === 0)).toEqual([]);
});

test('the results and document match the mutant list (npm run mutants -- --write)', () => {
  const results = JSON.parse(read(resultsFile)) as MutantRecord[];
  const recorded = results.map(({ mutant, rule, file }) => ({ name: mutant, rule, file }));
  expect(recorded).toEqual(mutants.map(({ name, rule, file }) => ({ name, rule, file })));
  expect(read(documentFile)).toBe(renderMutantsDocument(results));
});

const equivalentMutant: Mutant = {
  name: 'equivalent',
  rule: 'none',
  file: 'packages/core/src/paxos/ballot.ts',
  find: 'compareBallots(a, b) === 0',
  replace: '(compareBallots(a, b) === 0)',
  killers: ['packages/core/src/paxos/ballot.test.ts'],
};

/** Creates a fake runner that returns the same response to every trial. */
const fakeRunner = (response: Awaited<ReturnType<TrialRunner['runTrial']>>): TrialRunner => ({
  withMutant: (_, run) => run(),
  runTrial: () => Promise.resolve(response),
});

test('a timeout does not count as a kill', async () => {
  const message = 'Test timed out in 5000ms.';
  const timedOut = { passed: 3, failure: { test: 'it waits', message, contract: undefined } };
  expect((await testMutant(equivalentMutant, fakeRunner(timedOut))).outcome).toBe('timed out');
  expect((await testMutant(equivalentMutant, fakeRunner(undefined))).outcome).toBe('timed out');
});

test('a mutant that breaks loading the test file does not apply', async () => {
  const failure = { test: undefined, message: 'syntax error', contract: undefined };
  const verdict = await testMutant(equivalentMutant, fakeRunner({ passed: 0, failure }));
  expect(verdict).toMatchObject({ outcome: 'does not apply' });
});

test('the control run reports a killer that fails, has no tests or times out', async () => {
  const failure = { test: 'it fails', message: 'anyway', contract: undefined };
  const trial = { build: 'plain', file: 'a' } as const;
  expect(await checkControlRun(trial, fakeRunner({ passed: 1, failure }))).toMatch(
    'it fails: anyway',
  );
  expect(await checkControlRun(trial, fakeRunner({ passed: 0, failure: undefined }))).toMatch(
    'no test ran',
  );
  expect(await checkControlRun(trial, fakeRunner(undefined))).toMatch('timed out');
});

test('the summary counts surviving mutants', async () => {
  const survived = await testMutant(
    equivalentMutant,
    fakeRunner({ passed: 1, failure: undefined }),
  );
  expect(summarizeVerdicts([survived], 1)).toMatchObject({ mutants: 1, killed: 0, survived: 1 });
});
