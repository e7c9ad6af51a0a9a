/** Defines a mutant and applies it to source text. */

/** A text replacement in one source file that breaks one protocol rule. */
export interface Mutant {
  readonly name: string;
  /** The rule IDs from docs/internals/protocol.md, such as `P1` or `P4, R7`. */
  readonly rule: string;
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
  /** The test files to run, in order, until one fails. */
  readonly killers: readonly string[];
}

type Edit = Omit<Mutant, 'file' | 'killers'> & Partial<Pick<Mutant, 'file' | 'killers'>>;

/** Defines mutants with a default source file and default killers, which each edit may override. */
export const inFile = (
  file: string,
  killers: readonly string[],
  edits: readonly Edit[],
): readonly Mutant[] => edits.map((edit) => ({ file, killers, ...edit }));

/** Returns the mutated source. Throws unless `find` occurs exactly once. */
export function applyMutant(source: string, { name, file, find, replace }: Mutant): string {
  const count = source.split(find).length - 1;
  if (count !== 1) throw new Error(`"${name}" does not apply: found ${count} times in ${file}`);
  if (find === replace) throw new Error(`"${name}" changes nothing`);
  return source.replace(find, () => replace);
}
