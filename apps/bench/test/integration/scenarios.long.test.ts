/** Tests a scenario subcommand of the built program. */
import { expect, test } from 'vitest';
import { sectionNames } from '../../src/breadth/section-list.ts';
import { exitCodeOf, type Verdict } from '../../src/verdict.ts';
import { parseLastJsonLine, runScenario } from './program.ts';

test('a scenario prints its report, and its exit code matches its verdict', async () => {
  const { code, stderr, stdout } = await runScenario('pipelining', '--seconds', '0.1');
  expect(stderr).toBe('');
  const report = parseLastJsonLine(stdout) as Verdict & { commandsPerSecond: object };
  expect(report).toMatchObject({ isCorrect: true, ratioMin: 40 });
  expect(Object.keys(report.commandsPerSecond)).toEqual(['1', '4', '16', '64']);
  expect(Object.values(report.commandsPerSecond)).not.toContain(0);
  expect(code).toBe(report.isFast ? 0 : 3);
}, 60_000);

test('scaling measures a state', async () => {
  const { code, stdout } = await runScenario('scaling', '--small');
  const report = parseLastJsonLine(stdout) as Verdict & { problems: string[] };
  expect(report).toMatchObject({ state: [{ snapshotMb: 1, maxMs: expect.any(Number) }] });
  // A busy machine may cause an election, but no other problem.
  expect(report.problems.filter((problem) => !problem.endsWith('elections'))).toEqual([]);
  expect(code).toBe(exitCodeOf(report));
}, 300_000);

test('scaling measures the longest pause in a save of small entries', async () => {
  const { code, stdout } = await runScenario('scaling', '--small', '--small-entries', '2500');
  const report = parseLastJsonLine(stdout) as Verdict & { problems: string[] };
  expect(report).toMatchObject({ state: [{ savePauseMs: expect.any(Number) }] });
  expect(report.problems.filter((problem) => !problem.endsWith('elections'))).toEqual([]);
  expect(code).toBe(exitCodeOf(report));
}, 120_000);

test('tracker measures its calls, and delivers each move to two boards', async () => {
  const { code, stdout } = await runScenario('tracker', '--small');
  const report = parseLastJsonLine(stdout) as Verdict;
  const isPositive = expect.toSatisfy((value: number) => value > 0);
  const moves = { deliveries: 20, undelivered: 0, refusals: 0, evaluationsPerWrite: isPositive };
  expect(report).toMatchObject({
    calls: { 'page by label index': { cpuUs: isPositive } },
    live: {
      moves,
      'moves-and-aggregate': moves,
      comments: { deliveries: 0, refusals: 0, evaluationsPerWrite: 0 },
    },
  });
  expect(code).toBe(report.isFast ? 0 : 3);
});

test('history compares the speed of the history with that of a replay', async () => {
  const { code, stdout } = await runScenario('history', '--small');
  expect(code).toBe(0);
  expect(stdout).toMatch(/"historyPerSecond":\d+,"ratio":\d/);
});

test('archiver measures the lag of the archive and of the feed', async () => {
  const { code, stdout } = await runScenario('archiver', '--small');
  expect(code).toBe(0);
  expect(stdout).toMatch(/"archiveP99Ms":\d+,"feedP99Ms":\d+/);
});

test('breadth has the right result in every operation', async () => {
  const { code, stdout } = await runScenario('breadth', '--small');
  type Titles = { title: string }[];
  const report = parseLastJsonLine(stdout) as Record<'failed' | 'operations' | 'skipped', Titles>;
  expect(report.failed).toEqual([]);
  expect(report.skipped).toEqual([]);
  const titles = [...report.operations, ...report.skipped].map(({ title }) => title.split(':')[0]);
  expect(new Set(titles)).toEqual(new Set(sectionNames));
  expect(code).toBe(0);
}, 600_000);
