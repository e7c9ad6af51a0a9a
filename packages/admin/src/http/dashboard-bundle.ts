/**
 * Bundles the dashboard for the browser. The package's build replaces this module with the value of
 * `files`, so the published package needs no bundler and reads no files.
 */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const pathOf = (file: string): string => fileURLToPath(new URL(`../../${file}`, import.meta.url));
const read = (file: string): string => readFileSync(pathOf(file), 'utf8');

/** The third-party packages in the bundle. */
export const libraries = ['preact', 'uplot'];

const licenses = libraries.map((name) => `/*! ${name}\n${read(`node_modules/${name}/LICENSE`)}*/`);

const { outputFiles } = await build({
  entryPoints: [
    { in: pathOf('dashboard/main.tsx'), out: 'dashboard' },
    { in: pathOf('dashboard/styles/main.css'), out: 'dashboard' },
  ],
  outdir: 'dist',
  write: false,
  bundle: true,
  minify: true,
  format: 'iife',
  target: ['chrome111', 'firefox115', 'safari16.4'],
  footer: { js: licenses.join('\n') },
});

/** The text of each file, by its URL path. */
export const files: Readonly<Record<string, string>> = {
  '/': read('dashboard/index.html'),
  '/icon.svg': read('dashboard/icon.svg'),
  ...Object.fromEntries(outputFiles.map(({ path, text }) => [`/${basename(path)}`, text])),
};
