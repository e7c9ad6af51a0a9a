/** Checks the relative links in every Markdown file. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { allFiles, read, root } from './source-files.ts';

const documents = allFiles().filter((path) => path.endsWith('.md'));

const removeCodeBlocks = (markdown: string): string =>
  markdown.replace(/^ *(```|~~~)[\s\S]*?^ *\1/gm, '');

/** Returns the targets of inline links, images and link definitions that have no URL scheme. */
function findRelativeLinks(markdown: string): string[] {
  const prose = removeCodeBlocks(markdown).replace(/`[^`\n]*`/g, 'code');
  return [...prose.matchAll(/\]\(([^)\s]+)[^)]*\)|^\[[^\]^]+\]: +(\S+)/gm)]
    .map(([, inline, definition]) => inline ?? definition ?? '')
    .filter((target) => !/^[a-z]+:/.test(target));
}

/** Returns the anchors that GitHub generates for the headings. */
function findAnchors(markdown: string): string[] {
  const counts = new Map<string, number>();
  return [...removeCodeBlocks(markdown).matchAll(/^#{1,6} +(.*?) *$/gm)].map(([, heading = '']) => {
    const slug = heading
      .replace(/\]\([^)]*\)/g, '')
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-');
    const count = counts.get(slug) ?? 0;
    counts.set(slug, count + 1);
    return count === 0 ? slug : `${slug}-${count}`;
  });
}

function isBroken(document: string, link: string): boolean {
  const [path = '', fragment] = decodeURI(link).split('#');
  const target = path === '' ? document : join(dirname(document), path);
  if (!existsSync(join(root, target))) return true;
  if (fragment === undefined || !target.endsWith('.md')) return false;
  return !findAnchors(read(target)).includes(fragment);
}

test('finds relative links, ignoring URLs and code', () => {
  const markdown = [
    '[a](a.md#top), ![`b`](b.svg "title"), [c](https://example.com) and `d[0](e)`',
    '[f]: f.md',
    '```js',
    'g[0](h);',
    '```',
  ].join('\n');
  expect(findRelativeLinks(markdown)).toEqual(['a.md#top', 'b.svg', 'f.md']);
});

test('derives anchors from headings as GitHub does', () => {
  const markdown = ['# `RSL_X`, and [more](a.md)', '## Twice', '## Twice', '```', '# no', '```'];
  expect(findAnchors(markdown.join('\n'))).toEqual(['rsl_x-and-more', 'twice', 'twice-1']);
});

test('every relative link points to an existing file and heading', () => {
  const broken = documents.flatMap((document) =>
    findRelativeLinks(read(document))
      .filter((link) => isBroken(document, link))
      .map((link) => `${document}: ${link}`),
  );
  expect(broken).toEqual([]);
});
