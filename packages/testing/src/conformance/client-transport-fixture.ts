/** Fixtures for the client transport conformance suite. */
import type {
  ClientConnection,
  ClientConnector,
  ClientListener,
  ClientTransportLimits,
} from '@rsl/core/protocol';
import type { ConformanceCase } from './case.ts';
import { bytesOf, textOf, waitUntil } from './transport-fixture.ts';

/** Both sides of the client transport under test, for one test case. */
export interface ClientNetworkUnderTest {
  /** Opens a listener at `address`, or at an unused address by default. */
  listen(address?: string): Promise<ClientListener>;
  readonly connector: ClientConnector;
}

/** Creates the network for one case. `limits` overrides the transport's defaults. */
export type ClientNetworkFactory = (
  limits: Partial<ClientTransportLimits>,
) => ClientNetworkUnderTest;

/** One side of a connection, with a record of its events. */
export class ConnectionProbe {
  readonly events: string[] = [];
  readonly frames: Uint8Array[] = [];
  drainCount = 0;
  error: Error | undefined;
  onEvent: (event: string) => void = () => {};
  #connection: ClientConnection | undefined;

  get connection(): ClientConnection {
    if (this.#connection === undefined) throw new Error('the probe has no connection yet');
    return this.#connection;
  }

  set connection(connection: ClientConnection) {
    this.#connection = connection;
  }

  readonly handlers = {
    open: () => this.#record('open'),
    frame: (frame: Uint8Array) => {
      this.frames.push(new Uint8Array(frame));
      this.#record('frame');
    },
    drain: () => {
      this.drainCount += 1;
      this.#record('drain');
    },
    closed: (error: Error | undefined) => {
      this.error = error;
      this.#record('closed');
    },
  };

  get isClosed(): boolean {
    return this.events.includes('closed');
  }

  get texts(): string[] {
    return this.frames.map(textOf);
  }

  send(text: string): boolean {
    return this.connection.send([bytesOf(text)]);
  }

  get lifecycleEvents(): string[] {
    return this.events.filter((event) => event === 'open' || event === 'closed');
  }

  #record(event: string): void {
    this.events.push(event);
    this.onEvent(event);
  }
}

export interface ServingListener {
  readonly listener: ClientListener;
  readonly probes: ConnectionProbe[];
}

/** Opens listeners and connections for one test case, and closes them when the case ends. */
export class ClientTransportFixture {
  readonly network: ClientNetworkUnderTest;
  readonly #listeners: ClientListener[] = [];
  readonly #dialed: ConnectionProbe[] = [];

  constructor(network: ClientNetworkUnderTest) {
    this.network = network;
  }

  async openListener(address?: string): Promise<ClientListener> {
    const listener = await this.network.listen(address);
    this.#listeners.push(listener);
    return listener;
  }

  /** Opens a listener and accepts connections. `onAccept` runs inside the accept callback. */
  async startServer(onAccept?: (probe: ConnectionProbe) => void): Promise<ServingListener> {
    const listener = await this.openListener();
    const probes: ConnectionProbe[] = [];
    listener.serve((connection) => {
      const probe = new ConnectionProbe();
      probe.connection = connection;
      probes.push(probe);
      onAccept?.(probe);
      return probe.handlers;
    });
    return { listener, probes };
  }

  dial(address: string, client = new ConnectionProbe()): ConnectionProbe {
    this.#dialed.push(client);
    client.connection = this.network.connector.connect(address, client.handlers);
    return client;
  }

  /** Connects a client. Returns the client's side and the replica's side. */
  async connect(server: ServingListener): Promise<readonly [ConnectionProbe, ConnectionProbe]> {
    const probeIndex = server.probes.length;
    const client = this.dial(server.listener.address);
    await waitUntil(() => client.lifecycleEvents.includes('open'), 'the client connects');
    const replica = server.probes[probeIndex];
    if (replica === undefined) throw new Error('open was emitted before the replica accepted');
    return [client, replica];
  }

  async connectPair(
    onAccept?: (probe: ConnectionProbe) => void,
  ): Promise<readonly [ConnectionProbe, ConnectionProbe]> {
    return this.connect(await this.startServer(onAccept));
  }

  /** Gives pending events time to arrive, by exchanging frames on a separate connection. */
  async runRoundTrips(times = 50): Promise<void> {
    const [client, replica] = await this.connectPair();
    for (let i = 1; i <= times; i++) {
      client.send('ping');
      await waitUntil(() => replica.frames.length === i, 'the ping arrives');
      replica.send('pong');
      await waitUntil(() => client.frames.length === i, 'the pong arrives');
    }
    client.connection.close();
    await waitUntil(() => replica.isClosed, 'the replica side closes');
  }

  async close(): Promise<void> {
    for (const { connection } of this.#dialed) connection.close();
    await Promise.all(this.#listeners.map((listener) => listener.close()));
  }
}

/** Sends copies of `frame` until the connection refuses one. Returns how many were accepted. */
export function fillSendQueue(sender: ConnectionProbe, frame: Uint8Array): number {
  const framesMax = 100_000;
  for (let sent = 0; sent < framesMax; sent++) {
    if (!sender.connection.send([frame])) return sent;
  }
  throw new Error(`${framesMax} frames were queued and none was refused`);
}

export function defineClientCase(
  name: string,
  body: (fixture: ClientTransportFixture) => Promise<void>,
  limits: Partial<ClientTransportLimits> = {},
): ConformanceCase<ClientNetworkFactory> {
  return {
    name,
    async run(open) {
      const fixture = new ClientTransportFixture(open(limits));
      try {
        await body(fixture);
      } finally {
        await fixture.close();
      }
    },
  };
}
