// The schedule of `--rate`, in simulated time.
import { afterEach, expect, test, vi } from 'vitest';
import { Commands } from './commands.ts';
import { type Carry, Load, Tallied } from './load.ts';
import { steadily } from './steadily.ts';

afterEach(() => void vi.useRealTimers());

test('every command that is due is sent, and no other', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
  let sent = 0;
  const carry: Carry = (commands, results) => {
    sent += commands.length;
    for (const i of commands.keys()) results.result(i, new Uint8Array(4));
  };
  const load = new Load(carry, new Commands(64), new Tallied());
  const schedule = steadily(2_000, (count, dueMs) => load.send(count, dueMs));
  vi.advanceTimersByTime(1_500);
  expect(sent).toBe(3_000);
  expect(schedule.duePerSecond()).toBe(2_000);
  schedule.stop();
  vi.advanceTimersByTime(1_000);
  expect(sent).toBe(3_000);
});
