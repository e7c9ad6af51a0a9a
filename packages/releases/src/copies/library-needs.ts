/**
 * Lets an earlier version of RSL recognize a copy (see copy.ts) that it cannot run. A copy lists
 * each name that the library offered when the copy was made, and that occurs in its code.
 */
import { checkSupport, contextMembers } from '@rsl/machine/internal';
import { type Copy, variables } from './copy.ts';
import { createFileLoaders } from './file-loaders.ts';
import type { Imports } from './imports.ts';

/** Each name ends with the word by which code uses it. */
function listOffered(imports: Imports): string[] {
  const scope = [...Object.values(variables), ...Object.keys(createFileLoaders(() => {}))];
  return [
    ...[...scope, ...Object.keys(checkSupport)].map((name) => `the helper ${name}`),
    ...contextMembers.map((name) => `a context's ${name}`),
    ...[...imports].flatMap(([request, getExports]) =>
      request.startsWith('@rsl/') ? keysOf(getExports).map((key) => `${request}'s ${key}`) : [],
    ),
  ];
}

function keysOf(getExports: () => unknown): string[] {
  try {
    return Object.keys(getExports() as object);
  } catch {
    return []; // The package is not installed.
  }
}

export function listNeeds({ checks, code }: Pick<Copy, 'checks' | 'code'>, imports: Imports) {
  return listOffered(imports).filter((name) => {
    const word = new RegExp(`\\b${name.split(' ').at(-1)}\\b`);
    return word.test(checks) || word.test(code);
  });
}

export function findUnmetNeeds(needs: Copy['needs'], imports: Imports): string[] {
  const offered = new Set(listOffered(imports));
  return needs.filter((name) => !offered.has(name));
}
