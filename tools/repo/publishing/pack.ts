/** Packs the built packages, with the manifests, READMEs and changelogs that users get. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { run, withTempDir } from '../packages/tarballs.ts';
import { rewriteLinks } from './links.ts';
import { listPackages, type Manifest, readManifest, readRepositoryUrl } from './workspace.ts';

export interface Tarball {
  readonly name: string;
  readonly version: string;
  readonly path: string;
}

/** Writes the tarballs of `packages` to dist/packages in `root`, and returns them in order. */
export async function packAll(
  root: string,
  packages = listPackages(root),
  commit = 'HEAD',
): Promise<Tarball[]> {
  const destination = join(root, 'dist/packages');
  rmSync(destination, { recursive: true, force: true });
  mkdirSync(destination, { recursive: true });
  const repositoryUrl = readRepositoryUrl(root);
  const tarballs: Tarball[] = [];
  for (const {
    directory,
    manifest: { name, version },
  } of packages) {
    await withTempDir('pack', (temp) => {
      // pnpm selects the files, adds the license, sets the ranges of the other packages, and
      // applies the catalog and `publishConfig`.
      const packed = pack(join(root, directory), temp);
      // The tar of Git for Windows would take the drive letter of a full path for a host name.
      const folder = extract(basename(packed), temp);
      const manifest = {
        ...publishedManifest(readManifest(folder)),
        ...(repositoryUrl === undefined ? {} : repositoryFields(repositoryUrl, directory)),
      };
      writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest, undefined, 2));
      for (const document of ['README.md', 'CHANGELOG.md']) {
        const file = `${directory}/${document}`;
        if (!existsSync(join(root, file))) continue;
        const text = readFileSync(join(root, file), 'utf8');
        const options = { root, file, repositoryUrl, commit };
        writeFileSync(join(folder, document), rewriteLinks(text, options));
      }
      tarballs.push({ name, version, path: pack(folder, destination) });
    });
  }
  return tarballs;
}

/** Returns the folder, inside `parent`, that holds the contents of the tarball. */
export function extract(tarball: string, parent: string): string {
  run('tar', ['--extract', '--file', tarball], parent);
  return join(parent, 'package');
}

function pack(folder: string, destination: string): string {
  const output = run('pnpm', ['pack', '--json', '--pack-destination', destination], folder);
  return resolve(destination, (JSON.parse(output) as { filename: string }).filename);
}

function publishedManifest(manifest: Manifest): object {
  return {
    ...manifest,
    files: [...(manifest.files ?? []), 'CHANGELOG.md'],
    // These work only inside this repository. No package may have an install script.
    scripts: undefined,
    devDependencies: undefined,
  };
}

const repositoryFields = (url: string, directory: string): object => ({
  repository: { type: 'git', url: `git+${url}.git`, directory },
  homepage: `${url}/tree/HEAD/${directory}#readme`,
  bugs: { url: `${url}/issues` },
});
