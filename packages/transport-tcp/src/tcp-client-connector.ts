/** Connects a client to replicas over TCP. */
import { type Clock, InvalidOptionError } from '@rsl/core';
import {
  type ClientConnection,
  type ClientConnectionEvents,
  type ClientConnector,
  type ClientTransportLimits,
  coreModuleUrl,
  resolveLogger,
  systemClock,
} from '@rsl/core/protocol';
import {
  type HandshakeContext,
  isLoopback,
  parseAddress,
  createClientConnectionContext,
} from '@rsl/peering';
import { type ClientConnectionOwner, TcpClientConnection } from './tcp-client-connection.ts';
import { ClientHelloReader, encodeClientHello } from './client-handshake.ts';
import { parseConnectorOptions, type TcpConnectorOptions } from './client-options.ts';
import type { DialTarget } from './dialed-socket.ts';
import { type Security, SecurityOptions } from './security-options.ts';
import { dial } from './tcp-backend.ts';
import type { TlsControl } from './tls/api.ts';

interface DialEvents extends ClientConnectionEvents {
  open(): void;
}

export class TcpClientConnector implements ClientConnector, ClientConnectionOwner {
  readonly coreModuleUrl = coreModuleUrl;
  readonly context: HandshakeContext;
  readonly limits: ClientTransportLimits;
  readonly reloadTls: TlsControl['reloadTls'];
  readonly tlsStatus: TlsControl['tlsStatus'];
  readonly #security: Security;
  readonly #clock: Clock;
  readonly #connections = new Set<TcpClientConnection>();
  /** Connections that have not completed their handshake. */
  readonly #dialing = new Map<TcpClientConnection, DialEvents>();
  #stopTicking: (() => void) | undefined;

  constructor(options: TcpConnectorOptions) {
    const settings = parseConnectorOptions(options);
    this.limits = settings;
    this.#clock = options.clock ?? systemClock;
    const logger = resolveLogger(options.logger);
    this.context = createClientConnectionContext(settings, this.#clock, logger);
    const securityOptions = new SecurityOptions(options, 'client');
    this.reloadTls = securityOptions.control.reloadTls;
    this.tlsStatus = securityOptions.control.tlsStatus;
    this.#security = securityOptions.open({ clock: this.#clock, logger });
    const { tls } = this.#security;
    if (tls !== undefined) tls.renewConnections = async () => this.#closeOutdated();
  }

  connect(address: string, events: DialEvents, group?: string): ClientConnection {
    const connection = new TcpClientConnection(address, this);
    connection.setEventHandlers(events);
    this.#connections.add(connection);
    const target = parseAddress(address);
    if (target === undefined || target.port === 0) this.#rejectAddress(connection, address);
    else this.#dial(connection, { address: target, security: this.#security, group }, events);
    return connection;
  }

  isConfidential(address: string): boolean {
    const { resolve, tls } = this.#security;
    if (tls?.dialsTls === true) return true;
    // Do not trust a loopback address if there is a `resolve` hook, which could map it to any host.
    return resolve === undefined && isLoopback(parseAddress(address)?.host ?? '');
  }

  counters(): Readonly<Record<string, number>> {
    return this.context.counters.read();
  }

  /**
   * Closes the connections that use outdated TLS settings. The client then reconnects with the new
   * settings and resends its requests.
   */
  #closeOutdated(): void {
    for (const connection of this.#connections)
      if (connection.isOutdated) connection.fail(new Error('reconnecting with new TLS settings'));
  }

  #rejectAddress(connection: TcpClientConnection, address: string): void {
    const message = `must be host:port or [IPv6]:port (port 1 to 65535), got '${address}'`;
    this.#clock.defer(() => connection.fail(new InvalidOptionError('address', message)));
  }

  #dial(connection: TcpClientConnection, target: DialTarget, events: DialEvents): void {
    const { context, limits } = this;
    // Catch up on the time without ticks, which would otherwise count toward this dial's timeout.
    if (this.#stopTicking === undefined) context.time.tick();
    this.#stopTicking ??= this.#clock.everyMs(context.time.tickMs, () => this.#tick());
    this.#dialing.set(connection, events);
    context.counters.increment('dials');
    const protocol = { limits, createReader: () => new ClientHelloReader() };
    const socketConnection = dial(target, protocol, context, connection, (connected) => {
      connected.sendHandshake(encodeClientHello(limits));
    });
    connection.markDialing(socketConnection);
  }

  onClientConnected(connection: TcpClientConnection): void {
    const events = this.#dialing.get(connection);
    this.#dialing.delete(connection);
    events?.open();
  }

  onClientClosed(connection: TcpClientConnection): void {
    this.#connections.delete(connection);
    this.#dialing.delete(connection);
  }

  #tick(): void {
    const { time, sockets, settings } = this.context;
    time.tick();
    this.#security.tls?.tick();
    for (const connection of this.#dialing.keys())
      connection.checkDialTimeout(settings.handshakeTimeoutMs);
    for (const connection of this.#connections) connection.tick();
    sockets.tick(time.nowMs);
    if (sockets.size > 0) return;
    this.#stopTicking?.();
    this.#stopTicking = undefined;
  }
}
