/** Defines the command line of `rsl-bench`, and validates its options before anything starts. */
import { isIPv4 } from 'node:net';
import { sessionLimits } from '@rsl/core';
import { defaultClientLimits } from '@rsl/client';
import { Command, InvalidArgumentError, Option } from 'commander';
import { addBreadthCommand } from './breadth/command.ts';
import { choiceOption, decimalParser, integerParser } from './option-parsers.ts';
import type { RunOptions } from './run.ts';
import {
  type ExternalGroupOptions,
  isOrderLoad,
  readLevels,
  sessionsNeededFor,
  typedLoadKinds,
  type Workload,
} from './workload.ts';

interface Flags {
  readonly api?: 'bytes' | 'typed';
  readonly load?: Workload['typedLoad'];
  readonly replicas: string;
  readonly payload: number;
  readonly inFlight: number;
  readonly rate?: number;
  readonly reads?: Workload['reads'];
  readonly store: Workload['store'];
  readonly log?: string;
  readonly assumePmem?: true;
  readonly isolation: Workload['isolation'];
  readonly transport: Workload['transport'];
  readonly rdmaAddress?: string;
  readonly group?: readonly string[];
  readonly groupName: string;
  readonly clients: number;
  readonly sessions?: number;
  readonly warmUp: number;
  readonly seconds: number;
  readonly runs: number;
  readonly directory?: string;
  readonly profile?: string;
  readonly trace?: string;
  readonly json?: true;
  readonly curve?: readonly number[];
  readonly html?: string;
  readonly ratioMin?: number;
  readonly preset?: keyof typeof presets;
}

export interface OutputOptions {
  readonly json: boolean;
  /** The path of the HTML report. */
  readonly html: string | undefined;
  /** Additional `--in-flight` values to measure and plot in the HTML report. */
  readonly curve: readonly number[];
  /** The minimum throughput, as a fraction of the baseline (the same I/O without consensus). */
  readonly ratioMin: number;
}

export interface CliActions {
  run(this: void, options: RunOptions, output: OutputOptions): Promise<void>;
  runTyped(this: void, options: RunOptions, json: boolean): Promise<void>;
}

export function createProgram(actions: CliActions): Command {
  const { run, runTyped } = actions;
  const bench = new Command('rsl-bench')
    .description('Measures the throughput and latency of a replicated group against a baseline.')
    .enablePositionalOptions();
  addWorkloadOptions(bench)
    .addOption(
      choiceOption('--api <kind>', 'raw bytes, or defineMachine calls', ['bytes', 'typed']),
    )
    .addOption(choiceOption('--load <kind>', 'commands of --api typed', typedLoadKinds))
    .option('--runs <n>', 'number of runs; the median is reported', integerParser(1, 101), 5)
    .option('--profile <path>', 'after the runs, write CPU profiles to this directory')
    .option('--trace <file>', 'write a sample of the calls, with their stages, for Perfetto')
    .addOption(new Option('--preset <name>', 'predefined workload').choices(Object.keys(presets)))
    .option('--ratio-min <n>', 'exit with code 3 if throughput / baseline < n', parseRatio)
    .option('--html <file>', 'write a report with charts')
    .option('--curve <numbers>', 'extra --in-flight values to plot, such as 1,64,1024', parseCurve)
    .action((parsed: Flags, command: Command) => {
      if (parsed.api === 'typed')
        return runTyped(toTypedRunOptions(parsed, command), parsed.json === true);
      if (parsed.load !== 'deposits') command.error('error: --load requires --api typed');
      const hasInFlight = command.getOptionValueSource('inFlight') !== 'default';
      const preset = hasInFlight || parsed.preset === undefined ? {} : presets[parsed.preset];
      const flags: Flags = { ...parsed, ...preset };
      const { curve = [], html, json = false, ratioMin = 0 } = flags;
      if (curve.length > 0 && html === undefined) command.error('error: --curve requires --html');
      return run(toRunOptions(flags, command), { curve, html, json, ratioMin });
    });
  addBreadthCommand(bench);
  return bench;
}

/** The workloads that `--preset` can select. An explicit `--in-flight` overrides the preset. */
const presets = {
  /** The load at which three replicas reach their maximum durable throughput. */
  peak: { inFlight: 8_192 },
} as const;

function addWorkloadOptions(command: Command): Command {
  return command
    .addOption(choiceOption('--replicas <n>', 'voting members', ['1', '3', '5', '7']).default('3'))
    .option('--payload <bytes>', 'size of each command', integerParser(8, 1_048_576), 64)
    .option('--in-flight <n>', 'commands in flight (closed loop)', integerParser(1, 65_536), 1_024)
    .option('--rate <n>', 'commands per second (open loop)', integerParser(1, 10_000_000))
    .addOption(new Option('--reads <level>', 'send reads instead of writes').choices(readLevels))
    .addOption(choiceOption('--store <kind>', 'log storage', ['file', 'unsynced', 'memory']))
    .option('--log <nvm:path>', 'store the logs in a directory on persistent memory', parseNvmPath)
    .option('--assume-pmem', 'treat the --log directory as persistent memory without checking')
    .addOption(choiceOption('--isolation <kind>', 'where consensus runs', ['inline', 'thread']))
    .addOption(choiceOption('--transport <kind>', 'transport between replicas', ['tcp', 'rdma']))
    .option('--rdma-address <ip>', 'IP address of the local RDMA device', parseIpAddress)
    .addOption(
      new Option('--group <addresses>', 'measure rsl-servers at these --members addresses')
        .argParser(parseAddresses)
        .conflicts(localOnlyOptions),
    )
    .option('--group-name <name>', 'name of the group that --group connects to', 'default')
    .option('--clients <n>', 'number of client processes', integerParser(1, 64), 1)
    .option('--sessions <n>', 'sessions (connections) per client process', integerParser(1, 256))
    .option('--warm-up <seconds>', 'duration of the warm-up', integerParser(0, 3_600), 10)
    .option('--seconds <n>', 'duration of each run', decimalParser(0.1, 86_400), 3)
    .option('--directory <path>', 'parent directory for the temporary logs')
    .option('--json', 'print the results as JSON on the last line');
}

/** These options apply only to a group that rsl-bench starts, so they conflict with `--group`. */
const localOnlyOptions = [
  'replicas',
  'store',
  'log',
  'assumePmem',
  'isolation',
  'transport',
  'rdmaAddress',
  'directory',
  'ratioMin',
];

function toRunOptions(flags: Flags, command: Command): RunOptions {
  const { directory, inFlight, isolation, log, payload: payloadBytes, rate, reads } = flags;
  const { clients, runs } = flags;
  const externalGroup = externalGroupOf(flags, runs);
  const replicas = externalGroup?.addresses.length ?? Number(flags.replicas);
  // For reads that any replica can serve, open at least one session per replica.
  const sessionsMin = reads === undefined || reads === 'linearizable' ? 1 : replicas;
  const workload = {
    inFlight,
    isolation,
    payloadBytes,
    store: log === undefined ? flags.store : 'nvm',
    assumesPmem: flags.assumePmem ?? false,
    reads,
    replicas,
    transport: flags.transport,
    host: flags.rdmaAddress ?? '127.0.0.1',
    perSecond: rate,
    ...(flags.api === 'typed' && flags.load !== undefined && { typedLoad: flags.load }),
    clients,
    sessions: flags.sessions ?? Math.max(sessionsMin, sessionsNeededFor(inFlight / clients)),
    warmUpMs: 1_000 * flags.warmUp,
    measureMs: Math.round(1_000 * flags.seconds),
    ...(externalGroup === undefined ? {} : { server: externalGroup }),
  };
  if ((flags.transport === 'rdma') !== (flags.rdmaAddress !== undefined))
    command.error('error: --transport rdma and --rdma-address must be used together');
  const problem = checkWorkload(workload);
  if (problem !== undefined) command.error(`error: ${problem}`);
  return {
    workload,
    runs,
    directory: log ?? directory,
    profile: flags.profile,
    traceFile: flags.trace,
  };
}

/** The options that `--api typed` supports. Any other option is an error. */
const typedApiOptions = new Set([
  'api',
  'load',
  'replicas',
  'payload',
  'inFlight',
  'rate',
  'sessions',
  'store',
  'log',
  'assumePmem',
  'isolation',
  'warmUp',
  'seconds',
  'runs',
  'directory',
  'profile',
  'trace',
  'json',
]);

const typedApiDefaultInFlight = 1_000;

function toTypedRunOptions(flags: Flags, command: Command): RunOptions {
  const isGiven = (name: string): boolean => command.getOptionValueSource(name) === 'cli';
  const reject = (flag: string) => command.error(`error: --api typed does not support ${flag}`);
  for (const option of command.options) {
    const name = option.attributeName();
    if (isGiven(name) && !typedApiOptions.has(name)) reject(`--${option.name()}`);
  }
  // A caller must complete its order, which would prolong a run at a fixed rate.
  if (flags.rate !== undefined && isOrderLoad(flags.load))
    reject(`--rate with --load ${flags.load}`);
  // The client opens only one session by default, so the per-session limit applies.
  const { sessionWindowMax } = sessionLimits;
  if (flags.inFlight > sessionWindowMax) reject(`--in-flight above ${sessionWindowMax}`);
  const inFlight = isGiven('inFlight') ? flags.inFlight : typedApiDefaultInFlight;
  return toRunOptions({ ...flags, inFlight, sessions: flags.sessions ?? 1 }, command);
}

function externalGroupOf(flags: Flags, runs: number): ExternalGroupOptions | undefined {
  if (flags.group === undefined) return undefined;
  const runsMax = runs + 3; // `--profile` adds a run, and tracing adds one with its warm-up.
  // The keys written must outlive all runs, so their TTL is twice the expected time plus a minute.
  const ttlMs = 60_000 + Math.ceil(2 * 1_000 * (flags.warmUp + runsMax * flags.seconds));
  return { name: flags.groupName, addresses: flags.group, ttlMs };
}

function checkWorkload(workload: Workload): string | undefined {
  const { clients, inFlight, payloadBytes, perSecond, server, sessions } = workload;
  if (server !== undefined && payloadBytes > serverValueBytesMax) {
    return `--payload must be at most ${serverValueBytesMax} with --group`;
  }
  if (clients > (perSecond ?? inFlight)) return '--clients must not exceed --in-flight or --rate';
  if (perSecond !== undefined) return undefined;
  const { sessionWindowMax } = sessionLimits;
  const { pendingBytesMax } = defaultClientLimits;
  if (inFlight > clients * sessions * sessionWindowMax) {
    return `a session allows at most ${sessionWindowMax} commands in flight; increase --sessions`;
  }
  const inFlightMax = clients * Math.floor(pendingBytesMax / payloadBytes);
  if (inFlight <= inFlightMax) return undefined;
  return `--in-flight must be at most ${inFlightMax} with --payload ${payloadBytes}`;
}

/** With `--group`, each payload is sent in a SET, which must fit within the command size limit. */
const serverValueBytesMax = 1_000_000;

const parseIpAddress = (text: string): string => {
  if (isIPv4(text)) return text;
  throw new InvalidArgumentError('Expected an IPv4 address, such as 10.9.0.1.');
};

const parseAddresses = (text: string): string[] => {
  const list = text.split(',');
  if (list.length <= 64 && list.every((address) => /^[^\s/]+:\d{1,5}$/.test(address))) return list;
  throw new InvalidArgumentError('Expected up to 64 comma-separated HOST:PORT addresses.');
};

const parseNvmPath = (text: string): string => {
  const [, path] = /^nvm:(.+)$/.exec(text) ?? [];
  if (path !== undefined) return path;
  throw new InvalidArgumentError('Expected nvm:PATH. Use --store for other kinds of log.');
};

const parseRatio = (text: string): number => {
  const value = Number(text);
  if (value > 0 && value <= 1) return value;
  throw new InvalidArgumentError('Expected a number above 0 and at most 1.');
};

const parseCurve = (text: string): number[] => text.split(',').map(integerParser(1, 65_536));
