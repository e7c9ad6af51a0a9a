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
import { type TcpOptions, parseTcpOptions } from './options.ts';
import * as connector from './tcp-client-connector.ts';
import * as listener from './tcp-client-listener.ts';
import { tcpBackend } from './tcp-backend.ts';

export { formatAddress, type HostPort, isLoopback, parseAddress } from './address.ts';
export type {
  TcpClientOptions,
  TcpConnectorOptions,
  TcpListenerOptions,
} from './client-options.ts';
export type { TcpOptions } from './options.ts';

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
    open: (context) => PeerTransport.open({ ...settings, backend: tcpBackend }, context),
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
  const settings = parseListenerOptions(address, options);
  return { open: (context) => listener.TcpClientListener.open(settings, context) };
}

/**
 * Creates the connector that a client uses to reach replicas over TCP. Host names are resolved for
 * every new connection. Throws RSL_INVALID_OPTION if an option is invalid.
 */
export function tcpConnector(options: TcpConnectorOptions = {}): TcpClientConnector {
  return new connector.TcpClientConnector(options);
}
