/** Tests which calls are sampled, and which span each one is matched with. */
import { channel } from 'node:diagnostics_channel';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { mean } from '../math.ts';
import { beginRecording, CallSampler, endRecording, mergeSamples } from './recorder.ts';

const startSampler = (): CallSampler => CallSampler.start() ?? expect.unreachable();

beforeEach(beginRecording);
afterEach(endRecording);

test('matches awaited results with their own spans if several arrive together', async () => {
  const sampler = startSampler();
  const results = ['a', 'a', 'b'].map(async (request, i) => {
    if (i !== 1) channel('rsl:span').publish({ step: 'answer', request });
    await Promise.resolve();
    sampler.onResult(0, 1);
  });
  await Promise.all(results);
  expect(sampler.calls).toMatchObject([
    { cause: { request: 'a' }, index: 0 },
    { cause: { request: 'a' }, index: 1 },
    { cause: { request: 'b' }, index: 0 },
  ]);
});

test('a merged sample is bounded, and favors neither early calls nor a quiet process', () => {
  const [busy, quiet] = [startSampler(), startSampler()];
  for (let i = 0; i < 90_000; i += 1) busy.onResult(0, i < 45_000 ? 0 : 2);
  for (let i = 0; i < 10_000; i += 1) quiet.onResult(0, 11);
  const { calls } = mergeSamples([busy, quiet]);
  expect(calls.length).toBeLessThan(20_000);
  // The mean of all calls is 2. The tolerance is more than eight standard errors.
  expect(Math.abs(mean(calls.map(({ endMs, startMs }) => endMs - startMs)) - 2)).toBeLessThan(0.25);
});
