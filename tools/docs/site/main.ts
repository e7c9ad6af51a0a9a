/** `npm run docs` builds and serves the site. With `--check`, it checks the site and exits. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import getPort from 'get-port';
import { build, serve } from 'vitepress';
import { checkInBrowser } from './browser.ts';
import { collectPages } from './collect.ts';
import { findDeadLinks } from './links.ts';
import { htmlFolder } from './pages.ts';

const { values } = parseArgs({
  options: {
    base: { type: 'string', default: '/' },
    check: { type: 'boolean', default: false },
    port: { type: 'string', default: '4173' },
  },
});
const base = join('/', values.base, '/');

console.error('Generating the API reference...');
await collectPages();
await build(import.meta.dirname, { base });
const port = await getPort({ port: Number(values.port) });
await serve({ root: import.meta.dirname, base, port });

if (values.check) {
  const files = readdirSync(htmlFolder, { recursive: true, encoding: 'utf8' }).map((path) => {
    const html = path.endsWith('.html') ? readFileSync(join(htmlFolder, path), 'utf8') : '';
    return [base + path, html] as const;
  });
  const withDiagrams = files.filter(([, html]) => html.includes('class="diagram"'));
  const home = new URL(base, `http://127.0.0.1:${port}`);
  const problems = [
    ...findDeadLinks(new Map(files)),
    ...(await checkInBrowser(
      home,
      withDiagrams.map(([path]) => path),
    )),
  ];
  for (const problem of problems) console.error(problem);
  const count = files.filter(([, html]) => html !== '').length;
  console.log(`${count} pages, ${withDiagrams.length} with diagrams: ${problems.length} problems`);
  process.exit(problems.length === 0 ? 0 : 1);
}
