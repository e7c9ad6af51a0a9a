/** Helpers for tests of links between replicas: test peers, raw clients and a faulty proxy. */
import assert from 'node:assert/strict';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import type { Clock, Limits } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { Endpoint, LocalIdentity, PeerIdentity } from '@rsl/core/protocol';
import { vi } from 'vitest';
import {
  decodeHandshake,
  encodeHandshake,
  encodeJoin,
  encodeJoinIdentity,
  envelopeBytes,
  envelopeTypes,
  type Handshake,
  writeEnvelope,
  type PeeringSettings,
} from '@rsl/peering';
import { type TcpOptions, type TcpTransport, type TlsControl, tcp } from '../src/index.ts';
import { createPortContext, type LogLine, realClock } from './context.ts';

/** The deadline only detects a hang. */
export const until = (
  condition: () => boolean,
  description: string,
  timeout = 20_000,
): Promise<void> => vi.waitFor(() => assert.ok(condition(), description), { interval: 1, timeout });

/** A transport endpoint without a replica. Records its events, and copies of incoming frames. */
export class TestPeer {
  readonly local: LocalIdentity;
  readonly transport: TcpTransport;
  readonly endpoint: Endpoint;
  readonly logLines: LogLine[];
  readonly frames: Uint8Array[] = [];
  readonly peerEvents: string[] = [];
  readonly up = new Map<number, PeerIdentity>();
  drains = 0;
  /** The IDs that `setPeers` lists without an address, so that they are admitted if they dial. */
  admitted: readonly number[] = [1, 2, 3, 4, 5, 6, 7, 8, 9];
  onPeerUp: (id: number) => void = () => {};
  onPeerDown: (id: number) => void = () => {};
  onFrame: (from: PeerIdentity, frame: Uint8Array) => void = (_, frame) => {
    this.frames.push(frame.slice());
  };

  constructor(transport: TcpTransport, local: LocalIdentity, logLines: LogLine[]) {
    this.transport = transport;
    this.local = local;
    this.logLines = logLines;
    this.endpoint = transport.open(local, {
      frame: (from, frame) => this.onFrame(from, frame),
      peer: (peer, up) => {
        this.peerEvents.push(`${up ? 'up' : 'down'} ${peer.id}`);
        if (up) this.up.set(peer.id, peer);
        else this.up.delete(peer.id);
        if (up) this.onPeerUp(peer.id);
        else this.onPeerDown(peer.id);
      },
      drain: () => {
        this.drains += 1;
      },
    });
    this.setPeers();
  }

  get address(): string {
    return this.transport.address;
  }

  setPeers(...peers: readonly { id: number; address: string }[]): void {
    const undialed = this.admitted.filter((id) => peers.every((peer) => peer.id !== id));
    this.endpoint.setPeers([
      ...peers.map(({ id, address }) => ({ id, addresses: { tcp: address } })),
      ...undialed.map((id) => ({ id, addresses: {} })),
    ]);
  }

  /** Lists only `peers`, so that any other peer is a guest. */
  listOnly(...peers: readonly { id: number; address: string }[]): void {
    this.admitted = [];
    this.setPeers(...peers);
  }

  get id(): number {
    return this.local.id;
  }

  send(to: number, text: string): boolean {
    return this.endpoint.send(to, 'votes', [Buffer.from(text)]);
  }

  get texts(): string[] {
    return this.frames.map((frame) => Buffer.from(frame).toString());
  }

  counter(name: string): number {
    return this.transport.counters()[name] ?? 0;
  }
}

const opened: { close(): Promise<void> }[] = [];
let lastInstance = 0;

export interface TestPeerOptions extends Partial<Omit<TcpOptions, 'listen'> & PeeringSettings> {
  readonly listen?: string;
  readonly group?: string;
  readonly store?: string;
  readonly instance?: number;
  readonly limits?: Partial<Limits>;
  readonly seed?: number;
  readonly clock?: Clock;
}

export const storeOf = (id: number): string => id.toString(16).padStart(16, '0');

export async function openTestPeer(
  id: number,
  peerOptions: TestPeerOptions = {},
): Promise<TestPeer & TlsControl> {
  const {
    listen = '127.0.0.1:0',
    group = 'test',
    store,
    instance,
    limits,
    seed,
    ...rest
  } = peerOptions;
  const logLines: LogLine[] = [];
  const { clock = realClock, ...options } = rest;
  // On a busy machine, looking up the peer's account can outlast a test's short timeout.
  const isHurried = options.handshakeTimeoutMs !== undefined && options.tls === undefined;
  const accounts = isHurried && { allowPlaintext: true };
  const port = tcp(withInternalOptions({ listen, ...accounts, ...options }));
  const transport = await port.open(
    createPortContext({
      lines: logLines,
      clock,
      seed: seed ?? id,
      ...(limits === undefined ? {} : { limits }),
    }),
  );
  opened.push(transport);
  lastInstance += 1;
  const local = { group, id, store: store ?? storeOf(id), instance: instance ?? lastInstance };
  const { reloadTls, tlsStatus } = port;
  return Object.assign(new TestPeer(transport, local, logLines), { reloadTls, tlsStatus });
}

export async function waitUntilConnected(first: TestPeer, second: TestPeer): Promise<void> {
  await until(
    () => first.up.has(second.id) && second.up.has(first.id),
    `${first.id} and ${second.id} are up`,
  );
}

/** Opens another endpoint on the transport of `peer`. */
export function openOnSameTransport(peer: TestPeer, id: number, group: string): TestPeer {
  lastInstance += 1;
  const local = { group, id, store: storeOf(id), instance: lastInstance };
  return new TestPeer(peer.transport, local, peer.logLines);
}

/** Closes everything that these helpers have opened. */
export async function closeAll(): Promise<void> {
  await Promise.all(opened.splice(0).map((resource) => resource.close()));
}

/** A plain TCP socket that can send arbitrary bytes and parse the transport's replies. */
export class RawClient {
  readonly socket: Socket;
  received = Buffer.alloc(0);
  closed = false;

  constructor(address: string, localAddress?: string) {
    const port = Number(address.split(':').at(-1));
    this.socket = connect({ host: '127.0.0.1', port, ...(localAddress && { localAddress }) });
    this.socket.on('data', (bytes: Buffer) => {
      this.received = Buffer.concat([this.received, bytes]);
    });
    this.socket.on('error', () => {});
    this.socket.on('close', () => {
      this.closed = true;
    });
    opened.push({ close: async () => void this.socket.destroy() });
  }

  /** Answers each `mark` at once, so that only the kernel limits the bytes on the bulk lane. */
  answerMarks(): void {
    let offset = handshakeBytes;
    this.socket.on('data', () => {
      while (offset + envelopeBytes <= this.received.length) {
        const end = offset + envelopeBytes + this.received.readUInt32LE(offset);
        if (end > this.received.length) return;
        const body = this.received.subarray(offset + envelopeBytes, end);
        if (this.received[offset + 4] === envelopeTypes.mark)
          this.socket.write(encodeEnvelope('reached', 0, body));
        offset = end;
      }
    });
  }

  /** Sends `rawPeerHello`, with any overrides. */
  sendHello(overrides: Partial<Handshake> = {}): void {
    this.socket.write(this.helloBytes(overrides));
  }

  helloBytes(overrides: Partial<Handshake> = {}): Buffer {
    return encodeHandshake({ ...rawPeerHello, ...overrides });
  }

  async waitForWelcome(): Promise<void> {
    await until(() => this.received.length >= handshakeBytes, 'the hello is answered');
    assert.equal(this.received[4], 2, 'the reply is a welcome');
  }

  /** By default, joins replica 1 of the test group as replica 9, on channel 1. */
  sendJoin(overrides: Partial<LocalIdentity> & { targetId?: number; number?: number } = {}): void {
    const { targetId = 1, number = 1, ...identity } = overrides;
    const local = { group: 'test', id: 9, store: storeOf(9), instance: 99, ...identity };
    this.socket.write(encodeEnvelope('join', number, encodeJoin(local, targetId)));
  }

  /** The envelopes received after the handshake, except for those without a channel. */
  get envelopes(): { readonly type: number; readonly channel: number; readonly body: Buffer }[] {
    const envelopes = [];
    for (let offset = handshakeBytes; offset + envelopeBytes <= this.received.length;) {
      const end = offset + envelopeBytes + this.received.readUInt32LE(offset);
      const type = this.received.readUInt8(offset + 4);
      const channel = this.received.readUIntLE(offset + 5, 3);
      if (end > this.received.length) break;
      const body = this.received.subarray(offset + envelopeBytes, end);
      if (channel !== 0) envelopes.push({ type, channel, body });
      offset = end;
    }
    return envelopes;
  }

  /** Returns the body of the first envelope of this type on the channel. */
  async waitForEnvelope(type: keyof typeof envelopeTypes, channel: number): Promise<Buffer> {
    const { joined, refused } = envelopeTypes;
    const expectedType: number = envelopeTypes[type];
    const joinReplies: readonly number[] = [joined, refused];
    const matchingTypes = joinReplies.includes(expectedType) ? joinReplies : [expectedType];
    const find = () =>
      this.envelopes.find(
        (envelope) => matchingTypes.includes(envelope.type) && envelope.channel === channel,
      );
    const isSettled = (): boolean => find() !== undefined || this.closed;
    await until(isSettled, `'${type}' has arrived on channel ${channel}`);
    // Fail immediately on the opposite reply or a closed connection, rather than by timeout.
    assert.equal(find()?.type, expectedType, `expected '${type}' on channel ${channel}`);
    return find()?.body ?? Buffer.alloc(0);
  }

  /** Returns the reason code with which the hello was refused. */
  async waitForRefusal(): Promise<number> {
    await until(() => this.received.length >= handshakeBytes, 'the hello is answered');
    assert.equal(this.received[4], 3, 'the reply is a refusal');
    await until(() => this.closed, 'the socket is closed');
    return this.received.readUInt16LE(24);
  }
}

const handshakeBytes = 44;

/** Announces a frame of `length` bytes. */
export function frameHeader(channel: number, length: number): Buffer {
  const bytes = Buffer.alloc(envelopeBytes);
  writeEnvelope(bytes, 0, envelopeTypes.frame, channel, length);
  return bytes;
}

export function encodeEnvelope(
  type: keyof typeof envelopeTypes,
  channel: number,
  body: Uint8Array = new Uint8Array(0),
): Buffer {
  const bytes = Buffer.alloc(envelopeBytes + body.length);
  writeEnvelope(bytes, 0, envelopeTypes[type], channel, body.length);
  bytes.set(body, envelopeBytes);
  return bytes;
}

/**
 * Starts a server that welcomes every lane. `answerJoin` returns the identity with which to accept
 * the join for a channel, or undefined to ignore the join.
 */
export async function startFakeProcess(
  answerJoin: (channel: number) => LocalIdentity | undefined,
  processId = storeOf(9),
): Promise<{ readonly address: string }> {
  const server = createServer((socket) => {
    let received = Buffer.alloc(0);
    let hasWelcomed = false;
    socket.on('error', () => {});
    socket.on('data', (bytes: Buffer) => {
      received = Buffer.concat([received, bytes]);
      if (!hasWelcomed && received.length >= handshakeBytes) {
        hasWelcomed = true;
        const { lane, link } = decodeHandshake(received.subarray(0, handshakeBytes));
        const welcome: Handshake = { ...rawPeerHello, kind: 'welcome', lane, link, processId };
        socket.write(encodeHandshake(welcome));
        received = received.subarray(handshakeBytes);
      }
      while (hasWelcomed && received.length >= envelopeBytes) {
        const end = envelopeBytes + received.readUInt32LE(0);
        if (received.length < end) return;
        const number = received.readUIntLE(5, 3);
        const identity = received[4] === envelopeTypes.join ? answerJoin(number) : undefined;
        if (identity !== undefined) {
          const senderId = received.readUInt16LE(envelopeBytes);
          socket.write(encodeEnvelope('joined', number, encodeJoinIdentity(identity, senderId)));
        }
        received = received.subarray(end);
      }
    });
    opened.push({ close: async () => void socket.destroy() });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  opened.push({ close: async () => void server.close() });
  const bound = server.address();
  assert.ok(typeof bound === 'object' && bound !== null);
  return { address: `127.0.0.1:${bound.port}` };
}

/** Completes the handshake on both lanes with raw clients. */
export async function openRawLink(
  address: string,
  overrides: Partial<Handshake> = {},
): Promise<{ readonly votes: RawClient; readonly bulk: RawClient }> {
  const [votes, bulk] = [new RawClient(address), new RawClient(address)];
  votes.sendHello(overrides);
  await votes.waitForWelcome();
  bulk.sendHello({ lane: 'bulk', ...overrides });
  await bulk.waitForWelcome();
  votes.answerMarks();
  return { votes, bulk };
}

/** Opens a raw link and joins as replica 9 on channel 1. */
export async function joinAsRawPeer(
  peer: TestPeer,
  overrides: Partial<Handshake> = {},
): Promise<{ readonly votes: RawClient; readonly bulk: RawClient }> {
  const link = await openRawLink(peer.address, overrides);
  link.votes.sendJoin();
  await link.votes.waitForEnvelope('joined', 1);
  link.votes.socket.write(encodeEnvelope('opened', 1));
  await until(() => peer.up.has(9), 'replica 9 is up');
  return link;
}

export const rawPeerHello: Handshake = {
  kind: 'hello',
  versionMin: 1,
  versionMax: 1,
  lane: 'votes',
  flags: 0,
  frameBytesMax: 1 << 20,
  link: 1,
  reason: 0,
  processId: storeOf(9),
};

/** A TCP proxy that can delay traffic, drop connections, or silently discard everything. */
export class FaultyProxy {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #delayTurns: () => number;
  #isBlackholed = false;

  private constructor(server: Server, delayTurns: () => number) {
    this.#server = server;
    this.#delayTurns = delayTurns;
  }

  /** `delayTurns` returns the number of event loop turns by which to delay each chunk. */
  static async start(target: string, delayTurns: () => number = () => 0): Promise<FaultyProxy> {
    const port = Number(target.split(':').at(-1));
    const server = createServer({ pauseOnConnect: true });
    const proxy = new FaultyProxy(server, delayTurns);
    server.on('connection', (inbound) => {
      const outbound = connect({ host: '127.0.0.1', port });
      proxy.#forward(inbound, outbound);
      proxy.#forward(outbound, inbound);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    opened.push(proxy);
    return proxy;
  }

  get address(): string {
    const bound = this.#server.address();
    assert.ok(typeof bound === 'object' && bound !== null);
    return `127.0.0.1:${bound.port}`;
  }

  #forward(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    // The promise chain preserves the order of chunks with different delays.
    let pending: Promise<void> = Promise.resolve();
    const enqueue = (action: () => void): void => {
      const delayTurns = this.#delayTurns();
      pending = pending.then(async () => {
        for (let i = 0; i < delayTurns; i++) await setImmediate();
        action();
      });
    };
    from.on('error', () => {});
    from.on('close', () => {
      this.#sockets.delete(from);
      if (!this.#isBlackholed) enqueue(() => void to.destroy());
    });
    from.on('data', (bytes: Buffer) => {
      if (this.#isBlackholed) return;
      enqueue(() => {
        if (to.write(bytes) || from.isPaused()) return;
        from.pause();
        to.once('drain', () => from.resume());
      });
    });
    if (this.#isBlackholed) from.pause();
    else from.resume();
  }

  /** Closes all connections, which both ends notice. */
  dropConnections(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Stops forwarding without closing any connection. */
  blackhole(): void {
    this.#isBlackholed = true;
    for (const socket of this.#sockets) socket.pause();
  }

  /** Forwards new connections again. Existing connections stay cut off. */
  heal(): void {
    this.#isBlackholed = false;
    for (const socket of this.#sockets) socket.removeAllListeners('data');
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
