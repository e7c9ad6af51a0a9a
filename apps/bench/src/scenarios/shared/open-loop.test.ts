/** Tests which commands count toward the maximum throughput. */
import type { Replica } from '@rsl/core';
import { expect, test, vi } from 'vitest';
import { generateCommands, measureMaxThroughput } from './open-loop.ts';

// Replace each sleep with one pass of the event loop, so that the test does not depend on timing.
vi.mock('node:timers/promises', () => ({
  setTimeout: () => new Promise((resolve) => setImmediate(resolve)),
}));

type Outcome = 'result' | 'error';

/** Measures a fake replica on which every command has the same outcome. */
function measure(outcome: Outcome): Promise<number> {
  const proposeMany = (commands: Uint8Array[], listener: Record<Outcome, () => void>): void => {
    setImmediate(() => {
      for (const _ of commands) listener[outcome]();
    });
  };
  const commands = generateCommands({ commandBytes: 64, keys: 10, perSecond: 0 });
  return measureMaxThroughput({ proposeMany } as unknown as Replica, commands, {
    callsInFlight: 10,
    ms: 20,
  });
}

test('the maximum throughput counts only the commands that succeed', async () => {
  expect(await measure('error')).toBe(0);
  expect(await measure('result')).toBeGreaterThan(0);
});
