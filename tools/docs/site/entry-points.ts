/** Lists the public entry points of the published packages, from their manifests. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { allFiles, root } from '../../repo/conventions/all-files.ts';

interface Manifest {
  readonly name: string;
  readonly private?: boolean;
  readonly exports?: Readonly<Record<string, { readonly '@rsl/source'?: string }>>;
}

const published = [...allFiles('packages'), ...allFiles('apps')]
  .filter((path) => /^\w+\/[^/]+\/package\.json$/.test(path))
  .flatMap((path) => {
    const manifest = JSON.parse(readFileSync(join(root, path), 'utf8')) as Manifest;
    return Object.entries(manifest.exports ?? {}).flatMap(([subpath, { '@rsl/source': file }]) => {
      if (manifest.private === true || file === undefined || subpath === './internal') return [];
      const name = join(manifest.name, subpath);
      const page = `api/${name.replace('@rsl/', '').replaceAll('/', '.')}.md`;
      return [{ name, packageName: manifest.name, page, source: join(root, dirname(path), file) }];
    });
  });

/** The modules that get a page in the API reference. */
export const entryPoints = [
  ...published,
  {
    name: '@rsl/node/inferred-types',
    packageName: '@rsl/node',
    page: 'api/node.inferred-types.md',
    source: join(root, 'tools/docs/site/inferred-types.ts'),
  },
];
