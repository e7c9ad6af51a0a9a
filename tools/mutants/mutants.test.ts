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

test('every mutant applies, exactly once', () => {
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

test('every mutant has a name of its own, and killers that are there', () => {
  const names = mutants.map(({ name }) => name);
  expect(names.filter((name, i) => names.indexOf(name) !== i)).toEqual([]);
  const named = mutants.flatMap(({ name, killers }) => killers.map((file) => ({ name, file })));
  expect(named.filter(({ file }) => !existsSync(join(root, file)))).toEqual([]);
  expect(mutants.filter(({ killers }) => killers.length === 0)).toEqual([]);
});

test('docs/internals/mutants.md tells of these mutants and no others (npm run mutants -- --write)', () => {
  const results = JSON.parse(read(resultsFile)) as MutantRecord[];
  const said = results.map(({ mutant, rule, file }) => ({ name: mutant, rule, file }));
  expect(said).toEqual(mutants.map(({ name, rule, file }) => ({ name, rule, file })));
  expect(read(documentFile)).toBe(renderMutantsDocument(results));
});

const ballots: Mutant = {
  name: 'equivalent',
  rule: 'none',
  file: 'packages/core/src/paxos/ballot.ts',
  find: 'compareBallots(a, b) === 0',
  replace: '(compareBallots(a, b) === 0)',
  killers: ['packages/core/src/paxos/ballot.test.ts'],
};

/** Tests that give one answer each time. */
const answering = (answer: Awaited<ReturnType<TrialRunner['runTrial']>>): TrialRunner => ({
  withMutant: (_, run) => run(),
  runTrial: () => Promise.resolve(answer),
});

test('a time-out is no kill', async () => {
  const message = 'Test timed out in 5000ms.';
  const waited = { passed: 3, failure: { test: 'it waits', message, contract: undefined } };
  expect((await testMutant(ballots, answering(waited))).outcome).toBe('timed out');
  expect((await testMutant(ballots, answering(undefined))).outcome).toBe('timed out');
});

test('what does not compile is no mutant', async () => {
  const failure = { test: undefined, message: 'no such word', contract: undefined };
  const verdict = await testMutant(ballots, answering({ passed: 0, failure }));
  expect(verdict).toMatchObject({ outcome: 'does not apply' });
});

test('a killer that fails without a mutant, or has no test, is told', async () => {
  const failure = { test: 'it fails', message: 'anyway', contract: undefined };
  const trial = { build: 'plain', file: 'a' } as const;
  expect(await checkControlRun(trial, answering({ passed: 1, failure }))).toMatch(
    'it fails: anyway',
  );
  expect(await checkControlRun(trial, answering({ passed: 0, failure: undefined }))).toMatch(
    'no test',
  );
  expect(await checkControlRun(trial, answering(undefined))).toMatch('no answer');
});

test('who survives is counted as such', async () => {
  const survived = await testMutant(ballots, answering({ passed: 1, failure: undefined }));
  expect(summarizeVerdicts([survived], 1)).toMatchObject({ mutants: 1, killed: 0, survived: 1 });
});
