/** Declares the subcommand of each scenario. A scenario's code is loaded only when it runs. */
import { type Command, Option } from 'commander';
import { choiceOption, decimalParser, integerParser } from '../option-parsers.ts';
import type { Verdict } from '../verdict.ts';

/** Runs a scenario and ends the process with its exit code. */
export type RunScenario = (scenario: () => Promise<Verdict>) => Promise<void>;

interface Scenario {
  /** Receives the parsed options. `never` lets each scenario declare its own type of options. */
  run(options: never): Promise<Verdict>;
}

const loaders = {
  archiver: () => import('./archiver/main.ts'),
  compare: () => import('./compare/main.ts'),
  history: () => import('./history.ts'),
  scaling: () => import('./scaling/main.ts'),
  allocations: () => import('./allocations.ts'),
  instructions: () => import('./instructions/main.ts'),
  pipelining: () => import('./pipelining.ts'),
  tracker: () => import('./tracker/main.ts'),
} satisfies Record<string, () => Promise<Scenario>>;

type AddScenario = (name: keyof typeof loaders, description: string) => Command;

const smallOption = [
  '--small',
  'run a short version that only checks that the scenario works',
] as const;
const parseSeconds = decimalParser(0.1, 3_600);

export function addScenarios(bench: Command, runScenario: RunScenario): void {
  const add: AddScenario = (name, description) => {
    const command = bench.command(name).description(description).helpGroup('Scenarios:');
    return command.action(() =>
      runScenario(async () => (await loaders[name]()).run(command.opts() as never)),
    );
  };
  addCompareScenario(add);
  addThroughputScenarios(add);
  addTrackerScenario(add);
  add('history', 'Compares `rsl history` with a replay, and measures its memory.').option(
    ...smallOption,
  );
  add(
    'archiver',
    'Measures the lag of an archive and its feed, and their cost to the group.',
  ).option(...smallOption);
}

function addCompareScenario(add: AddScenario): void {
  add('compare', 'Compares RSL with PostgreSQL and etcd, on orders and on transfers.')
    .addOption(new Option('--workload <name>', 'measure only one').choices(['orders', 'transfers']))
    .option(
      '--round-trip-ms <numbers>',
      'round trips between replicas; 0 is loopback, and any other needs root',
      (text) => text.split(',').map(integerParser(0, 100)),
      [0],
    )
    .option('--rounds <n>', 'how often to measure each system (default: 5)', integerParser(1, 101))
    .option('--chart <file>', 'write an SVG chart')
    .option('--save <file>', 'write the samples as JSON')
    .option('--load <files...>', 'read saved samples instead of measuring')
    .option(...smallOption);
}

function addThroughputScenarios(add: AddScenario): void {
  add('scaling', 'Measures how saving, catching up and restarting grow with the state.')
    .option('--state-mb <numbers>', 'sizes of the state (default: 10,100,1000)', (text) =>
      text.split(',').map(integerParser(1, 100_000)),
    )
    .addOption(
      new Option('--small-entries <n>', 'fill the state with this many small entries instead')
        .argParser(integerParser(1, 100_000_000))
        .conflicts('stateMb'),
    )
    .option(...smallOption);
  add('allocations', 'Measures CPU time and memory allocation per command.')
    .option('--in-flight <n>', 'commands per round', integerParser(1, 65_536), 4_096)
    .option(
      '--seconds <n>',
      'duration of each phase (CPU time, allocations under load, allocations when idle)',
      parseSeconds,
      4,
    );
  add('instructions', 'Checks the number of CPU instructions per slot.').addOption(
    choiceOption('--api <kind>', 'raw bytes, typed commands or timers', [
      'bytes',
      'typed',
      'timers',
    ]),
  );
  const pipelining = add('pipelining', 'Measures throughput with 1 to 64 slots in flight.');
  pipelining.option('--seconds <n>', 'duration of each measurement', parseSeconds, 3);
}

function addTrackerScenario(add: AddScenario): void {
  const loads = ['calls', 'moves', 'comments', 'moves-and-aggregate'];
  add('tracker', 'Measures the queries and the live boards of an issue tracker.')
    .addOption(new Option('--load <names...>', 'what to measure').choices(loads).default(loads))
    .option('--postgresql', 'with the load `calls`, also measure the indexed page in PostgreSQL')
    .option('--boards <n>', 'watched boards (default: 1000)', integerParser(1, 100_000))
    .option('--per-second <n>', 'writes per second (default: 200)', integerParser(1, 20_000))
    .option('--seconds <n>', 'duration of each warm-up and measurement (default: 5)', parseSeconds)
    .option('--profile <directory>', 'write a CPU profile of each node for each load')
    .option(...smallOption);
}
