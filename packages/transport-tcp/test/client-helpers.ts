/** Helpers for tests of connections between clients and replicas. */
import assert from 'node:assert/strict';
import { createServer, type Server, type Socket } from 'node:net';
import type { Clock } from '@rsl/core';
import type { ClientConnection } from '@rsl/core/protocol';
import { withInternalOptions } from '@rsl/core/internal';
import { envelopeBytes, envelopeTypes, writeEnvelope } from '@rsl/peering';
import { encodeClientHello } from '../src/client-handshake.ts';
import { clientHelloBytes } from '../src/protocol-detector.ts';
import {
  type TcpClientConnector,
  type TcpClientListener,
  type TcpConnectorOptions,
  type TcpListenerOptions,
  tcpConnector,
  tcpListener,
} from '../src/index.ts';
import { RawClient, until } from './peer-helpers.ts';
import { createPortContext, type LogLine, realClock, recordingLogger } from './context.ts';

/** One end of a connection. Records its events and the text of the frames that it receives. */
export class RecordingConnection {
  readonly events: string[] = [];
  error: Error | undefined;
  onFrame: (text: string) => void = () => {};
  #connection: ClientConnection | undefined;

  get connection(): ClientConnection {
    assert.ok(this.#connection !== undefined, 'the connection has been set');
    return this.#connection;
  }

  set connection(connection: ClientConnection) {
    this.#connection = connection;
  }

  readonly on = {
    open: () => void this.events.push('open'),
    frame: (frame: Uint8Array) => {
      const text = Buffer.from(frame).toString();
      this.events.push(text);
      this.onFrame(text);
    },
    drain: (): void => void this.events.push('drain'),
    closed: (error: Error | undefined) => {
      this.error = error;
      this.events.push('closed');
    },
  };

  send(text: string): boolean {
    return this.connection.send([Buffer.from(text)]);
  }

  get isClosed(): boolean {
    return this.events.includes('closed');
  }
}

/** Time advances only through `advance`, but `defer` uses the real event loop. */
export class ManualClock implements Clock {
  readonly timers = new Set<() => void>();
  #nowMs = 0;

  nowMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return this.#nowMs;
  }

  everyMs(_: number, tick: () => void): () => void {
    const run = (): void => tick();
    this.timers.add(run);
    return () => this.timers.delete(run);
  }

  defer(run: () => void): void {
    realClock.defer(run);
  }

  /** Fires every timer once, regardless of its period. */
  advance(ms: number): void {
    this.#nowMs += ms;
    for (const tick of this.timers) tick();
  }
}

const opened: TcpClientListener[] = [];
const dialed: RecordingConnection[] = [];

export class TestListener {
  readonly listener: TcpClientListener;
  readonly logLines: LogLine[];
  readonly connections: RecordingConnection[] = [];

  constructor(listener: TcpClientListener, logLines: LogLine[]) {
    this.listener = listener;
    this.logLines = logLines;
    listener.serve((connection) => {
      const recorder = new RecordingConnection();
      recorder.connection = connection;
      this.connections.push(recorder);
      return recorder.on;
    });
  }

  get address(): string {
    return this.listener.address;
  }

  counter(name: string): number {
    return this.listener.counters()[name] ?? 0;
  }
}

export async function openTestListener(
  options: TcpListenerOptions & { readonly clock?: Clock; readonly address?: string } = {},
): Promise<TestListener> {
  const { clock = realClock, address = '127.0.0.1:0', ...rest } = options;
  const logLines: LogLine[] = [];
  const listener = await tcpListener(address, withInternalOptions(rest)).open(
    createPortContext({ clock, lines: logLines }),
  );
  opened.push(listener);
  return new TestListener(listener, logLines);
}

export interface TestConnector {
  readonly connector: TcpClientConnector;
  readonly logLines: LogLine[];
  dial(address: string): RecordingConnection;
}

export function createTestConnector(options: TcpConnectorOptions = {}): TestConnector {
  const logLines: LogLine[] = [];
  const connector = tcpConnector(
    withInternalOptions({ logger: recordingLogger(logLines), ...options }),
  );
  const dial = (address: string): RecordingConnection => {
    const recorder = new RecordingConnection();
    recorder.connection = connector.connect(address, recorder.on);
    dialed.push(recorder);
    return recorder;
  };
  return { connector, logLines, dial };
}

/** Returns the client end and the server end of a new connection. */
export async function connectPair(
  connector: TestConnector,
  listener: TestListener,
  address = listener.address,
): Promise<[RecordingConnection, RecordingConnection]> {
  const before = listener.connections.length;
  const client = connector.dial(address);
  await until(() => client.events.includes('open'), 'the client is connected');
  const serverEnd = listener.connections[before];
  assert.ok(serverEnd !== undefined);
  return [client, serverEnd];
}

export async function closeAllClients(): Promise<void> {
  for (const { connection } of dialed.splice(0)) connection.close();
  await Promise.all(opened.splice(0).map((listener) => listener.close()));
}

export const rawClientHello = encodeClientHello({ frameBytesMax: 1 << 20 });

export function encodeTextFrame(text: string): Buffer {
  const bytes = Buffer.alloc(envelopeBytes + text.length);
  writeEnvelope(bytes, 0, envelopeTypes.frame, 0, text.length);
  bytes.write(text, envelopeBytes);
  return bytes;
}

/** Completes the client handshake on a raw socket, which can then send arbitrary bytes. */
export async function connectRawClient(address: string): Promise<RawClient> {
  const rawClient = new RawClient(address);
  rawClient.socket.write(rawClientHello);
  await until(() => rawClient.received.length >= clientHelloBytes, 'the hello is answered');
  return rawClient;
}

/** A TCP server that records what it receives and sends nothing on its own. */
export class RawServer {
  readonly server: Server;
  readonly sockets: Socket[] = [];
  readonly chunks: Buffer[] = [];

  private constructor(server: Server) {
    this.server = server;
    server.on('connection', (socket) => {
      this.sockets.push(socket);
      socket.on('error', () => {});
      socket.on('data', (bytes: Buffer) => this.chunks.push(bytes));
    });
  }

  static async open(): Promise<RawServer> {
    const rawServer = new RawServer(createServer());
    await new Promise<void>((resolve) => rawServer.server.listen(0, '127.0.0.1', resolve));
    return rawServer;
  }

  get address(): string {
    const bound = this.server.address();
    assert.ok(typeof bound === 'object' && bound !== null);
    return `127.0.0.1:${bound.port}`;
  }

  async close(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    await new Promise((resolve) => this.server.close(resolve));
  }
}
