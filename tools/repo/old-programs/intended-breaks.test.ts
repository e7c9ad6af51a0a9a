/** Tests that the list of intended breaks excuses only what a changeset or changelog describes. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withTempDir } from '../packages/tarballs.ts';
import { checkEntry, checkOutcome } from './intended-breaks.ts';

const listed = {
  commit: 'abc',
  program: 'examples/bank',
  failure: 'no export named pay',
  file: '.changeset/pay.md',
  entry: 'Call send instead.',
};

test('an entry needs a released program, and its sentence in a changeset or changelog', () =>
  withTempDir('breaks', (folder) => {
    mkdirSync(join(folder, '.changeset'));
    for (const file of [listed.file, 'README.md'])
      writeFileSync(join(folder, file), 'Pay is gone. Call send\n  instead.\n');
    const check = (change: object) =>
      checkEntry({ ...listed, ...change }, folder, new Map([['abc', ['examples/bank']]]));
    expect(check({})).toBeUndefined();
    expect(check({ commit: 'def' })).toMatch(/not a released commit/);
    expect(check({ program: 'examples/shop' })).toMatch(/has the program examples.shop/);
    expect(check({ file: 'README.md' })).toMatch(/neither/);
    expect(check({ file: '.changeset/other.md' })).toMatch(/has no entry/);
    expect(check({ entry: 'Call give instead.' })).toMatch(/has no entry/);
    expect(check({ entry: '' })).toMatch(/has no entry/);
  }));

test('a program must work, or else fail in the way that is listed', () => {
  expect(checkOutcome(undefined, undefined)).toBeUndefined();
  expect(checkOutcome('timed out', undefined)).toBe('timed out');
  expect(checkOutcome('error: no export named pay', listed)).toBeUndefined();
  expect(checkOutcome('timed out', listed)).toMatch(/timed out/);
  expect(checkOutcome(undefined, listed)).toMatch(/remove it/);
});
