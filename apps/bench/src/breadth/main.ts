/**
 * `rsl-bench breadth`: times many operations, each against its *floor*, which is the same work in
 * plain JavaScript or in the nearest plain tool. Each section of operations has its own process.
 */
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Testbed, withTestbed } from '../testbed.ts';
import type { Verdict } from '../verdict.ts';
import { formatOutcome, heading, type Measured, type Outcome } from './outcome.ts';
import { type SectionName, sectionNames } from './section-list.ts';
import type { SectionProcess } from './section-process.ts';
import type { SectionSettings } from './section.ts';

export interface BreadthFlags {
  readonly filter?: string;
  readonly scale?: number;
  readonly profile?: string;
  readonly directory?: string;
  readonly small?: boolean;
}

const highestRatioCount = 10;

export async function runBreadth(
  names: readonly SectionName[],
  flags: BreadthFlags,
): Promise<Verdict> {
  const { filter = '', small: isSmall = false, scale = isSmall ? 0.01 : 1 } = flags;
  const profile = flags.profile && resolve(flags.profile);
  const outcomes: Outcome[] = [];
  console.log(heading);
  for (const name of names.length > 0 ? names : sectionNames) {
    const settings = { name, filter, scale, isSmall, profile };
    outcomes.push(...(await withTestbed((bed) => runSection(bed, settings), flags.directory)));
  }
  if (outcomes.length === 0) console.error(`error: no operation matches --filter ${filter}`);

  const operations = outcomes.filter((outcome) => outcome.kind === 'measured');
  const failed = outcomes.filter(({ kind }) => kind === 'failed');
  const skipped = outcomes.filter(({ kind }) => kind === 'skipped');
  if (operations.length > 2 * highestRatioCount) printHighestRatios(operations);
  const verdict = {
    isCorrect: outcomes.length > 0 && failed.length === 0,
    isFast: operations.every(({ ratio, ratioMax = Infinity }) => ratio <= ratioMax),
  };
  console.log(JSON.stringify({ scale, operations, failed, skipped, ...verdict }));
  return verdict;
}

async function runSection(
  testbed: Testbed,
  settings: Omit<SectionSettings, 'directory'>,
): Promise<Outcome[]> {
  const directory = join(resolve(testbed.directory), settings.name);
  mkdirSync(directory);
  const nodeFlags = ['--max-old-space-size=4096'];
  const { rpc } = testbed.start<SectionProcess>('breadth-section', { nodeFlags });
  try {
    return await rpc.run({ ...settings, directory });
  } catch (error) {
    const outcome: Outcome = { kind: 'failed', title: settings.name, reason: String(error) };
    console.log(formatOutcome(outcome));
    return [outcome];
  }
}

function printHighestRatios(operations: readonly Measured[]): void {
  const highest = operations.toSorted((a, b) => b.ratio - a.ratio).slice(0, highestRatioCount);
  console.log(`\nThe highest ratios:\n${highest.map(formatOutcome).join('\n')}\n`);
}
