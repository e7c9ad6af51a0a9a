/** The commands of Redis 7.0 that this server does not have, and why. */

const namesByReason: Readonly<Record<string, string>> = {
  'Modules are not supported.': 'module',
  'Functions are not supported. Use EVAL.': 'fcall fcall_ro function',
  'Geospatial indexes are not supported.':
    'geoadd geodist geohash geopos georadius georadius_ro georadiusbymember ' +
    'georadiusbymember_ro geosearch geosearchstore',
  'HyperLogLog is not supported. Use a set or a bitmap.':
    'pfadd pfcount pfdebug pfmerge pfselftest',
  'Only database 0 exists.': 'swapdb',
  'Keys are not sharded, and cannot be sent to another server.': 'asking migrate restore-asking',
  "Redis's replication is not supported. Use `rsl-server members` and `rsl-server leader`.":
    'failover psync replconf replicaof slaveof sync',
  'There is no append-only file. Use BGSAVE.': 'bgrewriteaof',
  'Clients cannot stop a server. Send SIGTERM to its process.': 'shutdown',
  "Redis's diagnostic commands are not supported. Use INFO and /metrics.":
    'debug latency lolwut monitor slowlog',
};

/** By lower-case command name. */
export const unsupportedReasons: ReadonlyMap<string, string> = new Map(
  Object.entries(namesByReason).flatMap(([reason, names]) =>
    names.split(' ').map((name) => [name, reason]),
  ),
);
