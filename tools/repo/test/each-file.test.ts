/** The setup of a test file undoes what the previous file left in the process. */
import { expect, test, vi } from 'vitest';

// This runs outside a test, where Vitest resets nothing by itself.
vi.stubEnv('RSL_LEFT_BEHIND', '1');
vi.stubGlobal('leftBehind', 1);
vi.useFakeTimers();
vi.resetModules();
await import('./each-file.ts');
const leftBehind = {
  variable: 'RSL_LEFT_BEHIND' in process.env,
  global: 'leftBehind' in globalThis,
  fakeTimers: vi.isFakeTimers(),
};

test('a file starts without the stubs of the previous file', () => {
  expect(leftBehind).toEqual({ variable: false, global: false, fakeTimers: false });
});
