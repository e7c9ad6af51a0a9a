/**
 * Measures the simulator: brings back each past bug in a temporary copy of the sources, and runs
 * seeds until one fails. Exits with 1 if the seeds find fewer than 80% of the bugs.
 */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { SourceEdit } from '../../mutants/mutant.ts';
import { Sandbox } from '../../mutants/sandbox.ts';
import type { ProcessPool } from '../process-pool.ts';
import type { SeedResult } from '../run-seed.ts';
import { runSeeds } from '../run-seeds.ts';
import { disableContracts, type PastBug, pastBugs } from './list.ts';

const foundShareMin = 0.8;

const usage = `usage: npm run simulate -- --past-bugs [NAME...] [options]
  --seeds N        the most seeds to run for each bug (default: 1000)
  --first S        first seed (default: 1)
  --jobs N         number of worker processes (default: one per core)
  --no-contracts   behave like the production build
names: ${pastBugs.map(({ name }) => name).join(' ')}`;

const args = parseArguments();
const sandbox = new Sandbox(fileURLToPath(new URL('../../../', import.meta.url)));
process.once('exit', () => sandbox.remove());
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

let foundCount = 0;
for (const bug of args.bugs) if (await searchFor(bug)) foundCount += 1;
console.log(`${foundCount} of ${args.bugs.length} found`);
process.exitCode = foundCount / args.bugs.length >= foundShareMin ? 0 : 1;

/** Prints one line about the bug, and returns whether a seed found it. */
async function searchFor({ edits, name }: PastBug): Promise<boolean> {
  const report = (text: string): void => console.log(`${name}: ${text}`);
  const base = args.hasContracts ? [] : [disableContracts];
  try {
    const result = await withPool([...base, ...edits], args.jobs, findFirstFailure);
    if (result?.failure === undefined) {
      report(`not found in ${args.seeds} seeds`);
      return false;
    }
    const { seed } = result.case;
    const failsWith = (others: readonly SourceEdit[]): Promise<boolean> =>
      withPool(others, 1, async (pool) => (await pool.run({ seed })).failure !== undefined);
    const failure = `${result.failure.kind}: ${result.failure.message.split('\n')[0]}`;
    if (await failsWith(base)) {
      report(`inconclusive, because seed ${seed} also fails without the bug: ${failure}`);
      return false;
    }
    const needsContracts = args.hasContracts && !(await failsWith([disableContracts, ...edits]));
    const count = `${seed - args.firstSeed + 1} needed`;
    report(`seed ${seed} (${count}${needsContracts ? ', only by a contract' : ''}): ${failure}`);
    return true;
  } catch (error) {
    // A worker that exits may have failed to load the edited code, which proves nothing.
    report(`inconclusive: ${(error as Error).message}`);
    return false;
  }
}

async function findFirstFailure(pool: ProcessPool): Promise<SeedResult | undefined> {
  const { firstSeed, jobs, seeds } = args;
  const failed: SeedResult[] = [];
  const fixedSeedsOnly = { firstFreshSeed: 0, minutes: undefined };
  await runSeeds(
    { firstSeed, jobs, seeds, keepGoing: false, overrides: {}, ...fixedSeedsOnly },
    {
      run: (seedCase) => pool.run(seedCase),
      onFailure: (result) => failed.push(result),
      elapsedSeconds: () => 0,
      signal: new AbortController().signal,
    },
  );
  return failed.toSorted((a, b) => a.case.seed - b.case.seed)[0];
}

/** Calls `use` with new worker processes, which load the sandbox's sources with `edits` applied. */
async function withPool<T>(
  edits: readonly SourceEdit[],
  jobs: number,
  use: (pool: ProcessPool) => Promise<T>,
): Promise<T> {
  const url = pathToFileURL(join(sandbox.folder, 'tools/simulate/process-pool.ts')).href;
  const copy = (await import(url)) as { ProcessPool: typeof ProcessPool };
  const reverts: (() => void)[] = [];
  let pool: ProcessPool | undefined;
  try {
    for (const edit of edits) reverts.unshift(sandbox.apply({ ...edit, name: edit.find }));
    pool = new copy.ProcessPool(jobs, 'source');
    return await use(pool);
  } finally {
    await pool?.close();
    for (const revert of reverts) revert();
  }
}

function parseArguments() {
  try {
    const { positionals: names, values } = parseArgs({
      allowPositionals: true,
      options: {
        'past-bugs': { type: 'boolean' },
        seeds: { type: 'string', default: '1000' },
        first: { type: 'string', default: '1' },
        jobs: { type: 'string', default: String(availableParallelism()) },
        'no-contracts': { type: 'boolean', default: false },
      },
    });
    const integer = (name: 'seeds' | 'first' | 'jobs', min: number): number => {
      const value = Number(values[name]);
      if (Number.isSafeInteger(value) && value >= min) return value;
      throw new Error(`--${name}: expected an integer of at least ${min}, got ${values[name]}`);
    };
    const unknown = names.find((name) => !pastBugs.some((bug) => bug.name === name));
    if (unknown !== undefined) throw new Error(`no past bug is named ${unknown}`);
    return {
      bugs: pastBugs.filter(({ name }) => names.length === 0 || names.includes(name)),
      seeds: integer('seeds', 1),
      firstSeed: integer('first', 0),
      jobs: integer('jobs', 1),
      hasContracts: !values['no-contracts'],
    };
  } catch (error) {
    console.error(`${(error as Error).message}\n${usage}`);
    return process.exit(2);
  }
}
