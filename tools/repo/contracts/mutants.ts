/** Reads from the mutant results which contract detected each mutant first. */
import { existsSync, readFileSync } from 'node:fs';

/** The relevant fields of an entry in tools/mutants/results.json. */
export interface MutantResult {
  readonly mutant: string;
  /** The sentence of the first contract that the mutant violated. */
  readonly contract: string | null;
}

/** Returns mutant names keyed by contract ID. Empty if the results file does not exist. */
export function loadMutantsByContract(file: string): ReadonlyMap<string, readonly string[]> {
  if (!existsSync(file)) return new Map();
  return groupByContract(JSON.parse(readFileSync(file, 'utf8')) as readonly MutantResult[]);
}

export function groupByContract(
  results: readonly MutantResult[],
): ReadonlyMap<string, readonly string[]> {
  const mutantsById = new Map<string, string[]>();
  for (const { contract, mutant } of results) {
    const id = contract?.split(':', 1)[0];
    if (id !== undefined) mutantsById.set(id, [...(mutantsById.get(id) ?? []), mutant].toSorted());
  }
  return mutantsById;
}
