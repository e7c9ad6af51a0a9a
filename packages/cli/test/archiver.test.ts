/** The parts of the archiver that need no group. */
import { InvalidOptionError } from '@rsl/core';
import { expect, test } from 'vitest';
import { DowntimeMargin } from '../src/archiver/downtime-margin.ts';
import { Source } from '../src/archiver/source.ts';

test('says that a member is too old', async () => {
  const error = new InvalidOptionError('operation', 'this node has no operation "log.status"');
  const source = new Source({ call: () => Promise.reject(error) } as never, 2, {} as never);
  await expect(source.status()).rejects.toMatchObject({
    cause: { code: 'RSL_INCOMPATIBLE', message: expect.stringContaining('upgrade the members') },
  });
});

test('reports the margin by the limit that is reached first, and again once it has halved', () => {
  const margin = new DowntimeMargin();
  const poll = (slots: number, bytes: number, nowMs: number) => {
    margin.add(slots, bytes);
    return margin.poll({ slots: 1_000, bytes: 10_000, ms: 60_000 }, nowMs);
  };
  expect(poll(1e6, 1e6, 0)).toBeUndefined(); // Catching up says nothing about the rate.
  expect(poll(1, 1, 5_000)).toBeUndefined();
  expect(poll(100, 100, 10_000)).toMatch('at least 50 s');
  expect(poll(150, 100, 15_000)).toBeUndefined();
  expect(poll(1, 5_000, 20_000)).toMatch('at least 10 s');
});
