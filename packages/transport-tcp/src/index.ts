/**
 * Frames over TCP, between replicas and between clients and replicas.
 *
 * @module @rsl/transport-tcp
 */
import type {
  ClientConnector,
  ClientListener,
  ClientTransportLimits,
  Port,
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

/** `host:port` as text, the same way for whoever listens beside the replicas. */
export { formatAddress, type HostPort, isLoopback, parseAddress } from './address.ts';
export type {
  TcpClientOptions,
  TcpConnectorOptions,
  TcpListenerOptions,
} from './client-options.ts';
export type { TcpOptions } from './options.ts';

/** What happened since something was opened, by name; see the README. */
export interface CounterSource {
  /** All of them, at this moment. */
  counters(): Readonly<Record<string, number>>;
}

/** Between replicas. */
export interface TcpTransport extends Transport, CounterSource {}
/** Where clients reach a replica. */
export interface TcpClientListener extends ClientListener, CounterSource {
  /** Of a frame that it takes, and of what it queues for one client. */
  readonly limits: ClientTransportLimits;
}
/** How a client reaches replicas. */
export interface TcpClientConnector extends ClientConnector, CounterSource {}

/**
 * Frames between replicas over TCP. Listens when it is opened; `tcp('127.0.0.1:7001')`, or an
 * object with options. Throws RSL_INVALID_OPTION at once; opening rejects with RSL_LISTEN_FAILED.
 */
export function tcp(listen: string | TcpOptions): Port<TcpTransport, ProcessContext> {
  const settings = parseTcpOptions(listen);
  return {
    open: (context) => PeerTransport.open({ ...settings, backend: tcpBackend }, context),
    remote: { module: import.meta.url, name: 'tcp', options: settings.rawOptions },
  };
}

/**
 * Where clients reach a replica over TCP. Listens when it is opened; takes connections in once
 * `serve` is called. Throws RSL_INVALID_OPTION at once; opening rejects with RSL_LISTEN_FAILED.
 */
export function tcpListener(
  address: string,
  options: TcpListenerOptions = {},
): Port<TcpClientListener> {
  const settings = parseListenerOptions(address, options);
  return { open: (context) => listener.TcpClientListener.open(settings, context) };
}

/**
 * How a client reaches replicas over TCP. Names are resolved at every connect. Throws
 * RSL_INVALID_OPTION.
 */
export function tcpConnector(options: TcpConnectorOptions = {}): TcpClientConnector {
  return new connector.TcpClientConnector(options);
}
