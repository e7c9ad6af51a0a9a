/** Decodes and executes a bundle, which is a sequence of encoded Redis commands from one client. */
import type { BatchResults } from '@rsl/core';
import { Args } from '../args.ts';
import { type Cursor, MalformedError } from '../encoding.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { CommandError, matchesArity } from '../state-commands/command.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';

export const execCommandId = 1; // The ID of Redis' EXEC command, which runs a transaction.

/** Receives the errors of replicated commands. It is undefined for reads that bypass the log. */
export type ErrorRecorder = Pick<BatchResults, 'recordError'> | undefined;

/** Reused for every command, which is safe because execution is synchronous and not reentrant. */
const args = new Args();

/**
 * Executes the command at the cursor and advances past it. Writes exactly one reply, which is an
 * error if the command throws. If the command's length is invalid, skips the rest of the bundle.
 */
export function executeNext(
  cursor: Cursor,
  keyspace: Keyspace,
  reply: ReplySink,
  errors?: ErrorRecorder,
  isNested = false,
): void {
  const { end: outerEnd, offset: start } = cursor;
  const replyStart = reply.length;
  let end = outerEnd;
  try {
    const id = enterCommand(cursor);
    end = cursor.end;
    if (id === execCommandId && !isNested) executeTransaction(cursor, keyspace, reply, errors);
    else executeCommand(id, cursor, keyspace, reply);
  } catch (error) {
    reply.truncate(replyStart);
    replyWithError(error, start, reply, errors);
  }
  cursor.offset = end;
  cursor.end = outerEnd;
}

/** Narrows the cursor to the arguments of the next command, and returns the command's ID. */
export function enterCommand(cursor: Cursor): number {
  const length = cursor.readVarint();
  const start = cursor.skip(length);
  cursor.offset = start;
  cursor.end = start + length;
  return cursor.readByte();
}

/** Advances from the start of a transaction to its first command, and returns the command count. */
export function skipWatchedKeys(cursor: Cursor): number {
  for (let watchedKeys = cursor.readVarint(); watchedKeys > 0; watchedKeys -= 1) {
    cursor.skip(cursor.readVarint());
    cursor.readVarint();
  }
  return cursor.readVarint();
}

/** `offset` is recorded with the code, so that replicas also compare which command has failed. */
function replyWithError(
  error: unknown,
  offset: number,
  reply: ReplySink,
  errors: ErrorRecorder,
): void {
  if (error instanceof CommandError || error instanceof MalformedError) {
    const { message } = error;
    const text = error instanceof CommandError ? message : `ERR malformed command: ${message}`;
    errors?.recordError(`${text.slice(0, text.indexOf(' '))} at byte ${offset}`);
    return reply.error(text);
  }
  const name = error instanceof Error ? error.name : 'Error';
  if (errors === undefined) return reply.error(`ERR internal error: ${String(error)}`);
  errors.recordError(`${name} at byte ${offset}`, error);
  // Sessions keep replies in the replicated state. The exception's message is left out, because it
  // varies with the version of Node.
  reply.error(
    `RSL_COMMAND_EXCEPTION the command failed with ${name}, and may have had a partial effect; ` +
      'see the server log',
  );
}

function executeCommand(id: number, cursor: Cursor, keyspace: Keyspace, reply: ReplySink): void {
  const command = stateCommandById[id];
  if (command === undefined) throw new MalformedError(`unknown command ID ${id}`);
  // Only a read can fail here, because the replica refuses such a command in the log.
  if (command.version > keyspace.groupVersion) {
    throw new CommandError(
      `RSL_VERSION_NOT_ACTIVE '${command.name}' needs application version ${command.version}, ` +
        `but the group runs version ${keyspace.groupVersion}; ` +
        'retry once every voter has been upgraded',
    );
  }
  args.clear(cursor.bytes);
  while (cursor.offset < cursor.end) {
    const length = cursor.readVarint();
    const start = cursor.skip(length);
    args.add(start, start + length);
  }
  if (!matchesArity(command, args.count + 1))
    throw new CommandError(formatWrongArity(command.name));
  command.execute(keyspace, args, reply);
}

/** Executes the commands of a MULTI/EXEC transaction, or none if a watched key has changed. */
function executeTransaction(
  cursor: Cursor,
  keyspace: Keyspace,
  reply: ReplySink,
  errors: ErrorRecorder,
): void {
  const watchedCount = cursor.readVarint();
  for (let i = 0; i < watchedCount; i++) {
    const key = cursor.readString();
    if (keyspace.versionOf(key) !== cursor.readVarint()) return reply.nullArray();
  }
  const commandCount = cursor.readVarint();
  // This bounds the loop, in which a missing command only causes an error reply.
  if (commandCount > cursor.end - cursor.offset) throw new MalformedError('unexpected end of data');
  reply.array(commandCount);
  for (let i = 0; i < commandCount; i++) executeNext(cursor, keyspace, reply, errors, true);
}
