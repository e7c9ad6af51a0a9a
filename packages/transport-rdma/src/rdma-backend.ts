/** Connects processes through one RDMA device. Each connection uses one queue pair (a "lane"). */
import { isIP } from 'node:net';
import { realTimers } from '@rsl/core/protocol';
import {
  type TransportBackend,
  Connection,
  type ConnectionOwner,
  type ConnectionContext,
  DialError,
  formatAddress,
  type PeerHandler,
  type Handshake,
  type HostPort,
  lookUpHost,
  type PeerListener,
  type ConnectionProtocol,
  type TransportContext,
} from '@rsl/peering';
import { Authenticator } from './authenticator.ts';
import type { RdmaAddon } from './native.ts';
import type { RdmaSettings } from './options.ts';
import { RdmaListener, type RdmaDeps } from './rdma-listener.ts';
import { RdmaSocket } from './rdma-socket.ts';

export class RdmaBackend implements TransportBackend {
  readonly name = 'rdma';
  readonly #deps: RdmaDeps;
  #listener: RdmaListener | undefined;

  constructor(addon: RdmaAddon, settings: RdmaSettings) {
    this.#deps = { addon, settings, authenticator: new Authenticator(settings) };
  }

  createListener(context: TransportContext, handler: PeerHandler): PeerListener {
    this.#listener = new RdmaListener(this.#deps, context, handler);
    return this.#listener;
  }

  counters(): Readonly<Record<string, number>> {
    return this.#listener?.counters() ?? {};
  }

  dial(
    address: HostPort,
    protocol: ConnectionProtocol<Handshake>,
    context: ConnectionContext,
    owner: ConnectionOwner,
    onConnect: (connection: Connection) => void,
  ): Connection {
    if (this.#listener === undefined) throw new Error('dial called before createListener');
    const { laneManager } = this.#listener;
    const { authenticator, settings } = this.#deps;
    const socket = new RdmaSocket(laneManager.network, address.host);
    const connection = new Connection(socket, formatAddress(address), protocol, context, owner);
    socket.reader = connection;
    const cancel = resolveHost(address.host, isIP(settings.listen.host), (error, host) => {
      if (socket.isClosed) return;
      if (error !== null) {
        socket.fail(error);
        return;
      }
      const hello = authenticator.createLocalHello();
      socket.acceptHandler = () => {
        authenticator.completeOutbound(socket, laneManager.network, hello);
        onConnect(connection);
      };
      try {
        laneManager.dial(socket, { host, port: address.port }, hello.bytes);
      } catch (failure) {
        const cause = failure instanceof Error ? failure : new Error(String(failure));
        // Fail asynchronously, because the caller may not have stored this connection yet.
        realTimers.nextTick(() => socket.fail(cause));
      }
    });
    connection.onceClosed(cancel);
    return connection;
  }
}

/**
 * Looks up `host`, and returns a function that cancels the lookup. The address must have the IP
 * version (`family`) of the listen address, from which we dial. The result is not cached, so that a
 * replica can move to another machine.
 */
function resolveHost(
  host: string,
  family: number,
  callback: (error: Error | null, host: string) => void,
): () => void {
  const missing = `${host} has no IPv${family} address, which listening on IPv${family} requires`;
  if (isIP(host) === 0) {
    return lookUpHost(host, { family }, (error, address) =>
      callback(
        error?.code === 'ENOTFOUND' ? new DialError('dns', missing) : error,
        address as string,
      ),
    );
  }
  if (isIP(host) === family) callback(null, host);
  // Fail asynchronously, because the caller may not have stored its connection yet.
  else realTimers.nextTick(() => callback(new Error(missing), ''));
  return () => {};
}
