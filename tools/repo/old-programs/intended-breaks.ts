/** The programs of released commits that no longer work on purpose, and the checks of that list. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface IntendedBreak {
  /** As in `releasedCommits`. */
  readonly commit: string;
  /** The name that the check prints, such as `docs/tutorial.md` or `examples/bank`. */
  readonly program: string;
  /** A part of the program's failure, so that the entry does not excuse a different one. */
  readonly failure: string;
  /** The changeset with the upgrade step, or the changelog that the changeset has become. */
  readonly file: string;
  /** A sentence of that entry. */
  readonly entry: string;
}

export const intendedBreaks: readonly IntendedBreak[] = [];

/** Returns what is wrong with `listed`, given the programs of each released commit. */
export function checkEntry(
  listed: IntendedBreak,
  checkout: string,
  programsByCommit: ReadonlyMap<string, readonly string[]>,
): string | undefined {
  const { commit, entry, file, program } = listed;
  if (!programsByCommit.get(commit)?.includes(program))
    return `${commit} is not a released commit that has the program ${program}`;
  if (!/^\.changeset\/[^/]+\.md$|\/CHANGELOG\.md$/.test(file))
    return `${file} is neither a changeset nor a changelog`;
  const path = join(checkout, file);
  const text = existsSync(path) ? readFileSync(path, 'utf8').replace(/\s+/g, ' ') : '';
  if (entry.trim() !== '' && text.includes(entry)) return undefined;
  return `${file} has no entry "${entry}"; add it, or name the changelog that now has it`;
}

/** Returns what is wrong with a program's outcome. `failure` is undefined if the program works. */
export function checkOutcome(
  failure: string | undefined,
  listed: IntendedBreak | undefined,
): string | undefined {
  if (listed === undefined) return failure;
  if (failure === undefined) return 'it works, so remove it from the intended breaks';
  if (listed.failure !== '' && failure.includes(listed.failure)) return undefined;
  return `its intended break fails with "${listed.failure}", but this is:\n${failure}`;
}
