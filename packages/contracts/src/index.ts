/**
 * Contracts are internal assertions. They are checked in tests and in the development build, and
 * compiled out of production. Never use one to validate external input, such as a checksum, an
 * option or a frame length.
 *
 * Each contract has a description that starts with an ID, such as `peering-14: a frame is not
 * empty`. A violation prints the description.
 *
 * This package is inlined as source into every other package, so that the bundler can remove the
 * calls along with their predicates. Each package therefore has its own `ContractViolation` class,
 * so check for the error code RSL_CONTRACT_VIOLATION rather than using `instanceof`.
 *
 * @module @rsl/contracts
 */

/** When a contract is checked: on entry, on return, or between state changes. */
export type ContractKind = 'requires' | 'ensures' | 'invariant';

/** Thrown when a contract fails. This indicates a bug in these packages, not bad input. */
export class ContractViolation extends Error {
  override readonly name = 'ContractViolation';
  readonly code = 'RSL_CONTRACT_VIOLATION';
  readonly kind: ContractKind;
  /** The contract's description, starting with its ID. */
  readonly contract: string;

  constructor(kind: ContractKind, contract: string, holds: (...args: never[]) => boolean) {
    super(`${kind}: ${contract}: ${sourceOf(holds)}`);
    this.kind = kind;
    this.contract = contract;
  }
}

/** A predicate on `T`, optionally with a condition under which it applies. */
export type Clause<T> =
  | ((subject: T) => boolean)
  | {
      /** Selects the subjects to which the clause applies. */
      readonly when: (subject: T) => boolean;
      /** Must be true of those subjects. */
      readonly holds: (subject: T) => boolean;
    };

/** A table of clauses about one function or state, keyed by contract description. */
export type Clauses<T> = Readonly<Record<string, Clause<T>>>;

/** Checks a precondition. The check is skipped if `when()` is false. */
export function requires(holds: () => boolean, contract: string, when?: () => boolean): void {
  if (CONTRACTS) check('requires', holds, contract, when);
}

/** Checks a postcondition. The check is skipped if `when()` is false. */
export function ensures(holds: () => boolean, contract: string, when?: () => boolean): void {
  if (CONTRACTS) check('ensures', holds, contract, when);
}

/** Checks an invariant between state changes. The check is skipped if `when()` is false. */
export function invariant(holds: () => boolean, contract: string, when?: () => boolean): void {
  if (CONTRACTS) check('invariant', holds, contract, when);
}

/** Checks a table of postconditions on `subject()`. Production builds never call `subject`. */
export function ensuresAll<T>(clauses: Clauses<T>, subject: () => T): void {
  if (CONTRACTS) checkAll('ensures', clauses, subject());
}

/** Checks a table of invariants. */
export function invariantAll<T>(clauses: Clauses<T>, subject: () => T): void {
  if (CONTRACTS) checkAll('invariant', clauses, subject());
}

/** Evaluates `expression` now, for use in a later `ensures`. Returns undefined in production. */
export function old<T>(expression: () => T): T {
  if (CONTRACTS) return expression();
  return undefined as T;
}

/** Makes a switch exhaustive: an unhandled case becomes a compile error. Stays in production. */
export function unreachable(value: never): never {
  throw new TypeError(`unreachable: ${JSON.stringify(value)}`);
}

/** A hook for tools, called on every check. `applied` is false if `when` returned false. */
export type ContractListener = (contract: string, applied: boolean) => void;

interface ListenerGlobal {
  rslContractListener?: ContractListener | undefined;
}

function checkAll<T>(kind: ContractKind, clauses: Clauses<T>, subject: T): void {
  for (const contract in clauses) {
    const clause = clauses[contract] as Clause<T>;
    if (typeof clause === 'function')
      check(kind, () => clause(subject), contract, undefined, clause);
    else {
      const { holds, when } = clause;
      const applies = (): boolean => when(subject);
      check(kind, () => holds(subject), contract, applies, holds);
    }
  }
}

function check(
  kind: ContractKind,
  holds: () => boolean,
  contract: string,
  when: (() => boolean) | undefined,
  source: (...args: never[]) => boolean = holds,
): void {
  const applied = when === undefined || when();
  (globalThis as ListenerGlobal).rslContractListener?.(contract, applied);
  if (applied && !holds()) throw new ContractViolation(kind, contract, source);
}

/** Returns the body of an arrow function as text, such as `slot >= this.firstSlot`. */
function sourceOf(holds: (...args: never[]) => boolean): string {
  return holds
    .toString()
    .replace(/^\([^)]*\)\s*=>\s*/, '')
    .replace(/\s+/g, ' ');
}
