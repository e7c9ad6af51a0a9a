/**
 * TCP transport for traffic between replicas, and between clients and replicas.
 *
 * @module @rsl/transport-tcp
 */
import type {
  ClientConnector,
  ClientListener,
  ClientTransportLimits,
  Factory,
  ProcessContext,
} from '@rsl/core';
import type { Transport } from '@rsl/core/protocol';
import { PeerTransport } from '@rsl/peering';
import {
  parseListenerOptions,
  type TcpConnectorOptions,
  type TcpListenerOptions,
} from './client-options.ts';
import {
  parseListenAddress,
  parseTcpOptions,
  type TcpEndpointOptions,
  type TcpOptions,
  type TcpSettings,
} from './options.ts';
import { SharedPort, type SharedPortData, SharedPortRoute } from './shared-port.ts';
import * as connector from './tcp-client-connector.ts';
import * as listener from './tcp-client-listener.ts';
import { createTcpBackend } from './tcp-backend.ts';

export { formatAddress, type HostPort, isLoopback, parseAddress } from './address.ts';
export type {
  TcpClientOptions,
  TcpConnectorOptions,
  TcpListenerOptions,
} from './client-options.ts';
export type { TcpEndpointOptions, TcpOptions } from './options.ts';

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
export interface TcpClientConnector extends ClientConnector, CounterSource {}

/**
 * Returns a factory for a TCP transport between replicas. Throws RSL_INVALID_OPTION if `listen` is
 * invalid. The factory's `open` starts listening, or rejects with RSL_LISTEN_FAILED.
 */
export function tcp(listen: string | TcpOptions): Factory<TcpTransport, ProcessContext> {
  const settings = parseTcpOptions(listen);
  return {
    open: (context) => PeerTransport.open({ ...settings, backend: createTcpBackend() }, context),
    remote: { module: import.meta.url, name: 'tcp', options: settings.rawOptions },
  };
}

/**
 * Returns a factory for a client listener, or throws RSL_INVALID_OPTION. The factory's `open` binds
 * the address, or rejects with RSL_LISTEN_FAILED. Connections are refused until `serve` is called.
 */
export function tcpListener(
  address: string,
  options: TcpListenerOptions = {},
): Factory<TcpClientListener> {
  const settings = parseListenerOptions(options);
  const { allowPlaintext = false } = options;
  const listen = parseListenAddress({ listen: address, allowPlaintext }, 'tcpListener');
  return {
    open: (context) =>
      listener.TcpClientListener.open(settings, context, (clients) =>
        listener.openClientPort(clients, listen),
      ),
  };
}

/** The two factories that share the port of a {@link tcpEndpoint}. */
export interface TcpEndpoint {
  /** Listens on the port. Pass it to `startReplica`, `openRuntime` or `lanes`. */
  readonly transport: Factory<TcpTransport, ProcessContext>;
  /**
   * Pass it to `serveClients` as `listen`. Its `open` rejects with RSL_LISTEN_FAILED if `transport`
   * is not open, or if the previous listener has not finished closing.
   */
  readonly clients: Factory<TcpClientListener>;
}

/**
 * Serves peers and clients on one port, or throws RSL_INVALID_OPTION. Clients are refused while
 * `clients` is not open, and are disconnected when `transport` closes. Both factories can be opened
 * again after they have closed.
 */
export function tcpEndpoint(options: string | TcpEndpointOptions): TcpEndpoint {
  const settings = parseTcpOptions(options, 'tcpEndpoint');
  const { clients = {}, ...peerOptions }: TcpEndpointOptions = settings.rawOptions;
  const clientSettings = parseListenerOptions(clients, 'clients.');
  const port = SharedPort.create(clientSettings.connectionsMax);
  const remoteOptions = { options: peerOptions, port: port.data };
  return {
    transport: {
      ...sharedTransport(settings, port),
      remote: { module: import.meta.url, name: 'remoteTcpEndpoint', options: remoteOptions },
    },
    clients: {
      open: (context) =>
        listener.TcpClientListener.open(clientSettings, context, (opened) =>
          port.attach(opened, peerOptions.listen),
        ),
    },
  };
}

/** Recreates the transport of a {@link tcpEndpoint} on a worker thread. Only the library calls it. */
export function remoteTcpEndpoint(data: unknown): Factory<TcpTransport, ProcessContext> {
  const { options, port } = data as { readonly options: TcpOptions; readonly port: SharedPortData };
  return sharedTransport(parseTcpOptions(options), new SharedPort(port));
}

function sharedTransport(
  settings: TcpSettings,
  port: SharedPort,
): Factory<TcpTransport, ProcessContext> {
  const backend = createTcpBackend((context) => new SharedPortRoute(port, context));
  return { open: (context) => PeerTransport.open({ ...settings, backend }, context) };
}

/**
 * Creates the connector that a client uses to reach replicas over TCP. Host names are resolved for
 * every new connection. Throws RSL_INVALID_OPTION if an option is invalid.
 */
export function tcpConnector(options: TcpConnectorOptions = {}): TcpClientConnector {
  return new connector.TcpClientConnector(options);
}
