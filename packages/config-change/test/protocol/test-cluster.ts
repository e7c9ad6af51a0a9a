import { defaultTimings, type Timings } from '@rsl/core';
import {
  compareBallots,
  fingerprintOf,
  type Input,
  memberOf,
  type Message,
  Quorum,
  type ReadId,
  type ReplicaId,
  type Slot,
} from '@rsl/core/protocol';
import { FrameWriter, readFrame } from '@rsl/core/testing';
import { createChangeCodec } from '../../src/protocol/change-codec.ts';
import type { MembersEdit } from '../../src/protocol/change-rules.ts';
import {
  changeChannel,
  type ChangeNotification,
  type ChangeRequestId,
  type ConfigMessage,
} from '../../src/messages.ts';
import { type CallOptions, CallTracker } from './call-tracker.ts';
import { batch, membershipOf } from './fixture.ts';
import { SafetyChecker } from './safety-checker.ts';
import { Links } from './links.ts';
import { ChainNode, type Packet } from './chain-node.ts';

export type MessageKind = Packet['message']['kind'];

export interface PacketFilter {
  readonly from?: ReplicaId;
  readonly to?: ReplicaId;
}

const codec = createChangeCodec(255);

/** As it comes out of the codec: every word that is said in a test is a frame on its way. */
function overTheWire(word: ConfigMessage): ConfigMessage {
  const out = new FrameWriter();
  const envelope = { group: '0123456789abcdef', configuration: 1, fingerprint: 7 };
  out.begin(changeChannel, codec.kindOf(word), envelope);
  codec.write(word, out);
  return codec.read(readFrame(new Uint8Array(Buffer.concat(out.end())))) as ConfigMessage;
}

/**
 * Chains of configurations on a table: every message lies in one bag and every write waits in its
 * replica until the test says what happens next. A judge looks at whatever they do.
 */
export class TestCluster {
  readonly nodes = new Map<ReplicaId, ChainNode>();
  readonly checker = new SafetyChecker();
  /** Sent and not yet delivered, oldest first. */
  inFlight: Packet[] = [];
  nowMs = 10_000;
  readonly calls = new CallTracker();
  /** Sees each letter before it is sent; false: it is lost. */
  shouldDeliver: (letter: Packet) => boolean = () => true;
  readonly #renewsLostStores: boolean;
  readonly #timings: Timings;
  readonly #links = new Links(this.nodes);
  #reads = 0;

  constructor(
    ids: readonly ReplicaId[],
    { renewsLostStores = false, timings = defaultTimings as Timings } = {},
  ) {
    this.#renewsLostStores = renewsLostStores;
    this.#timings = timings;
    const membership = membershipOf(ids);
    this.checker.onConfiguration(0, membership);
    for (const id of ids) this.#begin(id).disk.records.push({ kind: 'configuration', membership });
    for (const id of ids) this.restart(id);
  }

  node(id: ReplicaId): ChainNode {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`there is no replica ${id}`);
    return node;
  }

  get running(): readonly ChainNode[] {
    return [...this.nodes.values()].filter(({ chain }) => chain !== undefined);
  }

  /** Who leads the newest configuration; who was deposed may not know it yet. */
  get leader(): ReplicaId | undefined {
    const { number } = this.checker.newestConfiguration;
    const leads = ({ view }: ChainNode): boolean =>
      view.role === 'phase2' && view.membership.number === number;
    const leaders = this.running.filter(leads);
    return leaders.sort((a, b) => compareBallots(b.view.ballot, a.view.ballot))[0]?.id;
  }

  // ---- what happens to a replica

  step(id: ReplicaId, input: Input): void {
    this.node(id).runTurn(input, this.nowMs);
    this.#links.settle(this.nowMs);
  }

  /** With an empty store; whoever it meets says where the group is (S10). */
  join(id: ReplicaId, from: ReplicaId): void {
    const { membership } = this.node(from);
    this.#begin(id).disk.records.push({ kind: 'configuration', membership });
    this.restart(id);
  }

  /** Its store is lost: it comes back with another one, which knows nothing (S2). */
  wipe(id: ReplicaId, from: ReplicaId): void {
    const { incarnation } = this.node(id);
    this.crash(id);
    this.#begin(id).incarnation = incarnation + 1;
    const { membership } = this.node(from);
    this.node(id).disk.records.push({ kind: 'configuration', membership });
    this.restart(id);
  }

  #begin(id: ReplicaId): ChainNode {
    const send = (letter: Packet): void => this.#post(letter);
    const { checker } = this;
    const onPeersChanged = (): void => void (this.#links.isDirty = true);
    const renewsLostStores = this.#renewsLostStores;
    const { calls, nodes } = this;
    const onNotification = (order: ChangeNotification): void =>
      calls.onNotification(id, order, nodes, checker);
    const timings = this.#timings;
    const node = new ChainNode({
      id,
      checker,
      renewsLostStores,
      timings,
      send,
      onNotification,
      onPeersChanged,
    });
    this.nodes.set(id, node);
    return node;
  }

  crash(id: ReplicaId, kept = 0): void {
    this.node(id).crash(kept);
    this.#links.isDirty = true;
    this.#links.settle(this.nowMs);
  }

  restart(id: ReplicaId): void {
    this.node(id).start(this.nowMs);
    this.#links.isDirty = true;
    this.#links.settle(this.nowMs);
  }

  propose(id: ReplicaId, text: string): void {
    this.step(id, { kind: 'propose', value: batch(text) });
  }

  read(id: ReplicaId): ReadId {
    this.#reads += 1;
    this.node(id).reads.set(this.#reads, this.checker.highestSlot);
    this.step(id, { kind: 'read', read: this.#reads });
    return this.#reads;
  }

  change(id: ReplicaId, edit: MembersEdit, options: CallOptions = {}): ChangeRequestId {
    const response = this.calls.begin(this.node(id).membership, edit, options);
    this.step(id, { kind: 'layer-response', channel: changeChannel, response });
    return response.requestId;
  }

  /** How a call ended, if it has. */
  outcome(requestId: ChangeRequestId): ChangeNotification | undefined {
    return this.calls.outcome(requestId);
  }

  install(id: ReplicaId, from: ReplicaId): Slot {
    const node = this.node(id);
    const { snapshot } = this.node(from);
    node.disk.snapshot = snapshot;
    node.executed = [...snapshot.texts];
    const { membership, slot } = snapshot;
    this.step(id, { kind: 'snapshot-installed', slot, membership });
    return slot;
  }

  // ---- mail and disks

  sync(id: ReplicaId, turns = Infinity): void {
    const { disk } = this.node(id);
    for (let i = 0; i < turns && disk.pendingWrites.length > 0; i += 1) this.node(id).syncOne();
    this.#links.settle(this.nowMs);
  }

  deliverPacket({
    configuration,
    fingerprint,
    from,
    isLayerMessage,
    message,
    store,
    to,
  }: Packet): void {
    const node = this.nodes.get(to);
    if (node?.chain === undefined) return;
    if (isLayerMessage) {
      const word = overTheWire(message as ConfigMessage);
      return this.step(to, {
        kind: 'layer-message',
        channel: changeChannel,
        from,
        message: word,
      });
    }
    const said = message as Message;
    const input: Input = { kind: 'message', from, message: said };
    if (from === to || isForAnybody.has(said.kind)) return this.step(to, input);
    const { membership } = node;
    const of = { configuration, fingerprint };
    const isSame = configuration === membership.number && fingerprint === fingerprintOf(membership);
    if (!isSame)
      return this.step(to, { kind: 'cross-config-message', from, store, ...of, message: said });
    if (memberOf(membership, from, store) !== undefined) this.step(to, input);
  }

  findPackets(kind?: MessageKind, { from, to }: PacketFilter = {}): readonly Packet[] {
    return this.inFlight.filter((letter) => {
      if (kind !== undefined && letter.message.kind !== kind) return false;
      return (from ?? letter.from) === letter.from && (to ?? letter.to) === letter.to;
    });
  }

  /** The oldest of these, out of the bag. */
  takePacket(kind: MessageKind, between: PacketFilter = {}): Packet {
    const [letter] = this.findPackets(kind, between);
    if (letter === undefined) throw new Error(`no ${kind} ${JSON.stringify(between)} in the bag`);
    this.inFlight.splice(this.inFlight.indexOf(letter), 1);
    return letter;
  }

  deliver(kind: MessageKind, between: PacketFilter = {}): void {
    this.deliverPacket(this.takePacket(kind, between));
  }

  drop(kind?: MessageKind, between: PacketFilter = {}): number {
    const lost = this.findPackets(kind, between);
    this.inFlight = this.inFlight.filter((letter) => !lost.includes(letter));
    return lost.length;
  }

  /** Everything becomes durable, every message arrives, until nothing is left. */
  settle(): void {
    for (let steps = 0; ; steps += 1) {
      if (steps > 20_000) throw new Error('does not settle');
      for (const node of this.running) if (!node.isStalled) this.sync(node.id);
      const letter = this.inFlight.shift();
      if (letter === undefined) return;
      this.deliverPacket(letter);
    }
  }

  tick(): void {
    this.nowMs += 10;
    for (const node of this.running) {
      if (node.isAwaitingAdmission && this.#reachesQuorum(node)) {
        node.isAwaitingAdmission = false;
        this.step(node.id, { kind: 'admitted' });
      }
      this.step(node.id, { kind: 'tick' });
    }
  }

  #reachesQuorum({ id, membership }: ChainNode): boolean {
    const quorum = new Quorum(membership);
    return quorum.isMetBy(
      new Set(quorum.voters.filter((to) => to === id || this.#links.isConnected(id, to))),
    );
  }

  wait(ms: number): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; this.settle()) this.tick();
  }

  /** Time passes until it is so. */
  until(what: string, holds: () => boolean, msMax = 10_000): void {
    for (const endMs = this.nowMs + msMax; !holds(); this.wait(10))
      if (this.nowMs >= endMs) throw new Error(`not within ${msMax} ms: ${what}`);
  }

  elect(id: ReplicaId): void {
    this.step(id, { kind: 'campaign' });
    this.settle();
    if (this.node(id).view.role !== 'phase2') throw new Error(`${id} was not elected`);
  }

  // ---- links

  isolate(id: ReplicaId): void {
    this.#links.isolate(id);
    this.drop(undefined, { from: id });
    this.drop(undefined, { to: id });
    this.#links.settle(this.nowMs);
  }

  rejoin(id: ReplicaId): void {
    this.#links.rejoin(id);
    this.#links.settle(this.nowMs);
  }

  #post(letter: Packet): void {
    const { from, to } = letter;
    if (from !== to && !this.#links.isConnected(from, to)) return;
    if (from === to || this.shouldDeliver(letter)) this.inFlight.push(letter);
  }
}

const isForAnybody = new Set<string>([
  'learn-request',
  'learn-reply',
  'read-request',
  'read-reply',
]);
