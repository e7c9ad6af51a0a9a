/**
 * Finds the role that a client of @rsl/client needs in order to run a bundle (a list of
 * encoded Redis commands).
 */
import type { Role } from '@rsl/core';
import { hasRole } from '@rsl/core/protocol';
import type { Cursor } from '../encoding.ts';
import { roleOfStateCommand } from '../state-commands/command.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import { narrowToNextCommand, execCommandId, readTransactionHeader } from './framing.ts';

/**
 * Reads the remaining commands from `cursor`, and returns the highest role that any of them
 * requires. Throws MalformedError for invalid bytes.
 */
export function bundleRoleOf(cursor: Cursor): Role {
  let role: Role = 'read-only';
  while (cursor.offset < cursor.end) role = higherRole(role, readCommandRole(cursor, 'in-bundle'));
  return role;
}

const higherRole = (a: Role, b: Role): Role => (hasRole(a, b) ? a : b);

/** Consumes the next command and returns its required role. */
function readCommandRole(cursor: Cursor, place: 'in-bundle' | 'in-transaction'): Role {
  const outerEnd = cursor.end;
  const id = narrowToNextCommand(cursor);
  const { end } = cursor;
  let role: Role = 'read-only';
  if (id === execCommandId && place === 'in-bundle') {
    const commandCount = readTransactionHeader(cursor);
    for (let count = commandCount; count > 0; count -= 1) {
      role = higherRole(role, readCommandRole(cursor, 'in-transaction'));
    }
  } else {
    // Require `admin` for an unknown command, because it may be an admin command on a newer server.
    const command = stateCommandById[id];
    role = command === undefined ? 'admin' : roleOfStateCommand(command);
  }
  cursor.offset = end;
  cursor.end = outerEnd;
  return role;
}
