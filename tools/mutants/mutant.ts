/** Defines a mutant and applies it to source text. */

/** A text replacement in one source file. */
export interface SourceEdit {
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

/** An edit that breaks one safety rule. */
export interface Mutant extends SourceEdit {
  /** Starts with the rule's ID from docs/internals/protocol.md, as in `P1: promises twice`. */
  readonly name: string;
  /** The test file that must fail. */
  readonly killer: string;
  /** The scenario in which the explorer finds it, to save searching the others. */
  readonly scenario?: string;
  /** For a mutant of the protocol that `npm run explore -- --mutants` cannot find: the reason. */
  readonly unexplored?: string;
}

/** Returns the mutated source. Throws unless `find` occurs exactly once. */
export function applyMutant(
  source: string,
  { name, file, find, replace }: Omit<Mutant, 'killer'>,
): string {
  const count = source.split(find).length - 1;
  if (count !== 1) throw new Error(`"${name}" does not apply: found ${count} times in ${file}`);
  if (find === replace) throw new Error(`"${name}" changes nothing`);
  return source.replace(find, () => replace);
}
