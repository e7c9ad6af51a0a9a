/** An internal command that replicates a server's `--max-memory` setting to the group. */
import { notPositive } from '../state/error-messages.ts';
import { CommandError, type StateCommand } from './command.ts';
import { requireInteger } from './values.ts';

const membersMax = 256;

/** The arguments are the member's ID, its limit in bytes, and the IDs of all current members. */
export const memoryLimitCommand: StateCommand = {
  name: 'rsl.memory-limit',
  id: 6,
  version: 1,
  kind: 'write',
  arity: -4,
  keys: [0, 0, 0],
  flags: ['write', 'admin'],
  group: 'server',
  role: 'admin',
  summary: 'Sets the memory limit of a member, and forgets the limits of former members.',
  estimate: 'argument-size-only',
  execute(keyspace, args, reply) {
    if (args.count > 2 + membersMax) throw new CommandError('ERR too many members');
    const [member = 0, bytes = 0, ...members] = args.texts(0).map(requirePositive);
    keyspace.memoryLimits = keyspace.memoryLimits.withMemberLimit(member, bytes, members);
    reply.simple('OK');
  },
};

function requirePositive(text: string): number {
  const value = requireInteger(text);
  if (typeof value !== 'number' || value < 1) throw new CommandError(notPositive);
  return value;
}
