import type { CommandList, PackedCommands } from '../api.ts';

export const countOf = (commands: CommandList): number =>
  isPacked(commands) ? commands.places.length - 1 : commands.length;

export const isPacked = (commands: CommandList): commands is PackedCommands => 'places' in commands;

/** Of all of them, and of the largest. */
export function sizesOf(commands: CommandList): readonly [all: number, largest: number] {
  let [all, largest] = [0, 0];
  for (let i = 0, count = countOf(commands); i < count; i += 1) {
    const length = lengthOf(commands, i);
    all += length;
    if (length > largest) largest = length;
  }
  return [all, largest];
}

/** A view, not a copy. */
export const commandAt = (commands: CommandList, i: number): Uint8Array =>
  isPacked(commands)
    ? commands.bytes.subarray(commands.places[i], commands.places[i + 1])
    : (commands[i] as Uint8Array);

const lengthOf = (commands: CommandList, i: number): number =>
  isPacked(commands)
    ? (commands.places[i + 1] as number) - (commands.places[i] as number)
    : (commands[i] as Uint8Array).length;
