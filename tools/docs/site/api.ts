/** Generates the API reference: one Markdown page for each entry point of a published package. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Application, type TypeDocOptions } from 'typedoc';
import type { PluginOptions } from 'typedoc-plugin-markdown';
import { root } from '../../repo/conventions/all-files.ts';
import { entryPoints } from './entry-points.ts';
import { markdownFolder, slugify } from './pages.ts';

const tsconfig = join(dirname(markdownFolder), 'tsconfig.api.json');
const sources = entryPoints.map(({ source }) => source);

const options: TypeDocOptions & PluginOptions = {
  name: 'API reference',
  plugin: [fileURLToPath(import.meta.resolve('typedoc-plugin-markdown'))],
  entryPoints: sources,
  tsconfig,
  out: join(markdownFolder, 'api'),
  readme: 'none',
  logLevel: 'Warn',
  // `npm run typecheck` reports type errors, and is much faster.
  skipErrorChecking: true,
  disableSources: true,
  excludeExternals: true,
  validation: { notDocumented: true, notExported: false },
  packagesRequiringDocumentation: entryPoints.map(({ packageName }) => packageName),
  requiredToBeDocumented: ['Class', 'Function', 'Interface', 'TypeAlias', 'Variable'],
  groupOrder: ['Functions', 'Variables', 'Interfaces', 'Classes', '*'],
  sort: ['required-first', 'alphabetical'],
  useCustomAnchors: true,
  router: 'module',
  entryFileName: 'index',
  flattenOutputFiles: true,
  excludeScopesInPaths: true,
  hideBreadcrumbs: true,
  hidePageHeader: true,
  sanitizeComments: true,
  expandParameters: true,
  expandObjects: true,
  indexFormat: 'table',
  parametersFormat: 'table',
  classPropertiesFormat: 'table',
  interfacePropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideInherited: true, hideModifiers: true, hideOverrides: true },
};

/** As headings, labels such as "Parameters" would each become a search result. */
const label = /^#{4,} ([A-Z][\w ]*)$/gm;

export async function writeApiReference(): Promise<void> {
  const files = [join(root, 'tools/repo/globals.d.ts'), ...sources];
  writeFileSync(tsconfig, JSON.stringify({ extends: join(root, 'tsconfig.base.json'), files }));
  const typedoc = await Application.bootstrapWithPlugins(options);
  const project = await typedoc.convert();
  if (project !== undefined) {
    typedoc.validate(project);
    await typedoc.generateOutputs(project);
  }
  if (project === undefined || typedoc.logger.hasErrors() || typedoc.logger.hasWarnings()) {
    throw new Error('Cannot generate the API reference. Fix the problems that are listed above.');
  }
  for (const { page } of entryPoints) {
    const path = join(markdownFolder, page);
    const text = readFileSync(path, 'utf8')
      // TypeDoc links to constructors, but gives them no anchors.
      .replace(/\[(`constructor`)\]\(.*?\)/g, '$1')
      .replace(/^#+ Constructors\n/gm, '')
      .replace(label, '**$1**')
      // A title or a group, such as "Classes", must not take the anchor of a type with that name.
      .replace(/^##? (.+)$/gm, (line, group: string) => `${line} {#all-${slugify(group)}}`);
    writeFileSync(path, text);
  }
}
