/** Formats the error replies that a connection sends. */
import type { Args } from '../args.ts';
import { isRslError } from '../is-rsl-error.ts';
import { CommandError } from '../state-commands/command.ts';

const quotedLengthMax = 128;

/** The reply to a library error starts with its code. Any unexpected error indicates a bug. */
export function formatErrorReply(error: unknown): string {
  if (error instanceof CommandError) return error.message;
  if (isRslError(error)) return `${error.code} ${error.message}`;
  return `ERR internal error: ${error instanceof Error ? error.message : String(error)}`;
}

/** Matches Redis: quotes the name and the first arguments, truncated. */
export function formatUnknownCommand(name: string, args: Args): string {
  let quoted = '';
  for (let i = 0; i < args.count && quoted.length < quotedLengthMax; i++) {
    quoted += `'${args.text(i).slice(0, quotedLengthMax - quoted.length)}' `;
  }
  const shortName = name.slice(0, quotedLengthMax);
  return `ERR unknown command '${shortName}', with args beginning with: ${quoted}`;
}
