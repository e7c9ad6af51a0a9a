/** Finds the application version needed to execute a bundle (a list of encoded Redis commands). */
import type { Cursor } from '../encoding.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import { narrowToNextCommand, execCommandId, readTransactionHeader } from './framing.ts';

/**
 * Reads the remaining commands from `cursor`, and returns the highest version that they require, or
 * undefined if a command is unknown. Throws MalformedError for invalid bytes. Allocates nothing,
 * and skips the commands' arguments.
 */
export function bundleVersionOf(cursor: Cursor): number | undefined {
  let version = 1;
  while (cursor.offset < cursor.end)
    version = Math.max(version, versionOfNextCommand(cursor, /* isInTransaction */ false));
  return version === unknownVersion ? undefined : version;
}

/** Stands for an unknown command. It exceeds every real version, so `Math.max` preserves it. */
const unknownVersion = 65_536;

/** Consumes the next command and returns its version. */
function versionOfNextCommand(cursor: Cursor, isInTransaction: boolean): number {
  const outerEnd = cursor.end;
  const id = narrowToNextCommand(cursor); // Moves `cursor.end` to the end of this command.
  const { end } = cursor;
  let version = 1;
  if (id === execCommandId && !isInTransaction) {
    const commandCount = readTransactionHeader(cursor);
    for (let i = 0; i < commandCount; i += 1) {
      version = Math.max(version, versionOfNextCommand(cursor, /* isInTransaction */ true));
    }
  } else version = stateCommandById[id]?.version ?? unknownVersion;
  cursor.offset = end;
  cursor.end = outerEnd;
  return version;
}
