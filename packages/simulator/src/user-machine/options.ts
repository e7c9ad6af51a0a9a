/** The options and the report of a simulation of a machine from `defineMachine`. */
import { InvalidOptionError } from '@rsl/core';
import { checkInteger, checkOptionNames, type OptionNames } from '@rsl/core/protocol';
import type { Commands, Machine, Queries, State } from '@rsl/machine';
import type { SeededRandom } from '@rsl/testing';
import type { FaultProfile } from '../faults/fault-profile.ts';

/** The name and the argument of one of the functions in `Calls`, such as a machine's commands. */
export type GeneratedCall<Calls> = {
  [K in keyof Calls]: Calls[K] extends (...parameters: infer P) => unknown
    ? undefined extends P[0]
      ? { readonly name: K; readonly args?: P[0] }
      : { readonly name: K; readonly args: P[0] }
    : never;
}[keyof Calls];

/**
 * Options for `simulateMachine`. `command`, `query` and `invariant` must be synchronous and must
 * not change the state. They never see a state of the `previous` release.
 * For a seed to reproduce a run, `command` and `query` must depend only on their arguments.
 */
export interface SimulateMachineOptions<M, P = M> {
  /**
   * Returns a random command. `state` is the state of the replica that receives the command, and
   * may be out of date by the time the command executes. Commands that fail schema validation are
   * not sent.
   */
  readonly command: (random: SeededRandom, state: State<M>) => GeneratedCall<Commands<M>>;
  /** Returns a random query. Every replica runs it at the same point in the log. */
  readonly query?: (random: SeededRandom, state: State<M>) => GeneratedCall<Queries<M>>;
  /**
   * Throws, or returns false, if the state is wrong. Runs on every replica after each slot (a batch
   * of commands), and after each restore from a snapshot.
   */
  readonly invariant?: (state: State<M>) => unknown;
  /**
   * Required for a state on disk. Each call must create an empty store, such as a database in
   * memory. A replica that restarts then restores the store from a snapshot and the log.
   */
  readonly store?: () => State<M>;
  /**
   * The release that is in production. If set, the group starts on it. The machine is then deployed
   * under faults, after a rollback or a migration that fails. See docs/guide/testing.md.
   */
  readonly previous?: PreviousRelease<P>;
  /**
   * Runs the seeds from 1 to this number. Defaults to 3. The environment variable `RSL_SEEDS`
   * overrides this option.
   */
  readonly seeds?: number;
  /**
   * Runs only this seed, ignoring `seeds`. The environment variable `RSL_SEED` overrides this
   * option.
   */
  readonly seed?: number;
  /** The minimum simulated time per seed, in milliseconds. Defaults to 3,000. */
  readonly durationMs?: number;
  /** The number of replicas, from 3 to 9. Defaults to 3. */
  readonly replicas?: number;
  /**
   * Sets how often each kind of fault occurs, from 0 (never) to 3 (frequently); `'none'` disables
   * all. By default, `crash`, `isolate` and `snapshotLoss` are on, and with `previous` so is
   * `wipe`. `wrongClock`, `replicaLoss`, `addressChange` and `repeatedCreation` are off. The seed
   * determines the other faults.
   */
  readonly faults?: Partial<FaultProfile> | 'none';
}

/** The release from which `simulateMachine` upgrades the group. */
export interface PreviousRelease<P> {
  readonly machine: P;
  /**
   * Returns a command that a client of this release would send. `state` has the shape of this
   * release. By default, the main `command` option is used, and gets a migrated copy of the state.
   */
  readonly command?: (
    random: SeededRandom,
    state: State<NoInfer<P>>,
  ) => GeneratedCall<Commands<NoInfer<P>>>;
}

/** How many times a command executed. `rejected` counts the times it threw an ApplicationError. */
export interface CommandCounts {
  readonly succeeded: number;
  readonly rejected: number;
}

/** Statistics of a successful simulation, summed over its seeds. */
export interface MachineReport<M = Machine> {
  readonly seeds: readonly number[];
  readonly simulatedMs: number;
  /** The counts for every command of the machine, including commands that were never generated. */
  readonly commands: Readonly<Record<keyof Commands<M>, CommandCounts>>;
  readonly queries: number;
  /** How often a replica restored a snapshot, its own or a peer's. */
  readonly restores: number;
  /** How often a replica copied a snapshot from a peer. */
  readonly transfers: number;
  /** How often a replica restarted with the next release, and again with the `previous` one. */
  readonly upgrades: number;
  readonly rollbacks: number;
  /** How many commands were refused during a deploy, because the group's release rejected them. */
  readonly refused: number;
  /** The number of injected faults, by kind. */
  readonly faults: Readonly<Record<string, number>>;
}

/** A machine whose types have been erased, as the simulator uses it. */
export type AnyMachine = Machine<unknown, AnyCalls, AnyCalls>;
type AnyCalls = Record<string, (args?: unknown) => unknown>;
export type AnyOptions = SimulateMachineOptions<AnyMachine>;

const optionNames: OptionNames<AnyOptions> = {
  command: true,
  query: true,
  invariant: true,
  store: true,
  previous: true,
  seeds: true,
  seed: true,
  durationMs: true,
  replicas: true,
  faults: true,
};

const seedMax = 2 ** 32 - 1;
const seedsMax = 1_000_000;

/**
 * Throws RSL_INVALID_OPTION for an invalid option. `Simulation` validates the entries of `faults`.
 */
export function checkOptions(machine: AnyMachine, options: AnyOptions): void {
  checkMachine('machine', machine);
  checkOptionNames(options, optionNames);
  if (options.previous !== undefined) checkPrevious(options.previous);
  for (const name of ['command', 'query', 'invariant'] as const) {
    const type = typeof options[name];
    const mustBeFunction = name === 'command' || type !== 'undefined';
    if (mustBeFunction && type !== 'function')
      throw new InvalidOptionError(name, `expected a function, got ${type}`);
  }
  const { durationMs, faults = {}, replicas } = options;
  if (durationMs !== undefined) checkInteger('durationMs', durationMs, 1, 3_600_000);
  if (replicas !== undefined) checkInteger('replicas', replicas, 3, 9);
  if (faults !== 'none' && (typeof faults !== 'object' || faults === null))
    throw new InvalidOptionError('faults', `expected 'none' or an object, got ${String(faults)}`);
}

function checkMachine(option: string, machine: AnyMachine): void {
  if (typeof machine?.create !== 'function')
    throw new InvalidOptionError(option, 'expected the value that defineMachine returned');
}

function checkPrevious(previous: PreviousRelease<AnyMachine>): void {
  checkMachine('previous.machine', previous?.machine);
  checkOptionNames(previous, { machine: true, command: true }, 'previous.');
  const type = typeof previous.command;
  if (type !== 'function' && type !== 'undefined')
    throw new InvalidOptionError('previous.command', `expected a function, got ${type}`);
}

export function seedsOf(options: AnyOptions): number[] {
  const seed = integerSetting('RSL_SEED', 'seed', options.seed, 0, seedMax);
  const count = integerSetting('RSL_SEEDS', 'seeds', options.seeds, 1, seedsMax) ?? 3;
  return seed === undefined ? Array.from({ length: count }, (_, i) => i + 1) : [seed];
}

/** Returns the value of the environment variable if it is set, and otherwise that of the option. */
function integerSetting(
  variable: string,
  option: string,
  value: number | undefined,
  min: number,
  max: number,
): number | undefined {
  if (value !== undefined) checkInteger(option, value, min, max);
  const text = process.env[variable] ?? '';
  if (text === '') return value;
  if (!/^\d+$/.test(text)) throw new InvalidOptionError(variable, `expected digits, got ${text}`);
  checkInteger(variable, Number(text), min, max);
  return Number(text);
}
