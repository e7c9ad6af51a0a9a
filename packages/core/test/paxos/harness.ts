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
  /** Members that the test plays itself: it writes their messages and reads their mail. */
  readonly scripted?: readonly ReplicaId[];
  /** Replicas whose store the configuration does not name (S2). */
  readonly renewed?: readonly ReplicaId[];
}

/**
 * Pure replicas on a table: every message lies in one bag and every write waits in its replica
 * until the test says what happens next. Nothing moves by itself, so a test is the interleaving
 * that it tells.
 */
export class PaxosHarness {
  readonly replicas: ReadonlyMap<ReplicaId, HarnessReplica>;
  /** Sent and not yet delivered, oldest first. */
  readonly inFlight: InFlightMessage[] = [];
  nowMs = 10_000;
  readonly #apart = new Set<ReplicaId>();
  /** Their logs take writes and finish none. */
  readonly stalled = new Set<ReplicaId>();

  constructor(options: PaxosHarnessOptions = {}) {
    const membership = options.membership ?? group(options.replicas ?? 3);
    const played = options.scripted ?? [];
    const ids = membership.members.map((m) => m.id).filter((id) => !played.includes(id));
    const make = (id: ReplicaId): HarnessReplica => {
      const renewed = options.renewed?.includes(id) ?? false;
      return new HarnessReplica({ id, membership, tuning: options, renewed, nowMs: this.nowMs });
    };
    this.replicas = new Map(ids.map((id) => [id, make(id)]));
  }

  replica(id: ReplicaId): HarnessReplica {
    const replica = this.replicas.get(id);
    if (replica === undefined) throw new Error(`there is no replica ${id}`);
    return replica;
  }

  step(id: ReplicaId, input: Input): readonly Effect[] {
    const effects = this.replica(id).step(input, this.nowMs);
    this.#post(id);
    return effects;
  }

  campaign(id: ReplicaId): void {
    this.step(id, { kind: 'campaign' });
  }

  propose(id: ReplicaId, text: string): void {
    this.step(id, this.replica(id).createProposal(text));
  }

  /** A message that the test wrote itself, or kept from earlier. */
  inject(from: ReplicaId, to: ReplicaId, message: Message): readonly Effect[] {
    return this.step(to, { kind: 'message', from, message });
  }

  /** The oldest write is durable, or all of them are; its messages leave. */
  sync(id: ReplicaId, writes = Infinity): void {
    const replica = this.replica(id);
    for (let i = 0; i < writes && replica.writes.length > 0; i += 1) {
      replica.syncOne(this.nowMs);
      this.#post(id);
    }
  }

  /** Delivers the oldest message of this kind; it must be there. */
  deliver(kind: MessageKind, between: RouteFilter = {}): void {
    const letter = this.takeMessage(kind, between);
    this.inject(letter.from, letter.to, letter.message);
  }

  /** The oldest message of this kind, out of the bag. */
  takeMessage(kind: MessageKind, between: RouteFilter = {}): InFlightMessage {
    const i = this.inFlight.findIndex((letter) => matches(letter, kind, between));
    const [letter] = i < 0 ? [] : this.inFlight.splice(i, 1);
    if (letter === undefined) throw new Error(`no ${kind} ${JSON.stringify(between)} in the bag`);
    return letter;
  }

  findMessages(kind: MessageKind, between: RouteFilter = {}): readonly InFlightMessage[] {
    return this.inFlight.filter((letter) => matches(letter, kind, between));
  }

  /** A played member answers the newest heartbeat that it was sent. */
  replyToHeartbeat(from: ReplicaId, to: ReplicaId): void {
    const newest = this.findMessages('heartbeat', { from: to, to: from }).at(-1)?.message;
    if (newest?.kind !== 'heartbeat') throw new Error(`no heartbeat for ${from} in the bag`);
    const { ballot, round } = newest;
    this.inject(from, to, {
      kind: 'heartbeat-reply',
      ballot,
      round,
      executedThrough: 0,
      isDiskFull: false,
    });
  }

  /** Loses what matches; says how many that were. */
  drop(kind?: MessageKind, between: RouteFilter = {}): number {
    const lost = this.inFlight.filter((letter) => matches(letter, kind, between));
    for (const letter of lost) this.inFlight.splice(this.inFlight.indexOf(letter), 1);
    return lost.length;
  }

  /** Everything becomes durable, every message arrives, until nothing is left. */
  settle(): void {
    for (let steps = 0; ; steps += 1) {
      if (steps > 10_000) throw new Error('does not settle');
      for (const id of this.replicas.keys()) if (!this.stalled.has(id)) this.sync(id);
      const letter = this.inFlight.shift();
      if (letter === undefined) return;
      const replica = this.replicas.get(letter.to);
      if (replica?.alive === true) this.inject(letter.from, letter.to, letter.message);
    }
  }

  /** Stands, and everything that follows. */
  elect(id: ReplicaId): void {
    this.campaign(id);
    this.settle();
    if (this.replica(id).view.role !== 'phase2') throw new Error(`${id} was not elected`);
  }

  /** Time passes: everybody looks at the clock every 10 ms, and all messages arrive. */
  wait(ms: number): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; ) {
      this.nowMs += 10;
      for (const id of this.replicas.keys()) this.tick(id);
      this.settle();
    }
  }

  tick(id: ReplicaId): void {
    if (this.replica(id).alive) this.step(id, { kind: 'tick' });
  }

  /** From now on nothing reaches it, and nothing of it arrives. */
  isolate(id: ReplicaId): void {
    this.#apart.add(id);
    this.drop(undefined, { from: id });
    this.drop(undefined, { to: id });
  }

  rejoin(id: ReplicaId): void {
    this.#apart.delete(id);
  }

  /** Everything that was not durable is gone, and what it had sent stays in the bag. */
  crash(id: ReplicaId): void {
    this.replica(id).crash();
  }

  restart(id: ReplicaId): void {
    this.replica(id).restart(this.nowMs);
  }

  #post(from: ReplicaId): void {
    for (const { to, message } of this.replica(from).outgoing.splice(0)) {
      if (this.#apart.has(from) || this.#apart.has(to)) continue;
      this.inFlight.push({ from, to, message });
    }
  }
}

function matches(
  letter: InFlightMessage,
  kind: MessageKind | undefined,
  { from, to }: RouteFilter,
): boolean {
  const fits = kind === undefined || letter.message.kind === kind;
  return fits && (from ?? letter.from) === letter.from && (to ?? letter.to) === letter.to;
}
