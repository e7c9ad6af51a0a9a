/** Tests the detection of contracts that no test exercises. */
import { expect, test } from 'vitest';
import type { ContractCounts } from '../test/record-contracts.ts';
import {
  type TestCoverage,
  collectTestCoverage,
  findUncoveredContracts,
  findUnknownContracts,
} from './test-coverage.ts';
import type { Contract } from './scan.ts';

const contract: Contract = {
  id: 'x-1',
  sentence: 'x-1: small numbers are even',
  file: 'x.ts',
  scope: 'X.add',
};

const createCoverage = (
  title: string,
  contracts: Record<string, ContractCounts>,
): readonly TestCoverage[] =>
  collectTestCoverage([{ file: 'packages/x/x.test.ts', tests: [{ title, contracts }] }]);

test('accepts a contract whose condition some test meets', () => {
  const tests = createCoverage('small ones', { [contract.sentence]: { checked: 4, applied: 1 } });
  expect(findUncoveredContracts([contract], tests)).toEqual([]);
});

test('reports a contract that no test reaches', () => {
  const unreached = ['x.ts: no test reaches "x-1: small numbers are even"'];
  expect(findUncoveredContracts([contract], [])).toEqual(unreached);
  expect(findUncoveredContracts([contract], createCoverage('others', {}))).toEqual(unreached);
});

test('reports a contract whose condition no test meets', () => {
  const tests = createCoverage('large ones', { [contract.sentence]: { checked: 4, applied: 0 } });
  expect(findUncoveredContracts([contract], tests)).toEqual([
    'x.ts: no test meets the condition of "x-1: small numbers are even"',
  ]);
});

test('does not count a test that violates the contract on purpose', () => {
  for (const title of [contract.sentence, `breaking > ${contract.sentence}`, 'x-1: in short']) {
    const tests = createCoverage(title, { [contract.sentence]: { checked: 1, applied: 1 } });
    expect(findUncoveredContracts([contract], tests)).toHaveLength(1);
  }
  const other = createCoverage('x-11: is another', {
    [contract.sentence]: { checked: 1, applied: 1 },
  });
  expect(findUncoveredContracts([contract], other)).toEqual([]);
});

test('reports a contract that the tests checked but the scan did not find', () => {
  const tests = createCoverage('any', { 'x-2: hidden': { checked: 1, applied: 1 } });
  expect(findUnknownContracts([contract], tests)).toEqual([
    'tests checked "x-2: hidden", but the scan did not find it in the sources',
  ]);
});
