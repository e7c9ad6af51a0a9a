/** Tests the `explain` and `compare` subcommands of the built program. */
import { expect, test } from 'vitest';
import type { Comparison } from '../../src/compare.ts';
import type { LatencyBreakdown } from '../../src/tracing/explain.ts';
import { quickRunFlags, runBenchForJson } from './program.ts';

test('explain records every stage on every replica, and the tracing overhead', async () => {
  const flags = ['--seconds', '1', '--in-flight', '1', '--overhead', '2'];
  const args = ['explain', ...quickRunFlags, ...flags];
  const breakdown = (await runBenchForJson(...args)) as LatencyBreakdown;
  const { overhead, gauges, longestStage, stages } = breakdown;
  const commandStages = stages.filter(({ subject }) => subject === 'command');
  expect(commandStages.map(({ name }) => name).at(-1)).toBe('total');
  expect(new Set(commandStages.map(({ count }) => count)).size).toBe(1);
  const subjects = new Set(stages.map(({ subject }) => subject));
  expect([...subjects].filter((subject) => subject.startsWith('follower'))).toHaveLength(2);
  // If frames were parsed incorrectly, their slots would not match those in the log.
  const emptyStages = stages.filter(({ count, name }) => count === 0 && name !== 'GC pause');
  expect(emptyStages).toEqual([]);
  expect(gauges.filter(({ count }) => count === 0)).toEqual([]);
  expect(gauges.find(({ name }) => name === 'slots in flight')?.p50).toBe(1);
  expect(longestStage?.name).toMatch(/client to proposal|proposal to decision|execution to client/);
  expect(overhead).toMatchObject({ pairs: 2, percent: expect.any(Number) as number });
  await expect(runBenchForJson(...args, '--rate', '10')).rejects.toThrow(
    /explain does not support --overhead with --rate/,
  );
}, 60_000);

/** Returns the command line of a program that prints these lines. */
const programPrinting = (...lines: readonly string[]): readonly string[] => {
  const statements = lines.map((line) => `console.log(${JSON.stringify(line)});`);
  return [process.execPath, '-e', statements.join('')];
};
const compareArgs = ['compare', ...quickRunFlags, '--store', 'memory', '--in-flight', '16'];

test('compare uses the results that the other program prints in each round', async () => {
  const theirs = '{"ops_per_s":10,"p50_us":1,"p99_us":2}';
  const other = programPrinting('starting', theirs, '{"event":"end"}');
  const comparison = (await runBenchForJson(
    ...compareArgs,
    '--rounds',
    '2',
    ...other,
  )) as Comparison;
  expect(comparison.errors).toBe(0);
  expect(comparison.rounds.map((round) => round.theirs)).toEqual([
    { commandsPerSecond: 10, p50Us: 1, p99Us: 2 },
    { commandsPerSecond: 10, p50Us: 1, p99Us: 2 },
  ]);
  const [first, second] = comparison.rounds.map(({ ours }) => ours.commandsPerSecond / 10);
  const median = ((first ?? NaN) + (second ?? NaN)) / 2;
  expect(comparison.throughputRatio).toBeCloseTo(median, 2);
  expect(comparison.p50Ratio).toBeGreaterThan(1);
}, 60_000);

test('compare fails if the other program prints no complete result', async () => {
  const incomplete = runBenchForJson(
    ...compareArgs,
    '--rounds',
    '1',
    ...programPrinting('{"ops_per_s":10}'),
  );
  await expect(incomplete).rejects.toThrow(/printed no JSON line with commandsPerSecond/);
}, 60_000);
