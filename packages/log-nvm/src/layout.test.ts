import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { generateLayoutHeader } from './layout.ts';

test('C++ has the same layout', () => {
  const header = readFileSync(new URL('../native/layout.h', import.meta.url), 'utf8');
  expect(header).toBe(generateLayoutHeader());
});
