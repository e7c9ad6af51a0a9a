/** Decodes and executes a bundle, which is a sequence of encoded Redis commands from one client. */
import { Args } from '../args.ts';
import type { Cursor } from '../encoding.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { CommandError, matchesArity } from '../state-commands/command.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';

export const execCommandId = 1; // The ID of Redis' EXEC command, which runs a transaction.

/** Reused for every command, which is safe because execution is synchronous and not reentrant. */
const args = new Args();

/** Executes the command at the cursor and advances past it. */
export function executeNext(cursor: Cursor, keyspace: Keyspace, reply: ReplySink): void {
  const bundleEnd = cursor.end;
  const id = enterCommand(cursor);
  const { end } = cursor;
  if (id === execCommandId) executeTransaction(cursor, keyspace, reply);
  else executeCommand(id, cursor, keyspace, reply);
  cursor.offset = end;
  cursor.end = bundleEnd;
}

/** Narrows the cursor to the arguments of the next command, and returns the command's ID. */
export function enterCommand(cursor: Cursor): number {
  const length = cursor.readVarint();
  const start = cursor.skip(length);
  cursor.offset = start;
  cursor.end = start + length;
  return cursor.readByte();
}

function executeCommand(id: number, cursor: Cursor, keyspace: Keyspace, reply: ReplySink): void {
  const command = stateCommandById[id];
  if (command === undefined) {
    return reply.error(`ERR the log holds command ${id}, which this version does not know`);
  }
  args.clear(cursor.bytes);
  while (cursor.offset < cursor.end) {
    const length = cursor.readVarint();
    const start = cursor.skip(length);
    args.add(start, start + length);
  }
  if (!matchesArity(command, args.count + 1)) return reply.error(formatWrongArity(command.name));
  try {
    command.execute(keyspace, args, reply);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    reply.error(error.message);
  }
}

/** Executes the commands of a MULTI/EXEC transaction, or none if a watched key has changed. */
function executeTransaction(cursor: Cursor, keyspace: Keyspace, reply: ReplySink): void {
  const watchedCount = cursor.readVarint();
  for (let i = 0; i < watchedCount; i++) {
    const key = cursor.readString();
    if (keyspace.versionOf(key) !== cursor.readVarint()) return reply.nullArray();
  }
  const commandCount = cursor.readVarint();
  reply.array(commandCount);
  const transactionEnd = cursor.end;
  for (let i = 0; i < commandCount; i++) {
    const id = enterCommand(cursor);
    const { end } = cursor;
    executeCommand(id, cursor, keyspace, reply);
    cursor.offset = end;
    cursor.end = transactionEnd;
  }
}
