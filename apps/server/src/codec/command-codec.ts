/** Codecs that let clients of `@rsl/client` send Redis commands to `rsl-server`. */
import { type CommandCodec, InvalidOptionError } from '@rsl/core';
import { Args } from '../args.ts';
import { BundleWriter } from '../bundle/bundle-writer.ts';
import { findBundleExcess, isReadOnlyCommand } from '../bundle/inspect-bundle.ts';
import { matchesArity } from '../state-commands/command.ts';
import { stateCommandByName } from '../state-commands/state-commands.ts';
import { type BulkFormat, decodeReply, type Reply } from './reply-reader.ts';

/** A command name or argument. Strings are encoded as UTF-8, and bytes are sent unchanged. */
export type CommandArg = string | Uint8Array;
/** A case-insensitive command name and its arguments, such as `['SET', 'greeting', 'hello']`. */
export type CommandArgs = readonly CommandArg[];
/** A single command, or several that execute atomically like EXEC and yield an array of replies. */
export type Command = CommandArgs | { readonly multi: readonly CommandArgs[] };

/**
 * The `connectClient` codec for `rsl-server`. It supports PING, ECHO and commands
 * on keys, and decodes bulk strings as UTF-8. `query` accepts only read-only commands. Send TTL and
 * PTTL with `propose`, also inside scripts, because queries do not have the current time.
 *
 * Calls fail with:
 * - RSL_INVALID_OPTION for an unsupported command, a wrong number of arguments, or more than 16,383
 *   commands or 131,072 arguments in all. Nothing was sent.
 * - An ApplicationError for an error reply. Its `code` is the first word, such as WRONGTYPE.
 * - RSL_RESULT_GONE if the command executed but its reply exceeded 64 MiB.
 */
export const textCodec: CommandCodec<Command, Reply> = createCodec('text');

/** Like `textCodec`, but returns bulk strings as bytes. Use it for binary values. */
export const bytesCodec: CommandCodec<Command, Reply> = createCodec('bytes');

function createCodec(bulkFormat: BulkFormat): CommandCodec<Command, Reply> {
  return {
    encodeCommand: (command) => encode(command, 'propose'),
    encodeQuery: (query) => encode(query as Command, 'query'),
    decodeResult: (bytes) => decodeReply(bytes, bulkFormat),
    decodeQueryResult: (bytes) => decodeReply(bytes, bulkFormat),
  };
}

/** Encodes the command as a *bundle*, the format in which the server replicates Redis commands. */
function encode(command: Command, method: 'propose' | 'query'): Uint8Array {
  const isQuery = method === 'query';
  const respVersion = 2;
  const initialCapacity = 0;
  const bundle = new BundleWriter(respVersion, initialCapacity);
  if ('multi' in command) {
    const queued = new BundleWriter(respVersion, initialCapacity);
    for (const words of command.multi) addCommand(words, queued, isQuery);
    bundle.addExec(/* watched */ [], queued);
  } else addCommand(command, bundle, isQuery);
  const excess = findBundleExcess(bundle.commandCount, bundle.argumentCount);
  if (excess !== undefined) throw invalidCommandError(excess);
  return bundle.bytes;
}

function addCommand(words: CommandArgs, bundle: BundleWriter, isQuery: boolean): void {
  const [name = '', ...rest] = words.map((word) => Buffer.from(word as Uint8Array));
  const command = stateCommandByName.get(String(name).toLowerCase());
  if (command === undefined)
    throw invalidCommandError(`unsupported command '${String(name).slice(0, 40)}'`);
  if (!matchesArity(command, words.length)) {
    throw invalidCommandError(`${command.name} does not take ${words.length - 1} arguments`);
  }
  if (isQuery && !isReadOnlyCommand(command)) {
    throw invalidCommandError(`${command.name} cannot be used in a query; propose it instead`);
  }
  bundle.add(command.id, Args.of(rest.map((word) => word.toString('latin1'))));
}

const invalidCommandError = (reason: string): InvalidOptionError =>
  new InvalidOptionError('command', reason);
