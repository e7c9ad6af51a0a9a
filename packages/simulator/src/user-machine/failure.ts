/** The error with which a simulation reports a bug in a machine from `defineMachine`. */
import { inspect } from 'node:util';
import { RslError, type Slot } from '@rsl/core';

/**
 * What a simulation has found.
 * - `invariant`: the invariant threw or returned false.
 * - `exception`: a handler, timer or hook threw something other than an ApplicationError, stored an
 *   unsupported value, wrote through a reference that it kept from an earlier call, or returned a
 *   result that cannot be encoded.
 * - `nondeterminism`: the machine depends on something other than its state and arguments.
 * - `snapshot`: the state cannot be saved, or a restored replica differs from the others.
 * - `query`: a query tried to change the state.
 * - `upgrade`: the machine cannot take over the state of the `previous` one.
 * - `test`: the `command`, `query` or `invariant` option is itself wrong, or the `store` does
 *   not start empty.
 * - `vacuous`: no command executed.
 * - `replication`: one of the simulator's checks of the library failed.
 */
export type MachineFailureKind =
  | 'invariant'
  | 'exception'
  | 'nondeterminism'
  | 'snapshot'
  | 'query'
  | 'upgrade'
  | 'test'
  | 'vacuous'
  | 'replication';

/** A failed check. `SimulationFailedError` later adds the seed and the most recent commands. */
export class Finding extends Error {
  override readonly name = 'Finding';
  readonly kind: MachineFailureKind;
  /** The last slot that can have contributed to the failure, if that is known. */
  slot: Slot | undefined;

  constructor(kind: MachineFailureKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

/** Thrown by `simulateMachine`. `cause` is the original exception, or else the failed check. */
export class SimulationFailedError extends RslError {
  override readonly name = 'SimulationFailedError';
  readonly kind: MachineFailureKind;
  readonly seed: number;

  constructor(finding: Finding, seed: number, lastCommands: readonly string[]) {
    const commands = lastCommands.map((line) => `\n  ${line}`).join('');
    const paragraphs = [
      finding.message,
      ...(commands === '' ? [] : [`The last commands, oldest first:${commands}`]),
      `This is seed ${seed}. To replay it, pass the option \`seed: ${seed}\`, or set ` +
        `RSL_SEED=${seed} in the environment.`,
    ];
    super('RSL_SIMULATION_FAILED', paragraphs.join('\n\n'), { cause: finding.cause ?? finding });
    this.kind = finding.kind;
    this.seed = seed;
  }
}

const shownCharactersMax = 200;

/** Formats a value on one short line. */
export function show(value: unknown): string {
  const text = inspect(value, { breakLength: Infinity, compact: true, depth: 4 });
  return text.length > shownCharactersMax ? `${text.slice(0, shownCharactersMax)}…` : text;
}

/** Formats an exception without its stack trace. */
export const showError = (error: unknown): string =>
  error instanceof Error ? `${error.name}: ${error.message}` : show(error);

export const showCall = ({ name, args }: { name: string; args?: unknown }): string =>
  `${name}(${args === undefined ? '' : show(args)})`;
