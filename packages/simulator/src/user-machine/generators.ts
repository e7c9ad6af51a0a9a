/**
 * Calls the user's generators of commands and queries, and encodes what they return. A failure is
 * thrown as a `Finding`: an error that the simulation reports to the user.
 */
import { defaultLimits, isRslError } from '@rsl/core';
import { suggestName } from '@rsl/core/internal';
import { type Invocation, type Machine, machineCodec, type MachineInstance } from '@rsl/machine';
import { definitionOf } from '@rsl/machine/internal';
import type { SeededRandom } from '@rsl/testing';
import { commandIdBytes } from '../recording-state-machine.ts';
import { Finding, show, showCall, showError } from './failure.ts';
import type { AnyOptions } from './options.ts';

type Generate = AnyOptions['command'];
type Kind = 'command' | 'query';

/** The machine whose calls a generator returns, and the state that it gets. */
export interface GeneratorInput {
  readonly machine: Machine;
  readonly state: unknown;
}

/** The encodings of a command. */
export interface GeneratedCommand {
  /** For a local call: as the replica's release has checked it. */
  readonly checked: Uint8Array;
  /** For a call in a session, which the replica checks when it arrives. */
  readonly unchecked: Uint8Array;
}

const clientCodec = machineCodec();

/** The simulation fails if the schemas reject this many generated commands in a row. */
const attemptsMax = 1_000;

export const operationNamesOf = (machine: Machine, kind: Kind): string[] =>
  Object.keys(definitionOf(machine)[kind === 'command' ? 'commands' : 'queries'] ?? {});

const generatorMistake = (message: string, options?: ErrorOptions): Finding =>
  new Finding('test', message, options);

function generate(
  kind: Kind,
  generator: Generate,
  random: SeededRandom,
  { machine, state }: GeneratorInput,
): Invocation {
  let call: Invocation | undefined;
  try {
    call = generator(random, state);
  } catch (cause) {
    throw generatorMistake(`The ${kind} generator threw ${showError(cause)}`, { cause });
  }
  const names = operationNamesOf(machine, kind);
  // A promise is reported below as an invalid result. Avoid an unhandled rejection as well.
  if (call instanceof Promise) call.catch(() => {});
  const hasOtherKey = Object.keys(call ?? {}).some((key) => key !== 'name' && key !== 'args');
  if (typeof call?.name !== 'string' || hasOtherKey)
    throw generatorMistake(`The ${kind} generator must return { name, args }, not ${show(call)}.`);
  if (names.includes(call.name)) return call;
  const advice = suggestName(call.name, names);
  throw generatorMistake(`The ${kind} generator returned the unknown name ${call.name}; ${advice}`);
}

const unsendableFinding = (call: Invocation, cause: unknown): Finding =>
  generatorMistake(`The generated ${showCall(call)} cannot be sent: ${showError(cause)}`, {
    cause,
  });

/**
 * Generates commands from `input` until one passes the schema validation in `codec`. Throws
 * RSL_VERSION_NOT_ACTIVE if `codec` does.
 */
export function generateCommand(
  generator: Generate,
  random: SeededRandom,
  input: GeneratorInput,
  codec: MachineInstance['codec'],
): GeneratedCommand {
  let cause: unknown;
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const call = generate('command', generator, random, input);
    try {
      const unchecked = clientCodec.encodeCommand(call);
      const checked = codec.encodeCommand(call);
      const bytes = Math.max(checked.length, unchecked.length);
      const { commandBytesMax } = defaultLimits;
      if (commandIdBytes + bytes <= commandBytesMax) return { checked, unchecked };
      throw new RangeError(`its ${bytes} bytes exceed commandBytesMax = ${commandBytesMax}`);
    } catch (error) {
      if (isRslError(error, 'RSL_VERSION_NOT_ACTIVE')) throw error;
      if (!isRslError(error, 'RSL_INVALID_ARGUMENT')) throw unsendableFinding(call, error);
      cause = error;
    }
  }
  const reason = `the schemas rejected ${attemptsMax} generated commands in a row`;
  throw new Finding('vacuous', `No command can execute: ${reason}. ${showError(cause)}`, { cause });
}

/** Generates and encodes a query. Throws a `Finding` on failure. */
export function generateQuery(
  generator: Generate,
  random: SeededRandom,
  input: GeneratorInput,
): Uint8Array {
  const call = generate('query', generator, random, input);
  try {
    return clientCodec.encodeQuery?.(call) as Uint8Array;
  } catch (error) {
    throw unsendableFinding(call, error);
  }
}
