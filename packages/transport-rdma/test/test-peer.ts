/** A transport endpoint without a replica, which records the events that it receives. */
import type { RdmaSettings } from '../src/options.ts';
import { defaultLimits, type Limits, type PeerAddress } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { Endpoint, Lane } from '@rsl/core/protocol';
import { type RdmaOptions, type RdmaTransport, rdma } from '../src/index.ts';
import { createPortContext, type LogLine } from './context.ts';
import { until } from './until.ts';

/** The options of the transport, including the internal ones. */
export type TestOptions = RdmaOptions & Partial<RdmaSettings['tuning']>;

export const sharedKey = 'known to all members';

export class TestPeer {
  readonly id: number;
  readonly transport: RdmaTransport;
  readonly logLines: LogLine[];
  /** The peer ID of each up event and each down event, and the peers that are currently up. */
  readonly upEvents: number[] = [];
  readonly downEvents: number[] = [];
  readonly up = new Set<number>();
  /** Totals received from all peers. */
  frames = 0;
  bytes = 0;
  /** Called for each frame, whose bytes are valid only during the call. */
  onFrame: (frame: Uint8Array) => void = () => {};
  readonly #endpoint: Endpoint;
  readonly #peers = new Map<number, PeerAddress>();
  readonly #drained = new Set<number>();

  private constructor(id: number, transport: RdmaTransport, logLines: LogLine[]) {
    this.id = id;
    this.transport = transport;
    this.logLines = logLines;
    const store = id.toString(16).padStart(16, '0');
    this.#endpoint = transport.open(
      { group: 'test', id, store, instance: process.pid },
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
    // The tests dial from one side only, so list every ID that they use.
    for (let peer = 1; peer <= 9; peer++) this.#peers.set(peer, { id: peer, addresses: {} });
    this.#endpoint.setPeers([...this.#peers.values()]);
  }

  static async open(
    id: number,
    options: TestOptions,
    limits: Partial<Limits> = {},
  ): Promise<TestPeer> {
    const logLines: LogLine[] = [];
    const port = rdma(withInternalOptions({ reconnectDelayMsMax: 50, ...options }));
    const context = createPortContext({
      lines: logLines,
      seed: id,
      limits: { ...defaultLimits, ...limits },
    });
    return new TestPeer(id, await port.open(context), logLines);
  }

  addPeer(id: number, address: string): void {
    this.#peers.set(id, { id, addresses: { rdma: address } });
    this.#endpoint.setPeers([...this.#peers.values()]);
  }

  /** Sends a frame of zeros. If this returns false, retry once `hasDrained` is true. */
  send(to: number, bytes: number): boolean {
    return this.sendFrame(to, new Uint8Array(bytes));
  }

  sendFrame(to: number, frame: Uint8Array, lane: Lane = 'bulk'): boolean {
    this.#drained.delete(to);
    return this.#endpoint.send(to, lane, [frame]);
  }

  hasDrained(to: number): boolean {
    return this.#drained.has(to);
  }

  /** Sends frames as fast as backpressure allows, and waits until all have been written. */
  async flood(to: number, frames: number, bytes: number): Promise<void> {
    const before = this.counter('framesOut');
    for (let sent = 0; sent < frames;) {
      if (this.send(to, bytes)) sent += 1;
      else await until(`the queue to ${to} has drained`, () => this.hasDrained(to));
    }
    await until('all frames are written', () => this.counter('framesOut') - before >= frames);
  }

  counter(name: string): number {
    return this.transport.counters()[name] ?? 0;
  }

  /** True if any log message starts with `prefix`. */
  hasLogged(prefix: string): boolean {
    return this.logLines.some((line) => line.message.startsWith(prefix));
  }

  /** The reason that was logged when `peer` last went down. */
  lastDownReason(peer: number): string {
    const line = this.logLines.findLast(
      ({ message, fields }) => message === 'peer is down' && fields['peer'] === peer,
    );
    const reason = line?.fields['reason'];
    return typeof reason === 'string' ? reason : 'the peer never went down';
  }

  close(): Promise<void> {
    return this.transport.close();
  }
}
