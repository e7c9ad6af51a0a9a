/** Decodes a call: an array of tokens, which are its name and then those of its argument. */
import type { Invocation } from '../definition/definition.ts';
import type { Handler, HandlerTable } from '../definition/handler-table.ts';
import { argumentTokensMax, tooManyTokensProblem } from '../values/argument-limits.ts';
import { tokenCountAt, unpackFirstToken, unpackTokens } from '../values/tokens.ts';
import { readValue } from '../values/value-codec.ts';

/**
 * Returns the name of an encoded call, without decoding its argument. Decodes the name just as
 * execution does: matching the raw bytes would be unreliable, because several byte sequences can
 * decode to the same name.
 */
export function callNameOf(bytes: Uint8Array): string {
  const name = unpackFirstToken(bytes);
  if (typeof name !== 'string') throw new Error('the call has no name');
  return name;
}

/** Unpacks a call or a multicall, unless it has too many tokens. */
export function unpackCall(bytes: Uint8Array, start: number, end: number): unknown[] {
  if (tokenCountAt(bytes, start) > argumentTokensMax)
    throw new Error(`the argument${tooManyTokensProblem}`);
  return unpackTokens(bytes, start, end);
}

/** Like `handlers.get(callNameOf(bytes))`, but faster if the name is encoded as usual. */
export const handlerOfCall = (handlers: HandlerTable, bytes: Uint8Array): Handler =>
  handlers.findEncoded(bytes, 0, bytes.length) ?? handlers.get(callNameOf(bytes));

export function readCall(tokens: readonly unknown[]): Invocation {
  const name = tokens[0];
  if (typeof name !== 'string') throw new Error('the call has no name');
  return { name, args: readValue(tokens, 1, /* isArgument */ true) };
}
