import assert from 'node:assert/strict';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import type { Clock, Limits } from '@rsl/core';
import type { Endpoint, LocalIdentity, PeerIdentity } from '@rsl/core/protocol';
import { vi } from 'vitest';
import {
  decodeHandshake,
  encodeHandshake,
  encodeJoin,
  encodeJoined,
  envelopeBytes,
  envelopeTypes,
  type Handshake,
  writeEnvelope,
} from '@rsl/peering';
import { type TcpOptions, type TcpTransport, tcp } from '../src/index.ts';
import { createPortContext, type LogLine, realClock } from './context.ts';

/** The deadline only detects a hang. */
export const until = (holds: () => boolean, what: string, timeout = 20_000): Promise<void> =>
  vi.waitFor(() => assert.ok(holds(), what), { interval: 1, timeout });

/** A process of a group, as seen from a test. Frames are kept as copies. */
export class TestPeer {
  readonly local: LocalIdentity;
  readonly transport: TcpTransport;
  readonly endpoint: Endpoint;
  readonly logLines: LogLine[];
  readonly frames: Uint8Array[] = [];
  readonly peerEvents: string[] = [];
  readonly up = new Map<number, PeerIdentity>();
  drains = 0;
  onPeerUp: (id: number) => void = () => {};
  frame: (from: PeerIdentity, frame: Uint8Array) => void = (_, frame) => {
    this.frames.push(frame.slice());
  };

  constructor(transport: TcpTransport, local: LocalIdentity, lines: LogLine[]) {
    this.transport = transport;
    this.local = local;
    this.logLines = lines;
    this.endpoint = transport.open(local, {
      frame: (from, frame) => this.frame(from, frame),
      peer: (peer, up) => {
        this.peerEvents.push(`${up ? 'up' : 'down'} ${peer.id}`);
        if (up) this.up.set(peer.id, peer);
        else this.up.delete(peer.id);
        if (up) this.onPeerUp(peer.id);
      },
      drain: () => {
        this.drains += 1;
      },
    });
  }

  get address(): string {
    return this.transport.address;
  }

  setPeers(...others: readonly { id: number; address: string }[]): void {
    this.endpoint.setPeers(others.map(({ id, address }) => ({ id, addresses: { tcp: address } })));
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
let instances = 0;

export interface TestPeerOptions extends Partial<Omit<TcpOptions, 'listen'>> {
  readonly listen?: string;
  readonly group?: string;
  readonly store?: string;
  readonly instance?: number;
  readonly limits?: Partial<Limits>;
  readonly seed?: number;
  readonly clock?: Clock;
}

export const storeOf = (id: number): string => id.toString(16).padStart(16, '0');

export async function openTestPeer(id: number, given: TestPeerOptions = {}): Promise<TestPeer> {
  const { listen = '127.0.0.1:0', group = 'stage', store, instance, limits, seed, ...rest } = given;
  const lines: LogLine[] = [];
  const { clock = realClock, ...options } = rest;
  const port = tcp({ listen, ...options });
  const transport = await port.open(
    createPortContext({
      lines,
      clock,
      seed: seed ?? id,
      ...(limits === undefined ? {} : { limits }),
    }),
  );
  opened.push(transport);
  instances += 1;
  const local = { group, id, store: store ?? storeOf(id), instance: instance ?? instances };
  return new TestPeer(transport, local, lines);
}

export async function waitUntilConnected(one: TestPeer, two: TestPeer): Promise<void> {
  await until(() => one.up.has(two.id) && two.up.has(one.id), `${one.id} and ${two.id} are up`);
}

/** A replica on a transport that has others too. */
export function openOnSameTransport(given: TestPeer, id: number, group: string): TestPeer {
  instances += 1;
  const local = { group, id, store: storeOf(id), instance: instances };
  return new TestPeer(given.transport, local, given.logLines);
}

/** Everything that the test opened. */
export async function closeAll(): Promise<void> {
  await Promise.all(opened.splice(0).map((thing) => thing.close()));
}

/** Whoever speaks TCP to our port, and need not be one of us. */
export class RawClient {
  readonly socket: Socket;
  received = Buffer.alloc(0);
  closed = false;

  constructor(address: string) {
    this.socket = connect({ host: '127.0.0.1', port: Number(address.split(':').at(-1)) });
    this.socket.on('data', (bytes: Buffer) => {
      this.received = Buffer.concat([this.received, bytes]);
    });
    this.socket.on('error', () => {});
    this.socket.on('close', () => {
      this.closed = true;
    });
    opened.push({ close: async () => void this.socket.destroy() });
  }

  /** A hello of a process that nobody knows, unless told otherwise. */
  sendHello(changes: Partial<Handshake> = {}): void {
    this.socket.write(encodeHandshake({ ...rawPeerHello, ...changes }));
  }

  async waitForWelcome(): Promise<void> {
    await until(() => this.received.length >= greetingBytes, 'an answer to the hello');
    assert.equal(this.received[4], 2, 'it is a welcome');
  }

  /** Replica 9 joins replica 1 of the stage, unless told otherwise. */
  sendJoin(changes: Partial<LocalIdentity> & { targetId?: number; number?: number } = {}): void {
    const { targetId = 1, number = 1, ...identity } = changes;
    const local = { group: 'stage', id: 9, store: storeOf(9), instance: 99, ...identity };
    this.socket.write(encodeEnvelope('join', number, encodeJoin(local, targetId)));
  }

  /** What was said since the greeting, but for pings and pongs: its type, channel and bytes. */
  get envelopes(): { readonly type: number; readonly channel: number; readonly body: Buffer }[] {
    const told = [];
    for (let at = greetingBytes; at + envelopeBytes <= this.received.length; ) {
      const end = at + envelopeBytes + this.received.readUInt32LE(at);
      const type = this.received.readUInt8(at + 4);
      const channel = this.received.readUIntLE(at + 5, 3);
      if (end > this.received.length) break;
      const body = this.received.subarray(at + envelopeBytes, end);
      const { ping, pong } = envelopeTypes;
      if (type !== ping && type !== pong) told.push({ type, channel, body });
      at = end;
    }
    return told;
  }

  /** What was said of one channel. */
  async waitForEnvelope(type: keyof typeof envelopeTypes, channel: number): Promise<Buffer> {
    const { joined, refused } = envelopeTypes;
    const wanted: number = envelopeTypes[type];
    const answers: readonly number[] = [joined, refused];
    const likes = answers.includes(wanted) ? answers : [wanted];
    const find = () =>
      this.envelopes.find((each) => likes.includes(each.type) && each.channel === channel);
    const isOver = (): boolean => find() !== undefined || this.closed;
    await until(isOver, `'${type}' of channel ${channel}`);
    // The wrong answer, or the end of the connection, is told at once, not waited for.
    assert.equal(find()?.type, wanted, `'${type}' of channel ${channel}`);
    return find()?.body ?? Buffer.alloc(0);
  }

  /** The reason code of the refusal that came. */
  async waitForRefusal(): Promise<number> {
    await until(() => this.received.length >= greetingBytes, 'an answer to the hello');
    assert.equal(this.received[4], 3, 'it is a refusal');
    await until(() => this.closed, 'the end of the connection');
    return this.received.readUInt16LE(24);
  }
}

const greetingBytes = 44;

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
 * A process that listens and welcomes every lane; `joined` says who answers a join, and undefined
 * that nobody does.
 */
export async function startFakeProcess(
  joined: (number: number) => LocalIdentity | undefined,
  process = storeOf(9),
): Promise<{ readonly address: string }> {
  const server = createServer((socket) => {
    let received = Buffer.alloc(0);
    let greeted = false;
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      received = Buffer.concat([received, bytes]);
      if (!greeted && received.length >= greetingBytes) {
        greeted = true;
        const { lane, link } = decodeHandshake(received.subarray(0, greetingBytes));
        const welcome = { ...rawPeerHello, kind: 'welcome', lane, link, process } as const;
        socket.write(encodeHandshake(welcome));
        received = received.subarray(greetingBytes);
      }
      while (greeted && received.length >= envelopeBytes) {
        const end = envelopeBytes + received.readUInt32LE(0);
        if (received.length < end) return;
        const number = received.readUIntLE(5, 3);
        const who = received[4] === envelopeTypes.join ? joined(number) : undefined;
        if (who !== undefined) {
          const asker = received.readUInt16LE(envelopeBytes);
          socket.write(encodeEnvelope('joined', number, encodeJoined(who, asker)));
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

/** Both lanes of a process that knows how to greet. */
export async function openRawLink(
  address: string,
  changes: Partial<Handshake> = {},
): Promise<{ readonly votes: RawClient; readonly bulk: RawClient }> {
  const [votes, bulk] = [new RawClient(address), new RawClient(address)];
  votes.sendHello(changes);
  await votes.waitForWelcome();
  bulk.sendHello({ lane: 'bulk', ...changes });
  await bulk.waitForWelcome();
  return { votes, bulk };
}

/** The same, and replica 9 is up on channel 1. */
export async function joinAsRawPeer(
  one: TestPeer,
  changes: Partial<Handshake> = {},
): Promise<{ readonly votes: RawClient; readonly bulk: RawClient }> {
  const link = await openRawLink(one.address, changes);
  link.votes.sendJoin();
  await link.votes.waitForEnvelope('joined', 1);
  link.votes.socket.write(encodeEnvelope('opened', 1));
  await until(() => one.up.has(9), 'replica 9 is up');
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

/** A wire between two processes that can go dead without anybody being told. */
export class FaultyProxy {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #turns: () => number;
  #dead = false;

  private constructor(server: Server, turns: () => number) {
    this.#server = server;
    this.#turns = turns;
  }

  /** `turns` says for each piece of bytes how long it is under way. */
  static async start(target: string, turns: () => number = () => 0): Promise<FaultyProxy> {
    const port = Number(target.split(':').at(-1));
    const server = createServer({ pauseOnConnect: true });
    const wire = new FaultyProxy(server, turns);
    server.on('connection', (near) => {
      const far = connect({ host: '127.0.0.1', port });
      wire.#join(near, far);
      wire.#join(far, near);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    opened.push(wire);
    return wire;
  }

  get address(): string {
    const bound = this.#server.address();
    assert.ok(typeof bound === 'object' && bound !== null);
    return `127.0.0.1:${bound.port}`;
  }

  #join(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    // In order, whatever each piece takes.
    let last: Promise<void> = Promise.resolve();
    const later = (act: () => void): void => {
      const turns = this.#turns();
      last = last.then(async () => {
        for (let i = 0; i < turns; i++) await setImmediate();
        act();
      });
    };
    from.on('error', () => {});
    from.on('close', () => {
      this.#sockets.delete(from);
      if (!this.#dead) later(() => void to.destroy());
    });
    from.on('data', (bytes) => {
      if (this.#dead) return;
      later(() => {
        if (to.write(bytes) || from.isPaused()) return;
        from.pause();
        to.once('drain', () => from.resume());
      });
    });
    if (this.#dead) from.pause();
    else from.resume();
  }

  /** Both ends are told. */
  dropConnections(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Nothing passes any more, and nobody is told. */
  blackhole(): void {
    this.#dead = true;
    for (const socket of this.#sockets) socket.pause();
  }

  /** New connections pass again; those that were cut stay cut. */
  heal(): void {
    this.#dead = false;
    for (const socket of this.#sockets) socket.removeAllListeners('data');
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
