/**
 * SENTINEL and CLUSTER, which Redis clients use to find a working server. Every replica accepts
 * writes, so each server reports itself as the only master. It first checks that it can reach a
 * majority, and has no fault that the others lack. Otherwise it replies with an error, and the
 * client tries the next server.
 */
import { createHash } from 'node:crypto';
import type { GroupHealth } from '@rsl/core';
import { type HostPort, parseAddress } from '@rsl/transport-tcp';
import calculateSlot from 'cluster-key-slot';
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { CommandError } from '../state-commands/command.ts';
import type { AsyncCommand, ServerContext } from './command-types.ts';

/** How long to wait for a majority: enough for an election, without delaying failover much. */
const majorityWaitMsMin = 2_000;
/** The name that Redis's own examples use, and so most existing configurations. */
export const defaultSentinelName = 'mymaster';
const hashSlotCount = 16_384;

interface ServerInfo extends HostPort {
  /** 40 hexadecimal digits, like a Redis node ID. */
  readonly id: string;
  /** The names for clients that look for their master in a list. */
  readonly masterNames: readonly string[];
  readonly epoch: number;
  readonly offset: number;
  readonly hasTls: boolean;
}

type Value = string | number | Value[] | { readonly [field: string]: Value };

interface Subcommand {
  /** Absent if the subcommand takes no argument. */
  readonly argumentName?: string;
  /** Set if the reply does not direct clients to this server. */
  readonly skipsMajorityCheck?: true;
  /** Set if the reply lacks this server's address, so that no connection results from it. */
  readonly isHealthCheck?: true;
  readonly format?: 'simple' | 'verbatim';
  answer(self: ServerInfo, argument: string): Value;
  /** The reply if this server cannot serve clients. By default, the reply is an error. */
  answerIfDown?(self: ServerInfo): Value;
}

const myId: Subcommand = { skipsMajorityCheck: true, answer: ({ id }) => id };
const emptyListSubcommand = (argumentName: string): Subcommand => ({
  argumentName,
  skipsMajorityCheck: true,
  answer: () => [],
});

const sentinelSubcommands: Readonly<Record<string, Subcommand>> = {
  'get-master-addr-by-name': {
    argumentName: 'name',
    answer: ({ host, port }) => [host, `${port}`],
  },
  master: { argumentName: 'name', answer: describeMaster },
  masters: {
    answer: (self) => self.masterNames.map((name) => describeMaster(self, name)),
    // After an error, redis-py would give up instead of asking the next server.
    answerIfDown: (self) => self.masterNames.map((name) => describeMaster(self, name, 'down')),
  },
  ckquorum: {
    argumentName: 'name',
    isHealthCheck: true,
    format: 'simple',
    answer: () => 'OK a majority is reachable',
  },
  replicas: emptyListSubcommand('name'),
  slaves: emptyListSubcommand('name'),
  sentinels: emptyListSubcommand('name'),
  myid: myId,
};

const clusterSubcommands: Readonly<Record<string, Subcommand>> = {
  slots: { answer: ({ host, port, id }) => [[0, hashSlotCount - 1, [host, port, id, {}]]] },
  shards: { answer: (self) => [{ slots: [0, hashSlotCount - 1], nodes: [describeNode(self)] }] },
  nodes: {
    format: 'verbatim',
    answer: ({ id, host, port, epoch }) =>
      `${id} ${host}:${port}@0 myself,master - 0 0 ${epoch} connected 0-${hashSlotCount - 1}\n`,
  },
  info: { isHealthCheck: true, format: 'verbatim', answer: describeCluster },
  keyslot: {
    argumentName: 'key',
    skipsMajorityCheck: true,
    answer: (_, key) => calculateSlot(Buffer.from(key, 'latin1')),
  },
  replicas: emptyListSubcommand('node-id'),
  slaves: emptyListSubcommand('node-id'),
  myid: myId,
};

const commonFields = {
  kind: 'async',
  arity: -2,
  keys: [0, 0, 0],
  flags: [],
  group: 'cluster',
  role: 'read-only',
} as const;

export const discoveryCommands: readonly AsyncCommand[] = [
  {
    ...commonFields,
    name: 'sentinel',
    summary: 'Names this server as the master, if it can reach a majority.',
    differenceFromRedis:
      'Supports only server discovery, and lists no other servers. Accepts any master name, but ' +
      '`MASTERS` lists only the name of the group and those of `--sentinel-names`.',
    run: createRunner('sentinel', sentinelSubcommands),
  },
  {
    ...commonFields,
    name: 'cluster',
    summary: 'Names this server as the owner of all hash slots, if it can reach a majority.',
    differenceFromRedis:
      'Supports only server discovery. Each server reports itself as the only cluster node.',
    run: createRunner('cluster', clusterSubcommands),
  },
];

function createRunner(
  command: string,
  subcommands: Readonly<Record<string, Subcommand>>,
): AsyncCommand['run'] {
  const usage = Object.entries(subcommands).map(
    ([name, { argumentName }]) => name.toUpperCase() + (argumentName ? ` <${argumentName}>` : ''),
  );
  const table = new Map(Object.entries(subcommands));
  table.set('help', { skipsMajorityCheck: true, answer: () => usage });
  return async (server, args, clientAddress) => {
    const subcommand = findSubcommand(command, table, args);
    const argument = args.count > 1 ? args.text(1) : '';
    try {
      if (!subcommand.skipsMajorityCheck) {
        await checkCanServe(server);
        if (!subcommand.isHealthCheck) server.discoveringHosts.add(clientAddress);
      }
    } catch (error) {
      const value = subcommand.answerIfDown?.(describeSelf(server));
      if (value === undefined) throw error;
      return (reply) => write(value, reply);
    }
    const value = subcommand.answer(describeSelf(server), argument);
    return (reply) => write(value, reply, subcommand.format);
  };
}

async function checkCanServe({ limits, replica }: ServerContext): Promise<void> {
  const waitMs = Math.max(majorityWaitMsMin, replica.status().timeouts.voteMs);
  await replica.barrier('linearizable', { timeoutMs: Math.min(waitMs, limits.timeoutMs) });
  // If the whole group is unavailable, as with full logs, no other server is a better choice.
  const problemIn = ({ kind, members }: GroupHealth): string | undefined =>
    kind === 'degraded'
      ? members.find(({ id, isVoting }) => id === replica.id && !isVoting)?.problem
      : undefined;
  // Confirm a problem with new evidence, because a server that has just started has little.
  const problem = problemIn(replica.status().health) && problemIn(await replica.checkHealth());
  if (problem) throw new CommandError(`ERR this server ${problem}; use another server`);
}

function findSubcommand(command: string, table: Map<string, Subcommand>, args: Args): Subcommand {
  const given = args.text(0).slice(0, 128);
  const name = given.toLowerCase();
  const subcommand = table.get(name);
  if (subcommand === undefined) {
    throw new CommandError(`ERR unknown subcommand '${given}'. Try ${command.toUpperCase()} HELP.`);
  }
  if (args.count !== (subcommand.argumentName === undefined ? 1 : 2)) {
    throw new CommandError(`ERR wrong number of arguments for '${command}|${name}' command`);
  }
  return subcommand;
}

function describeSelf(server: ServerContext): ServerInfo {
  const { configuration, executedThrough, group, store } = server.replica.status();
  return {
    ...(parseAddress(server.advertise(server.address)) as HostPort),
    id: createHash('sha256').update(store).digest('hex').slice(0, 40),
    masterNames: [...new Set([group, ...server.sentinelNames])],
    epoch: configuration,
    offset: executedThrough,
    hasTls: server.tls !== undefined,
  };
}

function describeMaster(
  { host, port, id, epoch }: ServerInfo,
  name: string,
  state?: 'down',
): Value {
  return {
    name,
    ip: host,
    port: `${port}`,
    runid: id,
    flags: state === 'down' ? 's_down,master' : 'master',
    'role-reported': 'master',
    'config-epoch': `${epoch}`,
    'num-slaves': '0',
    'num-other-sentinels': '0',
    quorum: '1',
  };
}

function describeNode({ id, host, port, offset, hasTls }: ServerInfo): Value {
  return {
    id,
    [hasTls ? 'tls-port' : 'port']: port,
    ip: host,
    endpoint: host,
    role: 'master',
    'replication-offset': offset,
    health: 'online',
  };
}

function describeCluster({ epoch }: ServerInfo): string {
  const fields = {
    state: 'ok',
    slots_assigned: hashSlotCount,
    slots_ok: hashSlotCount,
    slots_pfail: 0,
    slots_fail: 0,
    known_nodes: 1,
    size: 1,
    current_epoch: epoch,
    my_epoch: epoch,
  };
  return Object.entries(fields)
    .map(([name, value]) => `cluster_${name}:${value}\r\n`)
    .join('');
}

function write(value: Value, reply: ReplySink, format?: Subcommand['format']): void {
  if (typeof value === 'string') return reply[format ?? 'bulk'](value);
  if (typeof value === 'number') return reply.integer(value);
  const items = Array.isArray(value) ? value : Object.entries(value).flat();
  if (Array.isArray(value)) reply.array(items.length);
  else reply.map(items.length / 2);
  for (const item of items) write(item, reply);
}
