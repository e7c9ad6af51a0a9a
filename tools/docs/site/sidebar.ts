/** The sidebar, in the order in which a newcomer needs the pages. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { entryPoints } from './entry-points.ts';
import { markdownFolder, pages, sitePathOf } from './pages.ts';

/**
 * Each word names a page of the site. `FOLDER/` adds the pages in that folder that no section
 * names, so a new page appears without an entry here.
 */
const sections = {
  'From nothing to production': 'overview tutorial guide/machines guide/production',
  Reference: 'contents comparison reference/glossary reference/errors reference/limits reference/',
  'Reference: concepts': `concepts/state-machines concepts/consensus concepts/calls
    concepts/storage concepts/`,
  'Reference: building': `guide/installing reference/machines guide/slices guide/effects
    guide/locks guide/queues guide/indexes guide/large-state guide/many-groups guide/testing
    guide/toolchains guide/calendar guide/simulation`,
  'Reference: operating': `guide/deployment guide/security security guide/monitoring
    guide/operations guide/backup guide/reconfiguration
    guide/leadership guide/upgrades guide/performance guide/ deploy/`,
  'Reference: stores and transports': 'guide/custom-adapters guide/nvm guide/rdma',
  Packages: 'packages/node/index packages/core/index packages/ apps/',
  'Redis server': 'apps/server/index apps/server/clients apps/server/commands',
  Examples: 'examples/index examples/quick-start/index examples/',
  Internals: 'architecture internals/protocol internals/ decisions/index contributing',
};
const openSectionCount = 1;

const titles: Readonly<Record<string, string>> = {
  overview: 'What is RSL?',
  contents: 'All pages',
  security: 'Threat model',
};

function itemOf(name: string): DefaultTheme.SidebarItem {
  const heading = /^# (.*)/m.exec(readFileSync(join(markdownFolder, `${name}.md`), 'utf8'))?.[1];
  const text = titles[name] ?? heading?.replaceAll('`', '') ?? name;
  return { text, link: `/${name.replace(/index$/, '')}` };
}

/** Throws if a page belongs to no section. */
export function createSidebar(): DefaultTheme.SidebarMulti {
  const names = pages.map((page) => sitePathOf(page).replace(/\.md$/, ''));
  const words = Object.values(sections).flatMap((list) => list.split(/\s+/));
  const expand = (word: string): string[] =>
    names.filter((name) =>
      word.endsWith('/') ? name.startsWith(word) && !words.includes(name) : name === word,
    );
  const placed = [...words, 'decisions/'].flatMap(expand);
  const missing = names.filter((name) => !placed.includes(name));
  if (missing.length > 0) {
    throw new Error(`Add these pages to tools/docs/site/sidebar.ts: ${missing.join(', ')}`);
  }
  const api = entryPoints.map(({ name, page }) => ({ text: name, link: `/${page}` }));
  return {
    '/api/': [{ ...itemOf('api/index'), items: api }],
    '/decisions/': [{ ...itemOf('decisions/index'), items: expand('decisions/').map(itemOf) }],
    '/': Object.entries(sections).map(([text, list], i) => ({
      text,
      collapsed: i >= openSectionCount,
      items: list.split(/\s+/).flatMap(expand).map(itemOf),
    })),
  };
}
