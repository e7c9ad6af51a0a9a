/** Chooses the mutants that recent changes are most likely to have affected. */
import { execFileSync } from 'node:child_process';
import type { Mutant } from './mutant.ts';

/** Lists changed paths, newest first, starting with uncommitted changes. Paths may repeat. */
export function changedFiles(root: string): string[] {
  const git = (...args: string[]): string[] =>
    execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 }).split('\n');
  const uncommitted = git('diff', '--name-only', 'HEAD');
  return [...uncommitted, ...git('log', '--name-only', '--format=')].filter((path) => path !== '');
}

/** Returns the `count` mutants whose source file or killer comes first in `changed`. */
export function selectRecentMutants(
  mutants: readonly Mutant[],
  changed: readonly string[],
  count: number,
): Mutant[] {
  const age = new Map([...new Set(changed)].map((path, i) => [path, i]));
  // An untracked file counts as the newest.
  const ageOf = ({ file, killer }: Mutant): number =>
    Math.min(...[file, killer].map((path) => age.get(path) ?? -1));
  return mutants.toSorted((a, b) => ageOf(a) - ageOf(b)).slice(0, count);
}
