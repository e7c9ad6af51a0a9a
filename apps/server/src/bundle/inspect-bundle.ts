/**
 * Checks a bundle (a list of encoded Redis commands) before it enters the log or runs as a query,
 * and finds what it requires. A client of @rsl/client can send any bytes as a bundle.
 */
import type { Role } from '@rsl/core';
import { hasRole } from '@rsl/core/protocol';
import { type Cursor, MalformedError } from '../encoding.ts';
import { roleOfStateCommand, type StateCommand } from '../state-commands/command.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import { execCommandId, narrowToNextCommand, skipWatchedKeys } from './framing.ts';
import { readWaiterHeader } from './waiter-header.ts';

/**
 * A bundle executes without yielding. Its size alone does not limit that time enough, because a
 * command can be as short as two bytes, and an argument as short as one. A transaction counts as
 * one command more than it contains, and each of its watched keys counts as an argument.
 */
export const bundleLimits = {
  commandsMax: 16_384,
  argumentsMax: 131_072,
  /**
   * After this many commands, a bundle may only finish its current transaction. A transaction stops
   * at the work limit, but other commands are refused one by one, which takes time too.
   */
  fullAtCommands: 4_096,
};

/** For a bundle that is already in the log, and must execute whatever the limits are now. */
export const noBundleLimits: typeof bundleLimits = {
  commandsMax: Infinity,
  argumentsMax: Infinity,
  fullAtCommands: Infinity,
};

/** Returns the reason why a bundle with these totals is refused, if it is. */
export function findBundleExcess(
  commandCount: number,
  argumentCount: number,
  { argumentsMax, commandsMax } = bundleLimits,
): string | undefined {
  if (commandCount <= commandsMax && argumentCount <= argumentsMax) return undefined;
  return (
    `a request may have at most ${commandsMax} commands, including EXEC, and ${argumentsMax} ` +
    'arguments in all; send less at a time'
  );
}

/** True for the commands that a query may contain. A query cannot obtain the current time. */
export const isReadOnlyCommand = ({ kind }: StateCommand): boolean =>
  kind === 'read' || kind === 'read-script' || kind === 'pure';

export interface BundleSummary {
  /** The highest application version that a command needs. Undefined if a command is unknown. */
  version: number | undefined;
  /** The highest role that a command needs. */
  role: Role;
  isReadOnly: boolean;
  commandCount: number;
  argumentCount: number;
}

/**
 * Reads a whole bundle from `cursor`, without decoding any argument. Throws MalformedError if the
 * bytes are invalid or exceed `limits`.
 */
export function inspectBundle(cursor: Cursor, limits = bundleLimits): BundleSummary {
  const summary: BundleSummary = {
    version: 1,
    role: 'read-only',
    isReadOnly: true,
    commandCount: 0,
    argumentCount: 0,
  };
  cursor.readByte(); // The RESP version.
  if (readWaiterHeader(cursor) !== undefined) {
    summary.role = 'admin';
    summary.isReadOnly = false;
  }
  while (cursor.offset < cursor.end) {
    const { fullAtCommands } = limits;
    if (summary.commandCount >= fullAtCommands)
      throw new MalformedError(`a bundle has more than ${fullAtCommands} commands; split it`);
    inspectNext(cursor, summary, limits, /* isInTransaction */ false);
  }
  return summary;
}

function inspectNext(
  cursor: Cursor,
  summary: BundleSummary,
  limits: typeof bundleLimits,
  isInTransaction: boolean,
): void {
  const outerEnd = cursor.end;
  const id = narrowToNextCommand(cursor);
  const { end } = cursor;
  summary.commandCount++;
  if (id === execCommandId && !isInTransaction) inspectTransaction(cursor, summary, limits);
  else {
    addRequirements(stateCommandById[id], summary);
    for (; cursor.offset < end; summary.argumentCount++) cursor.skip(cursor.readVarint());
  }
  const excess = findBundleExcess(summary.commandCount, summary.argumentCount, limits);
  if (excess !== undefined) throw new MalformedError(excess);
  cursor.offset = end;
  cursor.end = outerEnd;
}

function inspectTransaction(
  cursor: Cursor,
  summary: BundleSummary,
  limits: typeof bundleLimits,
): void {
  summary.argumentCount += skipWatchedKeys(cursor);
  for (let commands = cursor.readVarint(); commands > 0; commands--) {
    inspectNext(cursor, summary, limits, /* isInTransaction */ true);
  }
}

function addRequirements(command: StateCommand | undefined, summary: BundleSummary): void {
  // Require `admin` for an unknown command, because it may be an admin command on a newer server.
  const role = command === undefined ? 'admin' : roleOfStateCommand(command);
  if (role !== summary.role && hasRole(role, summary.role)) summary.role = role;
  summary.isReadOnly &&= command !== undefined && isReadOnlyCommand(command);
  if (command === undefined) summary.version = undefined;
  else if (summary.version !== undefined && command.version > summary.version)
    summary.version = command.version;
}
