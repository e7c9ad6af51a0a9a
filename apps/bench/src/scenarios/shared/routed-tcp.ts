/** A TCP transport that dials some peers through proxies instead of at their own addresses. */
import type { Factory } from '@rsl/core';
import { type ProcessContext, resolveWorkerModule } from '@rsl/core/protocol';
import { type TcpTransport, tcp } from '@rsl/transport-tcp';
import type { LargeStateReplicaOptions } from './types.ts';

export interface RoutedTcpOptions {
  readonly listen: string;
  /** Maps a peer's ID to the address to dial. */
  readonly routes: Readonly<Record<number, string>>;
}

/** The replica's worker thread imports this file by URL, so tsup.config.ts lists it as an entry. */
const entryPoint = resolveWorkerModule('./routed-tcp.js', import.meta.url).href;

export const routingOf = ({ id, members, routes }: LargeStateReplicaOptions): RoutedTcpOptions => ({
  listen: members[id] as string,
  routes: routes?.[id] ?? {},
});

/** Returns a transport factory. The `remote` field tells a worker thread how to recreate it. */
export function routedTcp(options: RoutedTcpOptions): Factory<TcpTransport, ProcessContext> {
  return {
    open: async (context) => addRoutes(await tcp(options.listen).open(context), options.routes),
    remote: { module: entryPoint, name: 'routedTcp', options },
  };
}

function addRoutes(transport: TcpTransport, routes: RoutedTcpOptions['routes']): TcpTransport {
  const open = transport.open.bind(transport);
  transport.open = (local, events) => {
    const endpoint = open(local, events);
    const setPeers = endpoint.setPeers.bind(endpoint);
    endpoint.setPeers = (peers) =>
      setPeers(
        peers.map(({ addresses, id }) => ({
          id,
          addresses: { ...addresses, tcp: routes[id] ?? String(addresses['tcp']) },
        })),
      );
    return endpoint;
  };
  return transport;
}
