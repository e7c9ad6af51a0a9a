/**
 * The format of a *multicall*: one command that holds many calls. It is a list of their arguments,
 * each labeled with the name of its command; see value-lists.ts. See docs/decisions/0046.
 */
import { firstTokenAt, unsignedAt } from '../values/tokens.ts';
import { type LabeledValues, readValueList } from './value-lists.ts';

/** The first token of a multicall, in place of a call's name. */
export const multicallHeader = true;
const multicallHeaderByte = 0xc3; // `true` in MessagePack.

/**
 * The label of a call that a replica has refused before the multicall entered the log. The call's
 * argument is replaced with the error's code.
 */
export const refusedLabel = false;

export type CoalescedCalls = LabeledValues<string | typeof refusedLabel>[];

/** Returns whether the encoded command is a multicall. Throws if it is not an array of tokens. */
export function isMulticall(bytes: Uint8Array, start: number, end: number): boolean {
  const position = firstTokenAt(bytes, start);
  return position < end && bytes[position] === multicallHeaderByte;
}

/** Returns how many calls a multicall claims to hold, or undefined for any other bytes. */
export function countCalls(bytes: Uint8Array, start: number, end: number): number | undefined {
  try {
    if (!isMulticall(bytes, start, end)) return undefined;
    return unsignedAt(bytes, firstTokenAt(bytes, start) + 1, end) || undefined;
  } catch {
    return undefined;
  }
}

/** Throws if the multicall is malformed, but not if only an argument is. */
export function readMulticall(tokens: readonly unknown[]): CoalescedCalls {
  const calls = readValueList(tokens, /* isArgument */ true);
  if (calls.some(({ label }) => typeof label !== 'string' && label !== refusedLabel))
    throw new Error('a call has no name');
  return calls as CoalescedCalls;
}
