import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import type { SeedCase } from './run-seed.ts';

export type BuildName = 'source' | 'production' | 'development';

export interface SimulateArguments {
  readonly seeds: number;
  readonly firstSeed: number;
  readonly jobs: number;
  /** Goes on with fresh seeds until so much time is over. */
  readonly minutes: number | undefined;
  /** Where fresh seeds begin. */
  readonly firstFreshSeed: number;
  readonly seed: number | undefined;
  readonly overrides: Omit<SeedCase, 'seed'>;
  readonly trace: boolean;
  readonly shrink: boolean;
  /** A seed that fails is told at once, and ends nothing. */
  readonly keepGoing: boolean;
  readonly build: BuildName;
}

const longMs = 3_600_000;

const usage = `usage: npm run simulate -- [options]
  --seeds N --first S   seeds S to S + N − 1; 100 from 1
  --minutes M           these, and then fresh ones until M minutes are over
  --fresh S             where fresh seeds begin; drawn and printed unless given
  --seed S              this one only
  --long                each group lives for up to an hour and more: see docs/guide/simulation.md
  --crossing            each has saves, cuts, fetches, installs, crashes and bad snapshots, or fails
  --with JSON           what is not left to the seed: see docs/guide/simulation.md
  --trace               prints every frame, execution and fault; with --seed
  --shrink              looks for a smaller case that fails the same way; with --seed
  --keep-going          a seed that fails is printed, and the others still run
  --jobs N              processes; as many as there are cores
  --build NAME          source (the default), production or development`;

export function parseArguments(): SimulateArguments {
  const { values } = parse();
  const { seed, minutes, build } = values;
  if (build !== 'source' && build !== 'production' && build !== 'development') {
    return refuse('--build: source, production or development');
  }
  if ((values.trace || values.shrink) && seed === undefined) {
    return refuse('--trace and --shrink need --seed');
  }
  return {
    seeds: integer('seeds', values.seeds, 1),
    firstSeed: integer('first', values.first, 0),
    jobs: integer('jobs', values.jobs, 1),
    minutes: minutes === undefined ? undefined : positive('minutes', minutes),
    firstFreshSeed:
      values.fresh === undefined ? randomInt(2 ** 20, 2 ** 32) : integer('fresh', values.fresh, 0),
    seed: seed === undefined ? undefined : integer('seed', seed, 0),
    overrides: {
      ...(values.long ? { soakMsMax: longMs } : {}),
      ...(values.crossing ? { coverSnapshots: true } : {}),
      ...given(values.with),
    },
    trace: values.trace,
    shrink: values.shrink,
    keepGoing: values['keep-going'],
    build,
  };
}

function parse(): ReturnType<typeof parseOptions> {
  try {
    return parseOptions();
  } catch (error) {
    return refuse((error as Error).message);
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
      crossing: { type: 'boolean', default: false },
      with: { type: 'string', default: '{}' },
      trace: { type: 'boolean', default: false },
      shrink: { type: 'boolean', default: false },
      'keep-going': { type: 'boolean', default: false },
      build: { type: 'string', default: 'source' },
    },
  });

function given(json: string): Omit<SeedCase, 'seed'> {
  try {
    return JSON.parse(json) as Omit<SeedCase, 'seed'>;
  } catch {
    return refuse(`--with: JSON, not ${json}`);
  }
}

function integer(name: string, text: string, min: number): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= min) return value;
  return refuse(`--${name}: an integer from ${min}, not ${text}`);
}

function positive(name: string, text: string): number {
  const value = Number(text);
  return Number.isFinite(value) && value > 0 ? value : refuse(`--${name}: not ${text}`);
}

function refuse(why: string): never {
  console.error(`${why}\n${usage}`);
  process.exit(2);
}
