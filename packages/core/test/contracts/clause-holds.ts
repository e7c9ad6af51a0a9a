/** Evaluates one clause of a table of contracts. */
import type { Clause } from '@rsl/contracts';

/** Returns true if the clause holds or does not apply. */
export function clauseHolds<T>(clause: Clause<T>, subject: T): boolean {
  if (typeof clause === 'function') return clause(subject);
  return !clause.when(subject) || clause.holds(subject);
}
