import { expect, test } from 'vitest';
import { append, MiB, openLog, createTempFilePath, vote } from './fixture.ts';

test('what waits for the disk has taken its room already (S5)', async () => {
  // A leader that believed there was room would go on, be refused, and stop.
  const log = await openLog(createTempFilePath(), { bytes: 4 * MiB });
  const before = log.info().bytesFree;
  const slots = Array.from({ length: 10 }, (_, i) => i + 1);
  const all = slots.map((slot) => append(log, [vote(slot, 1, 100_000)]));
  expect(log.info().bytesFree).toBeLessThanOrEqual(before - 1_000_000);
  await Promise.all(all);
  expect(log.info().bytesFree).toBeLessThanOrEqual(before - 1_000_000);
  expect(log.info().bytesFree).toBeGreaterThan(before - 1_100_000);
  await log.close();
});
