/** CONFIG GET, limited to the Redis settings that client libraries and benchmarks request. */
import { matchesGlob } from '../glob.ts';
import { CommandError } from '../state-commands/command.ts';
import type { ConnectionCommand, ServerContext } from './command-types.ts';

export const configCommand: ConnectionCommand = {
  kind: 'connection',
  name: 'config',
  arity: -2,
  keys: [0, 0, 0],
  flags: ['admin', 'noscript', 'loading', 'stale'],
  group: 'server',
  role: 'admin',
  summary: 'Returns the settings that match the patterns. Only GET is supported.',
  run({ server }, args, reply) {
    if (!args.is(0, 'GET')) {
      throw new CommandError('ERR only CONFIG GET is supported; use command-line options instead');
    }
    if (args.count < 2) {
      throw new CommandError("ERR wrong number of arguments for 'config|get' command");
    }
    const patterns = args.texts(1).map((glob) => glob.toLowerCase());
    const matches = Object.entries(settingsOf(server)).filter(([name]) =>
      patterns.some((pattern) => matchesGlob(pattern, name)),
    );
    reply.map(matches.length);
    for (const [name, value] of matches) {
      reply.bulk(name);
      reply.bulk(value);
    }
  },
};

function settingsOf({ address, limits, machine }: ServerContext): Readonly<Record<string, string>> {
  const colon = address.lastIndexOf(':');
  return {
    appendfsync: 'always',
    appendonly: 'yes',
    bind: address.slice(0, colon),
    databases: '1',
    maxclients: String(limits.connectionsMax),
    maxmemory: String(machine.keyspace.memoryLimits.reportedBytesMax),
    'maxmemory-policy': 'noeviction',
    port: address.slice(colon + 1),
    'proto-max-bulk-len': String(limits.commandBytesMax),
    save: '',
    timeout: '0',
  };
}
