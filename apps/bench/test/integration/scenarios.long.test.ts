/** Tests a scenario subcommand of the built program. */
import { expect, test } from 'vitest';
import type { Verdict } from '../../src/verdict.ts';
import { parseLastJsonLine, runBench } from './program.ts';

test('a scenario prints its report, and its exit code matches its verdict', async () => {
  const { code, stderr, stdout } = await runBench('pipelining', '--seconds', '0.1');
  expect(stderr).toBe('');
  const report = parseLastJsonLine(stdout) as Verdict & { commandsPerSecond: object };
  expect(report).toMatchObject({ isCorrect: true, ratioMin: 40 });
  expect(Object.keys(report.commandsPerSecond)).toEqual(['1', '4', '16', '64']);
  expect(Object.values(report.commandsPerSecond)).not.toContain(0);
  expect(code).toBe(report.isFast ? 0 : 3);
}, 60_000);

test('machine-save restores the snapshot that it saved under load', async () => {
  const { code, stdout } = await runBench('machine-save', '--small', '--entries', '5000');
  const report = parseLastJsonLine(stdout) as Verdict;
  expect(report).toMatchObject({ entries: 5_000, isCorrect: true, wrongAccounts: 0 });
  expect(code).toBe(report.isFast ? 0 : 3);
}, 60_000);

test.each(['--queries=distinct', '--queries=equal --without-keys --connect-to=any'])(
  'watches %s accounts for ten deliveries of each write',
  async (options) => {
    const { code, stdout } = await runBench('watches', '--small', ...options.split(' '));
    const report = parseLastJsonLine(stdout) as Verdict;
    expect(report).toMatchObject({ writes: 100, deliveries: 1_000, undelivered: 0, errors: 0 });
    expect(code).toBe(report.isFast ? 0 : 3);
  },
);
