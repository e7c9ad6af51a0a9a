/**
 * A cluster of `MultiPaxos` replicas with in-memory logs and an in-memory network. Every effect is
 * traced and checked against the oracle.
 */
import type { Effect } from '../../src/paxos/effect.ts';
import type { Input } from '../../src/paxos/input.ts';
import type { LogRecord } from '../../src/paxos/log-record.ts';
import type { ReplicaId } from '../../src/paxos/membership.ts';
import type { Message } from '../../src/paxos/messages.ts';
import type { RestoredState } from '../../src/paxos/protocol.ts';
import { MultiPaxos } from '../../src/paxos/multi-paxos.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import type { Ballot } from '../../src/paxos/ballot.ts';
import type { Value } from '../../src/paxos/value.ts';
import { group, settingsOf, textOf, type SettingsOverrides } from '../paxos/fixture.ts';
import { restoreFromRecords, valuesOf } from '../paxos/restored-state.ts';
import { check } from './paxos-oracle.ts';
import { EffectChecker } from './effect-checker.ts';
import { formatForTrace } from './format-for-trace.ts';

type PersistEffect = Extract<Effect, { kind: 'persist' }>;
type ServeEffect = Extract<Effect, { kind: 'serve' }>;

export interface InFlightMessage {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  readonly message: Message;
}

/** One replica, with its durable records and its pending writes. */
class ModelNode {
  readonly disk: LogRecord[] = [];
  readonly unreadable = new Set<LogRecord>();
  writes: { readonly persist: PersistEffect; readonly firstSlot: Slot }[] = [];
  replica: MultiPaxos | undefined;
  firstSlot: Slot = 1;
  durableFirstSlot: Slot = 1;
  dispatched: Slot = 0;
  readonly texts: string[] = [];
  /** For each pending read, the highest slot that any replica had executed when the read began. */
  readonly reads = new Map<number, Slot>();
}

export class ModelCluster {
  readonly nodes = new Map<ReplicaId, ModelNode>();
  readonly checker: EffectChecker;
  readonly trace: string[] = [];
  inFlight: InFlightMessage[] = [];
  nowMs = 0;
  #lastReadId = 0;
  readonly #overrides: SettingsOverrides;
  readonly #voters: number;

  constructor(voters: number, overrides: SettingsOverrides) {
    this.#overrides = overrides;
    this.#voters = voters;
    const ids = Array.from({ length: voters }, (_, i) => i + 1);
    this.checker = new EffectChecker(ids);
    for (const id of ids) this.nodes.set(id, new ModelNode());
    for (const id of ids) this.start(id);
  }

  node(id: ReplicaId): ModelNode {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`there is no replica ${id}`);
    return node;
  }

  step(id: ReplicaId, input: Input): readonly Effect[] {
    const node = this.node(id);
    if (node.replica === undefined) return [];
    const effects = node.replica.step(input, this.nowMs);
    for (const effect of effects) this.#perform(id, node, effect);
    return effects;
  }

  /** Makes the oldest pending write durable and sends its messages. */
  sync(id: ReplicaId): void {
    const node = this.node(id);
    const write = node.writes.shift();
    if (write === undefined || node.replica === undefined) return;
    this.trace.push(`  ${id} synced ${formatForTrace(write.persist.records)}`);
    this.#makeDurable(id, write);
    this.checker.onSentAfterPersist(id, write.persist.then);
    for (const { to, message } of write.persist.then) {
      if (to === id) this.step(id, { kind: 'message', from: id, message });
      else this.inFlight.push({ from: id, to, message });
    }
  }

  deliver(envelope: InFlightMessage): void {
    this.trace.push(`${envelope.from} ▸ ${envelope.to}: ${formatForTrace(envelope.message)}`);
    this.step(envelope.to, { kind: 'message', from: envelope.from, message: envelope.message });
  }

  /** The first `writesKept` pending writes reach the disk, but their messages are never sent. */
  crash(id: ReplicaId, writesKept: number, losesVote: boolean): void {
    const node = this.node(id);
    if (node.replica === undefined) return;
    for (const write of node.writes.slice(0, writesKept)) this.#makeDurable(id, write);
    node.writes = [];
    node.replica = undefined;
    node.firstSlot = node.durableFirstSlot;
    this.trace.push(`${id} crashes with ${formatForTrace(node.disk)}`);
    if (losesVote) this.#loseVote(id, node);
  }

  /** Starts the replica from the state recovered from its log. */
  start(id: ReplicaId): void {
    const node = this.node(id);
    if (node.replica !== undefined) return;
    const restored = this.#recover(node);
    node.dispatched = restored.decidedThrough;
    node.reads.clear();
    this.trace.push(`${id} starts, decided through ${restored.decidedThrough}`);
    const settings = settingsOf(id, this.#overrides);
    node.replica = new MultiPaxos(group(this.#voters), restored, settings, this.nowMs);
  }

  read(id: ReplicaId): void {
    const node = this.node(id);
    if (node.replica === undefined) return;
    this.#lastReadId += 1;
    const executed = [...this.nodes.values()].map((n) => n.replica?.view.executedThrough ?? 0);
    node.reads.set(this.#lastReadId, Math.max(...executed));
    this.step(id, { kind: 'read', read: this.#lastReadId });
  }

  #recover(node: ModelNode): RestoredState {
    const intact = node.disk.filter((record) => !node.unreadable.has(record));
    const restored = restoreFromRecords(intact, node.firstSlot);
    const lost = new Map<Slot, Ballot>();
    const votes = new Map(restored.votes);
    for (const record of node.disk) {
      if (record.kind !== 'vote' || record.slot <= restored.decidedThrough) continue;
      if (restored.decided.has(record.slot)) continue;
      // Only a newer vote can replace an unreadable one. An older vote must not.
      if (!node.unreadable.has(record)) lost.delete(record.slot);
      else lost.set(record.slot, record.vote.ballot);
    }
    for (const slot of lost.keys()) votes.delete(slot);
    return { ...restored, votes, lost };
  }

  #makeDurable(id: ReplicaId, { persist, firstSlot }: ModelNode['writes'][number]): void {
    const node = this.node(id);
    for (const record of persist.records) this.checker.oracle.onDurable(id, record);
    node.disk.push(...persist.records);
    node.durableFirstSlot = Math.max(node.durableFirstSlot, firstSlot);
  }

  /** Makes the newest vote unreadable, unless the log records its slot as decided. */
  #loseVote(id: ReplicaId, node: ModelNode): void {
    const { decidedThrough, decided } = this.checker.oracle.acceptor(id);
    const vote = node.disk.findLast((r) => r.kind === 'vote' && !node.unreadable.has(r));
    if (vote?.kind !== 'vote' || vote.slot <= decidedThrough || decided.has(vote.slot)) return;
    if (node.disk.findLast((r) => r.kind === 'vote' && r.slot === vote.slot) !== vote) return;
    this.trace.push(`  ${id} cannot read its ${formatForTrace(vote)}`);
    node.unreadable.add(vote);
  }

  #perform(id: ReplicaId, node: ModelNode, effect: Effect): void {
    this.trace.push(`  ${id}: ${formatForTrace(effect)}`);
    this.checker.onEffect(id, effect, node.dispatched);
    if (effect.kind === 'persist') {
      node.writes.push({ persist: effect, firstSlot: node.firstSlot });
    } else if (effect.kind === 'send') {
      this.inFlight.push({ from: id, to: effect.to, message: effect.message });
    } else if (effect.kind === 'execute') {
      node.dispatched = effect.slot;
      node.texts[effect.slot - 1] = textOf(effect.value);
    } else if (effect.kind === 'truncate-log') {
      node.firstSlot = Math.max(node.firstSlot, effect.before);
    } else if (effect.kind === 'serve') {
      this.#serve(id, node, effect);
    } else if (effect.kind === 'read-ready') {
      const requiredSlot = node.reads.get(effect.read);
      const executed = node.replica?.view.executedThrough ?? 0;
      check(
        requiredSlot !== undefined,
        () => `replica ${id} served a read twice or after a restart`,
      );
      check(
        executed >= (requiredSlot ?? 0),
        () =>
          `Q1: replica ${id} served a read at slot ${executed}, but ${requiredSlot} was executed`,
      );
      node.reads.delete(effect.read);
    } else if (effect.kind === 'violation') {
      throw new Error(`replica ${id} reported a violation: ${effect.reason}`);
    }
  }

  #serve(id: ReplicaId, node: ModelNode, serve: ServeEffect): void {
    const { to, fromSlot, through, bytesMax, firstSlot, decidedThrough } = serve;
    const pending = node.writes.flatMap((write) => write.persist.records);
    const intact = [...node.disk, ...pending].filter((record) => !node.unreadable.has(record));
    const log = valuesOf(intact);
    const values: Value[] = [];
    let bytes = 0;
    for (let slot = fromSlot; slot <= through; slot += 1) {
      const value = log.get(slot);
      if (value === undefined) throw new Error(`replica ${id} cannot serve missing slot ${slot}`);
      bytes += value.bytes.length;
      if (values.length > 0 && bytes > bytesMax) break;
      values.push(value);
    }
    const reply: Message = { kind: 'learn-reply', fromSlot, values, firstSlot, decidedThrough };
    this.checker.onEffect(id, { kind: 'send', to, message: reply }, node.dispatched);
    this.inFlight.push({ from: id, to, message: reply });
  }
}
