/** Tests the search against a plain one, and the traces that it prints. */
import { expect, test } from 'vitest';
import { mutants } from '../../mutants/list/all.ts';
import type { Mutant } from '../../mutants/mutant.ts';
import type { Scenario } from '../model/scenario.ts';
import { formatTrace } from '../replay.ts';
import { replacementFor, runJob, runThread } from '../run-job.ts';
import { scenarioNamed } from '../scenarios.ts';
import type { Comparison } from '../test/plain-search.ts';

const memoryMbMax = 1_024;

const mutantNamed = (name: string): Mutant => mutants.find((m) => m.name === name) as Mutant;
const earlyVote = mutantNamed('P5: counts the leader’s own vote before it is durable');
const staleVote = mutantNamed('P5: counts votes of any ballot towards the watermark');

async function runHelper<T>(
  file: string,
  data: object,
  exposesPrivateFields: boolean,
  mutant?: Mutant,
) {
  const hooks = { exposesPrivateFields, replacement: mutant && (await replacementFor(mutant)) };
  const url = new URL(`../test/${file}`, import.meta.url);
  const [result] = await runThread<T>(url, { ...data, hooks }, memoryMbMax);
  return result;
}

const compare = async (scenario: Scenario, mutant?: Mutant): Promise<Comparison> =>
  (await runHelper('compare-searches.ts', { scenario }, true, mutant)) as Comparison;

const rivals = { ...scenarioNamed('split-promises'), slotsMax: 1 };
const slowLeader: Scenario = {
  ...rivals,
  replicas: [{ propose: 1, pendingWritesMax: 1, crash: 1 }, { campaign: 1, propose: 1 }, {}],
};

test('a printed trace runs as code, and fails in the same way if the bug is there', async () => {
  const scenario = scenarioNamed('crashes');
  const [report] = await runJob({ scenarios: [scenario], memoryMbMax, mutant: earlyVote });
  expect(report?.failure?.invariant).toBe('quorum');
  const code = formatTrace(scenario.name, report?.failure?.steps ?? []);

  const evaluate = (mutant?: Mutant) => runHelper('evaluate-trace.ts', { code }, false, mutant);
  expect(await evaluate(earlyVote)).toBe(report?.failure?.message);
  expect(await evaluate()).toBeUndefined();
});

test.each<[string, Scenario]>([
  ['competing leaders and a crash', slowLeader],
  // Here the search first takes some messages for obsolete that are not.
  ['a read', scenarioNamed('follower-read')],
  [
    'a membership change',
    {
      ...scenarioNamed('replace-member'),
      replicas: [{ change: 1, ownCampaign: 1 }, {}, {}, { role: 'joiner' }],
    },
  ],
])('with %s, the reductions lose no state and merge no different ones', async (_, scenario) => {
  const { explorer, merges, plain } = await compare(scenario);
  expect(explorer.states.length).toBeGreaterThan(100);
  expect(explorer).toEqual(plain);
  expect(merges.count).toBeGreaterThan(20);
  expect(merges.differences).toEqual([]);
});

test.each([earlyVote, staleVote])(
  'a plain search finds no shorter trace for $name',
  async (mutant) => {
    const { explorer, plain } = await compare(
      { ...slowLeader, lost: ['nack', 'heartbeat-reply'] },
      mutant,
    );
    expect(explorer.steps).toBeGreaterThan(2);
    expect(explorer.steps).toBe(plain.steps);
  },
);

test('exceeding the memory limit gives an error that says what to do', async () => {
  const [report] = await runJob({ scenarios: [scenarioNamed('two-leaders')], memoryMbMax: 1 });
  expect(report?.error).toMatch(/two-leaders needs more than 1 MB of memory; raise --memory-mb/);
});
