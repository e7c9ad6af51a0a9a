/** The in-memory client transport. */
import { type Clock, defaultLimits, type Factory, InvalidOptionError } from '@rsl/core';
import {
  type ClientConnection,
  type ClientConnectionEvents,
  type ClientConnector,
  type ClientListener,
  type ClientTransportLimits,
  listenError,
} from '@rsl/core/protocol';
import { type ConnectionProcess, MemoryClientConnection } from './memory-client-connection.ts';

type AcceptHandler = (connection: ClientConnection) => ClientConnectionEvents;

/**
 * Connects clients and replicas within one process, for tests and examples. Any
 * string is a valid address. A frame arrives in a `defer` callback of its sender's clock.
 */
export class MemoryClientNetwork {
  readonly #listeners = new Map<string, MemoryClientListener>();

  /** Returns a listener factory. Its `open` rejects (RSL_LISTEN_FAILED) if `address` is in use. */
  listener(address: string): Factory<ClientListener> {
    return {
      open: async ({ clock, limits }) => {
        if (this.#listeners.has(address)) {
          throw listenError(address, new Error('another listener has this address'));
        }
        const listener = new MemoryClientListener(this, address, { clock, limits });
        this.#listeners.set(address, listener);
        return listener;
      },
    };
  }

  /** Returns a connector that can reach every listener on this network. */
  connector(clock?: Clock, limits: ClientTransportLimits = defaultLimits): ClientConnector {
    return {
      connect: (address, handlers) => this.#connect(address, handlers, { clock, limits }),
      isConfidential: () => true,
    };
  }

  /** Resets a listener's connections and drops frames in flight. The listener keeps accepting. */
  resetConnections(address: string): void {
    this.#listeners.get(address)?.resetAll(new Error(`${address}: connection reset`));
  }

  /** Frees the listener's address. */
  removeListener(listener: MemoryClientListener): void {
    if (this.#listeners.get(listener.address) === listener) {
      this.#listeners.delete(listener.address);
    }
  }

  #connect(
    address: string,
    handlers: ClientConnectionEvents & { open(): void },
    process: ConnectionProcess,
  ): ClientConnection {
    const client = new MemoryClientConnection(address, process);
    client.setEventHandlers(handlers);
    client.transmitControl(() => {
      const listener = this.#listeners.get(address);
      if (listener?.isServing === true) listener.accept(client, () => handlers.open());
      else client.fail(new Error(`${address}: connection refused`));
    });
    return client;
  }
}

class MemoryClientListener implements ClientListener {
  readonly address: string;
  readonly #connections = new Set<MemoryClientConnection>();
  readonly #network: MemoryClientNetwork;
  readonly #process: ConnectionProcess;
  #acceptHandler: AcceptHandler | undefined;
  #acceptedCount = 0;

  constructor(network: MemoryClientNetwork, address: string, process: ConnectionProcess) {
    this.#network = network;
    this.address = address;
    this.#process = process;
  }

  get isServing(): boolean {
    return this.#acceptHandler !== undefined;
  }

  serve(accept: AcceptHandler): void {
    if (this.isServing) throw new InvalidOptionError('accept', 'serve was already called');
    this.#acceptHandler = accept;
  }

  accept(client: MemoryClientConnection, onOpen: () => void): void {
    const accept = this.#acceptHandler;
    if (accept === undefined || client.isClosed) return;
    this.#acceptedCount += 1;
    const remote = `client ${this.#acceptedCount} of ${this.address}`;
    const connection = new MemoryClientConnection(remote, this.#process);
    connection.onClosed = () => this.#connections.delete(connection);
    this.#connections.add(connection);
    connection.pairWith(client, onOpen);
    connection.setEventHandlers(accept(connection));
  }

  resetAll(error: Error): void {
    for (const connection of this.#connections) connection.reset(error);
  }

  async close(): Promise<void> {
    this.#acceptHandler = undefined;
    this.#network.removeListener(this);
    for (const connection of this.#connections) connection.close();
  }
}
