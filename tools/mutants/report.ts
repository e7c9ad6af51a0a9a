/** What became of the mutants: for a terminal, for docs/internals/mutants.md and for docs/internals/contracts.md. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { renderMutantsDocument, type MutantRecord } from './document.ts';
import type { Mutant } from './mutant.ts';
import type { Kill, Verdict } from './verdict.ts';

export const resultsFile = 'tools/mutants/results.json';
export const documentFile = 'docs/internals/mutants.md';

/** The contract that spoke first, or else the test. */
export const formatKill = ({ contract, test }: Kill): string => contract ?? `“${test}”`;

export function formatVerdict(verdict: Verdict): string {
  const { mutant, outcome, reason, contracts, plain, seeds, seconds } = verdict;
  const took = `${seconds.toFixed(1)} s`;
  const head = `${mutant.name} (${mutant.rule}) → `;
  if (outcome === 'does not apply') return `${head}DOES NOT APPLY: ${reason}`;
  const by = (death: Kill | undefined): string =>
    death === undefined ? 'nobody' : formatKill(death);
  if (outcome === 'killed') {
    const bySeeds = seeds === undefined ? '' : `; seeds: ${seeds}`;
    const others = `without contracts by ${by(plain)}${bySeeds}`;
    return `${head}killed by ${by(contracts)}; ${others}, ${took}`;
  }
  const tried = mutant.killers.join(', ');
  return `${head}${outcome.toUpperCase()}: ${by(contracts)}; ${by(plain)}; of ${tried}, ${took}`;
}

export function summarizeVerdicts(
  verdicts: readonly Verdict[],
  seconds: number,
): Record<string, number> {
  const count = (outcome: Verdict['outcome']): number =>
    verdicts.filter((verdict) => verdict.outcome === outcome).length;
  const slowest = Math.max(0, ...verdicts.map((verdict) => verdict.seconds));
  return {
    mutants: verdicts.length,
    killed: count('killed'),
    survived: count('survived'),
    foundBySeeds: verdicts.filter(({ seeds }) => seeds === 'found').length,
    timedOut: count('timed out'),
    notApplied: count('does not apply'),
    seconds: Math.round(seconds),
    slowestSeconds: Math.round(slowest * 10) / 10,
  };
}

export function toRecords(verdicts: readonly Verdict[]): MutantRecord[] {
  return verdicts.flatMap(({ mutant, contracts, plain, seeds }) => {
    if (contracts === undefined || plain === undefined) return [];
    const { name, rule, file } = mutant;
    return {
      mutant: name,
      rule,
      file,
      firstReport: formatKill(contracts),
      contract: contracts.contract ?? null,
      test: contracts.test,
      killer: contracts.trial.file,
      plainTest: plain.test,
      plainKiller: plain.trial.file,
      seeds: seeds ?? null,
    };
  });
}

export function loadResults(root: string): MutantRecord[] {
  const file = join(root, resultsFile);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as MutantRecord[]) : [];
}

/** Puts these results in the place of earlier ones of the same mutants, in the list's order. */
export function saveResults(
  verdicts: readonly Verdict[],
  mutants: readonly Mutant[],
  root: string,
): void {
  const anew = new Set(verdicts.map(({ mutant }) => mutant.name));
  const kept = loadResults(root).filter(({ mutant }) => !anew.has(mutant));
  const byName = new Map([...kept, ...toRecords(verdicts)].map((one) => [one.mutant, one]));
  const results = mutants.flatMap(({ name }) => byName.get(name) ?? []);
  writeFileSync(join(root, resultsFile), `${JSON.stringify(results, null, 2)}\n`);
  writeFileSync(join(root, documentFile), renderMutantsDocument(results));
}
