/** Declares the subcommand of each scenario. A scenario's code is loaded only when it runs. */
import { Argument, type Command, Option } from 'commander';
import { decimalParser, integerParser } from '../option-parsers.ts';
import type { Verdict } from '../verdict.ts';
import { standardWorkloads } from './targets/targets.ts';

/** Runs a scenario and ends the process with its exit code. */
export type RunScenario = (scenario: () => Promise<Verdict>) => Promise<void>;

interface Scenario {
  /** Receives the parsed options, and the positional names if the command has any. */
  run(options: never, names: string[]): Promise<Verdict>;
}

type Add = (name: string, description: string, load: () => Promise<Scenario>) => Command;

const small = ['--small', 'run a short version that only checks that the scenario works'] as const;
const stateMiB = integerParser(1, 1_048_576);
const valuesOption = (): Option =>
  new Option('--values <kind>', 'how the state machine stores its values')
    .choices(['pages', 'strings'])
    .default('pages');

export function addScenarios(bench: Command, runScenario: RunScenario): void {
  const add: Add = (name, description, load) => {
    const command = bench.command(name).description(description).helpGroup('Scenarios:');
    return command.action(() =>
      runScenario(async () => (await load()).run(command.opts() as never, command.args)),
    );
  };
  addThroughputScenarios(add);
  addSnapshotScenarios(add);
  addRuntimeScenarios(add);
}

function addThroughputScenarios(add: Add): void {
  add(
    'targets',
    'Checks the standard workloads against their targets.',
    () => import('./targets/main.ts'),
  )
    .addArgument(new Argument('[names...]', 'default: all').choices(Object.keys(standardWorkloads)))
    .option(...small);
  const dimensions = ['replicas', 'payload', 'clients', 'in-flight'];
  add('scaling', 'Measures throughput as one parameter grows.', () => import('./scaling.ts'))
    .addArgument(new Argument('[names...]', 'default: all').choices(dimensions))
    .option(...small);
  add('set', 'Compares SET on rsl-server and redis-server.', () => import('./set/main.ts')).option(
    ...small,
  );
  add('allocations', 'Measures CPU time and garbage per command.', () => import('./allocations.ts'))
    .option('--in-flight <n>', 'outstanding commands', integerParser(1, 65_536), 4_096)
    .option(
      '--seconds <n>',
      'duration of each of the two measurements',
      decimalParser(0.1, 3_600),
      4,
    );
  add(
    'pipelining',
    'Measures the gain from more slots in flight.',
    () => import('./pipelining.ts'),
  ).option('--seconds <n>', 'duration for each window size', decimalParser(0.1, 3_600), 3);
  add('nvm', 'Measures the commit latency of the NVM log.', () => import('./nvm/main.ts')).option(
    '--without-groups',
    'measure only the logs, without replicas',
  );
}

function addSnapshotScenarios(add: Add): void {
  add(
    'restart',
    'Measures restarts after longer and longer histories.',
    () => import('./restart.ts'),
  ).option(...small);
  add(
    'snapshot-save',
    'Measures how saving a snapshot affects commands.',
    () => import('./snapshot-save.ts'),
  )
    .option(...small)
    .option('--cached', 'write logs and snapshots through the page cache')
    .addOption(valuesOption())
    .option('--state-mib <n>', 'size of the state (default: 1024, or 32 with --small)', stateMiB)
    // Half the library's default, because three replicas share one disk here.
    .option('--save-mib-per-second <n>', 'rate limit of a save', integerParser(1, 1_048_576), 16)
    .option(
      '--quiet-seconds <n>',
      'duration of each phase without a save (default: 20, or 2 with --small)',
      decimalParser(1, 86_400),
    );
  add(
    'snapshot-transfer',
    'Measures how a replica catches up by snapshot.',
    () => import('./snapshot-transfer/main.ts'),
  )
    .option(...small)
    .addOption(valuesOption())
    .option('--state-mib <n>', 'size of the state (default: 1024, or 48 with --small)', stateMiB)
    .option(
      '--per-second <n>',
      'commands per second meanwhile',
      decimalParser(1, 10_000_000),
      2_000,
    );
}

function addRuntimeScenarios(add: Add): void {
  add(
    'block',
    'Measures the effect of a blocked state machine.',
    () => import('./block/main.ts'),
  ).option('--seconds <n>', 'how long the state machine blocks', integerParser(1, 600), 30);
  add('groups', 'Measures many groups in one process.', () => import('./groups/main.ts'))
    .option('--groups <n>', 'number of idle groups', integerParser(1, 100_000), 1_000)
    .option('--seconds <n>', 'how long the idle groups are observed', decimalParser(0.1, 3_600), 10)
    .option('--loaded <n>', 'number of loaded groups', integerParser(1, 10_000), 100)
    .option('--rounds <n>', 'measurements of the loaded groups', integerParser(1, 101), 5)
    .addOption(
      new Option('--backend <kind>', 'in-memory ports, or shared TCP transports and log files')
        .choices(['memory', 'shared'])
        .default('shared'),
    );
}
