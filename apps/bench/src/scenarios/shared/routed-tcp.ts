/** The tcp transport, with other addresses for some peers: those of proxies in between. */
import { extname } from 'node:path';
import type { Port, ProcessContext } from '@rsl/core';
import { tcp, type TcpTransport } from '@rsl/transport-tcp';

export interface RoutedTcpOptions {
  readonly listen: string;
  /** By the id of a peer. */
  readonly routes: Readonly<Record<number, string>>;
}

/** The engine's thread imports this file by itself, so it is an entry point in tsup.config.ts. */
const entryPoint = new URL(`routed-tcp${extname(import.meta.url)}`, import.meta.url).href;

export function routedTcp(options: RoutedTcpOptions): Port<TcpTransport, ProcessContext> {
  return {
    open: async (context) => routed(await tcp(options.listen).open(context), options.routes),
    remote: { module: entryPoint, name: 'routedTcp', options },
  };
}

function routed(transport: TcpTransport, routes: RoutedTcpOptions['routes']): TcpTransport {
  const open = transport.open.bind(transport);
  transport.open = (local, on) => {
    const endpoint = open(local, on);
    const peers = endpoint.setPeers.bind(endpoint);
    endpoint.setPeers = (given) =>
      peers(
        given.map(({ addresses, id }) => ({
          id,
          addresses: { ...addresses, tcp: routes[id] ?? String(addresses['tcp']) },
        })),
      );
    return endpoint;
  };
  return transport;
}
