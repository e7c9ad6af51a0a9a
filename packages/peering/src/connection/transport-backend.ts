import type { Connection, ConnectionProtocol } from './connection.ts';
import type { ConnectionOwner } from './connection-owner.ts';
import type { HostPort } from '../address.ts';
import type { Handshake } from './handshake.ts';
import type { ConnectionContext, TransportContext } from './context.ts';

/** Whoever is told of connections that have said hello. */
export interface HandshakeHandler<Hello> extends ConnectionProtocol<Hello> {
  /** Why nobody is let in now; undefined if somebody is. `strangers` have not said hello. */
  refusalReason(strangers: number): string | undefined;
  onHandshake(connection: Connection<Hello>, hello: Hello): void;
}

/** Takes wires in that others dialed, waits for each one's hello, and hands it to its greeter. */
export interface PeerListener {
  /** Resolves with the address once it listens. RSL_LISTEN_FAILED. */
  listen(address: HostPort): Promise<HostPort>;
  tick(): void;
  /** Takes no more; those that were handed on are not its business. */
  close(): Promise<void>;
}

/** What moves bytes between two processes. */
export interface TransportBackend {
  /** Its key in the addresses of a member: `tcp`, `rdma`. */
  readonly name: string;
  /** What it counts itself, by name. */
  counters?(): Readonly<Record<string, number>>;
  createListener(around: TransportContext, greeter: HandshakeHandler<Handshake>): PeerListener;
  /** Connects; `connected` is where to say hello. */
  dial(
    address: HostPort,
    speech: ConnectionProtocol<Handshake>,
    around: ConnectionContext,
    owner: ConnectionOwner<Connection>,
    connected: (connection: Connection) => void,
  ): Connection;
}
