/** Finds the application version that a bundle (a list of encoded Redis commands) needs. */
import type { Cursor } from '../encoding.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import { enterCommand, execCommandId, skipWatchedKeys } from './framing.ts';

/**
 * Returns the highest version of the commands up to the cursor's end, or undefined if one of them
 * is unknown. Throws MalformedError for invalid bytes. Allocates nothing, and skips the arguments.
 */
export function bundleVersionOf(cursor: Cursor): number | undefined {
  let version = 1;
  while (cursor.offset < cursor.end) version = Math.max(version, nextVersion(cursor, false));
  return version === unknownVersion ? undefined : version;
}

/** Higher than any real version. */
const unknownVersion = 65_536;

/** Consumes the next command and returns its version. `isNested` is true inside a transaction. */
function nextVersion(cursor: Cursor, isNested: boolean): number {
  const outerEnd = cursor.end;
  const id = enterCommand(cursor);
  const { end } = cursor;
  let version = 1;
  if (id === execCommandId && !isNested) {
    for (let count = skipWatchedKeys(cursor); count > 0; count -= 1) {
      version = Math.max(version, nextVersion(cursor, true));
    }
  } else version = stateCommandById[id]?.version ?? unknownVersion;
  cursor.offset = end;
  cursor.end = outerEnd;
  return version;
}
