/** Runs `rsl-bench --api typed` briefly. */
import { expect, test } from 'vitest';
import { typedLoadNames, type TypedSummary } from '../../src/typed/summary.ts';
import { parseLastJsonLine, quickRunFlags, runBench } from './program.ts';

test('measures all four loads, and its exit code matches its verdict', async () => {
  const flags = ['--api', 'typed', '--runs', '1', '--in-flight', '50', ...quickRunFlags];
  const { code, stdout } = await runBench(...flags);
  const summary = parseLastJsonLine(stdout) as TypedSummary;
  expect(summary).toMatchObject({ errors: 0, isCorrect: true });
  for (const name of typedLoadNames)
    expect(summary.loads[name].commandsPerSecond).toBeGreaterThan(0);
  expect(summary.targets.map(({ target }) => target)).toEqual(['≥ 0.5', '≥ 2']);
  expect(code).toBe(summary.isFast ? 0 : 3);
}, 120_000);

test('refuses an option that it would ignore', async () => {
  const { code, stderr } = await runBench('--api', 'typed', '--rate', '100');
  expect(stderr).toContain('--api typed does not support --rate');
  expect(code).toBe(1);
}, 60_000);
