/**
 * Defines a *copy* of a release: the machine's module and the project's files that it imports, as
 * one CommonJS script. Installed packages, `@rsl/*` and Node's modules are not part of it.
 */
import { createHash } from 'node:crypto';

export interface Copy {
  readonly code: string;
  /** Which of the module's calls of `defineMachine` defines the machine, counted from 0. */
  readonly index: number;
  /** The source map as JSON. Its paths are relative to the module's folder. */
  readonly map: string;
}

/** Returns the release's ID. The source map is left out, so that comments do not affect it. */
export const releaseIdOf = ({ code, index }: Copy): string =>
  createHash('sha256').update(`${index}\n${code}`).digest('hex').slice(0, 16);

/** The variables that a copy has in place of `import.meta`: in the module, and in other files. */
export const metaNames = { module: '__rslModuleMeta', current: '__rslMeta' };

/** How a copy uses an installed package. */
export interface PackageImport {
  /** A package can export different things to `import` and to `require`. */
  readonly kind: 'import' | 'require';
  /** The folder of the importing file, relative to the module's folder. */
  readonly folder: string;
  readonly specifier: string;
}

/** Returns the name under which a copy requires the package. */
export const requestOf = ({ folder, kind, specifier }: PackageImport): string =>
  [kind, folder, specifier].map(encodeURIComponent).join(':');

/** Returns undefined if `request` does not come from `requestOf`. */
export function parseRequest(request: string): PackageImport | undefined {
  const [kind, folder = '', specifier = ''] = request.split(':');
  if (kind !== 'import' && kind !== 'require') return undefined;
  return { kind, folder: decodeURIComponent(folder), specifier: decodeURIComponent(specifier) };
}

/** Returns the names that a copy may pass to `require`. */
export const requestsOf = ({ code }: Copy): Set<string> =>
  new Set(Array.from(code.matchAll(/\brequire\("([^"]+)"\)/g), ([, request = '']) => request));
