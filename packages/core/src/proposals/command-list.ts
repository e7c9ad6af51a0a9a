/** Accessors for both forms of `CommandList`: an array of commands, or one packed buffer. */
import { isUint8Array } from 'node:util/types';
import type { CommandList, PackedCommands } from '../api.ts';
import { InvalidOptionError } from '../errors/errors.ts';

export const commandCountOf = (commands: CommandList): number =>
  isPacked(commands) ? commands.offsets.length - 1 : commands.length;

export const isPacked = (commands: CommandList): commands is PackedCommands =>
  'offsets' in commands;

/**
 * Returns the total size of the commands and the size of the largest one, in bytes. Throws
 * RSL_INVALID_OPTION if a command is not a Uint8Array.
 */
export function commandSizesOf(commands: CommandList): readonly [total: number, largest: number] {
  let [total, largest] = [0, 0];
  const offsets = isPacked(commands) ? commands.offsets : undefined;
  for (let i = 0, count = commandCountOf(commands); i < count; i += 1) {
    const length =
      offsets === undefined
        ? lengthOf((commands as readonly unknown[])[i])
        : (offsets[i + 1] as number) - (offsets[i] as number);
    total += length;
    if (length > largest) largest = length;
  }
  return [total, largest];
}

/** Returns command `i`, without copying its bytes. */
export const commandAt = (commands: CommandList, i: number): Uint8Array =>
  isPacked(commands)
    ? commands.bytes.subarray(commands.offsets[i], commands.offsets[i + 1])
    : (commands[i] as Uint8Array);

function lengthOf(command: unknown): number {
  // `instanceof` is faster, but is false for an array from another `vm` context.
  if (command instanceof Uint8Array || isUint8Array(command)) return command.length;
  const type = Object.prototype.toString.call(command).slice('[object '.length, -1);
  const advice = 'encode it, or give the state machine a codec';
  throw new InvalidOptionError('command', `expected a Uint8Array, got ${type}; ${advice}`);
}
