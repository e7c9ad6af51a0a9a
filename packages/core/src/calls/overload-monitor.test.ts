/** Tests when refusals raise and end the alarm `overloaded`. */
import { expect, test } from 'vitest';
import { AlarmList } from '../metrics/alarm-list.ts';
import type { Clock } from '../ports/clock.ts';
import { silentLogger } from '../system/silent-logger.ts';
import { OverloadMonitor } from './overload-monitor.ts';

/** Returns the seconds in which the alarm is raised, if calls are refused in the given ones. */
function secondsWithAlarm(...refusedIn: number[]): number[] {
  let second = 0;
  const clock = { nowMs: () => 1_000 * second } as Clock;
  const alarms = new AlarmList('application', silentLogger, () => {});
  const monitor = new OverloadMonitor({ self: 1, clock, logger: silentLogger }, alarms);
  const seconds: number[] = [];
  for (; second < 30; second += 1) {
    if (refusedIn.includes(second)) monitor.onRefused(2);
    monitor.onTick(clock.nowMs());
    if (alarms.active.length > 0) seconds.push(second);
  }
  expect([monitor.refusedCount, monitor.isOverloaded]).toEqual([2 * refusedIn.length, false]);
  return seconds;
}

test('short spikes raise no alarm', () => {
  expect(secondsWithAlarm(1, 2, 3, 10, 11)).toEqual([]);
});

test('lasting overload raises the alarm, until five seconds after the last refusal', () => {
  expect(secondsWithAlarm(1, 3, 5, 7, 8)).toEqual([7, 8, 9, 10, 11, 12]);
});
