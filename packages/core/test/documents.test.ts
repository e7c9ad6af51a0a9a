/** Checks that the reference documents for errors and limits match the code. */
import { readFileSync } from 'node:fs';
import { renderErrorsDocument } from '@rsl/fixtures/core/errors-document.ts';
import { documentPath } from '@rsl/fixtures/paths.ts';
import { expect, test } from 'vitest';
import { defaultLimits, defaultSlowThresholds, defaultTimings } from '../src/limits.ts';

const readDocument = (name: string): string =>
  readFileSync(documentPath(`reference/${name}`), 'utf8');

test('docs/reference/errors.md matches the output of tools/repo/write-error-docs.ts', () => {
  expect(readDocument('errors.md')).toBe(renderErrorsDocument());
});

/** Maps each name in docs/reference/limits.md to the text of its default. */
function readDocumentedDefaults(): Map<string, string> {
  const row = /^\| `([A-Za-z]+)` \| ([^|]+) \|/gm;
  const rows = [...readDocument('limits.md').matchAll(row)];
  return new Map(rows.map(([, name = '', value = '']) => [name, value.trim()]));
}

const parseQuantity = (text: string): number => {
  if (text.includes(' + '))
    return text.split(' + ').reduce((sum, part) => sum + parseQuantity(part), 0);
  const [, digits = '', unit = ''] = /^([0-9,]+)(?: (KiB|MiB|ms))?$/.exec(text) ?? [];
  const number = Number(digits.replaceAll(',', ''));
  return unit === 'KiB' ? number * 1024 : unit === 'MiB' ? number * 1024 * 1024 : number;
};

const defaults = { ...defaultLimits, ...defaultTimings, ...defaultSlowThresholds };

test.each(Object.entries(defaults))(
  'docs/reference/limits.md lists %s with its default',
  (name, value) => {
    const text = readDocumentedDefaults().get(name);
    expect(text, `${name} has no row in docs/reference/limits.md`).toBeDefined();
    expect(parseQuantity(text ?? ''), `${name} is documented as ${text}`).toBe(value);
  },
);

test('the core sections of docs/reference/limits.md list exactly the limits that exist', () => {
  const core = readDocument('limits.md').split('\n## Other')[0] ?? '';
  const names = [...core.matchAll(/^\| `([A-Za-z]+)` \|/gm)].map(([, name]) => name ?? '');
  const known = Object.keys(defaults);
  expect(new Set(names)).toEqual(new Set(known));
  expect(names).toHaveLength(known.length);
});
