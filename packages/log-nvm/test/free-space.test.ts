/** Tests how an NVM log reports free space. */
import { expect, test } from 'vitest';
import { append, MiB, openLog, createTempFilePath, vote } from './fixture.ts';

test('counts pending appends as used space (S5)', async () => {
  // Otherwise a leader would keep proposing until an append is rejected, and then stop.
  const log = await openLog(createTempFilePath(), { bytes: 4 * MiB });
  const before = log.info().bytesFree;
  const slots = Array.from({ length: 10 }, (_, i) => i + 1);
  const appends = slots.map((slot) => append(log, [vote(slot, 1, 100_000)]));
  expect(log.info().bytesFree).toBeLessThanOrEqual(before - 1_000_000);
  await Promise.all(appends);
  expect(log.info().bytesFree).toBeLessThanOrEqual(before - 1_000_000);
  expect(log.info().bytesFree).toBeGreaterThan(before - 1_100_000);
  await log.close();
});
