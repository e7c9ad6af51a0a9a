/** Selects a node's transport and client listener: by default, TCP on one port for both. */
import { type ClientListener, type Factory, InvalidOptionError, type PeerAddress } from '@rsl/core';
import type { Transport } from '@rsl/core/protocol';
import {
  isLoopback,
  type TcpListenerOptions,
  type TcpOptions,
  tcp,
  tcpEndpoint,
  tcpListener,
} from '@rsl/transport-tcp';
import { parseHostPort } from './addresses.ts';
import type { NodeOptions } from './api.ts';
import { reconnectDelayMsMax } from './group-finder.ts';
import { hasMethod, withOptionPrefix } from './options.ts';

export interface Network {
  readonly transport: Factory<Transport>;
  readonly clients: Factory<ClientListener> | undefined;
  /** The clients' address is also that of a replaced transport, which may bind it first. */
  readonly mayClientPortBeTaken?: boolean;
}

/** `own` is this node's entry in `members`. Opens nothing. Throws RSL_INVALID_OPTION. */
export function resolveNetwork(options: NodeOptions, own: PeerAddress | undefined): Network {
  const { clients = {}, listen } = options;
  const { client: clientAddress, tcp: peerAddress } = own?.addresses ?? {};
  const hasOwnClientPort = clientAddress !== undefined && clientAddress !== peerAddress;
  const listenerAt = (address: string | undefined): Factory<ClientListener> | undefined => {
    if (clients === false) return undefined;
    if (hasMethod(clients, 'open')) return clients as Factory<ClientListener>;
    if (address === undefined) return undefined;
    const settings = { ...(clients as TcpListenerOptions), ...checkPlaintext(options, address) };
    return withOptionPrefix('clients', () => tcpListener(address, settings));
  };
  const needsDefaultListener = clients !== false && !hasMethod(clients, 'open');
  if (hasMethod(options.transport, 'open')) {
    return {
      transport: options.transport as Factory<Transport>,
      clients: listenerAt(hasOwnClientPort ? clientAddress : (listen ?? clientAddress)),
      mayClientPortBeTaken: needsDefaultListener && !hasOwnClientPort,
    };
  }
  const settings = resolveTcpOptions(options, listen ?? peerAddress);
  const transport = withOptionPrefix('transport', () => tcp(settings));
  // Even if the port is shared, this call checks the options for clients under their own name.
  const listener = listenerAt(hasOwnClientPort ? clientAddress : settings.listen);
  if (!needsDefaultListener || hasOwnClientPort) return { transport, clients: listener };
  return tcpEndpoint({ ...settings, clients: clients as TcpListenerOptions });
}

function resolveTcpOptions(options: NodeOptions, listen: string | undefined): TcpOptions {
  if (listen === undefined) {
    const problem = `has no TCP address for this node (ID ${options.id})`;
    throw new InvalidOptionError('members', `${problem}; list the node there, or pass \`listen\``);
  }
  const given = (options.transport ?? {}) as Partial<TcpOptions>;
  for (const name of ['listen', 'allowPlaintext']) {
    if (Object.hasOwn(given, name))
      throw new InvalidOptionError(`transport.${name}`, `pass ${name} directly to startNode`);
  }
  const delayMsMax = Math.max(reconnectDelayMsMax, Number(given.reconnectDelayMsMin) || 0);
  return { reconnectDelayMsMax: delayMsMax, ...given, listen, ...checkPlaintext(options, listen) };
}

function checkPlaintext(
  { allowPlaintext = false }: NodeOptions,
  address: string,
): { readonly allowPlaintext: boolean } {
  if (allowPlaintext || isLoopback(parseHostPort('members', address).host))
    return { allowPlaintext };
  throw new InvalidOptionError(
    'allowPlaintext',
    `${address} can be reached from other machines, but traffic is neither encrypted nor ` +
      'authenticated. If the network is trusted, pass allowPlaintext: true; otherwise listen on ' +
      'loopback behind a tunnel (WireGuard or a TLS proxy)',
  );
}
