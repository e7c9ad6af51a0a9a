/** Tests how links are translated for the site, and that dead ones are found. */
import { expect, test } from 'vitest';
import { findDeadLinks } from './links.ts';
import { resolveLink } from './pages.ts';

test('reports dead links, dead anchors and external resources', () => {
  const good = '<a href="b/#top"></a><a href="https://example.com"></a>';
  const bad = '<a href="c.html"></a><a href="b/#end"></a><img src="https://example.com/a.png">';
  const files = new Map([
    ['/a.html', good + bad],
    ['/b/index.html', '<h1 id="top"></h1>'],
  ]);
  expect(findDeadLinks(files)).toEqual([
    '/a.html: dead link c.html',
    '/a.html: dead anchor b/#end',
    '/a.html: external resource https://example.com/a.png',
  ]);
});

test.each([
  ['../packages/node/README.md#usage', './packages/node/index.md#usage'],
  ['../examples/bank', './examples/bank/index.md'],
  ['../examples/bank/client.ts', './examples/bank/index.md#clientts'],
  ['../packages/core/src/index.ts', undefined],
  ['missing.md', 'missing.md'],
])('translates the link %s to %s', (link, expected) => {
  expect(resolveLink('docs/tutorial.md', link)).toBe(expected);
});
