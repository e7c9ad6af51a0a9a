/** The commands that report server state: INFO and ROLE. */
import { topicKinds } from '../state/pubsub/subscription-counts.ts';
import type { Alarm, ReplicaStatus } from '@rsl/core';
import type { ReplySink } from '../resp/reply-sink.ts';
import { reportedMaxMemoryOf } from '../state/memory-limits.ts';
import { serverVersion } from '../version.ts';
import type { ConnectionCommand, ServerContext } from './command-types.ts';

type InfoFields = Readonly<Record<string, string | number>>;

const commonSpec = {
  keys: [0, 0, 0], // These commands have no key arguments.
  flags: ['loading', 'stale'],
  group: 'server',
} as const;

export const infoCommands: readonly ConnectionCommand[] = [
  {
    ...commonSpec,
    kind: 'connection',
    name: 'info',
    arity: -1,
    role: 'read-only',
    summary: 'Describes the server, its replica and its group.',
    run({ server }, args, reply) {
      const requested = args.texts(0).map((name) => name.toLowerCase());
      const isWanted = (name: string): boolean =>
        requested.length === 0 || requested.some((arg) => aliasesForAll.has(arg) || arg === name);
      const status = server.replica.status();
      const parts = Object.entries(sections)
        .filter(([name]) => isWanted(name.toLowerCase()))
        .map(([name, fieldsOf]) => formatSection(name, fieldsOf(server, status)));
      reply.verbatim(parts.join('\r\n'));
    },
  },
  {
    ...commonSpec,
    kind: 'connection',
    name: 'role',
    flags: ['noscript', 'loading', 'stale', 'fast'],
    arity: 1,
    role: 'read-only',
    summary: 'Returns the role `master` and the last executed slot.',
    differenceFromRedis: 'Every server accepts writes, and calls itself a master with no replicas.',
    run: ({ server }, _, reply) => writeRole(server.replica.status(), reply),
  },
];

const aliasesForAll = new Set(['all', 'default', 'everything']);

const sections: Readonly<
  Record<string, (server: ServerContext, status: ReplicaStatus) => InfoFields>
> = {
  Server: ({ startedAtMs, address }) => ({
    redis_version: serverVersion.redis,
    rsl_version: serverVersion.rsl,
    redis_mode: 'standalone',
    os: `${process.platform} ${process.arch}`,
    process_id: process.pid,
    tcp_port: address.slice(address.lastIndexOf(':') + 1),
    uptime_in_seconds: Math.floor((Date.now() - startedAtMs) / 1_000),
  }),
  Clients: ({ counters, limits, waiters }) => ({
    connected_clients: counters.connections,
    maxclients: limits.connectionsMax,
    blocked_clients: waiters.blockedCount,
  }),
  Memory: ({ counters, machine }, { members, settings }) => {
    const { heapUsed, rss } = process.memoryUsage();
    return {
      used_memory: machine.keyspace.totalBytes,
      used_memory_dataset: machine.keyspace.usedBytes,
      used_memory_heap: heapUsed,
      used_memory_rss: rss,
      maxmemory: reportedMaxMemoryOf(settings),
      maxmemory_policy: 'noeviction',
      maxmemory_by_member: members
        .flatMap(({ id, memoryBytesMax }) => (memoryBytesMax ? `${id}=${memoryBytesMax}` : []))
        .join(),
      oom_refusals: machine.refusals.memory,
      client_buffer_bytes: counters.bufferedBytes,
    };
  },
  Persistence: ({ snapshots, startedAtMs }, status) => ({
    // Always 0, so that clients do not wait. A replica that is starting queues their commands.
    loading: 0,
    rdb_bgsave_in_progress: snapshots.isSaving ? 1 : 0,
    rdb_last_save_time: Math.floor((snapshots.lastSaveMs || startedAtMs) / 1_000),
    rdb_last_bgsave_status: snapshots.hasFailed ? 'err' : 'ok',
    aof_enabled: 1,
    aof_rewrite_in_progress: 0,
    aof_current_size: status.log.bytesUsed,
  }),
  Stats: ({ counters, machine: { keyspace, refusals } }, status) => ({
    pubsub_channels: keyspace.pubsub.counts.totals(topicKinds.channel).size,
    pubsub_patterns: keyspace.pubsub.counts.totals(topicKinds.pattern).size,
    pubsubshard_channels: keyspace.pubsub.counts.totals(topicKinds.shard).size,
    // Commands refused as too costly, either on their own or together with recent commands.
    work_refusals: refusals['too-costly'] + refusals.busy,
    total_connections_received: counters.accepted,
    rejected_connections: counters.rejected,
    closed_connections: counters.closedByServer,
    total_commands_processed: counters.commands,
    rsl_log_lines_dropped: status.counters.logLinesDropped ?? 0,
  }),
  Security: securityInfoFields,
  Replication: (_, status) => ({
    // Every replica accepts writes, so each reports itself as a master.
    role: 'master',
    connected_slaves: 0,
    master_repl_offset: status.executedThrough,
  }),
  Rsl: ({ machine }, status) => ({
    rsl_group: status.group,
    rsl_id: status.self,
    rsl_store: status.store,
    rsl_state: status.state,
    rsl_leader: status.leader ?? 'none',
    rsl_leader_cookie: JSON.stringify(status.leaderCookie ?? ''),
    rsl_configuration: status.configuration,
    rsl_first_slot: status.firstSlot,
    rsl_executed_through: status.executedThrough,
    rsl_time_ms: status.timeMs,
    rsl_pending_commands: status.pendingCommands,
    rsl_pending_bytes: status.pendingBytes,
    rsl_log_mode: status.log.mode,
    rsl_server_application_version: machine.version,
    rsl_group_application_version: status.settings.applicationVersion,
    rsl_group_protocol_version: status.settings.protocolVersion,
    rsl_group_payload_bytes_max: status.settings.payloadBytesMax,
    ...healthInfoFields(status),
    ...alarmInfoFields(status.alarms),
    ...Object.fromEntries(
      status.members.map(({ id, ...member }) => [
        `rsl_member_${id}`,
        `store=${member.store},role=${member.role},connected=${member.connected ? 1 : 0},` +
          `application_version=${member.applicationVersion ?? 'unknown'}`,
      ]),
    ),
  }),
  Keyspace: ({ machine }): InfoFields => {
    const { size, expiries } = machine.keyspace;
    return size === 0 ? {} : { db0: `keys=${size},expires=${expiries.size},avg_ttl=0` };
  },
};

function healthInfoFields({ health, timeouts }: ReplicaStatus): InfoFields {
  const voting = health.members.filter(({ isVoting }) => isVoting).map(({ id }) => id);
  return {
    rsl_health: health.kind,
    rsl_failures_tolerated: health.failuresTolerated,
    rsl_voting: voting.join() || 'none',
    rsl_election_timeout_ms: timeouts.electionMs,
    rsl_vote_timeout_ms: timeouts.voteMs,
    rsl_round_trip_ms: timeouts.roundTripMs,
    rsl_write_ms: timeouts.writeMs,
  };
}

function securityInfoFields({ refusals: { counts }, tls, users }: ServerContext): InfoFields {
  const { caExpiresAt, expiresAt, fingerprint, mode = 'off' } = tls?.tlsStatus() ?? {};
  return {
    rsl_tls_mode: mode,
    ...(fingerprint === undefined ? {} : { rsl_tls_cert_fingerprint: fingerprint }),
    ...expiryInfoFields('rsl_tls_cert', expiresAt),
    ...expiryInfoFields('rsl_tls_ca', caExpiresAt),
    rsl_users: users?.size ?? 0,
    // A guest is a client that has not authenticated.
    rsl_closed_guests: counts['unauthenticated-client-closed'] ?? 0,
    acl_access_denied_auth: counts['wrong-password'] ?? 0,
    acl_access_denied_cmd: counts['missing-role'] ?? 0,
  };
}

function expiryInfoFields(prefix: string, expiresAt: Date | undefined): InfoFields {
  if (expiresAt === undefined) return {};
  return {
    [`${prefix}_expires_at`]: expiresAt.toISOString(),
    [`${prefix}_expires_in_seconds`]: Math.floor((expiresAt.getTime() - Date.now()) / 1_000),
  };
}

/** Returns one field per alarm. The message comes last, because it may contain commas. */
function alarmInfoFields(alarms: readonly Alarm[]): InfoFields {
  const lines = alarms.map(({ kind, member, message }, i) => [
    `rsl_alarm_${i}`,
    `kind=${kind},member=${member ?? 'none'},message=${message}`,
  ]);
  return { rsl_alarms: alarms.length, ...Object.fromEntries(lines) };
}

function formatSection(name: string, fields: InfoFields): string {
  const lines = Object.entries(fields).map(([field, value]) => `${field}:${value}\r\n`);
  return `# ${name}\r\n${lines.join('')}`;
}

/** Writes the reply to ROLE: the role, the replication offset, and an empty list of replicas. */
function writeRole(status: ReplicaStatus, reply: ReplySink): void {
  reply.array(3);
  reply.bulk('master');
  reply.integer(status.executedThrough);
  reply.array(0);
}
