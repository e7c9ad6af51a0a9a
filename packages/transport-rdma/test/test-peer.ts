import { defaultLimits, type Limits } from '@rsl/core';
import type { Endpoint, PeerAddress } from '@rsl/core/protocol';
import { type RdmaOptions, type RdmaTransport, rdma } from '../src/index.ts';
import { createPortContext, type LogLine } from './context.ts';
import { until } from './until.ts';

export const sharedKey = 'known to all members';

/** One replica's side of a transport, with nothing above it but a memory of what it was told. */
export class TestPeer {
  readonly id: number;
  readonly transport: RdmaTransport;
  readonly logLines: LogLine[];
  /** Who came up and went down, each time; and who is up. */
  readonly upEvents: number[] = [];
  readonly downEvents: number[] = [];
  readonly up = new Set<number>();
  /** Frames and bytes that came, of all peers. */
  frames = 0;
  bytes = 0;
  /** What else is done with each; its bytes are valid only during the call. */
  onFrame: (frame: Uint8Array) => void = () => {};
  readonly #endpoint: Endpoint;
  readonly #peers = new Map<number, PeerAddress>();
  readonly #drained = new Set<number>();

  private constructor(id: number, transport: RdmaTransport, lines: LogLine[]) {
    this.id = id;
    this.transport = transport;
    this.logLines = lines;
    const store = id.toString(16).padStart(16, '0');
    this.#endpoint = transport.open(
      { group: 'stage', id, store, instance: process.pid },
      {
        frame: (_, frame) => {
          this.frames += 1;
          this.bytes += frame.length;
          this.onFrame(frame);
        },
        peer: (peer, isUp) => {
          (isUp ? this.upEvents : this.downEvents).push(peer.id);
          this.up[isUp ? 'add' : 'delete'](peer.id);
        },
        drain: (to) => void this.#drained.add(to),
      },
    );
  }

  static async open(
    id: number,
    options: RdmaOptions,
    limits: Partial<Limits> = {},
  ): Promise<TestPeer> {
    const lines: LogLine[] = [];
    const port = rdma({ reconnectDelayMsMax: 50, ...options });
    const around = createPortContext({ lines, seed: id, limits: { ...defaultLimits, ...limits } });
    return new TestPeer(id, await port.open(around), lines);
  }

  addPeer(id: number, address: string): void {
    this.#peers.set(id, { id, addresses: { rdma: address } });
    this.#endpoint.setPeers([...this.#peers.values()]);
  }

  /** False if it has to wait: `hasRoom` tells for how long. */
  send(to: number, bytes: number): boolean {
    return this.sendFrame(to, new Uint8Array(bytes));
  }

  /** The same with a frame of one's own. */
  sendFrame(to: number, frame: Uint8Array): boolean {
    this.#drained.delete(to);
    return this.#endpoint.send(to, 'bulk', [frame]);
  }

  hasDrained(to: number): boolean {
    return this.#drained.has(to);
  }

  /** So many frames, as fast as they are taken; the last one has left. */
  async flood(to: number, frames: number, bytes: number): Promise<void> {
    const before = this.counter('framesOut');
    for (let sent = 0; sent < frames; ) {
      if (this.send(to, bytes)) sent += 1;
      else await until(`there is room for ${to}`, () => this.hasDrained(to));
    }
    await until('all have left', () => this.counter('framesOut') - before >= frames);
  }

  counter(name: string): number {
    return this.transport.counters()[name] ?? 0;
  }

  /** Whether its log has a message that begins like this. */
  hasLogged(message: string): boolean {
    return this.logLines.some((line) => line.message.startsWith(message));
  }

  /** Why a peer went down last, as the log says it. */
  lastDownReason(peer: number): string {
    const line = this.logLines.findLast(
      ({ message, fields }) => message === 'peer is down' && fields['peer'] === peer,
    );
    const why = line?.fields['why'];
    return typeof why === 'string' ? why : 'it did not go down';
  }

  close(): Promise<void> {
    return this.transport.close();
  }
}
