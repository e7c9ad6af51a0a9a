/** Tests that system calls are simulated only in a simulated process, and only during a run. */
import crypto from 'node:crypto';
import fs from 'node:fs';
import perfHooks from 'node:perf_hooks';
import timers from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test, vi } from 'vitest';
import { mountPoint } from '../../src/system/disk.ts';
import { currentProcess } from '../../src/system/host.ts';
import { listReplacements, withSimulatedSystem } from '../../src/system/system-calls.ts';
import { createHosts } from './fixture.ts';

const descriptors = (): unknown[] =>
  listReplacements().flatMap(({ calls, owner }) =>
    Object.keys(calls).map((name) => [
      Reflect.get(owner, name),
      Object.getOwnPropertyDescriptor(owner, name),
    ]),
  );

test('the originals return when the last of several runs has ended, even by failing', async () => {
  const before = descriptors();
  const original = setTimeout;
  let fail: (error: Error) => void = () => {};
  const first = withSimulatedSystem(() => new Promise((_, reject) => (fail = reject)));
  await withSimulatedSystem(async () => {});
  expect(setTimeout).not.toBe(original);
  fail(new Error('failed'));
  await expect(first).rejects.toThrow('failed');
  expect(descriptors()).toEqual(before);
});

test('fake timers that are removed during a run do not return after it', async () => {
  const original = setTimeout;
  vi.useFakeTimers();
  await withSimulatedSystem(async () => void vi.useRealTimers());
  expect(setTimeout).toBe(original);
});

test.each(['real', 'fake'])('a process has simulated time under %s timers', async (kind) => {
  if (kind === 'fake') vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const times = await createHosts().run(async () => {
    const seen: number[] = [];
    clearTimeout(setTimeout(() => seen.push(-1), 1));
    const interval = setInterval(() => seen.push(performance.now()), 400_000);
    await new Promise((resolve) => setTimeout(resolve, 1_000_000));
    clearInterval(interval);
    await timers.setTimeout(1_000_000);
    return [...seen, perfHooks.performance.now()];
  });
  expect(times).toEqual([400_000, 800_000, 2_000_000]);
});

test('randomness depends only on the seed', async () => {
  const draw = (seed: number) =>
    createHosts(seed).run(() => [crypto.randomBytes(8), crypto.randomInt(5, 1e9)]);
  expect(await draw(1)).toEqual(await draw(1));
  expect(await draw(1)).not.toEqual(await draw(2));
});

test('a process sees the real files outside its disk', async () => {
  const path = fileURLToPath(import.meta.url);
  const read = (): string => fs.readFileSync(path, 'utf8');
  expect(await createHosts().run(read)).toBe(read());
});

test('other code keeps the real system while a simulation is busy', async () => {
  const { host, world } = createHosts();
  host.spawn().everyMs(1, () => {});
  await withSimulatedSystem(async () => {
    const running = world.run(Infinity);
    for (const wait of [() => timers.setTimeout(1), () => fs.promises.stat('.')]) {
      await wait();
      expect(currentProcess()).toBeUndefined();
    }
    expect(() => fs.existsSync(mountPoint)).toThrow('not by a simulated process');
    world.stop();
    await running;
  });
});

test('concurrent worlds do not mix up their processes', async () => {
  const countOwnTurns = async (seed: number): Promise<number> => {
    const { host, run } = createHosts(seed);
    return run(async () => {
      let count = 0;
      for (let i = 0; i < 500; i += 1) {
        await timers.setTimeout(seed);
        if (currentProcess()?.host === host) count += 1;
      }
      return count;
    });
  };
  expect(await Promise.all([1, 2].map(countOwnTurns))).toEqual([500, 500]);
});
