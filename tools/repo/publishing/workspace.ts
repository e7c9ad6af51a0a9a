/** Reads the published packages of a checkout, and its repository setting. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A reason not to publish. Its message is printed without a stack trace. */
export class PublishError extends Error {}

type Strings = Readonly<Record<string, string>>;

export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly private?: boolean;
  readonly keywords?: readonly string[];
  readonly repository?: unknown;
  readonly files?: readonly string[];
  readonly exports?: unknown;
  readonly bin?: Strings;
  readonly scripts?: Strings;
  readonly dependencies?: Strings;
  readonly devDependencies?: Strings;
  readonly optionalDependencies?: Strings;
  readonly peerDependencies?: Strings;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional: true }>>;
}

export interface WorkspacePackage {
  /** Relative to the root of the checkout. */
  readonly directory: string;
  readonly manifest: Manifest;
}

export const readManifest = (folder: string): Manifest =>
  JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;

export const dependenciesOf = (manifest: Manifest): Strings => ({
  ...manifest.dependencies,
  ...manifest.peerDependencies,
});

/** Returns the published packages. Each one comes after the packages that it depends on. */
export function listPackages(root: string): WorkspacePackage[] {
  const packages = ['packages', 'apps']
    .flatMap((parent) => readdirSync(join(root, parent)).map((name) => `${parent}/${name}`))
    .filter((directory) => existsSync(join(root, directory, 'package.json')))
    .map((directory) => ({ directory, manifest: readManifest(join(root, directory)) }))
    .filter(({ manifest }) => manifest.private !== true);
  const withDependencies = (dependent: WorkspacePackage): WorkspacePackage[] => [
    ...packages
      .filter(({ manifest }) => manifest.name in dependenciesOf(dependent.manifest))
      .flatMap(withDependencies),
    dependent,
  ];
  return [...new Set(packages.flatMap(withDependencies))];
}

/** Returns the `repository` of the root package.json, which is the URL of a web page. */
export function readRepositoryUrl(root: string): string | undefined {
  const { repository } = readManifest(root);
  if (repository === undefined) return undefined;
  if (typeof repository !== 'string' || !/^https:\/\/[^/@\s]+\/\S+$/.test(repository)) {
    throw new PublishError(
      `"repository" in package.json is ${JSON.stringify(repository)}; ` +
        'set it to a string of the form https://HOST/OWNER/NAME',
    );
  }
  return repository.replace(/(\.git)?\/?$/, '');
}
