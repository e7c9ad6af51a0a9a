/** Connects a client to replicas over TCP. The connector's timer runs only while it has sockets. */
import {
  type ClientConnection,
  type ClientConnectionEvents,
  type ClientConnector,
  type ClientTransportLimits,
  type Clock,
  InvalidOptionError,
  stderrLogger,
} from '@rsl/core';
import {
  type HostPort,
  type HandshakeContext,
  isLoopback,
  parseAddress,
  createClientConnectionContext,
  tickMs,
} from '@rsl/peering';
import { type ClientConnectionOwner, TcpClientConnection } from './tcp-client-connection.ts';
import { ClientHelloReader, encodeClientHello } from './client-handshake.ts';
import { parseConnectorOptions, type TcpConnectorOptions } from './client-options.ts';
import { dial } from './tcp-backend.ts';

const systemClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  everyMs(periodMs, tick) {
    const timer = setInterval(tick, periodMs);
    return () => clearInterval(timer);
  },
  defer: (run) => void setImmediate(run),
};

interface DialEvents extends ClientConnectionEvents {
  open(): void;
}

export class TcpClientConnector implements ClientConnector, ClientConnectionOwner {
  readonly context: HandshakeContext;
  readonly limits: ClientTransportLimits;
  readonly #clock: Clock;
  readonly #connections = new Set<TcpClientConnection>();
  /** Connections that have not completed their handshake. */
  readonly #dialing = new Map<TcpClientConnection, { events: DialEvents; deadlineMs: number }>();
  #stopTicking: (() => void) | undefined;

  constructor(options: TcpConnectorOptions) {
    const settings = parseConnectorOptions(options);
    this.limits = settings;
    this.#clock = options.clock ?? systemClock;
    const { logger = stderrLogger } = options;
    this.context = createClientConnectionContext(settings, this.#clock, logger);
  }

  connect(address: string, events: DialEvents): ClientConnection {
    const client = new TcpClientConnection(address, this);
    client.setEventHandlers(events);
    this.#connections.add(client);
    const target = parseAddress(address);
    if (target === undefined || target.port === 0) this.#rejectAddress(client, address);
    else this.#dial(client, target, events);
    return client;
  }

  isConfidential(address: string): boolean {
    return isLoopback(parseAddress(address)?.host ?? '');
  }

  counters(): Readonly<Record<string, number>> {
    return this.context.counters.read();
  }

  #rejectAddress(client: TcpClientConnection, address: string): void {
    const message = `must be host:port or [IPv6]:port (port 1 to 65535), got '${address}'`;
    this.#clock.defer(() => client.fail(new InvalidOptionError('address', message)));
  }

  #dial(client: TcpClientConnection, target: HostPort, events: DialEvents): void {
    const { context, limits } = this;
    const { time, counters, settings } = context;
    this.#stopTicking ??= this.#clock.everyMs(tickMs, () => this.#tick());
    this.#dialing.set(client, { events, deadlineMs: time.nowMs + settings.handshakeTimeoutMs });
    counters.increment('dials');
    const protocol = { limits, createReader: () => new ClientHelloReader() };
    const connection = dial(target, protocol, context, client, (connected) => {
      connected.sendHandshake(encodeClientHello(limits));
    });
    client.markDialing(connection);
  }

  onClientConnected(client: TcpClientConnection): void {
    const dialing = this.#dialing.get(client);
    this.#dialing.delete(client);
    dialing?.events.open();
  }

  onClientClosed(client: TcpClientConnection): void {
    this.#connections.delete(client);
    this.#dialing.delete(client);
  }

  #tick(): void {
    const { time, sockets, counters, settings } = this.context;
    time.tick();
    for (const [client, { deadlineMs }] of this.#dialing) {
      if (time.nowMs < deadlineMs) continue;
      counters.increment('handshakesTimedOut');
      client.timeOut(settings.handshakeTimeoutMs);
    }
    for (const client of this.#connections) client.tick();
    sockets.tick(time.nowMs);
    if (sockets.size > 0) return;
    this.#stopTicking?.();
    this.#stopTicking = undefined;
  }
}
