/** Decides whether a command or bundle (list of commands) is read-only and may bypass the log. */
import type { Cursor } from '../encoding.ts';
import type { StateCommand } from '../state-commands/command.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import { narrowToNextCommand, execCommandId, readTransactionHeader } from './framing.ts';

/** True for the commands that a query may contain. A query cannot obtain the current time. */
export const isReadOnlyCommand = ({ kind }: StateCommand): boolean =>
  kind === 'read' || kind === 'read-script' || kind === 'pure';

/** True if all commands up to the cursor's end are reads. Throws MalformedError for bad bytes. */
export function isReadOnlyBundle(cursor: Cursor): boolean {
  while (cursor.offset < cursor.end)
    if (!isNextReadOnly(cursor, /* isNested */ false)) return false;
  return true;
}

/** Checks the next command and advances past it. `isNested` is true inside a transaction. */
function isNextReadOnly(cursor: Cursor, isNested: boolean): boolean {
  const outerEnd = cursor.end;
  const id = narrowToNextCommand(cursor);
  const { end } = cursor;
  const command = stateCommandById[id];
  const isReadOnly =
    id === execCommandId && !isNested
      ? isReadOnlyTransaction(cursor)
      : command !== undefined && isReadOnlyCommand(command);
  cursor.offset = end;
  cursor.end = outerEnd;
  return isReadOnly;
}

function isReadOnlyTransaction(cursor: Cursor): boolean {
  const commandCount = readTransactionHeader(cursor);
  for (let i = 0; i < commandCount; i += 1)
    if (!isNextReadOnly(cursor, /* isNested */ true)) return false;
  return true;
}
