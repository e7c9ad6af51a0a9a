/** Runs `rsl-bench --api typed` briefly. */
import { expect, test } from 'vitest';
import { typedLoadNames, type TypedSummary } from '../../src/typed/summary.ts';
import { parseLastJsonLine, quickRunFlags, runBench } from './program.ts';

test.each(['deposits', 'transfers', 'orders'])(
  'measures %s, and its exit code matches its verdict',
  async (load) => {
    const flags = ['--api', 'typed', '--runs', '1', '--in-flight', '50', ...quickRunFlags];
    const { code, stdout } = await runBench(...flags, '--load', load);
    const summary = parseLastJsonLine(stdout) as TypedSummary;
    expect(summary).toMatchObject({ errors: 0, isCorrect: true });
    for (const name of typedLoadNames) {
      const { clientCpuUs, commandsPerSecond, leaderCpuUs } = summary.loads[name];
      expect(commandsPerSecond.median).toBeGreaterThan(0);
      expect(leaderCpuUs?.median).toBeGreaterThan(0);
      expect(clientCpuUs !== undefined).toBe(name.startsWith('remote'));
    }
    // Commands on the leader, raw and typed; the same from a client; and queries.
    expect(summary.traced.map(({ breakdown }) => breakdown.stages.length)).toEqual([6, 6, 9, 9, 7]);
    const targets = [...(load === 'orders' ? [] : [0.7]), 0.9, 0.75, 0.9, 0.75];
    expect(summary.ratios.flatMap(({ min }) => min ?? [])).toEqual(targets);
    expect(code).toBe(summary.isFast ? 0 : 3);
  },
  120_000,
);

test('sends at a fixed rate, through several sessions', async () => {
  const flags = ['--api', 'typed', '--runs', '1', '--rate', '200', '--sessions', '4'];
  const { stdout } = await runBench(...flags, '--store', 'memory', ...quickRunFlags);
  const summary = parseLastJsonLine(stdout) as TypedSummary;
  expect(summary).toMatchObject({ errors: 0, isCorrect: true });
  // A run of 0.2 s has a call at each end.
  for (const name of typedLoadNames)
    expect(summary.loads[name].commandsPerSecond.median).toBeLessThanOrEqual(205);
}, 120_000);

test('refuses an option that it would ignore', async () => {
  const { code, stderr } = await runBench('--api', 'typed', '--clients', '2');
  expect(stderr).toContain('--api typed does not support --clients');
  expect(code).toBe(1);
}, 60_000);
