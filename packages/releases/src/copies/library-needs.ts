/**
 * Lets an earlier version of RSL recognize a copy (see copy.ts) that it cannot run. A copy lists
 * each name that the library offered when the copy was made, and that its code may use.
 */
import { checkSupport, contextMembers } from '@rsl/machine/internal';
import { type Copy, variables } from './copy.ts';
import { createFileLoaders } from './file-loaders.ts';
import type { Imports } from './imports.ts';

type Texts = Pick<Copy, 'checks' | 'code'>;

const hasWord = (text: string, word: string): boolean => new RegExp(`\\b${word}\\b`).test(text);

/** Maps each name that the library offers to a test of whether a copy may use it. */
function listOffered(imports: Imports): Map<string, (copy: Texts) => boolean> {
  const offered = new Map<string, (copy: Texts) => boolean>();
  for (const name of [...Object.values(variables), ...Object.keys(createFileLoaders(() => {}))])
    offered.set(`the helper ${name}`, ({ code }) => hasWord(code, name));
  for (const name of Object.keys(checkSupport).filter((key) => key !== 'shortcuts'))
    offered.set(`the helper ${name}`, ({ checks }) => hasWord(checks, name));
  for (const name of contextMembers)
    offered.set(`a context's ${name}`, ({ code }) => hasWord(code, name));
  for (const [request, getExports] of imports) {
    let prefix: string | undefined;
    for (const name of request.startsWith('@rsl/') ? keysOf(getExports) : [])
      offered.set(`${request}'s ${name}`, ({ code }) =>
        hasWord(code, (prefix ??= prefixOfExports(request, code)) + name),
      );
  }
  return offered;
}

/** esbuild turns a named import into a property of `import_…`. Other code may use any export. */
const prefixOfExports = (request: string, code: string): string =>
  new RegExp(`require\\("${request}"\\)(?<!import_\\w+=require\\("${request}"\\))`).test(code)
    ? ''
    : 'import_\\w+\\.';

function keysOf(getExports: () => unknown): string[] {
  try {
    return Object.keys(getExports() as object);
  } catch {
    return []; // The package is not installed.
  }
}

export const listNeeds = (copy: Texts, imports: Imports): string[] =>
  [...listOffered(imports)].flatMap(([name, mayUse]) => (mayUse(copy) ? name : []));

/** Reads the checks, because they are part of the release's ID. */
export const hashesSqlIn = ({ checks }: Texts): boolean => hasWord(checks, 'hashesSql');

export function findUnmetNeeds(needs: Copy['needs'], imports: Imports): string[] {
  const offered = listOffered(imports);
  return needs.filter((name) => !offered.has(name));
}
