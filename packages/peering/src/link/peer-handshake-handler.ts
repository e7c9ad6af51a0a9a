import { FrameError, type Limits } from '@rsl/core';
import type { Connection } from '../connection/connection.ts';
import { type Handshake, HandshakeReader } from '../connection/handshake.ts';
import { checkHello, refuseConnection } from './admission.ts';
import type { LinkManager } from './link-manager.ts';
import type { HandshakeHandler } from '../connection/transport-backend.ts';

/**
 * Hands a connection that others dialed to the neighbours. Strangers can hold at most
 * `handshakesMax` connections, each for `handshakeTimeoutMs`.
 */
export class PeerHandshakeHandler implements HandshakeHandler<Handshake> {
  readonly limits: Limits;
  readonly #neighbours: LinkManager;
  #accepted = 0;

  constructor(neighbours: LinkManager) {
    this.limits = neighbours.linkDeps.limits;
    this.#neighbours = neighbours;
  }

  createReader(): HandshakeReader {
    return new HandshakeReader();
  }

  refusalReason(strangers: number): string | undefined {
    const { handshakesMax } = this.#neighbours.linkDeps.context.settings;
    return strangers >= handshakesMax ? 'too-many-handshakes' : undefined;
  }

  onHandshake(connection: Connection, hello: Handshake): void {
    if (hello.kind !== 'hello') throw new FrameError('handshake: an answer to no question');
    const { linkDeps } = this.#neighbours;
    const { settings, processId } = linkDeps.context;
    const full = this.#accepted >= settings.connectionsMax;
    const fault = full ? 'too-many-connections' : checkHello(hello, processId());
    if (fault !== undefined) {
      refuseConnection(connection, hello, fault, linkDeps);
      return;
    }
    this.#accepted += 1;
    connection.onceClosed(() => {
      this.#accepted -= 1;
    });
    this.#neighbours.onHello(connection, hello);
  }
}
