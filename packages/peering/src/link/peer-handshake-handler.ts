/**
 * Validates each inbound connection's hello (first message), then passes the connection to the
 * `LinkManager`.
 *
 * A connection is *admitted* if it comes from a known peer of a replica in this process. At
 * `connectionsMax`, a connection that is not admitted is evicted to make room for a new one.
 */
import type { Limits } from '@rsl/core';
import { frameError } from '@rsl/core/protocol';
import type { Connection } from '../connection/connection.ts';
import { chooseConnectionToEvict } from '../connection/eviction.ts';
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

  readonly #warnIfOtherGroup: (connection: Connection) => void;

  constructor(linkManager: LinkManager, warnIfOtherGroup: (connection: Connection) => void) {
    this.#warnIfOtherGroup = warnIfOtherGroup;
    this.limits = linkManager.linkDeps.limits;
    this.#linkManager = linkManager;
  }

  createReader(): HandshakeReader {
    return new HandshakeReader();
  }

  onHandshake(connection: Connection, received: Handshake): void {
    if (received.kind !== 'hello') throw frameError(`expected a hello, got a ${received.kind}`);
    const hello = { ...received, processId: processIdOf(received.processId) };
    const { linkDeps } = this.#linkManager;
    const { settings, processId } = linkDeps.context;
    const isFull = (): boolean => this.#connections.size >= settings.connectionsMax;
    while (isFull() && this.#evictOne());
    const reason = isFull() ? 'too-many-connections' : checkHello(hello, processId);
    this.#connections.add(connection);
    connection.onceClosed(() => this.#connections.delete(connection));
    this.#warnIfOtherGroup(connection);
    if (reason === undefined) this.#linkManager.onHello(connection, hello);
    else refuseConnection(connection, hello, reason, linkDeps);
  }

  /** Evicts one connection if more than `keepCount` are evictable. Returns whether it did. */
  evictConnectionIfMoreThan(keepCount: number): boolean {
    return [...this.#connections].filter(isEvictable).length > keepCount && this.#evictOne();
  }

  #evictOne(): boolean {
    const evicted = chooseConnectionToEvict(this.#connections, { isEvictable });
    if (evicted === undefined) return false;
    this.#connections.delete(evicted);
    evicted.evict('too-many-connections');
    return true;
  }
}
