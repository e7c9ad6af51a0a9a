/** The sections of `rsl-bench breadth`, in the order in which they run. */
import type { Suites } from './machines/collections.ts';
import type { Section } from './section.ts';

interface SectionModule {
  run(this: void, section: Section): Promise<void>;
}

/** Such a section only lists handlers, because a node copies its file as a machine's module. */
const ofHandlers = (suites: Promise<Suites>): SectionModule => ({
  run: async (section) => (await import('./handlers.ts')).compareHandlers(section, await suites),
});

export const sectionLoaders = {
  values: () => import('./sections/values.ts'),
  arrays: () => ofHandlers(import('./sections/arrays.ts')),
  dictionaries: () => ofHandlers(import('./sections/dictionaries.ts')),
  scans: () => ofHandlers(import('./sections/scans.ts')),
  results: () => ofHandlers(import('./sections/results.ts')),
  memory: () => import('./sections/memory.ts'),
  watches: () => import('./sections/watches.ts'),
  work: () => import('./sections/work.ts'),
  connections: () => import('./sections/connections.ts'),
  sqlite: () => import('./sections/sqlite.ts'),
  snapshots: () => import('./sections/snapshots.ts'),
  deploys: () => import('./sections/deploys.ts'),
  archive: () => import('./sections/archive.ts'),
  start: () => import('./sections/start.ts'),
  testing: () => import('./sections/testing.ts'),
  simulation: () => import('./sections/simulation.ts'),
  groups: () => import('./sections/groups.ts'),
  http: () => import('./sections/http.ts'),
} satisfies Record<string, () => SectionModule | Promise<SectionModule>>;

export type SectionName = keyof typeof sectionLoaders;

export const sectionNames = Object.keys(sectionLoaders) as SectionName[];
