import { expect, test } from 'vitest';
import { defaultClientTimings } from './client-options.ts';
import { AddressBackoff } from './address-backoff.ts';

test('of any number of addresses it remembers those that were left last', () => {
  const rests = new AddressBackoff(defaultClientTimings);
  for (let i = 0; i < 1_000; i += 1) rests.onDisconnect(`address ${i}`, 0, 0);
  const resting = (i: number): boolean => !rests.isAvailable(`address ${i}`, 1);
  expect([resting(999), resting(936), resting(935), resting(0)]).toEqual([
    true,
    true,
    false,
    false,
  ]);
});
