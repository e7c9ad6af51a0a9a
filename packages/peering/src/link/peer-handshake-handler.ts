/**
 * Validates each inbound connection's hello (first message), then passes the connection to the
 * `LinkManager`. When `connectionsMax` is reached, a new connection evicts an existing one. A
 * connection is *admitted*, and is never evicted, if a local group lists the other end as a peer.
 */
import { FrameError, type Limits } from '@rsl/core';
import type { Connection } from '../connection/connection.ts';
import { chooseEvicted } from '../connection/eviction.ts';
import { type Handshake, HandshakeReader, processIdOf } from '../connection/handshake.ts';
import { checkHello, refuseConnection } from './admission.ts';
import type { LinkManager } from './link-manager.ts';
import type { PeerHandler } from '../connection/transport-backend.ts';

const isEvictable = ({ isAdmitted }: Connection): boolean => !isAdmitted;

export class PeerHandshakeHandler implements PeerHandler {
  readonly limits: Limits;
  readonly #linkManager: LinkManager;
  /** The inbound connections, oldest first. A refused connection stays until its socket closes. */
  readonly #connections = new Set<Connection>();

  readonly #onHello: (connection: Connection) => void;

  constructor(linkManager: LinkManager, onHello: (connection: Connection) => void) {
    this.#onHello = onHello;
    this.limits = linkManager.linkDeps.limits;
    this.#linkManager = linkManager;
  }

  createReader(): HandshakeReader {
    return new HandshakeReader();
  }

  onHandshake(connection: Connection, received: Handshake): void {
    if (received.kind !== 'hello') throw new FrameError(`expected a hello, got a ${received.kind}`);
    const hello = { ...received, processId: processIdOf(received.processId) };
    const { linkDeps } = this.#linkManager;
    const { settings, processId } = linkDeps.context;
    const isFull = (): boolean => this.#connections.size >= settings.connectionsMax;
    while (isFull() && this.#evictOne());
    const reason = isFull() ? 'too-many-connections' : checkHello(hello, processId);
    this.#connections.add(connection);
    connection.onceClosed(() => this.#connections.delete(connection));
    this.#onHello(connection);
    if (reason === undefined) this.#linkManager.onHello(connection, hello);
    else refuseConnection(connection, hello, reason, linkDeps);
  }

  /** Evicts one connection if more than `keepCount` are evictable. Returns whether it did. */
  evict(keepCount: number): boolean {
    return [...this.#connections].filter(isEvictable).length > keepCount && this.#evictOne();
  }

  #evictOne(): boolean {
    const evicted = chooseEvicted(this.#connections, isEvictable);
    if (evicted === undefined) return false;
    this.#connections.delete(evicted);
    evicted.evict('too-many-connections');
    return true;
  }
}
