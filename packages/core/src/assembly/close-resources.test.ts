/** Tests that closing a replica settles although its disk hangs. */
import { expect, test, vi } from 'vitest';
import { RslError } from '../errors/errors.ts';
import { silentLogger } from '../system/silent-logger.ts';
import { systemClock } from '../system/system-clock.ts';
import { closeResources } from './close-resources.ts';

const stalled = new RslError('RSL_STORAGE_STALLED', 'the disk hangs');
const hang = () => new Promise<void>(() => {});

/** Returns a context in which every timer fires as soon as nothing else is left to run. */
function createContext(failure: RslError | undefined, isLogHung = false) {
  const periodsMs: number[] = [];
  const everyMs = (periodMs: number, tick: () => void) => {
    periodsMs.push(periodMs);
    const immediate = setImmediate(tick);
    return () => clearImmediate(immediate);
  };
  const clock = { ...systemClock, everyMs };
  const watchLog = (onStalled: () => void) => {
    if (isLogHung) setImmediate(onStalled);
  };
  return { clock, failure, logger: silentLogger, periodsMs, watchLog };
}

test('runs the remaining steps once the log hangs, and then rejects', async () => {
  const next = vi.fn(async () => {});
  const closing = closeResources([hang, next], createContext(undefined, /* isLogHung */ true));
  await expect(closing).rejects.toMatchObject({ code: 'RSL_STORAGE_STALLED' });
  expect(next).toHaveBeenCalledOnce();
});

test('waits briefly and resolves if the stall has already been reported', async () => {
  const context = createContext(stalled);
  await closeResources([hang, hang], context);
  expect(context.periodsMs).toEqual([1_000, 1_000]);
});

test('guards the exit of the process only while the write is stuck', async () => {
  const listenerCount = process.listenerCount('exit');
  let finish = (): void => {};
  const write = new Promise<void>((resolve) => (finish = resolve));
  const closing = closeResources([() => write], { ...createContext(stalled), clock: systemClock });
  expect(process.listenerCount('exit')).toBe(listenerCount + 1);
  finish();
  await closing;
  await new Promise(setImmediate);
  expect(process.listenerCount('exit')).toBe(listenerCount);
});

test('waits for a slow step for as long as the log does not hang', async () => {
  const events: string[] = [];
  const slow = async () => {
    for (let i = 0; i < 10; i += 1) await new Promise(setImmediate);
    events.push('slow');
  };
  await closeResources([slow, async () => void events.push('next')], createContext(undefined));
  expect(events).toEqual(['slow', 'next']);
});

test('runs the steps after one that rejects, and stops guarding the exit', async () => {
  const listenerCount = process.listenerCount('exit');
  const error = new Error('injected');
  const next = vi.fn(async () => {});
  const context = { ...createContext(stalled), clock: systemClock };
  await expect(closeResources([() => Promise.reject(error), next], context)).rejects.toBe(error);
  await new Promise(setImmediate);
  expect(process.listenerCount('exit')).toBe(listenerCount);
  expect(next).toHaveBeenCalledOnce();
});
