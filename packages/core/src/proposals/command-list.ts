/** Accessors for both forms of `CommandList`: an array of commands, or one packed buffer. */
import { isUint8Array, isUint32Array } from 'node:util/types';
import type { CommandList, PackedCommands } from '../api/api.ts';
import { checkSubBatch, commandOffsetsOf, type SubBatchHeader } from '../codec/sub-batch.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import { type SessionId, sessionIdOf } from '../sessions/session-key.ts';

/** Throws RSL_INVALID_OPTION unless `commands` has one of the two forms. */
export function checkCommandList(commands: CommandList): void {
  if (Array.isArray(commands)) return;
  if (typeof commands === 'object' && commands !== null && isPacked(commands)) return;
  throw new InvalidOptionError('commands', 'expected an array of Uint8Array');
}

export const commandCountOf = (commands: CommandList): number =>
  isPacked(commands) ? commands.offsets.length - 1 : commands.length;

export const isPacked = (commands: CommandList): commands is PackedCommands =>
  'offsets' in commands;

/**
 * Returns the total size of the commands and the size of the largest one, in bytes. Throws
 * RSL_INVALID_OPTION if a command is not a Uint8Array, or if packed offsets are invalid.
 */
export function commandSizesOf(commands: CommandList): readonly [total: number, largest: number] {
  let [total, largest] = [0, 0];
  const offsets = isPacked(commands) ? checkedOffsetsOf(commands) : undefined;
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

/** The offsets become part of a sub-batch's framing, so wrong ones would corrupt other commands. */
function checkedOffsetsOf({ bytes, offsets }: PackedCommands): Uint32Array {
  const length = lengthOf(bytes);
  if (!isUint32Array(offsets) || offsets.length === 0)
    throw new InvalidOptionError('offsets', 'expected a Uint32Array with at least one element');
  for (let i = 0, previous = 0; i < offsets.length; i += 1) {
    const offset = offsets[i] as number;
    if (offset < previous || offset > length) {
      const range = `from ${previous} (the previous offset) to ${length} (the length of bytes)`;
      throw new InvalidOptionError(`offsets[${i}]`, `expected a number ${range}, got ${offset}`);
    }
    previous = offset;
  }
  return offsets;
}

/** Returns command `i`, without copying its bytes. */
export const commandAt = (commands: CommandList, i: number): Uint8Array =>
  isPacked(commands)
    ? commands.bytes.subarray(commands.offsets[i], commands.offsets[i + 1])
    : (commands[i] as Uint8Array);

interface DecodedSubBatch extends PackedCommands {
  readonly header: SubBatchHeader;
  /** The ID of `header.session`, if the commands belong to a session. */
  readonly sessionId: SessionId | undefined;
}

/** Reads the sub-batch (run of commands) at the start of `bytes`. Throws RSL_FRAME_INVALID. */
export function decodeSubBatch(bytes: Uint8Array): DecodedSubBatch {
  const header = checkSubBatch(bytes);
  const sessionId = header.session && sessionIdOf(header.session);
  return { bytes, offsets: commandOffsetsOf(bytes, header), header, sessionId };
}

function lengthOf(command: unknown): number {
  // `instanceof` is faster, but is false for an array from another `vm` context.
  if (command instanceof Uint8Array || isUint8Array(command)) return command.length;
  const type = Object.prototype.toString.call(command).slice('[object '.length, -1);
  const advice = 'encode it, or give the state machine a codec';
  throw new InvalidOptionError('command', `expected a Uint8Array, got ${type}; ${advice}`);
}
