import { Args } from '../args.ts';
import { matchesArity, CommandError } from '../state-commands/command.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import type { Cursor } from './cursor.ts';

export const execCommandId = 1;

/** Only one command is executed at a time, and none by another. */
const args = new Args();

/** Executes the command at the cursor and leaves the cursor behind it. */
export function executeNext(cursor: Cursor, keyspace: Keyspace, reply: ReplySink): void {
  const bundleEnd = cursor.end;
  const id = enter(cursor);
  const { end } = cursor;
  if (id === execCommandId) executeAll(cursor, keyspace, reply);
  else executeOne(id, cursor, keyspace, reply);
  cursor.offset = end;
  cursor.end = bundleEnd;
}

/** Narrows the cursor to the arguments of the command that it stands at; gives the command's id. */
function enter(cursor: Cursor): number {
  const length = cursor.readVarint();
  const start = cursor.skip(length);
  cursor.offset = start;
  cursor.end = start + length;
  return cursor.readByte();
}

function executeOne(id: number, cursor: Cursor, keyspace: Keyspace, reply: ReplySink): void {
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

/** EXEC: all or, if a watched key has changed, none. */
function executeAll(cursor: Cursor, keyspace: Keyspace, reply: ReplySink): void {
  const watched = cursor.readVarint();
  for (let i = 0; i < watched; i++) {
    const key = cursor.readString();
    if (keyspace.versionOf(key) !== cursor.readVarint()) return reply.nullArray();
  }
  const commands = cursor.readVarint();
  reply.array(commands);
  const allEnd = cursor.end;
  for (let i = 0; i < commands; i++) {
    const id = enter(cursor);
    const { end } = cursor;
    executeOne(id, cursor, keyspace, reply);
    cursor.offset = end;
    cursor.end = allEnd;
  }
}
