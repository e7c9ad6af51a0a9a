/** Collects the pages of the site in one folder, which VitePress then builds. */
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import { read, root } from '../../repo/conventions/source-files.ts';
import { findBlocks } from '../code-blocks/blocks.ts';
import { writeApiReference } from './api.ts';
import * as site from './pages.ts';

const languages: Readonly<Record<string, string>> = { '': 'docker', mjs: 'js', service: 'ini' };

const fence = (language: string, code: string): string => `~~~${language}\n${code}~~~\n`;

export async function collectPages(): Promise<void> {
  const orphan = site.listedFiles.map(site.readmeOf).find((page) => !site.pages.includes(page));
  if (orphan !== undefined) throw new Error(`Add ${orphan}, the page that shows its folder.`);

  rmSync(site.markdownFolder, { recursive: true, force: true });
  for (const page of site.pages) {
    const text = read(page).replace(/^ *<!--[\s\S]*?-->\n/gm, '');
    write(site.sitePathOf(page), text + listFiles(page));
  }
  for (const image of site.images) {
    cpSync(join(root, image), join(site.markdownFolder, site.sitePathOf(image)));
  }
  // Mermaid's own bundle is served as it is, because bundling it again is slow.
  for (const path of ['mermaid.esm.min.mjs', 'chunks']) {
    const from = new URL(path, import.meta.resolve('mermaid'));
    const to = join(site.markdownFolder, 'public/mermaid', path);
    cpSync(from, to, { recursive: true, filter: (file) => !file.endsWith('.map') });
  }
  write('index.md', createHome());
  await writeApiReference();
}

function write(path: string, text: string): void {
  mkdirSync(dirname(join(site.markdownFolder, path)), { recursive: true });
  writeFileSync(join(site.markdownFolder, path), text);
}

function listFiles(page: string): string {
  const sections = site.listedFiles
    .filter((file) => site.readmeOf(file) === page)
    .toSorted((a, b) => Number(a.endsWith('.json')) - Number(b.endsWith('.json')))
    .map((file) => {
      const extension = extname(file).slice(1);
      const code = fence(languages[extension] ?? extension, read(file));
      return `### ${site.headingOf(file)}\n\n${code}`;
    });
  return sections.length === 0 ? '' : ['\n## Source files\n', ...sections].join('\n');
}

function createHome(): string {
  const blocks = findBlocks('README.md', read('README.md'));
  const install = blocks.findIndex(({ code }) => /^npm install/m.test(code));
  if (install < 0) throw new Error('The home page needs the install line of README.md.');
  return [
    `---\n${read('tools/docs/site/home.yaml')}---\n`,
    '## A transaction and a live query\n',
    ...blocks.slice(install, install + 4).map(({ code, language }) => fence(language, code)),
  ].join('\n');
}
