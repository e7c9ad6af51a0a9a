/** Checks that the generated C++ layout header is up to date. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { generateLayoutHeader } from '../test/layout-header.ts';

test('native/layout.h matches layout.ts', () => {
  const header = readFileSync(new URL('../native/layout.h', import.meta.url), 'utf8');
  expect(header).toBe(generateLayoutHeader());
});
