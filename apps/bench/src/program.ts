import { isIPv4 } from 'node:net';
import { Command, InvalidArgumentError, Option } from 'commander';
import { sessionLimits } from '@rsl/core';
import { defaultClientLimits } from '@rsl/core/client';
import type { CompareOptions } from './compare/compare.ts';
import { decimalParser, integerParser } from './option-parsers.ts';
import type { RunOptions } from './run.ts';
import { addScenarios, type RunScenario } from './scenarios/subcommands.ts';
import { readLevels, type ExternalGroupOptions, sessionsFor, type Workload } from './workload.ts';

interface Given {
  readonly replicas: string;
  readonly payload: number;
  readonly inFlight: number;
  readonly rate?: number;
  readonly reads?: Workload['reads'];
  readonly store: Workload['store'];
  readonly log?: string;
  readonly assumePmem?: true;
  readonly isolation: Workload['isolation'];
  readonly processes: Workload['processes'];
  readonly transport: Workload['transport'];
  readonly rdmaAddress?: string;
  readonly group?: readonly string[];
  readonly groupName: string;
  readonly clients: number;
  readonly sessions?: number;
  readonly warmUp: number;
  readonly seconds: number;
  readonly runs?: number;
  readonly directory?: string;
  readonly profile?: string;
  readonly json?: true;
  readonly curve?: readonly number[];
  readonly html?: string;
  readonly ratioMin?: number;
  readonly preset?: keyof typeof presets;
}

/** What becomes of the figures. */
export interface OutputOptions {
  readonly json: boolean;
  /** Where a page with charts is put. */
  readonly html: string | undefined;
  /** Also measured with so many commands in flight. */
  readonly curve: readonly number[];
  /** Less than this of what the machine could do is a failure. */
  readonly ratioMin: number;
}

export interface ExplainOutputOptions {
  readonly json: boolean;
  readonly trace: string | undefined;
  /** So many turns with and without looking, to see what it costs. */
  readonly overheadPairs: number | undefined;
}

export interface CliActions {
  run(this: void, settings: RunOptions, output: OutputOptions): Promise<void>;
  explain(this: void, settings: RunOptions, output: ExplainOutputOptions): Promise<void>;
  compare(this: void, settings: CompareOptions, json: boolean): Promise<void>;
  readonly scenario: RunScenario;
}

/** The command line; parsing it throws a CommanderError. */
export function createProgram({ compare, explain, run, scenario }: CliActions): Command {
  const bench = new Command('rsl-bench')
    .description('Measures a group of replicas, against what the machine could do at that minute.')
    .enablePositionalOptions();
  withWorkload(bench)
    .option('--runs <n>', 'the one in the middle speaks for all', integerParser(1, 101), 5)
    .option('--profile <path>', 'where a CPU profile of each process is put, after the runs')
    .addOption(new Option('--preset <name>', 'what else it begins with').choices(presetNames))
    .option('--ratio-min <n>', 'exit with code 3 below this ratio to the bare pipeline', fraction)
    .option('--html <file>', 'where a page with charts is put')
    .option('--curve <numbers>', 'also in flight, for the page, such as 1,64,1024', integers)
    .action((said: Given, command: Command) => {
      const isSaid = command.getOptionValueSource('inFlight') !== 'default';
      const given =
        isSaid || said.preset === undefined ? said : { ...said, ...presets[said.preset] };
      const { curve = [], html, json = false, ratioMin = 0 } = given;
      if (curve.length > 0 && html === undefined) command.error('error: --curve: needs --html');
      return run(settingsOf(given, command), { curve, html, json, ratioMin });
    });
  withWorkload(bench.command('explain'))
    .description('Says where the time of a command goes.')
    .option('--trace <file>', 'where events are put, for chrome://tracing')
    .option(
      '--overhead <pairs>',
      'of short turns with and without looking',
      integerParser(2, 10_000),
    )
    .action((given: Given & { trace?: string; overhead?: number }, command: Command) => {
      if (given.group !== undefined) command.error('error: --group: only own replicas are seen');
      if (given.isolation === 'thread') command.error('error: --isolation: only inline is seen');
      if (given.reads !== undefined) command.error('error: --reads: only commands are followed');
      if (given.overhead !== undefined && given.rate !== undefined) {
        command.error('error: --overhead: not with --rate, where as many are done either way');
      }
      const { overhead: overheadPairs, json = false, trace } = given;
      return explain(settingsOf(given, command), { overheadPairs, json, trace });
    });
  withWorkload(bench.command('compare'))
    .description('Measures a group and another program in turn.')
    .argument('<program...>', 'ends with a line of JSON: ops_per_s, p50_us, p99_us')
    .option('--rounds <n>', 'of one after the other', integerParser(1, 101), 3)
    .passThroughOptions()
    .action((words: string[], given: Given & { rounds: number }, command: Command) => {
      const { directory, workload } = settingsOf(given, command);
      const { json, rounds } = given;
      return compare({ directory, program: words, rounds, workload }, json === true);
    });
  addScenarios(bench, scenario);
  return bench;
}

/** What a name stands for, unless it is said otherwise. */
const presets = {
  /** As many durable commands a second as three replicas can do. */
  headline: { inFlight: 8_192 },
} as const;
const presetNames = Object.keys(presets);

/** What is measured, and how long. */
function withWorkload(command: Command): Command {
  return command
    .addOption(
      new Option('--replicas <n>', 'voting members').choices(['1', '3', '5', '7']).default('3'),
    )
    .option('--payload <bytes>', 'of one command', integerParser(8, 1_048_576), 64)
    .option('--in-flight <n>', 'commands on their way at any time', integerParser(1, 65_536), 1_024)
    .option(
      '--rate <n>',
      'commands that are due every second, instead',
      integerParser(1, 10_000_000),
    )
    .addOption(
      new Option('--reads <level>', 'queries in the place of commands').choices([...readLevels]),
    )
    .addOption(
      new Option('--store <kind>', 'of the logs')
        .choices(['file', 'unsynced', 'memory'])
        .default('file'),
    )
    .option('--log <nvm:path>', 'on persistent memory, in that directory, instead', nvmDirectory)
    .option('--assume-pmem', 'that directory is taken for it, whatever it is')
    .addOption(
      new Option('--isolation <kind>', 'where the protocol runs')
        .choices(['inline', 'thread'])
        .default('inline'),
    )
    .addOption(
      new Option('--processes <kind>', 'one for each replica, or one for all')
        .choices(['each', 'one'])
        .default('each'),
    )
    .addOption(
      new Option('--transport <kind>', 'between replicas')
        .choices(['tcp', 'memory', 'rdma'])
        .default('tcp'),
    )
    .option('--rdma-address <ip>', 'of the RDMA device of this machine', ipAddress)
    .addOption(
      new Option('--group <addresses>', 'of rsl-server, that runs already: its --session-listen')
        .argParser(addresses)
        .conflicts(ownGroupOnly),
    )
    .option('--group-name <name>', 'of that group', 'default')
    .option('--clients <n>', 'processes that share the load', integerParser(1, 64), 1)
    .option('--sessions <n>', 'of each of them, each with a connection', integerParser(1, 256))
    .option('--warm-up <seconds>', 'before anything counts', integerParser(0, 3_600), 10)
    .option('--seconds <n>', 'of one run', decimalParser(0.1, 86_400), 3)
    .option('--directory <path>', 'where logs are made, and removed again')
    .option('--json', 'the last line is JSON');
}

/** What says how replicas are started, or is about this machine. */
const ownGroupOnly = [
  'replicas',
  'store',
  'log',
  'assumePmem',
  'isolation',
  'processes',
  'transport',
  'rdmaAddress',
  'directory',
  'ratioMin',
];

/** What no client would take is said before anything starts. */
function settingsOf(given: Given, command: Command): RunOptions {
  const { directory, inFlight, isolation, log, payload: payloadBytes, rate, reads } = given;
  const { clients, runs = 1 } = given;
  const server = serverOf(given, runs);
  const replicas = server?.addresses.length ?? Number(given.replicas);
  // Where every replica may be asked, each is.
  const sessionsMin = reads === undefined || reads === 'linearizable' ? 1 : replicas;
  const workload = {
    inFlight,
    isolation,
    payloadBytes,
    store: log === undefined ? given.store : 'nvm',
    assumesPmem: given.assumePmem ?? false,
    reads,
    replicas,
    processes: given.processes,
    transport: given.transport,
    host: given.rdmaAddress ?? '127.0.0.1',
    perSecond: rate,
    clients,
    sessions: given.sessions ?? Math.max(sessionsMin, sessionsFor(inFlight / clients)),
    warmUpMs: 1_000 * given.warmUp,
    measureMs: Math.round(1_000 * given.seconds),
    ...(server === undefined ? {} : { server }),
  };
  const why = transportProblemOf(given) ?? problemOf(workload);
  if (why !== undefined) command.error(`error: ${why}`);
  return { workload, runs, directory: log ?? directory, profile: given.profile };
}

/** What is written to it lasts for longer than all runs, and then goes. */
function serverOf(
  { group, groupName, seconds, warmUp }: Given,
  runs: number,
): ExternalGroupOptions | undefined {
  if (group === undefined) return undefined;
  const ttlMs = 60_000 + Math.ceil(2_000 * (warmUp + (runs + 1) * seconds));
  return { name: groupName, addresses: group, ttlMs };
}

function transportProblemOf({
  isolation,
  processes,
  rdmaAddress,
  replicas,
  transport,
}: Given): string | undefined {
  if ((transport === 'rdma') !== (rdmaAddress !== undefined)) {
    return '--transport: rdma and --rdma-address go together';
  }
  if (transport !== 'memory') return undefined;
  if (processes !== 'one' && replicas !== '1') return '--transport: memory needs --processes one';
  return isolation === 'thread' ? '--transport: memory needs --isolation inline' : undefined;
}

function problemOf(workload: Workload): string | undefined {
  const { clients, inFlight, payloadBytes, perSecond, server, sessions } = workload;
  if (server !== undefined && payloadBytes > serverValueBytesMax) {
    return `--payload: with --group ${serverValueBytesMax} at most`;
  }
  if (clients > (perSecond ?? inFlight)) return '--clients: more than there are commands for';
  if (perSecond !== undefined) return undefined;
  const { sessionWindowMax } = sessionLimits;
  const { pendingBytesMax } = defaultClientLimits;
  if (inFlight > clients * sessions * sessionWindowMax) {
    return `--sessions: each has ${sessionWindowMax} commands on their way at most`;
  }
  const inFlightMax = clients * Math.floor(pendingBytesMax / payloadBytes);
  if (inFlight <= inFlightMax) return undefined;
  return `--in-flight: with this --payload ${inFlightMax} at most`;
}

/** With its key and the command around it, it is one that a group takes. */
const serverValueBytesMax = 1_000_000;

const ipAddress = (text: string): string => {
  if (isIPv4(text)) return text;
  throw new InvalidArgumentError('an address such as 10.9.0.1 is needed.');
};

const addresses = (text: string): string[] => {
  const all = text.split(',');
  if (all.length <= 64 && all.every((each) => /^[^\s/]+:\d{1,5}$/.test(each))) return all;
  throw new InvalidArgumentError('HOST:PORT,… is needed, 64 at most.');
};

const nvmDirectory = (text: string): string => {
  const [, path] = /^nvm:(.+)$/.exec(text) ?? [];
  if (path !== undefined) return path;
  throw new InvalidArgumentError('nvm:PATH is needed; for other logs there is --store.');
};

const fraction = (text: string): number => {
  const value = Number(text);
  if (value > 0 && value <= 1) return value;
  throw new InvalidArgumentError('a number above 0, 1 at most, is needed.');
};

const integers = (text: string): number[] => text.split(',').map(integerParser(1, 65_536));
