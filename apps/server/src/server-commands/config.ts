/** CONFIG GET for the settings that client libraries request, and CONFIG SET for notifications. */
import { encodeServerBundle } from '../bundle/server-bundle.ts';
import { matchesGlob } from '../glob.ts';
import { formatWrongArity, syntaxError } from '../state/error-messages.ts';
import { reportedMaxMemoryOf } from '../state/memory-limits.ts';
import { formatEventFlags, parseEventFlags } from '../state/pubsub/event-flags.ts';
import { CommandError } from '../state-commands/command.ts';
import { eventFlagsCommand } from '../state-commands/pubsub.ts';
import type { AsyncCommand, DeferredReply, ServerContext } from './command-types.ts';

const eventsSetting = 'notify-keyspace-events';
/** Every pattern is matched against every name, so the total length of the patterns is limited. */
const patternBytesMax = 16 * 1024;
const noKeys = [0, 0, 0] as const;

export const configCommand: AsyncCommand = {
  kind: 'async',
  name: 'config',
  arity: -2,
  subcommandArities: { get: -3, set: -4 },
  keys: noKeys,
  flags: ['admin', 'noscript', 'loading', 'stale'],
  group: 'server',
  role: 'admin',
  summary: 'Returns settings, or sets `notify-keyspace-events` for the whole group.',
  differenceFromRedis:
    'Supports only `GET`, for a few settings, and `SET notify-keyspace-events`, ' +
    'which is durable, and not allowed in a transaction. ' +
    'Eviction (`e`), key-miss (`m`) and module (`d`) events never fire.',
  async run(server, args) {
    if (args.is(0, 'GET')) return await getSettings(server, args.texts(1));
    if (args.is(0, 'SET')) return await setSettings(server, args.texts(1));
    throw new CommandError('ERR only CONFIG GET and CONFIG SET are supported');
  },
};

async function getSettings(server: ServerContext, globs: string[]): Promise<DeferredReply> {
  if (globs.length === 0) throw new CommandError(formatWrongArity('config|get'));
  if (globs.join(' ').length > patternBytesMax) {
    throw new CommandError(`ERR the patterns may have at most ${patternBytesMax} bytes in all`);
  }
  const patterns = globs.map((glob) => glob.toLowerCase());
  // `notify-keyspace-events` is replicated, so an up-to-date read needs a quorum. Wait for the
  // quorum only if the exact name was given, so that `CONFIG GET *` still works during an outage.
  if (patterns.includes(eventsSetting)) {
    await server.replica.barrier('linearizable', { timeoutMs: server.limits.timeoutMs });
  }
  const matches = Object.entries(settingsOf(server)).filter(([name]) =>
    patterns.some((pattern) => matchesGlob(pattern, name)),
  );
  return (reply) => {
    reply.map(matches.length);
    for (const text of matches.flat()) reply.bulk(text);
  };
}

async function setSettings(server: ServerContext, words: string[]): Promise<DeferredReply> {
  const [, value] = words;
  if (value === undefined) throw new CommandError(formatWrongArity('config|set'));
  if (words.length % 2 !== 0) throw new CommandError(syntaxError);
  if (words.some((word, i) => i % 2 === 0 && word.toLowerCase() !== eventsSetting)) {
    throw new CommandError(
      `ERR CONFIG SET supports only ${eventsSetting}; use command-line options instead`,
    );
  }
  const failure = `ERR CONFIG SET failed (possibly related to argument '${eventsSetting}')`;
  if (words.length > 2) throw new CommandError(`${failure} - duplicate parameter`);
  const flags = parseEventFlags(value);
  if (flags === undefined) {
    throw new CommandError(`${failure} - Invalid event class character. Use 'Ag$lshzxeKEtmdn'.`);
  }
  const bundle = encodeServerBundle(eventFlagsCommand, [flags]);
  const result = await server.replica.propose(bundle, { timeoutMs: server.limits.timeoutMs });
  // The result is a line of RESP, `+OK` or an error. Strip its type byte and line ending.
  const text = Buffer.from(result).toString('latin1').slice(1).trimEnd();
  return (reply) => (text === 'OK' ? reply.simple(text) : reply.error(text));
}

function settingsOf(server: ServerContext): Readonly<Record<string, string>> {
  const { address, limits, machine, replica } = server;
  const colon = address.lastIndexOf(':');
  return {
    appendfsync: 'always',
    appendonly: 'yes',
    bind: address.slice(0, colon),
    databases: '1',
    maxclients: String(limits.connectionsMax),
    maxmemory: String(reportedMaxMemoryOf(replica.status().settings)),
    'maxmemory-policy': 'noeviction',
    [eventsSetting]: formatEventFlags(machine.keyspace.pubsub.eventFlags),
    port: address.slice(colon + 1),
    'proto-max-bulk-len': String(limits.commandBytesMax),
    save: '',
    'tcp-keepalive': String(limits.keepAliveMs / 1_000),
    timeout: '0',
  };
}
