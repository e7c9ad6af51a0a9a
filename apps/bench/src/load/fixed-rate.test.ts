/** Tests the schedule of `--rate` with fake timers. */
import { afterEach, expect, test, vi } from 'vitest';
import { startFixedRate } from './fixed-rate.ts';
import { LoadGenerator, LoadStats, type SendCommands } from './load-generator.ts';
import { RandomCommands } from './random-commands.ts';

afterEach(() => void vi.useRealTimers());

test('sends exactly the commands that are due', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
  let sent = 0;
  const sendCommands: SendCommands = (commands, results) => {
    sent += commands.length;
    for (const i of commands.keys()) results.result(i, new Uint8Array(4));
  };
  const load = new LoadGenerator(sendCommands, new RandomCommands(64), new LoadStats());
  const schedule = startFixedRate(2_000, (count, dueMs) => load.send(count, dueMs));
  vi.advanceTimersByTime(1_500);
  expect(sent).toBe(3_000);
  expect(schedule.offeredPerSecond()).toBe(2_000);
  schedule.stop();
  vi.advanceTimersByTime(1_000);
  expect(sent).toBe(3_000);
});
