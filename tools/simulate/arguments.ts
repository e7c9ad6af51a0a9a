/** Parses the command line of `npm run simulate`. */
import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import type { SeedCase } from './run-seed.ts';

export type BuildName = 'source' | 'production' | 'development';

export interface SimulateArguments {
  readonly seeds: number;
  readonly firstSeed: number;
  readonly jobs: number;
  /** Continues with fresh seeds until this many minutes have passed. */
  readonly minutes: number | undefined;
  readonly firstFreshSeed: number;
  readonly seed: number | undefined;
  readonly overrides: Omit<SeedCase, 'seed'>;
  readonly trace: boolean;
  readonly shrink: boolean;
  /** Report each failing seed and continue, instead of stopping at the first. */
  readonly keepGoing: boolean;
  readonly build: BuildName;
}

const longSoakMs = 3_600_000;

/** Every such seed checks liveness. Many short runs cover more limits than a few long ones. */
const scarceResources = {
  boundaryLimits: true,
  finiteBandwidth: true,
  safetyOnly: false,
  durationMs: 1,
  faultPhaseMs: 4_000,
  // This fault would add a round of its own, which takes longer than the rest of the run.
  faults: { divergence: 0 },
} as const;

const usage = `usage: npm run simulate -- [options]
  --seeds N            number of fixed seeds (default: 100)
  --first S            first fixed seed (default: 1)
  --minutes M          run for M minutes: fixed seeds for at most half of that, then fresh ones
  --fresh S            first fresh seed (default: random)
  --seed S             run only this seed
  --long               simulate an hour or so per round (see docs/internals/simulator.md)
  --cover-snapshots    fail a seed unless it exercises every part of the snapshot life cycle
  --scarce-resources   give every seed boundary limits and finite bandwidth, for one round
  --runtimes           run short seeds in which members change their JavaScript runtime
  --with JSON          override what the seed chooses, as in '{"mode":"host"}'
                       (see docs/internals/simulator.md)
  --trace              print every frame, execution and fault (requires --seed)
  --shrink             search for a smaller case that fails the same way (requires --seed)
  --keep-going         report failing seeds and continue
  --past-bugs          count the past bugs that seeds find (see docs/internals/simulator.md)
  --jobs N             number of worker processes (default: one per core)
  --build NAME         source (default), production or development`;

export function parseArguments(): SimulateArguments {
  const { values } = parseOrExit();
  const { seed, minutes, build } = values;
  if (build !== 'source' && build !== 'production' && build !== 'development') {
    return exitWithUsage(`--build: expected source, production or development, got ${build}`);
  }
  if ((values.trace || values.shrink) && seed === undefined) {
    return exitWithUsage('--trace and --shrink require --seed');
  }
  if (values.runtimes && values.shrink) return exitWithUsage('--runtimes cannot be shrunk');
  return {
    seeds: parseInteger('seeds', values.seeds, 1),
    firstSeed: parseInteger('first', values.first, 0),
    jobs: parseInteger('jobs', values.jobs, 1),
    minutes: minutes === undefined ? undefined : parsePositive('minutes', minutes),
    firstFreshSeed:
      values.fresh === undefined
        ? randomInt(2 ** 20, 2 ** 32)
        : parseInteger('fresh', values.fresh, 0),
    seed: seed === undefined ? undefined : parseInteger('seed', seed, 0),
    overrides: {
      ...(values.long ? { soakMsMax: longSoakMs } : {}),
      ...(values['cover-snapshots'] ? { coverSnapshots: true } : {}),
      ...(values['scarce-resources'] ? scarceResources : {}),
      ...(values.runtimes ? { runtimes: true } : {}),
      ...parseOverrides(values.with),
    },
    trace: values.trace,
    shrink: values.shrink,
    keepGoing: values['keep-going'],
    build,
  };
}

function parseOrExit(): ReturnType<typeof parseOptions> {
  try {
    return parseOptions();
  } catch (error) {
    return exitWithUsage((error as Error).message);
  }
}

const parseOptions = () =>
  parseArgs({
    options: {
      seeds: { type: 'string', default: '100' },
      first: { type: 'string', default: '1' },
      jobs: { type: 'string', default: String(availableParallelism()) },
      minutes: { type: 'string' },
      fresh: { type: 'string' },
      seed: { type: 'string' },
      long: { type: 'boolean', default: false },
      'cover-snapshots': { type: 'boolean', default: false },
      'scarce-resources': { type: 'boolean', default: false },
      runtimes: { type: 'boolean', default: false },
      with: { type: 'string', default: '{}' },
      trace: { type: 'boolean', default: false },
      shrink: { type: 'boolean', default: false },
      'keep-going': { type: 'boolean', default: false },
      build: { type: 'string', default: 'source' },
    },
  });

function parseOverrides(json: string): Omit<SeedCase, 'seed'> {
  try {
    return JSON.parse(json) as Omit<SeedCase, 'seed'>;
  } catch {
    return exitWithUsage(`--with: expected JSON, got ${json}`);
  }
}

function parseInteger(name: string, text: string, min: number): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= min) return value;
  return exitWithUsage(`--${name}: expected an integer of at least ${min}, got ${text}`);
}

function parsePositive(name: string, text: string): number {
  const value = Number(text);
  if (Number.isFinite(value) && value > 0) return value;
  return exitWithUsage(`--${name}: expected a positive number, got ${text}`);
}

function exitWithUsage(message: string): never {
  console.error(`${message}\n${usage}`);
  process.exit(2);
}
