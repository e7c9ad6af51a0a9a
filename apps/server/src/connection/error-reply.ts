/** Formats the error replies that a connection sends. */
import { isRslError, OverloadedError, type Replica } from '@rsl/core';
import { Args } from '../args.ts';
import { overloadErrorOf } from '../bundle/overload-errors.ts';
import type { ReplyWriter } from '../resp/reply-writer.ts';
import { unsupportedReasons } from '../server-commands/unsupported.ts';
import { CommandError } from '../state-commands/command.ts';

const quotedLengthMax = 128;

/**
 * Returns the reply text for `count` commands that fail with `error`. Unexpected types of error are
 * reported as internal. Counts a refusal for lack of memory, which the replica has not seen.
 */
export function formatErrorReply(
  { replica }: { readonly replica: Pick<Replica, 'relay'> },
  error: unknown,
  count = 1,
): string {
  const isOverBudget = error instanceof OverloadedError && error.limit === 'clientBytesMax';
  const refusal = isOverBudget ? error : overloadErrorOf(error);
  if (refusal !== undefined) replica.relay.load.onRefused(count, refusal);
  if (error instanceof CommandError) return error.message;
  if (isRslError(error)) return `${error.code} ${error.message}`;
  return `ERR internal error: ${error instanceof Error ? error.message : String(error)}`;
}

/**
 * Replaces the reply at offset `start` with an error if that reply exceeds `bytesMax`. If it is one
 * part of a reply, `earlierBytes` is the size of the other parts.
 */
export function limitReply(
  reply: ReplyWriter,
  start: number,
  bytesMax: number,
  earlierBytes = 0,
): void {
  if (!reply.overflowed && earlierBytes + reply.length - start <= bytesMax) return;
  reply.overflowed = false;
  reply.truncate(start);
  reply.error(`ERR a reply may have at most ${bytesMax} bytes (--max-output-bytes); request less`);
}

/**
 * Builds the same error as Redis, which quotes the command name and the start of `args`. For a
 * command that only Redis has, keeps the start of that error, which client libraries look for.
 */
export function formatUnknownCommand(name: string, args: Args = new Args()): string {
  const shortName = name.slice(0, quotedLengthMax);
  const reason = unsupportedReasons.get(shortName.toLowerCase());
  if (reason !== undefined) return `ERR unknown command '${name}' in rsl-server. ${reason}`;
  let quoted = '';
  for (let i = 0; i < args.count && quoted.length < quotedLengthMax; i++) {
    quoted += `'${args.text(i).slice(0, quotedLengthMax - quoted.length)}' `;
  }
  return `ERR unknown command '${shortName}', with args beginning with: ${quoted}`;
}
