/**
 * Runs `MultiPaxos` replicas without I/O. Messages stay in flight and writes stay pending until the
 * test delivers or syncs them, so each test spells out one exact interleaving.
 */
import type { Effect } from '../../src/paxos/effect.ts';
import type { Input } from '../../src/paxos/input.ts';
import type { Membership, ReplicaId } from '../../src/paxos/membership.ts';
import type { Message, MessageKind } from '../../src/paxos/messages.ts';
import { group, type SettingsOverrides } from './fixture.ts';
import { HarnessReplica } from './harness-replica.ts';

export interface InFlightMessage {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  readonly message: Message;
}

export interface RouteFilter {
  readonly from?: ReplicaId;
  readonly to?: ReplicaId;
}

export interface PaxosHarnessOptions extends SettingsOverrides {
  readonly replicas?: number;
  readonly membership?: Membership;
  /** Members that have no replica: the test injects their messages and inspects the replies. */
  readonly scripted?: readonly ReplicaId[];
  /** Replicas whose store ID differs from the one in the configuration, as after a disk wipe. */
  readonly renewed?: readonly ReplicaId[];
}

export class PaxosHarness {
  readonly replicas: ReadonlyMap<ReplicaId, HarnessReplica>;
  /** Sent and not yet delivered, oldest first. */
  readonly inFlight: InFlightMessage[] = [];
  nowMs = 10_000;
  readonly #isolated = new Set<ReplicaId>();
  /** Replicas whose writes `settle` does not sync, as if their disks had stalled. */
  readonly stalled = new Set<ReplicaId>();
  /** Messages of these kinds go to `lost` instead of `inFlight`. */
  readonly lostKinds = new Set<MessageKind>();
  readonly lost: InFlightMessage[] = [];

  constructor(options: PaxosHarnessOptions = {}) {
    const membership = options.membership ?? group(options.replicas ?? 3);
    const scripted = options.scripted ?? [];
    const ids = membership.members.map((m) => m.id).filter((id) => !scripted.includes(id));
    const createReplica = (id: ReplicaId): HarnessReplica => {
      const isRenewed = options.renewed?.includes(id) ?? false;
      const { nowMs } = this;
      return new HarnessReplica({ id, membership, overrides: options, isRenewed, nowMs });
    };
    this.replicas = new Map(ids.map((id) => [id, createReplica(id)]));
  }

  replica(id: ReplicaId): HarnessReplica {
    const replica = this.replicas.get(id);
    if (replica === undefined) throw new Error(`there is no replica ${id}`);
    return replica;
  }

  step(id: ReplicaId, input: Input): readonly Effect[] {
    const effects = this.replica(id).step(input, this.nowMs);
    this.#collectOutgoing(id);
    return effects;
  }

  campaign(id: ReplicaId): void {
    this.step(id, { kind: 'campaign' });
  }

  propose(id: ReplicaId, text: string): void {
    this.step(id, this.replica(id).createProposal(text));
  }

  /** Delivers a message that the test built or saved earlier. */
  inject(from: ReplicaId, to: ReplicaId, message: Message): readonly Effect[] {
    return this.step(to, { kind: 'message', from, message });
  }

  /** Makes the oldest `writes` writes durable (all by default) and sends their messages. */
  sync(id: ReplicaId, writes = Infinity): void {
    const replica = this.replica(id);
    for (let i = 0; i < writes && replica.writes.length > 0; i += 1) {
      replica.syncOne(this.nowMs);
      this.#collectOutgoing(id);
    }
  }

  /** Delivers the oldest matching message. Throws if there is none. */
  deliver(kind: MessageKind, route: RouteFilter = {}): void {
    const envelope = this.takeMessage(kind, route);
    this.inject(envelope.from, envelope.to, envelope.message);
  }

  /** Removes and returns the oldest matching message. Throws if there is none. */
  takeMessage(kind: MessageKind, route: RouteFilter = {}): InFlightMessage {
    const i = this.inFlight.findIndex((envelope) => matches(envelope, kind, route));
    const [envelope] = i < 0 ? [] : this.inFlight.splice(i, 1);
    if (envelope === undefined)
      throw new Error(`no ${kind} in flight for ${JSON.stringify(route)}`);
    return envelope;
  }

  findMessages(kind: MessageKind, route: RouteFilter = {}): readonly InFlightMessage[] {
    return this.inFlight.filter((envelope) => matches(envelope, kind, route));
  }

  /** Replies to the latest heartbeat on behalf of the scripted member `from`. */
  replyToHeartbeat(from: ReplicaId, to: ReplicaId): void {
    const newest = this.findMessages('heartbeat', { from: to, to: from }).at(-1)?.message;
    if (newest?.kind !== 'heartbeat') throw new Error(`no heartbeat in flight to ${from}`);
    const { ballot, round } = newest;
    this.inject(from, to, {
      kind: 'heartbeat-reply',
      ballot,
      round,
      executedThrough: 0,
      isDiskFull: false,
    });
  }

  /** Drops the matching messages and returns how many there were. */
  drop(kind?: MessageKind, route: RouteFilter = {}): number {
    const dropped = this.inFlight.filter((envelope) => matches(envelope, kind, route));
    for (const envelope of dropped) this.inFlight.splice(this.inFlight.indexOf(envelope), 1);
    return dropped.length;
  }

  /** Syncs writes and delivers messages until no message is in flight. */
  settle(): void {
    for (let steps = 0; ; steps += 1) {
      if (steps > 10_000) throw new Error('messages are still in flight after 10,000 deliveries');
      for (const id of this.replicas.keys()) if (!this.stalled.has(id)) this.sync(id);
      const envelope = this.inFlight.shift();
      if (envelope === undefined) return;
      const replica = this.replicas.get(envelope.to);
      if (replica?.alive === true) this.inject(envelope.from, envelope.to, envelope.message);
    }
  }

  /** Campaigns and settles. Throws if the replica does not become the leader. */
  elect(id: ReplicaId): void {
    this.campaign(id);
    this.settle();
    if (this.replica(id).view.role !== 'phase2') throw new Error(`replica ${id} was not elected`);
  }

  /** Advances time in steps of 10 ms, ticking every replica and settling after each step. */
  wait(ms: number): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs;) {
      this.nowMs += 10;
      for (const id of this.replicas.keys()) this.tick(id);
      this.settle();
    }
  }

  tick(id: ReplicaId): void {
    if (this.replica(id).alive) this.step(id, { kind: 'tick' });
  }

  /** Drops all messages to and from the replica until `rejoin`. */
  isolate(id: ReplicaId): void {
    this.#isolated.add(id);
    this.drop(undefined, { from: id });
    this.drop(undefined, { to: id });
  }

  rejoin(id: ReplicaId): void {
    this.#isolated.delete(id);
  }

  /** Discards the replica's pending writes. Messages that it already sent stay in flight. */
  crash(id: ReplicaId): void {
    this.replica(id).crash();
  }

  restart(id: ReplicaId): void {
    this.replica(id).restart(this.nowMs);
  }

  #collectOutgoing(from: ReplicaId): void {
    for (const { to, message } of this.replica(from).outgoing.splice(0)) {
      if (this.#isolated.has(from) || this.#isolated.has(to)) continue;
      (this.lostKinds.has(message.kind) ? this.lost : this.inFlight).push({ from, to, message });
    }
  }
}

function matches(
  envelope: InFlightMessage,
  kind: MessageKind | undefined,
  { from, to }: RouteFilter,
): boolean {
  const isSameKind = kind === undefined || envelope.message.kind === kind;
  return (
    isSameKind && (from ?? envelope.from) === envelope.from && (to ?? envelope.to) === envelope.to
  );
}
