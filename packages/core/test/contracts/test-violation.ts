/** Defines tests that show that a contract can fail. */
import type { ContractViolation } from '@rsl/contracts';
import { expect, test } from 'vitest';

/** Tests that `action` violates exactly the contract `sentence`, which is also the test's title. */
export function testViolation(sentence: string, action: () => void): void {
  test.runIf(CONTRACTS)(sentence, () => {
    expect(contractViolatedBy(action)).toBe(sentence);
  });
}

function contractViolatedBy(action: () => void): string | undefined {
  try {
    action();
    return undefined;
  } catch (error) {
    const { code, contract } = error as Partial<ContractViolation>;
    if (code === 'RSL_CONTRACT_VIOLATION') return contract;
    throw error;
  }
}
