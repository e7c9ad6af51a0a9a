/** Runs real mutants in a copy of the sources. */
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { MutantRunner } from '../mutant-runner.ts';
import type { Mutant } from '../mutant.ts';
import { killingTrials, testMutant, checkControlRun } from '../verdict.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

const ballots: Mutant = {
  name: 'equivalent',
  rule: 'none',
  file: 'packages/core/src/paxos/ballot.ts',
  find: 'compareBallots(a, b) === 0',
  replace: '(compareBallots(a, b) === 0)',
  killers: ['packages/core/src/paxos/ballot.test.ts'],
};

let lane: MutantRunner;
beforeAll(() => {
  lane = new MutantRunner(root, 60_000);
});
afterAll(() => lane.close());

test('the runner sees who dies and who does not', async () => {
  expect((await testMutant(ballots, lane)).outcome).toBe('survived');

  const deadly = { ...ballots, replace: 'compareBallots(a, b) !== 0' };
  const verdict = await testMutant(deadly, lane);
  expect(verdict.outcome).toBe('killed');
  const [file = ''] = ballots.killers;
  expect(killingTrials([verdict, verdict])).toEqual([
    { build: 'contracts', file },
    { build: 'plain', file },
  ]);

  // Who has killed it is asked first, and alone; all of them if that one is gone.
  const only = verdict.contracts?.test ?? '';
  const previous = { killer: file, test: only, plainKiller: file, plainTest: 'renamed (since' };
  const trials = killingTrials([await testMutant(deadly, lane, { previous, isKillersOnly: true })]);
  expect(trials).toEqual([
    { build: 'contracts', file, only },
    { build: 'plain', file },
  ]);
  expect(await lane.runTrial({ build: 'plain', file, only })).toEqual({ passed: 1 });

  // It leaves nothing behind: the next one begins with the sources as they are.
  for (const trial of trials) expect(await checkControlRun(trial, lane)).toBeUndefined();
});

test('a mutant that matches nothing, or changes nothing, does not apply', async () => {
  const missing = { ...ballots, find: 'nothing that is there' };
  expect((await testMutant(missing, lane)).outcome).toBe('does not apply');
  const same = { ...ballots, replace: ballots.find };
  expect((await testMutant(same, lane)).outcome).toBe('does not apply');
  const often = { ...ballots, find: 'Ballot' };
  expect((await testMutant(often, lane)).outcome).toBe('does not apply');
});
