/** Tests of the simulator tool and its documentation. */
import { expect, test } from 'vitest';
import * as source from '../../repo/conventions/source-files.ts';
import { applyCommand, keyModel } from '../key-value-model.ts';
import { type SeedResult, runSeed, formatReplayCommand, failureSignature } from '../run-seed.ts';
import { formatScript, shrinkFailure } from '../shrink.ts';
import { summarize } from '../summary.ts';

test('docs/guide/simulation.md quotes the example exactly, and the example runs', async () => {
  expect(source.read('docs/guide/simulation.md')).toContain(
    source.read('tools/simulate/example.ts'),
  );
  await import('../example.ts');
});

test('the docs name every kind of fault', async () => {
  const { faultKinds } = await import('@rsl/simulator');
  const document =
    source.read('docs/guide/simulation.md') + source.read('docs/internals/simulator.md');
  expect(Object.keys(faultKinds).filter((kind) => !document.includes(`\`${kind}\``))).toEqual([]);
});

test('the key model replies as Redis does', () => {
  const set = { name: 'SET', key: 'a', value: 'x' } as const;
  const get = { name: 'GET', key: 'a', value: '' } as const;
  expect(applyCommand(null, get)).toEqual({ reply: '$-1\r\n', state: null });
  expect(applyCommand(null, set)).toEqual({ reply: '+OK\r\n', state: 'x' });
  expect(keyModel.step('x', get, '$1\r\ny\r\n')).toEqual({ ok: false, state: 'x' });
});

test("the server's state machine passes a seed", async () => {
  const result = await runSeed({
    seed: 3,
    replicas: 3,
    safetyOnly: false,
    durationMs: 1,
    faultPhaseMs: 2_000,
  });
  expect(result).toMatchObject({ resolved: { machine: 'key-value' }, inconclusive: 0 });
  expect(result.failure).toBeUndefined();
  expect(result.operations).toBeGreaterThanOrEqual(10);
  expect(summarize([result])).toMatchObject({ seeds: 1, inconclusive: 0 });
});

const failingResult = (seed: number, crash: 0 | 1 | 2 | 3, pause: 0 | 1): SeedResult => ({
  case: { seed, faults: { crash, pause }, clients: 1, durationMs: 1, machine: 'digest' },
  resolved: { replicas: 3, faults: { crash, pause }, machine: 'digest', safetyOnly: false },
  operations: 0,
  inconclusive: 0,
  failure: { kind: 'safety', message: `slot ${seed} is lost`, step: seed, atMs: seed },
});

test('shrinking keeps only the faults that the failure needs', async () => {
  // The failure needs only crashes, and its message names a different slot for each seed.
  const run = async ({ seed, faults }: SeedResult['case']): Promise<SeedResult> => {
    const result = failingResult(seed, faults?.crash ?? 0, 0);
    const { failure: _, ...passing } = result;
    return (faults?.crash ?? 0) > 0 ? result : passing;
  };
  const small = await shrinkFailure(failingResult(7, 3, 1), run, () => {});
  expect(small.resolved?.faults).toEqual({ crash: 1, pause: 0 });
  expect(formatScript(small)).toContain('# Seed 7: slot 7 is lost\nsimulate {"seed":7');
  expect(formatReplayCommand({ seed: 7 })).toBe('npm run simulate -- --seed 7');
});

test('failures that differ only in numbers have the same signature', () => {
  const { failure: a } = failingResult(7, 1, 0);
  const { failure: b } = failingResult(8, 1, 0);
  expect(a && failureSignature(a)).toBe(b && failureSignature(b));
});
