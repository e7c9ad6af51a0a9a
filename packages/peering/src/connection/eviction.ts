/** Chooses the connection to close when there is no room for a new one. */

/** The maximum number of connections to compare, so that eviction stays fast with high limits. */
const candidatesMax = 256;

interface EvictionRules<T> {
  readonly isEvictable?: (connection: T) => boolean;
  /** Whether the connection has presented a certificate or password that may yet be accepted. */
  readonly isLoggingIn?: (connection: T) => boolean;
}

/**
 * Returns the oldest connection of the host with the most connections. A host that opens many
 * connections therefore loses its own first, so a slow handshake from another host can finish.
 * `connections` must be ordered oldest first.
 *
 * Connections that are logging in are skipped, so that a later flood from the same host cannot cut
 * a login short. At most half of the host's connections are skipped. Otherwise wrong passwords
 * could leave no room for new connections.
 */
export function chooseConnectionToEvict<T extends { readonly remoteAddress?: string | undefined }>(
  connections: Iterable<T>,
  { isEvictable = () => true, isLoggingIn = () => false }: EvictionRules<T> = {},
): T | undefined {
  const hosts = new Map<string | undefined, T[]>();
  let candidates = 0;
  for (const connection of connections) {
    if (!isEvictable(connection)) continue;
    const ofHost = hosts.get(connection.remoteAddress);
    if (ofHost === undefined) hosts.set(connection.remoteAddress, [connection]);
    else ofHost.push(connection);
    candidates += 1;
    if (candidates === candidatesMax) break;
  }
  let busiest: readonly T[] = [];
  for (const ofHost of hosts.values()) if (ofHost.length > busiest.length) busiest = ofHost;
  const skippedMax = Math.floor(busiest.length / 2);
  return busiest.find((connection, i) => i === skippedMax || !isLoggingIn(connection));
}
