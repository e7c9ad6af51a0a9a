// The subcommands `explain` and `compare` of the built program.
import { expect, test } from 'vitest';
import type { Comparison } from '../../src/compare/compare.ts';
import type { LatencyBreakdown } from '../../src/tracing/explain.ts';
import { runBenchForJson, quickRunFlags } from './program.ts';

test('every stage is seen, on every replica, and what looking costs', async () => {
  const wanted = [
    'explain',
    ...quickRunFlags,
    '--seconds',
    '1',
    '--in-flight',
    '1',
    '--overhead',
    '2',
  ];
  const { overhead, gauges, longestStage, stages } = (await runBenchForJson(
    ...wanted,
  )) as LatencyBreakdown;
  const command = stages.filter(({ subject }) => subject === 'a command');
  expect(command.map(({ name }) => name).at(-1)).toBe('all of it');
  expect(new Set(command.map(({ count }) => count)).size).toBe(1);
  const replicas = new Set(stages.map(({ subject }) => subject));
  expect([...replicas].filter((of) => of.startsWith('follower'))).toHaveLength(2);
  // Frames that are read wrongly name no slot that a log has seen.
  const unseen = stages.filter(({ count, name }) => count === 0 && !name.startsWith('garbage'));
  expect(unseen).toEqual([]);
  expect(gauges.filter(({ count }) => count === 0)).toEqual([]);
  expect(gauges.find(({ name }) => name === 'slots in flight')?.p50).toBe(1);
  expect(longestStage?.name).toMatch(/proposed|decided|result/);
  expect(overhead).toMatchObject({ pairs: 2, percent: expect.any(Number) as number });
  await expect(runBenchForJson(...wanted, '--rate', '10')).rejects.toThrow(
    /--overhead: not with --rate/,
  );
}, 60_000);

/** Another program, which says this at its end. */
const saying = (...lines: readonly string[]): readonly string[] => {
  const said = lines.map((line) => `console.log(${JSON.stringify(line)});`);
  return [process.execPath, '-e', said.join('')];
};
const turns = ['compare', ...quickRunFlags, '--store', 'memory', '--in-flight', '16'];

test('another program is measured in turn, by what it says itself', async () => {
  const theirs = '{"ops_per_s":10,"p50_us":1,"p99_us":2}';
  const other = saying('it has begun', theirs, '{"event":"end"}');
  const found = (await runBenchForJson(...turns, '--rounds', '2', ...other)) as Comparison;
  expect(found.errors).toBe(0);
  expect(found.rounds.map((round) => round.theirs)).toEqual([
    { commandsPerSecond: 10, p50Us: 1, p99Us: 2 },
    { commandsPerSecond: 10, p50Us: 1, p99Us: 2 },
  ]);
  const [first, second] = found.rounds.map(({ ours }) => ours.commandsPerSecond / 10);
  const middle = ((first ?? NaN) + (second ?? NaN)) / 2;
  expect(found.throughputRatio).toBeCloseTo(middle, 2);
  expect(found.p50Ratio).toBeGreaterThan(1);
}, 60_000);

test('a program that says nothing of itself is no measure', async () => {
  const silent = runBenchForJson(...turns, '--rounds', '1', ...saying('{"ops_per_s":10}'));
  await expect(silent).rejects.toThrow(/printed no line of JSON with commandsPerSecond/);
}, 60_000);
