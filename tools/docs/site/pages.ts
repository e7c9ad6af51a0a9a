/** Decides which files of the repository become pages of the site, and where links lead there. */
import { existsSync } from 'node:fs';
import { dirname, extname, join, relative } from 'node:path';
import { allFiles, root } from '../../repo/conventions/all-files.ts';

export const markdownFolder = join(root, 'tools/docs/dist/markdown');
export const htmlFolder = join(root, 'tools/docs/dist/html');

const renamed: Readonly<Record<string, string>> = {
  'README.md': 'overview.md',
  'ARCHITECTURE.md': 'architecture.md',
  'CONTRIBUTING.md': 'contributing.md',
  'SECURITY.md': 'security.md',
  'docs/README.md': 'contents.md',
};

const files = allFiles();

/** Returns the path on the site of a Markdown file or an image. */
export const sitePathOf = (path: string): string =>
  renamed[path] ?? path.replace(/^docs\//, '').replace(/README\.md$/, 'index.md');

export const images = files.filter((path) => /^docs\/.*\.(png|svg)$/.test(path));

/** The files that are printed in full, at the end of the README of their folder. */
export const listedFiles = files.filter((path) => /^(examples|deploy)\/(?!.*\.md$)/.test(path));

export const readmeOf = (listedFile: string): string =>
  `${/^(examples\/[^/]+|deploy)/.exec(listedFile)?.[0]}/README.md`;

export const headingOf = (listedFile: string): string =>
  relative(dirname(readmeOf(listedFile)), listedFile);

export const pages = files.filter(
  (path) =>
    path in renamed ||
    /^(docs|examples|deploy)\/.*\.md$|^(packages|apps)\/[^/]+\/(README|[a-z-]+)\.md$/.test(path),
);

/** Returns the anchor that GitHub gives a heading, so that one link works in both places. */
export const slugify = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');

/** Translates a link in `page`. Returns undefined for a file that exists but is not on the site. */
export function resolveLink(page: string, link: string): string | undefined {
  if (/^([a-z]+:|#)/.test(link)) return link;
  const [path = '', fragment] = link.split('#');
  const target = join(dirname(page), path).replace(/\/$/, '');
  const linkTo = (file: string, anchor?: string): string =>
    `./${relative(dirname(sitePathOf(page)), sitePathOf(file))}${anchor ? `#${anchor}` : ''}`;

  const document = extname(target) === '' ? join(target, 'README.md') : target;
  if (pages.includes(document) || images.includes(document)) return linkTo(document, fragment);
  const listed = listedFiles.find((file) => `${file}/`.startsWith(`${target}/`));
  if (listed !== undefined) return linkTo(readmeOf(listed), slugify(headingOf(listed)));
  return existsSync(join(root, target)) ? undefined : link;
}
