/**
 * The factories for the transport, the client listener and the client connector. A factory's
 * `remote` field describes how to recreate it on a worker thread.
 */
import type { Factory } from '@rsl/core';
import {
  type ClientConnector,
  type ClientListener,
  type ClientTransportLimits,
  coreModuleUrl,
  type ProcessContext,
  resolveWorkerModule,
  type Transport,
} from '@rsl/core/protocol';
import { InvalidOptionError } from '@rsl/core';
import { PeerTransport } from '@rsl/peering';
import {
  parseListenerOptions,
  type TcpConnectorOptions,
  type TcpListenerOptions,
} from './client-options.ts';
import {
  isPrivatePort,
  parseListenAddress,
  parseTcpOptions,
  type TcpEndpointOptions,
  type TcpOptions,
  type TcpSettings,
} from './options.ts';
import {
  createSecurityProxy,
  type Security,
  SecurityOptions,
  type SecuritySource,
  type SecuritySpec,
} from './security-options.ts';
import { SharedPort, type SharedPortData, SharedPortRoute } from './shared-port.ts';
import * as connector from './tcp-client-connector.ts';
import * as listener from './tcp-client-listener.ts';
import { createTcpBackend } from './tcp-backend.ts';
import type { TlsControl } from './tls/api.ts';
import { checkBySelfHandshake } from './tls/self-handshake.ts';
import type { CertificateUse } from './tls/settings.ts';

const remoteModule = resolveWorkerModule('./remote.js', import.meta.url).href;

/** Provides cumulative event counters. The package README lists their names. */
export interface CounterSource {
  /** Returns the current value of every counter. */
  counters(): Readonly<Record<string, number>>;
}

/** The transport between replicas that a {@link tcp} factory opens. */
export interface TcpTransport extends Transport, CounterSource {}
/** The replica's end of client connections, which a {@link tcpListener} factory opens. */
export interface TcpClientListener extends ClientListener, CounterSource {
  /** The limits on frame size and on each client's send queue. */
  readonly limits: ClientTransportLimits;
}
/** The client's end of its connections, returned by {@link tcpConnector}. */
export interface TcpClientConnector extends ClientConnector, CounterSource, TlsControl {
  /**
   * True if other machines cannot read what is sent to `address`. That requires either TLS, or a
   * loopback address with the `resolve` option unset.
   */
  isConfidential(address: string): boolean;
}

/**
 * Returns a factory for a TCP transport between replicas. Throws RSL_INVALID_OPTION if `listen` is
 * invalid. The factory's `open` starts listening, or rejects with RSL_LISTEN_FAILED, or with
 * RSL_INVALID_OPTION if peers would refuse the certificate.
 */
export function tcp(
  listen: string | TcpOptions,
): Factory<TcpTransport, ProcessContext> & TlsControl {
  const settings = parseTcpOptions(listen);
  const securitySource = new SecurityOptions(typeof listen === 'string' ? {} : listen, 'member');
  const options: RemoteOptions = { options: settings.workerOptions, security: securitySource.spec };
  return {
    ...transportFactory(settings, securitySource),
    ...securitySource.control,
    remote: { module: remoteModule, name: 'remoteTcp', options },
  };
}

/**
 * Returns a factory for a client listener, or throws RSL_INVALID_OPTION. The factory's `open` binds
 * the address, or rejects with RSL_LISTEN_FAILED. Connections are refused until `serve` is called.
 */
export function tcpListener(
  address: string,
  options: TcpListenerOptions = {},
): Factory<TcpClientListener> & TlsControl {
  const settings = parseListenerOptions(options);
  const { allowPlaintext = false, tls } = options;
  const listen = parseListenAddress({ listen: address, allowPlaintext, tls }, 'tcpListener');
  const isPrivate = isPrivatePort(listen, options);
  const securitySource = new SecurityOptions({ tls }, 'server');
  return {
    ...securitySource.control,
    coreModuleUrl,
    open: (context) =>
      listener.TcpClientListener.open(settings, context, (clients) =>
        openWithSecurity(securitySource, 'server', context, (security) =>
          listener.openClientPort(clients, listen, { ...security, isPrivate }),
        ),
      ),
  };
}

/** The two factories that share the port of a {@link tcpEndpoint}. */
export interface TcpEndpoint extends TlsControl {
  /** Listens on the port. Pass it wherever a transport is expected, such as to `startReplica`. */
  readonly transport: Factory<TcpTransport, ProcessContext>;
  /**
   * The client listener, for the `listen` option of `serveClients`. Its `open` rejects with
   * RSL_LISTEN_FAILED if `transport` is not open, or if the previous listener is still closing.
   */
  readonly clients: Factory<TcpClientListener>;
}

/**
 * Returns factories that serve peers and clients on one port, or throws RSL_INVALID_OPTION. Clients
 * are refused while `clients` is not open, and are disconnected when `transport` closes. Both
 * factories can be opened again after they have closed.
 */
export function tcpEndpoint(options: string | TcpEndpointOptions): TcpEndpoint {
  const settings = parseTcpOptions(options, 'tcpEndpoint');
  const { clients = {}, ...peerOptions }: TcpEndpointOptions = settings.workerOptions;
  const clientSettings = parseListenerOptions(clients, 'clients.');
  if ((clients as TcpListenerOptions).tls !== undefined)
    throw new InvalidOptionError('clients.tls', 'the port is shared; use the top-level `tls`');
  const securitySource = new SecurityOptions(typeof options === 'string' ? {} : options, 'member');
  const port = SharedPort.create(clientSettings.connectionsMax);
  const remote: RemoteOptions = {
    options: peerOptions,
    security: securitySource.spec,
    port: port.data,
  };
  return {
    ...securitySource.control,
    transport: {
      ...transportFactory(settings, securitySource, port),
      remote: { module: remoteModule, name: 'remoteTcp', options: remote },
    },
    clients: {
      coreModuleUrl,
      open: (context) =>
        listener.TcpClientListener.open(clientSettings, context, (opened) =>
          port.attach(opened, peerOptions.listen),
        ),
    },
  };
}

interface RemoteOptions {
  readonly options: TcpOptions;
  readonly security: SecuritySpec | undefined;
  readonly port?: SharedPortData;
}

/** Recreates the transport of `tcp` or `tcpEndpoint` on a worker; see `Factory.remote`. */
export function remoteTcp(data: unknown): Factory<TcpTransport, ProcessContext> {
  const { options, port, security } = data as RemoteOptions;
  const sharedPort = port && new SharedPort(port);
  return transportFactory(parseTcpOptions(options), createSecurityProxy(security), sharedPort);
}

function transportFactory(
  { isPrivate, listen, peering }: TcpSettings,
  securitySource: SecuritySource,
  port?: SharedPort,
): Factory<TcpTransport, ProcessContext> {
  return {
    coreModuleUrl,
    open: (context) =>
      openWithSecurity(securitySource, 'member', context, async (opened) => {
        const security = { ...opened, isPrivate };
        const backend =
          port === undefined
            ? createTcpBackend(security)
            : createTcpBackend(security, (handshake) => new SharedPortRoute(port, handshake));
        const transport = await PeerTransport.open({ listen, settings: peering, backend }, context);
        if (security.tls) security.tls.renewConnections = () => transport.renewLinks();
        return transport;
      }),
  };
}

/**
 * Opens `securitySource` and passes the resulting `Security` to `open`. Closes the `Security` if
 * `open` fails. Otherwise, the object that `open` returns is responsible for closing it.
 */
async function openWithSecurity<T>(
  securitySource: SecuritySource,
  use: CertificateUse,
  context: ProcessContext,
  open: (security: Security) => Promise<T>,
): Promise<T> {
  const security = await securitySource.open(context);
  try {
    if (security.tls) await checkBySelfHandshake(security.tls.settings, use);
    return await open(security);
  } catch (error) {
    security.close();
    throw error;
  }
}

/**
 * Creates the connector that a client uses to reach replicas over TCP. Host names are resolved for
 * every new connection. Throws RSL_INVALID_OPTION if an option is invalid.
 */
export function tcpConnector(options: TcpConnectorOptions = {}): TcpClientConnector {
  return new connector.TcpClientConnector(options);
}
