import { lookup } from 'node:dns';
import { isIP } from 'node:net';
import {
  type TransportBackend,
  Connection,
  type ConnectionOwner,
  type ConnectionContext,
  formatAddress,
  type HandshakeHandler,
  type Handshake,
  type HostPort,
  type PeerListener,
  type ConnectionProtocol,
  type TransportContext,
} from '@rsl/peering';
import { Authenticator } from './authenticator.ts';
import type { RdmaAddon } from './native.ts';
import type { RdmaSettings } from './options.ts';
import { RdmaListener, type RdmaDeps } from './rdma-listener.ts';
import { RdmaSocket } from './rdma-socket.ts';

/** Links between processes whose lanes are queue pairs of one device. */
export class RdmaBackend implements TransportBackend {
  readonly name = 'rdma';
  readonly #parts: RdmaDeps;
  #listener: RdmaListener | undefined;

  constructor(addon: RdmaAddon, settings: RdmaSettings) {
    this.#parts = { addon, settings, authenticator: new Authenticator(settings) };
  }

  createListener(around: TransportContext, greeter: HandshakeHandler<Handshake>): PeerListener {
    this.#listener = new RdmaListener(this.#parts, around, greeter);
    return this.#listener;
  }

  counters(): Readonly<Record<string, number>> {
    return this.#listener?.counters() ?? {};
  }

  dial(
    address: HostPort,
    speech: ConnectionProtocol<Handshake>,
    around: ConnectionContext,
    owner: ConnectionOwner<Connection>,
    connected: (connection: Connection) => void,
  ): Connection {
    if (this.#listener === undefined) throw new Error('dialed before there was a listener');
    const { lanes } = this.#listener;
    const { authenticator } = this.#parts;
    const wire = new RdmaSocket(lanes.network, address.host);
    const connection = new Connection(wire, formatAddress(address), speech, around, owner);
    wire.reader = connection;
    whenResolved(address.host, (error, host) => {
      if (wire.isClosed) return;
      if (error !== null) {
        wire.fail(error);
        return;
      }
      const hello = authenticator.createLocalHello();
      wire.acceptHandler = () => {
        authenticator.completeOutbound(wire, lanes.network, hello);
        connected(connection);
      };
      try {
        lanes.dial(wire, { host, port: address.port }, hello.bytes);
      } catch (failure) {
        const why = failure instanceof Error ? failure : new Error(String(failure));
        // Never within the call: whoever dials does not know of this connection yet.
        process.nextTick(() => wire.fail(why));
      }
    });
    return connection;
  }
}

/** A name is looked up anew each time, so that whoever has it may move. */
function whenResolved(host: string, then: (error: Error | null, host: string) => void): void {
  if (isIP(host) !== 0) then(null, host);
  else lookup(host, (error, found) => then(error, found));
}
