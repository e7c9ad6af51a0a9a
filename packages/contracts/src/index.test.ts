/** Tests the contract functions, in builds with and without contracts. */
import { expect, test } from 'vitest';
import {
  type Clauses,
  ensures,
  ensuresAll,
  invariant,
  invariantAll,
  old,
  requires,
} from './index.ts';

const catchError = (action: () => void): unknown => {
  try {
    action();
    return undefined;
  } catch (error) {
    return error;
  }
};

test.runIf(CONTRACTS)('reports the kind, sentence and predicate source of a violation', () => {
  const slot = Math.min(3, 4);
  expect(catchError(() => requires(() => slot > 3, 'x-1 far enough'))).toMatchObject({
    name: 'ContractViolation',
    code: 'RSL_CONTRACT_VIOLATION',
    kind: 'requires',
    contract: 'x-1 far enough',
    message: 'requires: x-1 far enough: slot > 3',
  });
  expect(catchError(() => ensures(() => slot > 3, 'x-2 R7'))).toMatchObject({ kind: 'ensures' });
  expect(catchError(() => invariant(() => slot > 3, 'x-3 so'))).toMatchObject({
    kind: 'invariant',
  });
});

const clauses: Clauses<number> = {
  'x-4 small': (n) => n < 10,
  'x-5 even numbers are positive': { when: (n) => n % 2 === 0, holds: (n) => n > 0 },
};

test.runIf(CONTRACTS)('checks each clause of a table and reports the one that fails', () => {
  expect(catchError(() => ensuresAll(clauses, () => 12))).toMatchObject({
    kind: 'ensures',
    message: 'ensures: x-4 small: n < 10',
  });
  expect(catchError(() => invariantAll(clauses, () => -2))).toMatchObject({
    kind: 'invariant',
    contract: 'x-5 even numbers are positive',
  });
});

test('does not throw if a contract holds or does not apply', () => {
  expect(catchError(() => requires(() => true, 'x-1 far enough'))).toBeUndefined();
  expect(
    catchError(() =>
      ensures(
        () => false,
        'x-1 far enough',
        () => false,
      ),
    ),
  ).toBeUndefined();
  expect(catchError(() => ensuresAll(clauses, () => -3))).toBeUndefined();
});

test.runIf(CONTRACTS)('old captures the value on entry', () => {
  let promised = 1;
  const before = old(() => promised);
  promised = 2;
  expect(before).toBe(1);
});

test.runIf(CONTRACTS)('notifies the listener of each check and whether it applied', () => {
  const globals = globalThis as { rslContractListener?: unknown };
  const previous = globals.rslContractListener;
  const checks: [string, boolean][] = [];
  globals.rslContractListener = (contract: string, applied: boolean) =>
    checks.push([contract, applied]);
  ensuresAll(clauses, () => 3);
  globals.rslContractListener = previous;
  expect(checks).toEqual([
    ['x-4 small', true],
    ['x-5 even numbers are positive', false],
  ]);
});

test.skipIf(CONTRACTS)('never calls a predicate when contracts are disabled', () => {
  const never = (): boolean => {
    throw new Error('called');
  };
  expect(
    catchError(() => [
      requires(never, 'x-1 far enough'),
      ensures(never, 'x-1 far enough'),
      invariant(never, 'x-1 far enough'),
      ensuresAll({ 'x-1 far enough': never }, never),
      invariantAll({ 'x-1 far enough': never }, never),
      old(never),
    ]),
  ).toBeUndefined();
});
