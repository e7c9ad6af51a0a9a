/**
 * The format of a *multicall*: one command that holds many calls. It is a list of their arguments,
 * each labeled with the name of its command; see value-lists.ts.
 */
import { endOfScalar, firstTokenAt, packTokens, unsignedAt } from '../values/tokens.ts';
import { type LabeledValues, readValueList, runPrefixTokens } from './value-lists.ts';

/** The first token of a multicall, in place of a call's name. */
export const multicallHeader = true;
const multicallHeaderByte = 0xc3; // `true` in MessagePack.
const runMarkerByte = 0xc3;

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

/** Hashes the encoded name at `position` to a *kind*; see `CommandCodec.forEachCall`. */
function kindAt(bytes: Uint8Array, position: number): number {
  const end = Math.min(endOfScalar(bytes, position), position + 128);
  let hash = 0;
  for (let i = position; i < end; i += 1) hash = Math.imul(hash ^ (bytes[i] ?? 0), 0x9e37_79b1);
  return hash >>> 22;
}

export const kindOf = (name: string): number => kindAt(packTokens([name]), /* position */ 1);

function skipTokens(bytes: Uint8Array, start: number, end: number, count: number): number {
  let position = start;
  for (let i = 0; i < count && position < end; i += 1) position = endOfScalar(bytes, position);
  return position;
}

/** Implements `CommandCodec.forEachCall` for any command, without decoding it. */
export function forEachCall(
  bytes: Uint8Array,
  start: number,
  end: number,
  visit: (kind: number, count: number) => void,
): void {
  try {
    const first = firstTokenAt(bytes, start);
    // The name of a call from a side effect follows a nil.
    if (bytes[first] !== multicallHeaderByte)
      return visit(kindAt(bytes, bytes[first] === 0xc0 ? first + 1 : first), 1);
    const entryKinds: number[] = [];
    for (let position = skipTokens(bytes, first, end, 2); position < end;) {
      if (bytes[position] === runMarkerByte) {
        const kind = entryKinds[unsignedAt(bytes, position + 1, end) ?? 0] ?? 0;
        const countAt = endOfScalar(bytes, position + 1);
        const count = Math.min(unsignedAt(bytes, countAt, end) ?? 0, end - start);
        const width = unsignedAt(bytes, endOfScalar(bytes, countAt), end) ?? 0;
        position = skipTokens(bytes, position, end, runPrefixTokens + count * Math.max(1, width));
        visit(kind, Math.max(1, count));
      } else {
        const kind = kindAt(bytes, endOfScalar(bytes, position));
        position = skipTokens(bytes, position, end, 1 + (unsignedAt(bytes, position, end) ?? 0));
        entryKinds.push(kind);
        visit(kind, 1);
      }
    }
  } catch {
    // The command is malformed, so it fails without running a handler.
  }
}

/** Throws if the multicall is malformed, but not if only an argument is. */
export function readMulticall(tokens: readonly unknown[]): CoalescedCalls {
  const calls = readValueList(tokens, /* isArgument */ true);
  if (calls.some(({ label }) => typeof label !== 'string' && label !== refusedLabel))
    throw new Error('a call has no name');
  return calls as CoalescedCalls;
}
