/** Formats mutant verdicts for the terminal, and loads and saves results.json. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { renderMutantsDocument, type MutantRecord } from './document.ts';
import type { Mutant } from './mutant.ts';
import type { Kill, Verdict } from './verdict.ts';

export const resultsFile = 'tools/mutants/results.json';
export const documentFile = 'docs/internals/mutants.md';

/** Returns the first violated contract or, if there is none, the failed test. */
export const formatKill = ({ contract, test }: Kill): string => contract ?? `“${test}”`;

export function formatVerdict(verdict: Verdict): string {
  const { mutant, outcome, reason, contracts, plain, seeds, seconds } = verdict;
  const duration = `${seconds.toFixed(1)} s`;
  const prefix = `${mutant.name} (${mutant.rule}) → `;
  if (outcome === 'does not apply') return `${prefix}DOES NOT APPLY: ${reason}`;
  const formatKiller = (kill: Kill | undefined): string =>
    kill === undefined ? 'nothing' : formatKill(kill);
  if (outcome === 'killed') {
    const seedsNote = seeds === undefined ? '' : `; seeds: ${seeds}`;
    const plainResult = `without contracts by ${formatKiller(plain)}${seedsNote}`;
    return `${prefix}killed by ${formatKiller(contracts)}; ${plainResult}, ${duration}`;
  }
  const killerFiles = mutant.killers.join(', ');
  const kills = `killed by ${formatKiller(contracts)}; without contracts by ${formatKiller(plain)}`;
  return `${prefix}${outcome.toUpperCase()}: ${kills}; tried ${killerFiles}, ${duration}`;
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

/** Merges the verdicts into results.json, in the order of `mutants`, and rewrites the document. */
export function saveResults(
  verdicts: readonly Verdict[],
  mutants: readonly Mutant[],
  root: string,
): void {
  const updatedNames = new Set(verdicts.map(({ mutant }) => mutant.name));
  const retained = loadResults(root).filter(({ mutant }) => !updatedNames.has(mutant));
  const byName = new Map(
    [...retained, ...toRecords(verdicts)].map((record) => [record.mutant, record]),
  );
  const results = mutants.flatMap(({ name }) => byName.get(name) ?? []);
  writeFileSync(join(root, resultsFile), `${JSON.stringify(results, null, 2)}\n`);
  writeFileSync(join(root, documentFile), renderMutantsDocument(results));
}
