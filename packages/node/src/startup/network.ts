/** Selects a node's transport and client listener: by default, TCP on one port for both. */
import { hasMethod, isRecord, parseHostPort, withOptionPrefix } from '@rsl/client/internal';
import { type Factory, InvalidOptionError, type PeerAddress } from '@rsl/core';
import type { ClientListener, Transport } from '@rsl/core/protocol';
import {
  isLoopback,
  type TcpListenerOptions,
  type TcpOptions,
  type TlsControl,
  type TlsOptions,
  tcp,
  tcpEndpoint,
  tcpListener,
} from '@rsl/transport-tcp';
import type { NodeOptions } from '../api.ts';
import { isLocalNode } from './local-node.ts';

type NetworkOptions = Omit<NodeOptions, 'machine'>;

export interface Network {
  readonly transport: Factory<Transport>;
  readonly clients: Factory<ClientListener> | undefined;
  /**
   * If true, a node that cannot bind the client address logs a warning and serves no clients. Set
   * when a custom transport may have bound the same address.
   */
  readonly toleratesClientPortInUse?: boolean;
  /** The `allowPlaintext` option. */
  readonly allowPlaintext: boolean;
  /** The transport and then the listener, if they use TLS. Both have the same TLS options. */
  readonly tlsControls: readonly TlsControl[];
}

/**
 * Creates the transport and listener factories, without opening them. `ownMember` is this node's
 * entry in `members`. Throws RSL_INVALID_OPTION.
 */
export function resolveNetwork(
  options: NetworkOptions,
  ownMember: PeerAddress | undefined,
): Network {
  const { allowPlaintext = false, clients = {}, listen } = options;
  const { client: clientAddress, tcp: peerAddress } = ownMember?.addresses ?? {};
  const hasSeparateClientPort = clientAddress !== undefined && clientAddress !== peerAddress;
  const givenTls = resolveTls(options);
  // With `users`, a password can take the place of a client certificate.
  const hasPasswords = options.users !== undefined && isRecord(givenTls);
  const tls = hasPasswords ? { requiresClientCertificate: false, ...givenTls } : givenTls;
  const tlsControls: TlsControl[] = [];
  const listenerAt = (address: string | undefined): Factory<ClientListener> | undefined => {
    if (clients === false) return undefined;
    if (hasMethod(clients, 'open')) return clients as Factory<ClientListener>;
    if (address === undefined) return undefined;
    const settings = {
      ...(clients as TcpListenerOptions),
      ...securityOptionsFor(options, tls, address),
    };
    const listener = withOptionPrefix('clients', () => tcpListener(address, settings));
    if (tls !== undefined) tlsControls.push(listener);
    return listener;
  };
  const needsDefaultListener = clients !== false && !hasMethod(clients, 'open');
  if (hasMethod(options.transport, 'open')) {
    // Without this, the node could not report when its certificate expires.
    if (hasMethod(clients, 'tlsStatus')) tlsControls.push(clients as unknown as TlsControl);
    return {
      transport: options.transport as Factory<Transport>,
      clients: listenerAt(hasSeparateClientPort ? clientAddress : (listen ?? clientAddress)),
      toleratesClientPortInUse:
        needsDefaultListener && !hasSeparateClientPort && !isLocalNode(options),
      allowPlaintext,
      tlsControls,
    };
  }
  const settings = resolveTcpOptions(options, tls, listen ?? peerAddress);
  const transport = withOptionPrefix('transport', () => tcp(settings));
  if (tls !== undefined) tlsControls.push(transport);
  // This listener is unused if peers and clients share a port. Create it anyway, so that invalid
  // options are reported under the name `clients`.
  const listener = listenerAt(hasSeparateClientPort ? clientAddress : settings.listen);
  if (!needsDefaultListener || hasSeparateClientPort)
    return { transport, clients: listener, allowPlaintext, tlsControls };
  const endpoint = tcpEndpoint({ ...settings, clients: clients as TcpListenerOptions });
  return { ...endpoint, allowPlaintext, tlsControls: tls === undefined ? [] : [endpoint] };
}

/**
 * Returns the TLS options for the built-in transport and client listener. The top-level `tls`
 * option promises that all traffic is encrypted, so it is rejected if `transport` or `clients` is a
 * custom factory.
 */
function resolveTls(options: NetworkOptions): TlsOptions | undefined {
  // The network has two sides: `transport` serves peers, and `clients` serves clients.
  const sides = ['transport', 'clients'] as const;
  const customSide = sides.find((side) => hasMethod(options[side], 'open'));
  const builtInSide = customSide === 'transport' ? 'clients' : 'transport';
  if (customSide !== undefined && options.tls !== undefined) {
    throw new InvalidOptionError(
      'tls',
      `cannot encrypt the traffic of a custom \`${customSide}\`. Pass tls to its factory if that ` +
        `supports it (RDMA does not), and secure the other side with ${builtInSide}: { tls }`,
    );
  }
  if (customSide === 'transport' && options.resolve !== undefined)
    throw new InvalidOptionError('resolve', 'cannot apply to a custom `transport`');
  const tlsOf = (side: (typeof sides)[number]): TlsOptions | undefined =>
    hasMethod(options[side], 'open')
      ? undefined
      : (options[side] as TcpListenerOptions | undefined)?.tls;
  if (customSide !== undefined) return tlsOf(builtInSide);
  for (const side of sides) {
    if (tlsOf(side) !== undefined)
      throw new InvalidOptionError(`${side}.tls`, 'pass tls directly to startNode');
  }
  return options.tls;
}

function resolveTcpOptions(
  options: NetworkOptions,
  tls: TlsOptions | undefined,
  listen: string | undefined,
): TcpOptions {
  if (listen === undefined) {
    const problem = `has no TCP address for this node (ID ${options.id})`;
    throw new InvalidOptionError('members', `${problem}; list the node there, or pass \`listen\``);
  }
  const given = (options.transport ?? {}) as Partial<TcpOptions>;
  for (const name of ['listen', 'allowPlaintext', 'resolve']) {
    if (Object.hasOwn(given, name))
      throw new InvalidOptionError(`transport.${name}`, `pass ${name} directly to startNode`);
  }
  return {
    ...given,
    listen,
    resolve: options.resolve,
    ...securityOptionsFor(options, tls, listen),
  };
}

/**
 * Returns the TLS or plaintext options for listening on `address`. Throws if a non-loopback address
 * has neither `tls` nor `allowPlaintext`.
 */
function securityOptionsFor(
  { allowPlaintext = false }: NetworkOptions,
  tls: TlsOptions | undefined,
  address: string,
): Pick<TcpOptions, 'allowPlaintext' | 'tls'> {
  if (tls !== undefined) return { allowPlaintext, tls };
  if (allowPlaintext || isLoopback(parseHostPort('members', address).host))
    return { allowPlaintext };
  throw new InvalidOptionError(
    'allowPlaintext',
    `${address} can be reached from other machines, but traffic is neither encrypted nor ` +
      'authenticated. Pass tls: { key, cert, ca }, or, if the network is trusted, pass ' +
      'allowPlaintext: true',
  );
}
