/** Reads from a command's bytes which application version it requires. */
import { applicationVersionMax } from '../codec/group-settings.ts';
import { commandUnreadableError } from '../errors/errors.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import type { ProposalQueueOptions } from './proposal-queue.ts';

/**
 * Returns a function that tells which application version a command requires. For an unknown
 * command, the function returns an impossibly high version, so that the command is refused.
 */
export function createVersionReader(machine: StateMachine): ProposalQueueOptions['versionOf'] {
  const commandVersion = machine.commandVersion?.bind(machine);
  if (commandVersion === undefined) return undefined;
  return (bytes, start, end) => {
    try {
      const version = Math.ceil(commandVersion(bytes, start, end) ?? Infinity);
      return version <= applicationVersionMax ? Math.max(0, version) : applicationVersionMax + 1;
    } catch (cause) {
      throw commandUnreadableError(cause);
    }
  };
}
