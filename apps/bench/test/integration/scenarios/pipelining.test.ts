/** Tests that the result of the pipelining scenario does not depend on the machine's speed. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { run } from '../../../src/scenarios/pipelining.ts';

test('a run that is shorter than a round trip lasts until it has a result', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await run({ seconds: 0.001 });
  const report = JSON.parse(String(log.mock.lastCall?.[0])) as { commandsPerSecond: object };
  expect(Object.values(report.commandsPerSecond).filter((rate) => rate > 0)).toHaveLength(4);
}, 60_000);
