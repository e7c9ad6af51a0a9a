/** The interfaces that a network (TCP or RDMA) implements to connect processes. */
import type { Connection, ConnectionOwner, ConnectionProtocol } from './connection.ts';
import type { HostPort } from '../address.ts';
import type { Handshake } from './handshake.ts';
import type { ConnectionContext, TransportContext } from './context.ts';

/** Takes over inbound connections once their first message, the hello, has arrived. */
export interface HandshakeHandler<Hello> extends ConnectionProtocol<Hello> {
  onHandshake(connection: Connection<Hello>, hello: Hello): void;
}

/** The `HandshakeHandler` of a transport between replicas. */
export interface PeerHandler extends HandshakeHandler<Handshake> {
  /**
   * Closes one connection from an unknown peer, if there are more than `keepCount` such
   * connections. Returns whether it closed one.
   */
  evictConnectionIfMoreThan(keepCount: number): boolean;
}

/** Accepts connections and passes each to a `HandshakeHandler`. */
export interface PeerListener {
  /** Resolves with the bound address, or rejects with RSL_LISTEN_FAILED. */
  listen(address: HostPort): Promise<HostPort>;
  tick(): void; // Called periodically, to enforce timeouts.
  /** Stops accepting. Connections already passed to the handler stay open. */
  close(): Promise<void>;
}

/** Opens the connections between two processes. */
export interface TransportBackend {
  /** The key under which a member's `addresses` lists this network: `tcp` or `rdma`. */
  readonly name: string;
  /** Counters specific to this backend. */
  counters?(): Readonly<Record<string, number>>;
  /** Throws RSL_INVALID_OPTION if the transport cannot serve `group` as replica `id`. */
  checkGroup?(group: string, id: number): void;
  createListener(context: TransportContext, handler: PeerHandler): PeerListener;
  /** Opens a connection. The caller sends its hello from `onConnect`. */
  dial(
    address: HostPort,
    protocol: ConnectionProtocol<Handshake>,
    context: ConnectionContext,
    owner: ConnectionOwner,
    onConnect: (connection: Connection) => void,
  ): Connection;
}
