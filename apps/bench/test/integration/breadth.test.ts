/** Tests `rsl-bench breadth` in the published program. scenarios.long.test.ts runs all of it. */
import { expect, test } from 'vitest';
import { parseLastJsonLine, runBench } from './program.ts';

test('breadth measures only the operations that match, at the given scale', async () => {
  const args = ['arrays', '--small', '--scale', '0.02', '--filter', 'splice'];
  const { code, stdout } = await runBench('breadth', ...args);
  const isPositive = expect.toSatisfy((value: number) => value > 0);
  const figures = { unit: 'us', rsl: isPositive, floor: isPositive, ratio: isPositive };
  expect(parseLastJsonLine(stdout)).toMatchObject({
    operations: [
      { title: 'arrays: findIndex, splice, push, 200 rows', ...figures },
      { title: 'arrays: indexOf, splice, push, 200 numbers', ...figures },
    ],
    failed: [],
    isCorrect: true,
  });
  expect(code).toBe(0);
}, 60_000);
