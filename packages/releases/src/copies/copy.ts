/**
 * Defines a *copy* of a release: the machine's module with the files and packages that it imports,
 * as one CommonJS script. Node's modules, `@rsl/*` and the `external` packages are not part of it.
 */
import { RslError } from '@rsl/core';

export interface Copy {
  /** The release's ID: a hash of `index`, `checks`, and `code` without the names of its files. */
  readonly id: string;
  readonly code: string;
  /** inserted-checks.ts, as a CommonJS script. Empty in an early copy; see early-checks.ts. */
  readonly checks: string;
  /** What the copy takes from the library that runs it; see library-needs.ts. */
  readonly needs: readonly string[];
  /** The major version of Node under which the copy was first stored. */
  readonly nodeMajor: number;
  /** Which of the module's calls of `defineMachine` defines the machine, counted from 0. */
  readonly index: number;
  /**
   * The names that `code` passes to `require`. Each maps to the folder to resolve it from, relative
   * to the module's folder.
   */
  readonly requests: Readonly<Record<string, string>>;
  /** The source map as JSON; see source-map.ts. */
  readonly map: string;
}

export const isEarlyCopy = ({ checks }: Copy): boolean => checks === '';

/**
 * The variables that a copy has in place of `import.meta` and `process`. The module declares the
 * first as `moduleMeta`, and the application's own files declare the second as `ownProcess`.
 */
export const variables = {
  meta: '__rslMeta',
  moduleMeta: '__rslModuleMeta',
  process: '__rslProcess',
  ownProcess: '__rslOwnProcess',
  /** Stands for `Array.fromAsync`, because a copy shares `Array` with the application. */
  fromAsync: '__rslFromAsync',
};

export const nodeMajor = Number.parseInt(process.versions.node, 10);

/** The name under which the application's own files require `node:process`. */
export const ownProcessRequest = 'own:process';

/** How a copy uses an external package. */
export interface ExternalImport {
  /** A package can export different things to `import` and to `require`. */
  readonly kind: 'import' | 'require';
  /** The name of the importing package, which may have its own version. Empty for the module's. */
  readonly importer: string;
  readonly specifier: string;
}

/** Returns the name under which a copy requires the package. */
export const requestOf = ({ importer, kind, specifier }: ExternalImport): string =>
  [kind, importer, specifier].map(encodeURIComponent).join(':');

/** Returns undefined if `request` does not come from `requestOf`. */
export function parseRequest(request: string): ExternalImport | undefined {
  const [kind, ...rest] = request.split(':');
  if (kind !== 'import' && kind !== 'require') return undefined;
  const [importer = '', specifier = ''] = rest.map(decodeURIComponent);
  return { kind, importer, specifier };
}

export function moduleError(file: string, problem: string, cause?: unknown): RslError {
  return new RslError('RSL_INVALID_MACHINE', `the machine's module ${file} ${problem}`, { cause });
}

export const bundlerAdvice =
  "With a bundler, leave the packages out, and make the machine's file a separate entry point " +
  'that no other output includes, as in: esbuild server.ts machine.ts --bundle --platform=node ' +
  '--packages=external --outdir=dist --format=esm --splitting. For tsup and for CommonJS, see ' +
  'docs/guide/toolchains.md';

/** The functions that start a node or a replica, by package. A copy must not call them. */
export const startFunctions: ReadonlyMap<string, readonly string[]> = new Map([
  ['@rsl/core', ['startReplica']],
  ['@rsl/node', ['startNode', 'startHost']],
  ['@rsl/releases', ['keepReleases']],
]);

export const startsNodeProblem =
  'also starts a node or a replica, which would happen again whenever its code is loaded. Move ' +
  'defineMachine to a file of its own, and import that file where you start the replica. ' +
  bundlerAdvice;
