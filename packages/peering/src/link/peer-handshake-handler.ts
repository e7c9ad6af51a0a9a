/**
 * Validates each inbound connection's hello (first message), then passes the connection to the
 * `LinkManager`. At most `handshakesMax` connections may be waiting for a hello at the same time.
 */
import { FrameError, type Limits } from '@rsl/core';
import type { Connection } from '../connection/connection.ts';
import { type Handshake, HandshakeReader } from '../connection/handshake.ts';
import { checkHello, refuseConnection } from './admission.ts';
import type { LinkManager } from './link-manager.ts';
import type { HandshakeHandler } from '../connection/transport-backend.ts';

export class PeerHandshakeHandler implements HandshakeHandler<Handshake> {
  readonly limits: Limits;
  readonly #linkManager: LinkManager;
  #connectionCount = 0;

  constructor(linkManager: LinkManager) {
    this.limits = linkManager.linkDeps.limits;
    this.#linkManager = linkManager;
  }

  createReader(): HandshakeReader {
    return new HandshakeReader();
  }

  refusalReason(pendingCount: number): string | undefined {
    const { handshakesMax } = this.#linkManager.linkDeps.context.settings;
    return pendingCount >= handshakesMax ? 'too-many-handshakes' : undefined;
  }

  onHandshake(connection: Connection, hello: Handshake): void {
    if (hello.kind !== 'hello') throw new FrameError(`expected a hello, got a ${hello.kind}`);
    const { linkDeps } = this.#linkManager;
    const { settings, processId } = linkDeps.context;
    const isFull = this.#connectionCount >= settings.connectionsMax;
    const reason = isFull ? 'too-many-connections' : checkHello(hello, processId());
    if (reason !== undefined) {
      refuseConnection(connection, hello, reason, linkDeps);
      return;
    }
    this.#connectionCount += 1;
    connection.onceClosed(() => {
      this.#connectionCount -= 1;
    });
    this.#linkManager.onHello(connection, hello);
  }
}
