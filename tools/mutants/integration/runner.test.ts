/** Runs real mutants in a copy of the sources. */
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { MutantRunner } from '../mutant-runner.ts';
import type { Mutant } from '../mutant.ts';
import { killingTrials, testMutant, checkControlRun } from '../verdict.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

const equivalentMutant: Mutant = {
  name: 'equivalent',
  rule: 'none',
  file: 'packages/core/src/paxos/ballot.ts',
  find: 'compareBallots(a, b) === 0',
  replace: '(compareBallots(a, b) === 0)',
  killers: ['packages/core/src/paxos/ballot.test.ts'],
};

let runner: MutantRunner;
beforeAll(() => {
  runner = new MutantRunner(root, 60_000);
});
afterAll(() => runner.close());

test('distinguishes killed from surviving mutants', async () => {
  expect((await testMutant(equivalentMutant, runner)).outcome).toBe('survived');

  const brokenMutant = { ...equivalentMutant, replace: 'compareBallots(a, b) !== 0' };
  const verdict = await testMutant(brokenMutant, runner);
  expect(verdict.outcome).toBe('killed');
  const [file = ''] = equivalentMutant.killers;
  expect(killingTrials([verdict, verdict])).toEqual([
    { build: 'contracts', file },
    { build: 'plain', file },
  ]);

  // The previous killing test runs first and alone. If it was renamed, its whole file runs.
  const only = verdict.contracts?.test ?? '';
  const previous = { killer: file, test: only, plainKiller: file, plainTest: 'renamed (since' };
  const trials = killingTrials([
    await testMutant(brokenMutant, runner, { previous, isKillersOnly: true }),
  ]);
  expect(trials).toEqual([
    { build: 'contracts', file, only },
    { build: 'plain', file },
  ]);
  expect(await runner.runTrial({ build: 'plain', file, only })).toEqual({ passed: 1 });

  // The runner restores the sources after each mutant.
  for (const trial of trials) expect(await checkControlRun(trial, runner)).toBeUndefined();
});

test('a mutant does not apply unless it matches exactly once and changes the text', async () => {
  const missing = { ...equivalentMutant, find: 'nothing that is there' };
  expect((await testMutant(missing, runner)).outcome).toBe('does not apply');
  const unchanged = { ...equivalentMutant, replace: equivalentMutant.find };
  expect((await testMutant(unchanged, runner)).outcome).toBe('does not apply');
  const ambiguous = { ...equivalentMutant, find: 'Ballot' };
  expect((await testMutant(ambiguous, runner)).outcome).toBe('does not apply');
});
