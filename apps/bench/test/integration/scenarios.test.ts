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
  expect(code).toBe(report.isFast ? 0 : 3);
}, 60_000);
