/** Tests the bound on the log of stripped keys. */
import { silentLogger } from '@rsl/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createStrippedKeyLog } from './stripped-key-log.ts';

test('logs each key once per minute, and at most ten keys', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const keys: unknown[] = [];
  const warn = (fields: object): void => void keys.push(Reflect.get(fields, 'key'));
  const log = createStrippedKeyLog({ ...silentLogger, warn });
  for (const key of 'aabcdefghijkl') log('order', key);
  now.mockReturnValue(60_000);
  for (const key of 'laa') log('order', key);
  expect(keys.join('')).toBe('abcdefghijla');
});
