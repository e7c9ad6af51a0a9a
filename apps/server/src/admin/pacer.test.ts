/** Tests the rate and the fairness of `Pacer`. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { Pacer } from './pacer.ts';

test('a flood gets the burst and then the rate, and another host does not wait behind it', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const pacer = new Pacer(100);
  let turns = 0;
  for (let i = 0; i < 500; i++) pacer.request('flood', () => turns++);
  vi.advanceTimersByTime(1_005);
  expect(turns).toBe(150);
  const [probe, cancelled] = [vi.fn(), vi.fn()];
  pacer.request('gone', cancelled);
  pacer.request('probe', probe);
  pacer.cancel('gone', cancelled);
  vi.advanceTimersByTime(20);
  expect(probe).toHaveBeenCalledOnce();
  expect(cancelled).not.toHaveBeenCalled();
});
