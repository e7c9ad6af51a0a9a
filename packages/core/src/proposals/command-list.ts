/** Accessors for both forms of `CommandList`: an array of commands, or one packed buffer. */
import type { CommandList, PackedCommands } from '../api.ts';

export const commandCountOf = (commands: CommandList): number =>
  isPacked(commands) ? commands.offsets.length - 1 : commands.length;

export const isPacked = (commands: CommandList): commands is PackedCommands =>
  'offsets' in commands;

/** Returns the total size of the commands and the size of the largest one, in bytes. */
export function commandSizesOf(commands: CommandList): readonly [total: number, largest: number] {
  let [total, largest] = [0, 0];
  for (let i = 0, count = commandCountOf(commands); i < count; i += 1) {
    const length = lengthOf(commands, i);
    total += length;
    if (length > largest) largest = length;
  }
  return [total, largest];
}

/** Returns a view, not a copy. */
export const commandAt = (commands: CommandList, i: number): Uint8Array =>
  isPacked(commands)
    ? commands.bytes.subarray(commands.offsets[i], commands.offsets[i + 1])
    : (commands[i] as Uint8Array);

const lengthOf = (commands: CommandList, i: number): number =>
  isPacked(commands)
    ? (commands.offsets[i + 1] as number) - (commands.offsets[i] as number)
    : (commands[i] as Uint8Array).length;
