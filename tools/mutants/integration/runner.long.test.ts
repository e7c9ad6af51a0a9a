/** Runs real mutants in a copy of the sources. */
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { MutantRunner } from '../mutant-runner.ts';
import type { Mutant } from '../mutant.ts';
import { testMutant, checkControlRun } from '../verdict.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

const equivalentMutant: Mutant = {
  name: 'equivalent',
  file: 'packages/core/src/paxos/ballot.ts',
  find: 'compareBallots(a, b) === 0',
  replace: '(compareBallots(a, b) === 0)',
  killer: 'packages/core/src/paxos/ballot.test.ts',
};

let runner: MutantRunner;
beforeAll(() => {
  runner = new MutantRunner(root, 60_000);
});
afterAll(() => runner.close());

test('distinguishes killed from surviving mutants', async () => {
  expect((await testMutant(equivalentMutant, runner)).outcome).toBe('survived');

  const brokenMutant = { ...equivalentMutant, replace: 'compareBallots(a, b) !== 0' };
  expect((await testMutant(brokenMutant, runner)).outcome).toBe('killed');

  // The runner restores the sources after each mutant.
  expect(await checkControlRun(brokenMutant.killer, runner)).toBeUndefined();
});

test('a mutant does not apply unless it matches exactly once and changes the text', async () => {
  const missing = { ...equivalentMutant, find: 'nothing that is there' };
  expect((await testMutant(missing, runner)).outcome).toBe('does not apply');
  const unchanged = { ...equivalentMutant, replace: equivalentMutant.find };
  expect((await testMutant(unchanged, runner)).outcome).toBe('does not apply');
  const ambiguous = { ...equivalentMutant, find: 'Ballot' };
  expect((await testMutant(ambiguous, runner)).outcome).toBe('does not apply');
});
