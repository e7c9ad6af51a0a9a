/** Tests that the clock of a simulated process is monotonic. */
import { expect, test } from 'vitest';
import { HostClock, ProcessClock, SimWorld } from '../../src/system/world.ts';

test('time never decreases if the machine clock slows down while a process is paused', () => {
  const world = new SimWorld();
  const machine = new HostClock(world, 1.5);
  const clock = new ProcessClock(world, machine);
  world.nowMs = 1_000;
  clock.pause(10_000);
  const before = clock.nowMs();
  world.nowMs = 2_000;
  machine.rate = 0.5;
  expect(clock.nowMs()).toBeGreaterThanOrEqual(before);
});
