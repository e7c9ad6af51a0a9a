/** The options and the report of a simulation of a machine from `defineMachine`. */
import { InvalidOptionError } from '../../errors/errors.ts';
import type { Commands, Machine, Queries, State } from '../../machine/define-machine.ts';
import { checkInteger } from '../../options.ts';
import { checkOptionNames, type OptionNames } from '../../suggest.ts';
import type { SeededRandom } from '../../testing/seeded-random.ts';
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
 * Options for `simulateMachine`. Its functions must be synchronous and must not change the state.
 * They see only states of the machine's own `version`, that is, after every migration. For a seed
 * to repeat a run, the generators must depend only on their arguments.
 */
export interface SimulateMachineOptions<M> {
  /**
   * Returns a random command. `state` is that of the replica which receives the command, and may be
   * out of date by the time the command executes. A command that its schema rejects is not sent.
   */
  readonly command: (random: SeededRandom, state: State<M>) => GeneratedCall<Commands<M>>;
  /** Returns a random query, which every replica then runs after the same slot. */
  readonly query?: (random: SeededRandom, state: State<M>) => GeneratedCall<Queries<M>>;
  /**
   * Throws, or returns false, if the state is wrong. Runs on every replica after each slot (a batch
   * of commands and its hooks), and after each restore from a snapshot.
   */
  readonly invariant?: (state: State<M>) => unknown;
  /** Runs the seeds from 1 to this number. Defaults to 3. `RSL_SEEDS` in the environment wins. */
  readonly seeds?: number;
  /** Runs only this seed, whatever `seeds` says. `RSL_SEED` in the environment wins. */
  readonly seed?: number;
  /** The minimum simulated time per seed, in milliseconds. Defaults to 3,000. */
  readonly durationMs?: number;
  /** The number of replicas, from 3 to 9. Defaults to 3. */
  readonly replicas?: number;
  /**
   * Sets the level (0 to 3) of individual kinds of fault; `'none'` disables all. By default, every
   * seed has crashes and isolated replicas, and chooses its other faults. `wrongClock` is off.
   */
  readonly faults?: Partial<FaultProfile> | 'none';
}

/** How often a command executed. `rejected` counts those that threw an ApplicationError. */
export interface CommandCounts {
  readonly succeeded: number;
  readonly rejected: number;
}

/** What a simulation that passed has covered, summed over its seeds. */
export interface MachineReport<M = Machine> {
  readonly seeds: readonly number[];
  readonly simulatedMs: number;
  /** The counts of each of the machine's commands, including those that were never generated. */
  readonly commands: Readonly<Record<keyof Commands<M>, CommandCounts>>;
  readonly queries: number;
  /** How often a replica restored a snapshot, its own or a peer's. */
  readonly restores: number;
  /** How often a replica copied a snapshot from a peer. */
  readonly transfers: number;
  /** The number of injected faults, by kind. */
  readonly faults: Readonly<Record<string, number>>;
  /** Likely mistakes that fail no run, such as a command that changes the state and then throws. */
  readonly warnings: readonly string[];
}

/** A machine whose types have been erased, as the simulator uses it. */
export type AnyMachine = Machine<unknown, AnyCalls, AnyCalls>;
type AnyCalls = Record<string, (args?: unknown) => unknown>;
export type AnyOptions = SimulateMachineOptions<AnyMachine>;

const optionNames: OptionNames<AnyOptions> = {
  command: true,
  query: true,
  invariant: true,
  seeds: true,
  seed: true,
  durationMs: true,
  replicas: true,
  faults: true,
};

const seedMax = 2 ** 32 - 1;
const seedsMax = 1_000_000;

/** Throws RSL_INVALID_OPTION. The `Simulation` checks the kinds and levels in `faults`. */
export function checkOptions(machine: AnyMachine, options: AnyOptions): void {
  if (typeof machine?.create !== 'function')
    throw new InvalidOptionError('machine', 'expected the value that defineMachine returned');
  checkOptionNames(options, optionNames);
  for (const name of ['command', 'query', 'invariant'] as const) {
    const type = typeof options[name];
    if (type !== 'function' && (type !== 'undefined' || name === 'command'))
      throw new InvalidOptionError(name, `expected a function, got ${type}`);
  }
  const { durationMs, faults = {}, replicas } = options;
  if (durationMs !== undefined) checkInteger('durationMs', durationMs, 1, 3_600_000);
  if (replicas !== undefined) checkInteger('replicas', replicas, 3, 9);
  if (faults !== 'none' && (typeof faults !== 'object' || faults === null))
    throw new InvalidOptionError('faults', `expected 'none' or an object, got ${String(faults)}`);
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
