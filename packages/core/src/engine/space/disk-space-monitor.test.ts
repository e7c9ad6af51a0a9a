/** Tests the thresholds and hysteresis of `DiskSpaceMonitor`. */
import { expect, test } from 'vitest';
import { DiskSpaceMonitor } from './disk-space-monitor.ts';

test('refuses commands before values, and clears both flags with hysteresis (S5)', () => {
  const monitor = new DiskSpaceMonitor(100);
  const states = [200, 100, 99, 60, 50, 49, 62, 63, 100, 124, 125].map((free) => {
    const changed = monitor.update(free);
    return [free, changed, monitor.isLow, monitor.isExhausted];
  });
  expect(states).toEqual([
    [200, false, false, false],
    [100, false, false, false],
    [99, true, true, false],
    [60, false, true, false],
    [50, false, true, false],
    [49, false, true, true],
    [62, false, true, true],
    [63, false, true, false],
    [100, false, true, false],
    [124, false, true, false],
    [125, true, false, false],
  ]);
});
