/** A deterministic cluster of snapshot protocols, with fake Paxos, stores and network. */
import type { Membership, ReplicaId, Slot } from '@rsl/core';
import { type Effect, FrameWriter, type Input, readFrame } from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/testing';
import {
  resolveProtocolOptions,
  type SnapshotProtocolOptions,
} from '../../src/protocol/protocol-options.ts';
import { snapshotCodec } from '../../src/protocol/snapshot-codec.ts';
import { SnapshotProtocol } from '../../src/protocol/snapshot-protocol.ts';
import {
  type SnapshotResponse,
  type SnapshotRequest,
  type PeerMessage,
} from '../../src/messages.ts';
import { createWrapperContext } from './wrapper-context.ts';
import { FakeProtocol, type PeerLogs } from './fake-protocol.ts';
import { FakeSnapshotService, FakeSnapshotDisk } from './fake-snapshot-service.ts';

const tickMs = 10;
const envelope = { group: '0123456789abcdef', configuration: 1, fingerprint: 7 };

export const membershipOf = (ids: readonly ReplicaId[]): Membership => ({
  group: envelope.group,
  number: 1,
  firstSlot: 1,
  members: ids.map((id) => ({ id, store: `store${id}`, role: 'voter', addresses: { m: `${id}` } })),
  previous: [],
});

/** Encodes and decodes a message, so that every message in a test exercises the codec. */
export function roundTrip(message: PeerMessage): PeerMessage {
  const out = new FrameWriter();
  out.begin(/* channel */ 16, snapshotCodec.kindOf(message), envelope);
  snapshotCodec.write(message, out);
  const frame = readFrame(new Uint8Array(Buffer.concat(out.end())));
  return snapshotCodec.read(frame) as PeerMessage;
}

interface Scheduled<T> {
  readonly atMs: number;
  readonly item: T;
}

interface Packet {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  readonly message: PeerMessage;
}

/** One replica: a fake protocol, the wrapper around it, and a fake application side. */
export class TestNode {
  readonly id: ReplicaId;
  readonly snapshotDisk = new FakeSnapshotDisk();
  isUp = true;
  inner!: FakeProtocol;
  wrapper!: SnapshotProtocol;
  service!: FakeSnapshotService;
  /** The longest delay of a request to the service. Raise it to simulate a busy state machine. */
  requestDelayMsMax = 3;
  /** Requests in flight to the service, in order. */
  pendingRequests: Scheduled<SnapshotRequest>[] = [];
  /** The emitted effects, except for snapshot messages and requests. */
  effects: Effect[] = [];
  /** Every chunk request sent to a peer. */
  chunkRequests: (PeerMessage & { kind: 'get' })[] = [];

  constructor(id: ReplicaId) {
    this.id = id;
  }
}

export interface TestClusterOptions {
  readonly replicas: number;
  readonly seed?: number;
  readonly options?: Partial<SnapshotProtocolOptions>;
}

export class TestCluster {
  readonly nodes: readonly TestNode[];
  readonly membership: Membership;
  readonly options: SnapshotProtocolOptions;
  nowMs = 1_000;
  lossPercent = 0;
  duplicatePercent = 0;
  delayMsMax = 5;
  readonly #random: SeededRandom;
  #inFlight: Scheduled<Packet>[] = [];
  readonly #partitions = new Set<string>();

  constructor({ options, replicas, seed = 1 }: TestClusterOptions) {
    this.#random = new SeededRandom(seed);
    this.options = resolveProtocolOptions({ chunkBytes: 512, windowChunks: 4, ...options });
    const ids = Array.from({ length: replicas }, (_, i) => i + 1);
    this.membership = membershipOf(ids);
    this.nodes = ids.map((id) => new TestNode(id));
    for (const node of this.nodes) this.#start(node, 0);
    for (const a of this.nodes) for (const b of this.nodes) if (a !== b) this.#connect(a, b, true);
  }

  node(id: ReplicaId): TestNode {
    const node = this.nodes[id - 1];
    if (node === undefined) throw new RangeError(`no replica ${id}`);
    return node;
  }

  // ---- replica events

  kill(id: ReplicaId): void {
    const node = this.node(id);
    if (!node.isUp) return;
    for (const other of this.nodes) if (other !== node) this.#connect(other, node, false);
    node.isUp = false;
    node.pendingRequests = [];
    this.#inFlight = this.#inFlight.filter(({ item }) => item.to !== id && item.from !== id);
  }

  /** The replica retains its log and executed slots. */
  restart(id: ReplicaId): void {
    const node = this.node(id);
    if (node.isUp) this.kill(id);
    const { firstSlot, dispatchedThrough } = node.inner;
    this.#start(node, dispatchedThrough);
    node.inner.firstSlot = firstSlot;
    for (const other of this.nodes) {
      if (other === node || this.#isPartitioned(id, other.id)) continue;
      this.#connect(other, node, true);
      this.#connect(node, other, true);
    }
  }

  partition(a: ReplicaId, b: ReplicaId): void {
    if (this.#isPartitioned(a, b)) return;
    this.#partitions.add(`${Math.min(a, b)} ${Math.max(a, b)}`);
    const isBetween = ({ from, to }: Packet) =>
      (from === a && to === b) || (from === b && to === a);
    this.#inFlight = this.#inFlight.filter(({ item }) => !isBetween(item));
    this.#connect(this.node(a), this.node(b), false);
    this.#connect(this.node(b), this.node(a), false);
  }

  heal(a: ReplicaId, b: ReplicaId): void {
    if (!this.#partitions.delete(`${Math.min(a, b)} ${Math.max(a, b)}`)) return;
    this.#connect(this.node(a), this.node(b), true);
    this.#connect(this.node(b), this.node(a), true);
  }

  #isPartitioned(a: ReplicaId, b: ReplicaId): boolean {
    return this.#partitions.has(`${Math.min(a, b)} ${Math.max(a, b)}`);
  }

  canReach(a: ReplicaId, b: ReplicaId): boolean {
    return !this.#isPartitioned(a, b) && this.node(a).isUp && this.node(b).isUp;
  }

  /** Decides and executes all slots up to `through` on the given replicas. */
  decide(ids: readonly ReplicaId[], through: Slot): void {
    for (const id of ids) {
      const { inner } = this.node(id);
      if (inner.dispatchedThrough < through) inner.decide(through - inner.dispatchedThrough);
    }
  }

  step(node: TestNode, input: Input): void {
    if (!node.isUp) return;
    for (const effect of node.wrapper.step(input, this.nowMs)) this.#perform(node, effect);
    this.afterStep?.(node);
  }

  /** Test hook: called after every step of a replica. */
  afterStep: ((node: TestNode) => void) | undefined;
  /** Test hook: called before every message is sent. */
  beforeSend: ((node: TestNode, to: ReplicaId, message: PeerMessage) => void) | undefined;

  // ---- time

  run(ms: number): void {
    for (const end = this.nowMs + ms; this.nowMs < end;) this.tick();
  }

  /** Returns false on timeout. */
  runUntil(condition: () => boolean, timeoutMs: number): boolean {
    for (const end = this.nowMs + timeoutMs; this.nowMs < end; this.tick())
      if (condition()) return true;
    return condition();
  }

  tick(): void {
    this.nowMs += tickMs;
    const due = this.#inFlight.filter(({ atMs }) => atMs <= this.nowMs);
    this.#inFlight = this.#inFlight.filter(({ atMs }) => atMs > this.nowMs);
    for (const { item } of due.sort((a, b) => a.atMs - b.atMs)) {
      const { from, to } = item;
      const message = roundTrip(item.message);
      this.step(this.node(to), { kind: 'snapshot-message', from, message });
    }
    for (const node of this.nodes) {
      while ((node.pendingRequests[0]?.atMs ?? Infinity) <= this.nowMs) {
        const request = node.pendingRequests.shift();
        if (request !== undefined) node.service.handleRequest(request.item);
      }
      this.step(node, { kind: 'tick' });
    }
  }

  // ---- internals

  #start(node: TestNode, dispatchedThrough: Slot): void {
    node.isUp = true;
    node.pendingRequests = [];
    node.inner = new FakeProtocol(this.membership, dispatchedThrough, () => this.#logsOf(node));
    const context = createWrapperContext(node.id, (limit) => this.#random.nextInt(limit));
    node.wrapper = new SnapshotProtocol(node.inner, context, this.options);
    const { wrapper } = node;
    const respond = (response: SnapshotResponse): void => {
      if (node.wrapper !== wrapper) return;
      this.step(node, { kind: 'snapshot-response', response });
    };
    node.service = new FakeSnapshotService(node.snapshotDisk, respond);
    node.service.start();
  }

  #connect(node: TestNode, other: TestNode, up: boolean): void {
    if (other.isUp || !up) this.step(node, { kind: 'connection', peer: other.id, up });
  }

  #perform(node: TestNode, effect: Effect): void {
    if (effect.kind === 'snapshot-request') {
      const last = node.pendingRequests.at(-1)?.atMs ?? 0;
      const atMs = Math.max(last, this.nowMs + this.#random.nextInt(node.requestDelayMsMax + 1));
      node.pendingRequests.push({ atMs, item: effect.request as SnapshotRequest });
    } else if (effect.kind === 'snapshot-send')
      this.#send(node, effect.to, effect.message as PeerMessage);
    else node.effects.push(effect);
  }

  #send(node: TestNode, to: ReplicaId, message: PeerMessage): void {
    this.beforeSend?.(node, to, message);
    if (message.kind === 'get') node.chunkRequests.push(message);
    if (!this.canReach(node.id, to)) return;
    for (
      let copies = this.#random.nextInt(100) < this.duplicatePercent ? 2 : 1;
      copies > 0;
      copies -= 1
    ) {
      if (this.#random.nextInt(100) < this.lossPercent) continue;
      const atMs = this.nowMs + this.#random.nextInt(this.delayMsMax + 1);
      this.#inFlight.push({ atMs, item: { from: node.id, to, message } });
    }
  }

  #logsOf(node: TestNode): PeerLogs {
    const others = this.nodes.filter((other) => other !== node && this.canReach(node.id, other.id));
    return {
      decidedThrough: Math.max(0, ...others.map(({ inner }) => inner.dispatchedThrough)),
      through: (neededSlot) => {
        const sources = others.filter(
          ({ inner }) => inner.firstSlot <= neededSlot && inner.dispatchedThrough >= neededSlot,
        );
        if (sources.length === 0) return undefined;
        return Math.max(...sources.map(({ inner }) => inner.dispatchedThrough));
      },
    };
  }
}
