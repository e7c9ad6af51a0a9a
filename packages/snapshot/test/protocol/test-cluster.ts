import type { Effect, Input, Membership, ReplicaId, Slot } from '@rsl/core/protocol';
import { FrameWriter, readFrame, SeededRandom } from '@rsl/core/testing';
import {
  resolveProtocolOptions,
  type SnapshotProtocolOptions,
} from '../../src/protocol/protocol-options.ts';
import { snapshotCodec } from '../../src/protocol/snapshot-codec.ts';
import { SnapshotLayer } from '../../src/protocol/snapshot-layer.ts';
import {
  type SnapshotResponse,
  type SnapshotRequest,
  snapshotChannel,
  type SnapshotMessage,
} from '../../src/messages.ts';
import { createLayerContext } from './layer-context.ts';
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

/** As it comes out of the codec: every word that is said in a test is a frame on its way. */
export function roundTrip(word: SnapshotMessage): SnapshotMessage {
  const out = new FrameWriter();
  out.begin(snapshotChannel, snapshotCodec.kindOf(word), envelope);
  snapshotCodec.write(word, out);
  const frame = readFrame(new Uint8Array(Buffer.concat(out.end())));
  return snapshotCodec.read(frame) as SnapshotMessage;
}

interface Due<T> {
  readonly atMs: number;
  readonly what: T;
}

interface Sent {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  readonly word: SnapshotMessage;
}

/** One replica: a protocol, the layer around it, and the half beside the state machine. */
export class TestNode {
  readonly id: ReplicaId;
  readonly snapshotDisk = new FakeSnapshotDisk();
  isUp = true;
  inner!: FakeProtocol;
  layer!: SnapshotLayer;
  service!: FakeSnapshotService;
  /** How long an order may take to be heard, because the state machine is busy. */
  requestDelayMsMax = 3;
  /** On their way to the keeper, in order. */
  pendingRequests: Due<SnapshotRequest>[] = [];
  /** What it did, but for what layers say. */
  effects: Effect[] = [];
  /** Whatever it asked others for. */
  chunkRequests: (SnapshotMessage & { kind: 'get' })[] = [];

  constructor(id: ReplicaId) {
    this.id = id;
  }
}

export interface TestClusterOptions {
  readonly replicas: number;
  readonly seed?: number;
  readonly options?: Partial<SnapshotProtocolOptions>;
}

/** A few replicas, their clocks and what is between them. */
export class TestCluster {
  readonly nodes: readonly TestNode[];
  readonly membership: Membership;
  readonly options: SnapshotProtocolOptions;
  nowMs = 1_000;
  /** Of 100 words, so many are lost, come twice. */
  lossPercent = 0;
  duplicatePercent = 0;
  delayMsMax = 5;
  readonly #random: SeededRandom;
  #wire: Due<Sent>[] = [];
  readonly #cut = new Set<string>();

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

  // ---- what happens to a replica

  kill(id: ReplicaId): void {
    const node = this.node(id);
    if (!node.isUp) return;
    for (const other of this.nodes) if (other !== node) this.#connect(other, node, false);
    node.isUp = false;
    node.pendingRequests = [];
    this.#wire = this.#wire.filter(({ what }) => what.to !== id && what.from !== id);
  }

  /** It goes on from what it had executed, as from its log. */
  restart(id: ReplicaId): void {
    const node = this.node(id);
    if (node.isUp) this.kill(id);
    const { firstSlot, dispatchedThrough } = node.inner;
    this.#start(node, dispatchedThrough);
    node.inner.firstSlot = firstSlot;
    for (const other of this.nodes) {
      if (other === node || this.#isCut(id, other.id)) continue;
      this.#connect(other, node, true);
      this.#connect(node, other, true);
    }
  }

  partition(a: ReplicaId, b: ReplicaId): void {
    if (this.#isCut(a, b)) return;
    this.#cut.add(`${Math.min(a, b)} ${Math.max(a, b)}`);
    const isBetween = ({ from, to }: Sent) => (from === a && to === b) || (from === b && to === a);
    this.#wire = this.#wire.filter(({ what }) => !isBetween(what));
    this.#connect(this.node(a), this.node(b), false);
    this.#connect(this.node(b), this.node(a), false);
  }

  heal(a: ReplicaId, b: ReplicaId): void {
    if (!this.#cut.delete(`${Math.min(a, b)} ${Math.max(a, b)}`)) return;
    this.#connect(this.node(a), this.node(b), true);
    this.#connect(this.node(b), this.node(a), true);
  }

  #isCut(a: ReplicaId, b: ReplicaId): boolean {
    return this.#cut.has(`${Math.min(a, b)} ${Math.max(a, b)}`);
  }

  canReach(a: ReplicaId, b: ReplicaId): boolean {
    return !this.#isCut(a, b) && this.node(a).isUp && this.node(b).isUp;
  }

  /** The slots up to here are decided, and executed there. */
  decide(ids: readonly ReplicaId[], through: Slot): void {
    for (const id of ids) {
      const { inner } = this.node(id);
      if (inner.dispatchedThrough < through) inner.decide(through - inner.dispatchedThrough);
    }
  }

  step(node: TestNode, input: Input): void {
    if (!node.isUp) return;
    for (const effect of node.layer.step(input, this.nowMs)) this.#perform(node, effect);
    this.afterStep?.(node);
  }

  /** A test looks at every state. */
  afterStep: ((node: TestNode) => void) | undefined;
  /** And at every word before it leaves. */
  beforeSend: ((node: TestNode, to: ReplicaId, word: SnapshotMessage) => void) | undefined;

  // ---- time

  run(ms: number): void {
    for (const end = this.nowMs + ms; this.nowMs < end; ) this.tick();
  }

  /** True if it came true in time. */
  runUntil(holds: () => boolean, msMax: number): boolean {
    for (const end = this.nowMs + msMax; this.nowMs < end; this.tick()) if (holds()) return true;
    return holds();
  }

  tick(): void {
    this.nowMs += tickMs;
    const due = this.#wire.filter(({ atMs }) => atMs <= this.nowMs);
    this.#wire = this.#wire.filter(({ atMs }) => atMs > this.nowMs);
    for (const { what } of due.sort((a, b) => a.atMs - b.atMs)) {
      const { from, to, word } = what;
      const message = roundTrip(word);
      this.step(this.node(to), { kind: 'layer-message', channel: snapshotChannel, from, message });
    }
    for (const node of this.nodes) {
      while ((node.pendingRequests[0]?.atMs ?? Infinity) <= this.nowMs) {
        const order = node.pendingRequests.shift();
        if (order !== undefined) node.service.handleRequest(order.what);
      }
      this.step(node, { kind: 'tick' });
    }
  }

  // ---- inside

  #start(node: TestNode, released: Slot): void {
    node.isUp = true;
    node.pendingRequests = [];
    node.inner = new FakeProtocol(this.membership, released, () => this.#logsOf(node));
    const about = createLayerContext(node.id, (limit) => this.#random.nextInt(limit));
    node.layer = new SnapshotLayer(node.inner, about, this.options);
    const { layer } = node;
    const answer = (one: SnapshotResponse): void => {
      if (node.layer !== layer) return;
      this.step(node, { kind: 'layer-response', channel: snapshotChannel, response: one });
    };
    node.service = new FakeSnapshotService(node.snapshotDisk, answer);
    node.service.begin();
  }

  #connect(node: TestNode, other: TestNode, up: boolean): void {
    if (other.isUp || !up) this.step(node, { kind: 'connection', peer: other.id, up });
  }

  #perform(node: TestNode, effect: Effect): void {
    if (effect.kind === 'layer-request') {
      const last = node.pendingRequests.at(-1)?.atMs ?? 0;
      const atMs = Math.max(last, this.nowMs + this.#random.nextInt(node.requestDelayMsMax + 1));
      node.pendingRequests.push({ atMs, what: effect.request as SnapshotRequest });
    } else if (effect.kind === 'layer-send')
      this.#send(node, effect.to, effect.message as SnapshotMessage);
    else node.effects.push(effect);
  }

  #send(node: TestNode, to: ReplicaId, word: SnapshotMessage): void {
    this.beforeSend?.(node, to, word);
    if (word.kind === 'get') node.chunkRequests.push(word);
    if (!this.canReach(node.id, to)) return;
    for (
      let copies = this.#random.nextInt(100) < this.duplicatePercent ? 2 : 1;
      copies > 0;
      copies -= 1
    ) {
      if (this.#random.nextInt(100) < this.lossPercent) continue;
      const atMs = this.nowMs + this.#random.nextInt(this.delayMsMax + 1);
      this.#wire.push({ atMs, what: { from: node.id, to, word } });
    }
  }

  #logsOf(node: TestNode): PeerLogs {
    const others = this.nodes.filter((n) => n !== node && this.canReach(node.id, n.id));
    return {
      decidedThrough: Math.max(0, ...others.map(({ inner }) => inner.dispatchedThrough)),
      through: (need) => {
        const having = others.filter(
          ({ inner }) => inner.firstSlot <= need && inner.dispatchedThrough >= need,
        );
        if (having.length === 0) return undefined;
        return Math.max(...having.map(({ inner }) => inner.dispatchedThrough));
      },
    };
  }
}
