// The schedule of `--rate`, in simulated time.
import { afterEach, expect, test, vi } from 'vitest';
import { RandomCommands } from './random-commands.ts';
import { type SendCommands, LoadGenerator, LoadStats } from './load-generator.ts';
import { startFixedRate } from './fixed-rate.ts';

afterEach(() => void vi.useRealTimers());

test('every command that is due is sent, and no other', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
  let sent = 0;
  const carry: SendCommands = (commands, results) => {
    sent += commands.length;
    for (const i of commands.keys()) results.result(i, new Uint8Array(4));
  };
  const load = new LoadGenerator(carry, new RandomCommands(64), new LoadStats());
  const schedule = startFixedRate(2_000, (count, dueMs) => load.send(count, dueMs));
  vi.advanceTimersByTime(1_500);
  expect(sent).toBe(3_000);
  expect(schedule.offeredPerSecond()).toBe(2_000);
  schedule.stop();
  vi.advanceTimersByTime(1_000);
  expect(sent).toBe(3_000);
});
