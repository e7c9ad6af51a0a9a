import assert from 'node:assert/strict';
import { createServer, type Server, type Socket } from 'node:net';
import type { ClientConnection, Clock } from '@rsl/core';
import { envelopeBytes, envelopeTypes, writeEnvelope } from '@rsl/peering';
import { clientHelloBytes, encodeClientHello } from '../src/client-handshake.ts';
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

/** One side of a connection, and all that it was told. */
export class RecordingConnection {
  readonly events: string[] = [];
  error: Error | undefined;
  frame: (text: string) => void = () => {};
  #connection: ClientConnection | undefined;

  get connection(): ClientConnection {
    assert.ok(this.#connection !== undefined, 'there is a connection');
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
      this.frame(text);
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

/** Time passes when it is told to; turns are real. Knows who still ticks. */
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

  /** One tick of everybody. */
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

  constructor(listener: TcpClientListener, lines: LogLine[]) {
    this.listener = listener;
    this.logLines = lines;
    listener.serve((connection) => {
      const party = new RecordingConnection();
      party.connection = connection;
      this.connections.push(party);
      return party.on;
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
  const lines: LogLine[] = [];
  const listener = await tcpListener(address, rest).open(createPortContext({ clock, lines }));
  opened.push(listener);
  return new TestListener(listener, lines);
}

export interface TestConnector {
  readonly connector: TcpClientConnector;
  readonly logLines: LogLine[];
  dial(address: string): RecordingConnection;
}

export function createTestConnector(options: TcpConnectorOptions = {}): TestConnector {
  const logLines: LogLine[] = [];
  const connector = tcpConnector({ logger: recordingLogger(logLines), ...options });
  const dial = (address: string): RecordingConnection => {
    const party = new RecordingConnection();
    party.connection = connector.connect(address, party.on);
    dialed.push(party);
    return party;
  };
  return { connector, logLines, dial };
}

/** A client of a service, and its other side. */
export async function connectPair(
  from: TestConnector,
  to: TestListener,
  address = to.address,
): Promise<[RecordingConnection, RecordingConnection]> {
  const before = to.connections.length;
  const client = from.dial(address);
  await until(() => client.events.includes('open'), 'it is connected');
  const replica = to.connections[before];
  assert.ok(replica !== undefined);
  return [client, replica];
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

/** Whoever greets like a client, and need not be one. */
export async function connectRawClient(address: string): Promise<RawClient> {
  const stranger = new RawClient(address);
  stranger.socket.write(rawClientHello);
  await until(() => stranger.received.length >= clientHelloBytes, 'an answer to the hello');
  return stranger;
}

/** Whoever listens where a client dials, and need not be a replica. */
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
    const strange = new RawServer(createServer());
    await new Promise<void>((resolve) => strange.server.listen(0, '127.0.0.1', resolve));
    return strange;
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
