/** Combines the reports of all test files into the contract coverage of each test. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ContractReport, TestContractCounts } from '../test/record-contracts.ts';
import type { Contract } from './scan.ts';

export interface TestCoverage {
  readonly file: string;
  readonly title: string;
  /** The sentences of the contracts that were checked and whose `when` condition held. */
  readonly applied: ReadonlySet<string>;
  readonly checked: ReadonlySet<string>;
}

/** Returns the tests of the packages and apps. */
export function collectTestCoverage(reports: readonly ContractReport[]): readonly TestCoverage[] {
  const productReports = reports.filter(({ file }) => /^(packages|apps)\//.test(file));
  return productReports.flatMap(({ file, tests }) =>
    tests.map((test) => toTestCoverage(file, test)),
  );
}

function toTestCoverage(file: string, { title, contracts }: TestContractCounts): TestCoverage {
  const entries = Object.entries(contracts);
  const applied = entries.filter(([, counts]) => counts.applied > 0).map(([sentence]) => sentence);
  const checked = entries.filter(([, counts]) => counts.checked > 0).map(([sentence]) => sentence);
  return { file, title, applied: new Set(applied), checked: new Set(checked) };
}

export function readReports(folder: string): readonly ContractReport[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as ContractReport);
}

/** Whether the test's title shows that it violates this contract on purpose. */
function targetsContract({ title }: TestCoverage, { id, sentence }: Contract): boolean {
  const ownTitle = title.split(' > ').at(-1) ?? '';
  return ownTitle === sentence || ownTitle.startsWith(`${id}: `);
}

/**
 * Reports contracts that no test reaches, or whose condition no test meets. A test that violates a
 * contract on purpose does not count, because it does not show that normal operation reaches it.
 */
export function findUncoveredContracts(
  contracts: readonly Contract[],
  tests: readonly TestCoverage[],
): readonly string[] {
  return contracts.flatMap((contract) => {
    const { file, sentence } = contract;
    const others = tests.filter((test) => !targetsContract(test, contract));
    if (!others.some(({ checked }) => checked.has(sentence))) {
      return [`${file}: no test reaches "${sentence}"`];
    }
    if (others.some(({ applied }) => applied.has(sentence))) return [];
    return [`${file}: no test meets the condition of "${sentence}"`];
  });
}

/** Reports contracts that the tests checked but the scan missed, which is a gap in the scan. */
export function findUnknownContracts(
  contracts: readonly Contract[],
  tests: readonly TestCoverage[],
): readonly string[] {
  const known = new Set(contracts.map(({ sentence }) => sentence));
  const checkedSentences = new Set(
    tests
      .filter(({ file }) => !file.startsWith('packages/contracts/'))
      .flatMap(({ checked }) => [...checked]),
  );
  return [...checkedSentences]
    .filter((sentence) => !known.has(sentence))
    .toSorted()
    .map((sentence) => `tests checked "${sentence}", but the scan did not find it in the sources`);
}
