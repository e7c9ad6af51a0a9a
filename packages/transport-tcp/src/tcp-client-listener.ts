/** Accepts TCP connections from clients on behalf of a replica. */
import type {
  ClientConnection,
  ClientConnectionEvents,
  ClientListener,
  ClientTransportLimits,
  OpenContext,
} from '@rsl/core';
import { InvalidOptionError } from '@rsl/core';
import {
  type Connection,
  formatAddress,
  type HandshakeHandler,
  type HandshakeContext,
  createClientConnectionContext,
  tickMs,
} from '@rsl/peering';
import { type ClientConnectionOwner, TcpClientConnection } from './tcp-client-connection.ts';
import { type ClientHello, ClientHelloReader, encodeClientHello } from './client-handshake.ts';
import type { ResolvedListenerSettings, ListenerSettings } from './client-options.ts';
import { SocketListener } from './tcp-backend.ts';

type AcceptHandler = (connection: ClientConnection) => ClientConnectionEvents;

export class TcpClientListener
  implements ClientListener, HandshakeHandler<ClientHello>, ClientConnectionOwner
{
  readonly context: HandshakeContext;
  readonly limits: ClientTransportLimits;
  readonly #connectionsMax: number;
  readonly #socketListener: SocketListener<ClientHello>;
  readonly #clients = new Set<TcpClientConnection>();
  readonly #stopTicking: () => void;
  #accept: AcceptHandler | undefined;
  #address = '';
  #closing: Promise<void> | undefined;

  private constructor(settings: ResolvedListenerSettings, { clock, logger }: OpenContext) {
    this.limits = settings;
    this.context = createClientConnectionContext(settings, clock, logger);
    this.#connectionsMax = settings.connectionsMax;
    this.#socketListener = new SocketListener(this.context, this);
    this.#stopTicking = clock.everyMs(tickMs, () => this.#tick());
  }

  /** Rejects with RSL_INVALID_OPTION or RSL_LISTEN_FAILED. */
  static async open(settings: ListenerSettings, context: OpenContext): Promise<TcpClientListener> {
    const listener = new TcpClientListener(settings.resolve(context.limits), context);
    try {
      listener.#address = formatAddress(await listener.#socketListener.listen(settings.listen));
      return listener;
    } catch (error) {
      listener.#stopTicking();
      throw error;
    }
  }

  get address(): string {
    return this.#address;
  }

  serve(accept: AcceptHandler): void {
    if (this.#accept !== undefined) throw new InvalidOptionError('accept', 'already serving');
    this.#accept = accept;
  }

  counters(): Readonly<Record<string, number>> {
    return this.context.counters.read();
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    for (const client of this.#clients) client.close();
    await Promise.all([this.#socketListener.close(), this.context.sockets.waitUntilEmpty()]);
    this.#stopTicking();
  }

  // The methods below implement `HandshakeHandler`.

  createReader(): ClientHelloReader {
    return new ClientHelloReader();
  }

  refusalReason(): string | undefined {
    if (this.#accept === undefined || this.#closing !== undefined) return 'not-serving';
    const isFull = this.context.sockets.size >= this.#connectionsMax;
    return isFull ? 'too-many-connections' : undefined;
  }

  onHandshake(connection: Connection<ClientHello>, hello: ClientHello): void {
    const client = new TcpClientConnection(connection.remote, this);
    this.#clients.add(client);
    connection.sendHandshake(encodeClientHello(this.limits));
    client.markOpen(connection, hello);
    const events = this.#accept?.(client);
    if (events !== undefined) client.setEventHandlers(events);
  }

  // The methods below implement `ClientConnectionOwner`.

  onClientConnected(): void {}

  onClientClosed(client: TcpClientConnection): void {
    this.#clients.delete(client);
  }

  #tick(): void {
    const { time, sockets } = this.context;
    time.tick();
    this.#socketListener.tick();
    for (const client of this.#clients) client.tick();
    sockets.tick(time.nowMs);
  }
}
