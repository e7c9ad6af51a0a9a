/** The VitePress configuration. `collectPages` must have run before it is loaded. */
import { defineConfig } from 'vitepress';
import { adaptMarkdown } from '../markdown.ts';
import { htmlFolder, markdownFolder, slugify } from '../pages.ts';
import { createSidebar } from '../sidebar.ts';

const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 24 24" fill="#5672cd">
  <path d="M12 5 20 19H4Z" fill="none" stroke="#5672cd" stroke-width="1.5"/>
  <circle cx="12" cy="5" r="4"/><circle cx="4" cy="19" r="4"/><circle cx="20" cy="19" r="4"/>
</svg>`;
const logo = `data:image/svg+xml,${encodeURIComponent(icon)}`;

export default defineConfig({
  title: 'RSL',
  description: 'Replicated state machines for Node.js, with multi-Paxos.',
  head: [['link', { rel: 'icon', href: logo }]],
  srcDir: markdownFolder,
  outDir: htmlFolder,
  cacheDir: '../dist/cache',
  metaChunk: true,
  // links.ts checks the built pages instead, including their anchors.
  ignoreDeadLinks: true,
  markdown: { anchor: { slugify }, attrs: { disable: true }, config: adaptMarkdown },
  vite: { build: { chunkSizeWarningLimit: 4_000, reportCompressedSize: false } },
  themeConfig: {
    logo,
    nav: [
      { text: 'Tutorial', link: '/tutorial' },
      { text: 'Machines', link: '/guide/machines' },
      { text: 'Production', link: '/guide/production' },
      { text: 'Reference', link: '/contents' },
      { text: 'Packages', link: '/packages/node/', activeMatch: '^/(packages|apps)/' },
      { text: 'Examples', link: '/examples/', activeMatch: '^/examples/' },
      { text: 'API', link: '/api/', activeMatch: '^/api/' },
    ],
    sidebar: createSidebar(),
    outline: [2, 3],
    footer: { message: 'Released under the MIT License.' },
    search: {
      provider: 'local',
      options: {
        miniSearch: {
          searchOptions: {
            combineWith: 'AND',
            fuzzy: 0.1,
            boostDocument: (id: string) => {
              if (/\/(decisions|internals)\//.test(id)) return 0.3;
              if (/\/(api|examples|deploy)\//.test(id)) return 0.6;
              return /\/(guide|concepts|tutorial)/.test(id) ? 1.5 : 1;
            },
          },
        },
      },
    },
  },
});
