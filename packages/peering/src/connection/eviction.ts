/** Chooses the connection to close when there is no room for a new one. */

/** The maximum number of connections to compare, so that eviction stays fast with high limits. */
const candidatesMax = 256;

/**
 * Returns the oldest connection of the host with the most connections. A host that opens many
 * connections therefore loses its own first, so a slow handshake from another host can finish.
 * `connections` must be ordered oldest first.
 */
export function chooseConnectionToEvict<T extends { readonly remoteAddress?: string | undefined }>(
  connections: Iterable<T>,
  isEvictable: (connection: T) => boolean = () => true,
): T | undefined {
  const hosts = new Map<string | undefined, { readonly oldest: T; count: number }>();
  let candidates = 0;
  for (const connection of connections) {
    if (!isEvictable(connection)) continue;
    const host = hosts.get(connection.remoteAddress);
    if (host === undefined) hosts.set(connection.remoteAddress, { oldest: connection, count: 1 });
    else host.count += 1;
    candidates += 1;
    if (candidates === candidatesMax) break;
  }
  let busiest: { readonly oldest: T; readonly count: number } | undefined;
  for (const host of hosts.values()) if (host.count > (busiest?.count ?? 0)) busiest = host;
  return busiest?.oldest;
}
