/**
 * A vitest setup file that records which contracts each test checks. It writes one report per test
 * file to the folder in RSL_CONTRACT_REPORTS.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ContractListener } from '@rsl/contracts';
import { afterAll, beforeEach, expect } from 'vitest';

export interface ContractReport {
  /** The test file, relative to the repository root. */
  readonly file: string;
  readonly tests: readonly TestContractCounts[];
}

export interface TestContractCounts {
  readonly title: string;
  /** Keyed by contract sentence. */
  readonly contracts: Readonly<Record<string, ContractCounts>>;
}

/** How often a contract was checked, and how often its `when` condition, if any, was met. */
export interface ContractCounts {
  readonly checked: number;
  readonly applied: number;
}

type CountsBySentence = Map<string, { checked: number; applied: number }>;

const folder = process.env['RSL_CONTRACT_REPORTS'];
const root = fileURLToPath(new URL('../../../', import.meta.url));

if (folder !== undefined) recordContracts(folder);

function recordContracts(reportFolder: string): void {
  const tests: { title: string; counts: CountsBySentence }[] = [];
  // Checks made while the file loads are recorded under an empty title.
  let currentCounts: CountsBySentence = new Map();
  tests.push({ title: '', counts: currentCounts });

  const globals = globalThis as { rslContractListener?: ContractListener };
  globals.rslContractListener = (contract, applied) => {
    const entry = currentCounts.get(contract) ?? { checked: 0, applied: 0 };
    if (entry.checked === 0) currentCounts.set(contract, entry);
    entry.checked += 1;
    if (applied) entry.applied += 1;
  };

  beforeEach(() => {
    currentCounts = new Map();
    tests.push({ title: expect.getState().currentTestName ?? '', counts: currentCounts });
  });

  afterAll(() => {
    const file = relative(root, expect.getState().testPath ?? '');
    const report: ContractReport = {
      file,
      tests: tests.map(({ title, counts }) => ({ title, contracts: Object.fromEntries(counts) })),
    };
    mkdirSync(reportFolder, { recursive: true });
    const name = createHash('sha256').update(file).digest('hex').slice(0, 16);
    writeFileSync(join(reportFolder, `${name}.json`), JSON.stringify(report));
  });
}
