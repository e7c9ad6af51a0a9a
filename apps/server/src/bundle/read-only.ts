import type { StateCommand } from '../state-commands/command.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import type { Cursor } from './cursor.ts';
import { execCommandId } from './execute.ts';

/** Whether it may be answered from one replica's state, outside of the log. */
export const isReadOnlyCommand = ({ kind }: StateCommand): boolean =>
  kind === 'read' || kind === 'pure';

/** Whether every command up to the cursor's end only reads. MalformedError if they are none. */
export function isReadOnlyBundle(cursor: Cursor): boolean {
  while (cursor.offset < cursor.end) if (!nextReads(cursor, alone)) return false;
  return true;
}

const inside = (id: number): boolean => {
  const command = stateCommandById[id];
  return command !== undefined && isReadOnlyCommand(command);
};
const alone = (id: number, cursor: Cursor): boolean =>
  id === execCommandId ? allRead(cursor) : inside(id);

function nextReads(cursor: Cursor, reads: typeof alone): boolean {
  const { end } = cursor;
  const length = cursor.readVarint();
  const next = cursor.skip(length) + length;
  cursor.offset = next - length;
  cursor.end = next;
  const isRead = reads(cursor.readByte(), cursor);
  cursor.offset = next;
  cursor.end = end;
  return isRead;
}

/** The inside of EXEC, in which there is none. */
function allRead(cursor: Cursor): boolean {
  for (let watched = cursor.readVarint(); watched > 0; watched -= 1) {
    cursor.readString();
    cursor.readVarint();
  }
  const commands = cursor.readVarint();
  for (let i = 0; i < commands; i += 1) if (!nextReads(cursor, inside)) return false;
  return true;
}
