/** CONFIG GET, limited to the Redis settings that client libraries and benchmarks request. */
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
    const patterns = args.texts(1).map(globToRegExp);
    const matches = Object.entries(settingsOf(server)).filter(([name]) =>
      patterns.some((pattern) => pattern.test(name)),
    );
    reply.map(matches.length);
    for (const [name, value] of matches) {
      reply.bulk(name);
      reply.bulk(value);
    }
  },
};

function settingsOf({ address, limits }: ServerContext): Readonly<Record<string, string>> {
  const colon = address.lastIndexOf(':');
  return {
    appendfsync: 'always',
    appendonly: 'yes',
    bind: address.slice(0, colon),
    databases: '1',
    maxclients: String(limits.connectionsMax),
    maxmemory: '0',
    'maxmemory-policy': 'noeviction',
    port: address.slice(colon + 1),
    'proto-max-bulk-len': String(limits.commandBytesMax),
    save: '',
    timeout: '0',
  };
}

/** Supports `*` and `?`. Treats repeated `*` as one, to avoid catastrophic backtracking. */
function globToRegExp(glob: string): RegExp {
  const pattern = glob
    .slice(0, 64)
    .replace(/[\\^$.|+()[\]{}]/g, '\\$&')
    .replace(/\*+/g, '*')
    .replaceAll('*', '[^]*')
    .replaceAll('?', '[^]');
  return new RegExp(`^${pattern}$`, 'i');
}
