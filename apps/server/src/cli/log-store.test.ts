/** Tests the refusal of files in memory. */
import { expect, test } from 'vitest';
import { checkMemoryStorage } from './log-store.ts';
import type { StartSettings } from './start-settings.ts';

const local = { host: '127.0.0.1', port: 1 };
const exposed = { host: '0.0.0.0', port: 1 };
const inMemory = {
  data: '/dev/shm/rsl-missing/data',
  listen: local,
  client: local,
} as StartSettings;

test.for<[string, Partial<StartSettings>]>([
  ['--data', { listen: exposed }],
  ['--data', { client: exposed }],
  ['--log', { log: '/dev/shm/rsl-missing.log' }],
])('refuses %s in memory with %o, unless that is allowed', ([option, flags], { skip }) => {
  if (process.platform !== 'linux') skip('needs Linux');
  expect(() => checkMemoryStorage(inMemory)).not.toThrow();
  const settings = { ...inMemory, ...flags } as StartSettings;
  expect(() => checkMemoryStorage(settings)).toThrow(new RegExp(`${option}.* is in memory`));
  expect(() => checkMemoryStorage({ ...settings, allowMemoryStorage: true })).not.toThrow();
});
