/** Tests that AddressBackoff uses bounded memory. */
import { expect, test } from 'vitest';
import { defaultClientTimings } from '../client-options.ts';
import { AddressBackoff } from './address-backoff.ts';

test('tracks only the 255 most recently disconnected addresses', () => {
  const backoff = new AddressBackoff(defaultClientTimings);
  for (let i = 0; i < 1_000; i += 1) backoff.onDisconnect(`address ${i}`, 0, 0);
  const isCoolingDown = (i: number): boolean => !backoff.isAvailable(`address ${i}`, 1);
  expect([isCoolingDown(999), isCoolingDown(745), isCoolingDown(744), isCoolingDown(0)]).toEqual([
    true,
    true,
    false,
    false,
  ]);
});
