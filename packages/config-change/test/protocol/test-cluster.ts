/** A deterministic cluster of configuration chains, driven step by step from a test. */
import { defaultTimings, type ReplicaId, type Slot, type Timings } from '@rsl/core';
import { fingerprintOf, Quorum } from '@rsl/core/internal';
import {
  compareBallots,
  FrameWriter,
  type Input,
  memberOf,
  type Message,
  readFrame,
  type ReadId,
} from '@rsl/core/protocol';
import { batch, membershipOf } from '@rsl/fixtures/config-change/memberships.ts';
import { changeCodec as codec } from '../../src/protocol/change-codec.ts';
import type { MembersEdit } from '../../src/api.ts';
import {
  type ChangeNotification,
  type ChangeRequestId,
  type ConfigMessage,
} from '../../src/messages.ts';
import { type CallOptions, CallTracker } from './call-tracker.ts';
import { SafetyChecker } from './safety-checker.ts';
import { Links } from './links.ts';
import { ChainNode, type Packet } from './chain-node.ts';

export type MessageKind = Packet['message']['kind'];

export interface PacketFilter {
  readonly from?: ReplicaId;
  readonly to?: ReplicaId;
}

/** Encodes and decodes a message, so that every such message in a test exercises the codec. */
function roundTrip(message: ConfigMessage): ConfigMessage {
  const out = new FrameWriter();
  const envelope = { group: '0123456789abcdef', configuration: 1, fingerprint: 7 };
  out.begin(/* channel */ 17, codec.kindOf(message), envelope);
  codec.write(message, out);
  return codec.read(readFrame(new Uint8Array(Buffer.concat(out.end())))) as ConfigMessage;
}

/**
 * Messages stay in flight and writes stay pending until the test delivers or syncs them. A
 * `SafetyChecker` observes every step.
 */
export class TestCluster {
  readonly nodes = new Map<ReplicaId, ChainNode>();
  readonly checker = new SafetyChecker();
  /** Sent and not yet delivered, oldest first. */
  inFlight: Packet[] = [];
  nowMs = 10_000;
  readonly calls = new CallTracker();
  /** Called for each packet to a connected peer. Return false to drop it. */
  shouldDeliver: (packet: Packet) => boolean = () => true;
  readonly #renewsLostStores: boolean;
  readonly #timings: Timings;
  readonly #links = new Links(this.nodes);
  #lastReadId = 0;

  constructor(
    ids: readonly ReplicaId[],
    { renewsLostStores = false, timings = defaultTimings as Timings } = {},
  ) {
    this.#renewsLostStores = renewsLostStores;
    this.#timings = timings;
    const membership = membershipOf(ids);
    this.checker.onConfiguration(0, membership);
    for (const id of ids)
      this.#createNode(id).disk.records.push({ kind: 'configuration', membership });
    for (const id of ids) this.restart(id);
  }

  node(id: ReplicaId): ChainNode {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`unknown replica ${id}`);
    return node;
  }

  get running(): readonly ChainNode[] {
    return [...this.nodes.values()].filter(({ chain }) => chain !== undefined);
  }

  /** The newest configuration's leader. A deposed leader may not know it, so ballots decide. */
  get leader(): ReplicaId | undefined {
    const { number } = this.checker.newestConfiguration;
    const isLeader = ({ view }: ChainNode): boolean =>
      view.role === 'phase2' && view.membership.number === number;
    const leaders = this.running.filter(isLeader);
    return leaders.sort((a, b) => compareBallots(b.view.ballot, a.view.ballot))[0]?.id;
  }

  // ---- replica events

  step(id: ReplicaId, input: Input): void {
    this.node(id).runTurn(input, this.nowMs);
    this.#links.settle(this.nowMs);
  }

  /** Starts a replica with an empty store and the configuration of replica `from` (S10). */
  join(id: ReplicaId, from: ReplicaId): void {
    const { membership } = this.node(from);
    this.#createNode(id).disk.records.push({ kind: 'configuration', membership });
    this.restart(id);
  }

  /** Restarts a replica with a new, empty store, as if its disk had been lost (S2). */
  wipe(id: ReplicaId, from: ReplicaId): void {
    const { incarnation } = this.node(id);
    this.crash(id);
    this.#createNode(id).incarnation = incarnation + 1;
    const { membership } = this.node(from);
    this.node(id).disk.records.push({ kind: 'configuration', membership });
    this.restart(id);
  }

  #createNode(id: ReplicaId): ChainNode {
    const send = (packet: Packet): void => this.#send(packet);
    const { checker } = this;
    const onPeersChanged = (): void => void (this.#links.isDirty = true);
    const renewsLostStores = this.#renewsLostStores;
    const { calls, nodes } = this;
    const onNotification = (notification: ChangeNotification): void =>
      calls.onNotification(id, notification, nodes, checker);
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

  crash(id: ReplicaId, durableAppends = 0): void {
    this.node(id).crash(durableAppends);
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
    this.#lastReadId += 1;
    this.node(id).reads.set(this.#lastReadId, this.checker.highestSlot);
    this.step(id, { kind: 'read', read: this.#lastReadId });
    return this.#lastReadId;
  }

  change(id: ReplicaId, edit: MembersEdit, options: CallOptions = {}): ChangeRequestId {
    const response = this.calls.begin(this.node(id).membership, edit, options);
    this.step(id, { kind: 'change-submission', submission: response });
    return response.requestId;
  }

  /** Undefined while the call is pending. */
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

  // ---- network and disks

  sync(id: ReplicaId, turns = Infinity): void {
    const { disk } = this.node(id);
    for (let i = 0; i < turns && disk.pendingWrites.length > 0; i += 1) this.node(id).syncOne();
    this.#links.settle(this.nowMs);
  }

  deliverPacket({
    configuration,
    fingerprint,
    from,
    isChangeMessage,
    message,
    store,
    to,
  }: Packet): void {
    const node = this.nodes.get(to);
    if (node?.chain === undefined) return;
    if (isChangeMessage) {
      return this.step(to, {
        kind: 'change-message',
        from,
        message: roundTrip(message as ConfigMessage),
      });
    }
    const paxosMessage = message as Message;
    const input: Input = { kind: 'message', from, message: paxosMessage };
    if (from === to || configIndependentKinds.has(paxosMessage.kind)) return this.step(to, input);
    const { membership } = node;
    const envelope = { configuration, fingerprint };
    const isSame = configuration === membership.number && fingerprint === fingerprintOf(membership);
    if (!isSame)
      return this.step(to, {
        kind: 'cross-config-message',
        from,
        store,
        ...envelope,
        message: paxosMessage,
      });
    if (memberOf(membership, from, store) !== undefined) this.step(to, input);
  }

  findPackets(kind?: MessageKind, { from, to }: PacketFilter = {}): readonly Packet[] {
    return this.inFlight.filter((packet) => {
      if (kind !== undefined && packet.message.kind !== kind) return false;
      return (from ?? packet.from) === packet.from && (to ?? packet.to) === packet.to;
    });
  }

  /** Removes and returns the oldest matching packet in flight. */
  takePacket(kind: MessageKind, filter: PacketFilter = {}): Packet {
    const [packet] = this.findPackets(kind, filter);
    if (packet === undefined) throw new Error(`no ${kind} ${JSON.stringify(filter)} in flight`);
    this.inFlight.splice(this.inFlight.indexOf(packet), 1);
    return packet;
  }

  deliver(kind: MessageKind, filter: PacketFilter = {}): void {
    this.deliverPacket(this.takePacket(kind, filter));
  }

  drop(kind?: MessageKind, filter: PacketFilter = {}): number {
    const lost = this.findPackets(kind, filter);
    this.inFlight = this.inFlight.filter((packet) => !lost.includes(packet));
    return lost.length;
  }

  /** Syncs every disk that is not stalled and delivers every packet, until none is left. */
  settle(): void {
    for (let steps = 0; ; steps += 1) {
      if (steps > 20_000) throw new Error('the cluster did not settle within 20,000 steps');
      for (const node of this.running) if (!node.isStalled) this.sync(node.id);
      const packet = this.inFlight.shift();
      if (packet === undefined) return;
      this.deliverPacket(packet);
    }
  }

  tick(): void {
    this.nowMs += 10;
    for (const node of this.running) {
      if (node.isAwaitingRollbackCheck && this.#reachesQuorum(node)) {
        node.isAwaitingRollbackCheck = false;
        this.step(node.id, { kind: 'rollback-check-passed' });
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

  /**
   * Advances time until a 2a is in flight. Loses every `timeout-now`, so that a leader which is
   * being removed finds no successor and proposes the stop itself.
   */
  runUntilProposal(): void {
    for (let ticks = 0; ticks < 100; ticks += 1) {
      this.tick();
      if (this.findPackets('2a').length > 0) return;
      const { shouldDeliver } = this;
      this.shouldDeliver = (packet) =>
        packet.message.kind !== 'timeout-now' && shouldDeliver(packet);
      this.drop('timeout-now');
      this.settle();
      this.shouldDeliver = shouldDeliver;
    }
    throw new Error('nothing was proposed within 100 ticks');
  }

  /** Advances time until the condition holds. */
  until(description: string, condition: () => boolean, timeoutMs = 10_000): void {
    for (const endMs = this.nowMs + timeoutMs; !condition(); this.wait(10))
      if (this.nowMs >= endMs) throw new Error(`waited ${timeoutMs} ms for: ${description}`);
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

  #send(packet: Packet): void {
    const { from, to } = packet;
    if (from !== to && !this.#links.isConnected(from, to)) return;
    if (from === to || this.shouldDeliver(packet)) this.inFlight.push(packet);
  }
}

/** These messages are delivered regardless of the sender's configuration. */
const configIndependentKinds = new Set<string>([
  'learn-request',
  'learn-reply',
  'read-request',
  'read-reply',
]);
