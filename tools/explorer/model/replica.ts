/**
 * One replica of the model: the real protocol, and a small stand-in for the engine that performs
 * its effects. It checks the invariants that concern only this replica.
 *
 * All state is in fields and none is in closures, because the search compares replicas by their
 * fields. Each replica has its own clock, which advances only in its `tick` and `timeout` events.
 */
import { type ConfigMessage } from '@rsl/config-change/src/messages.ts';
import type { Ballot, Membership, ReplicaId, Slot } from '@rsl/core';
import { fingerprintOf } from '@rsl/core/internal';
import type { Effect, Input, LogRecord, Message, Protocol, Value } from '@rsl/core/protocol';
import { channels } from '@rsl/core/src/codec/frame.ts';
import { messageKinds } from '@rsl/core/src/codec/message-codec.ts';
import { batch, storeOf } from '@rsl/fixtures/config-change/memberships.ts';
import { Disk } from './disk.ts';
import {
  type Action,
  type Arrival,
  describe,
  type Event,
  type Output,
  type Payload,
} from './events.ts';
import { isBelow, isSameBallot, Violation } from './invariants.ts';
import { createProtocol, type Group } from './protocol.ts';
import { type Budget, type ReplicaBounds, replicaIdsOf } from './scenario.ts';

type Serve = Extract<Effect, { kind: 'serve' }>;
/** Something to do once the earlier writes are durable. */
type Deferred = { readonly to: ReplicaId } & (Payload | { readonly serve: Serve });

interface Write {
  readonly records: readonly LogRecord[];
  /** Keyed by description, so that repeating a request does not make the state grow. */
  readonly then: Record<string, Deferred>;
}

const waitMs = { tick: 200, timeout: 1_000 };
const plainActions = [
  'campaign',
  'change',
  'transfer',
  'tick',
  'timeout',
  'crash',
  'wipe',
] as const;
const restarts: readonly Event['kind'][] = ['crash', 'damage', 'wipe'];

export class ModelReplica {
  readonly id: ReplicaId;
  nowMs = 0;
  restarts = 0;
  readonly group: Group;
  disk: Disk;
  /** Undefined during the scenario's setup, which is not bounded. */
  bounds: ReplicaBounds | undefined;
  /** How often each event has happened since the setup. */
  readonly used: Record<keyof Budget, number> = {
    campaign: 0,
    ownCampaign: 0,
    propose: 0,
    read: 0,
    change: 0,
    transfer: 0,
    tick: 0,
    timeout: 0,
    crash: 0,
    damage: 0,
    wipe: 0,
    truncate: 0,
  };
  protocol!: Protocol;
  membership: Membership;
  writes: Write[] = [];
  commandCount = 0;
  dispatchedThrough: Slot = 0;
  executedThrough: Slot = 0;
  /** For each pending read, the slot that it must see. */
  readonly reads = new Map<number, Slot>();
  /** The messages that may not arrive again; see `isQueuedOnArrival`. */
  readonly received: string[] = [];
  /** The inputs and outputs of the current event. */
  inputs: Input[] = [];
  outputs: Output[] = [];

  private constructor(group: Group, id: ReplicaId) {
    this.group = group;
    this.id = id;
    this.membership = group.membership;
    this.disk = new Disk(storeOf(id), group.membership);
  }

  static async start(group: Group, id: ReplicaId): Promise<ModelReplica> {
    const replica = new ModelReplica(group, id);
    await replica.#recover();
    return replica;
  }

  endSetup(): void {
    this.bounds = this.group.scenario.replicas[this.id - 1];
  }

  /** The actions that are possible now. */
  get actions(): Action[] {
    const { scenario } = this.group;
    const { firstSlot, freeSlots, proposedThrough } = this.protocol.view;
    const kinds: Exclude<Action['kind'], 'damage'>[] = [...plainActions];
    if (freeSlots > 0 && proposedThrough < scenario.slotsMax) kinds.push('propose');
    if (this.dispatchedThrough >= firstSlot) kinds.push('truncate');
    if (this.executedThrough < this.dispatchedThrough) kinds.push('execute');
    if (this.writes.length > 0) kinds.push('sync');
    const actions: Action[] = kinds.map((kind) => ({ kind, text: kind }));
    for (let slot = 1; slot <= scenario.slotsMax; slot += 1) {
      if (this.disk.hasVote(slot)) actions.push({ kind: 'damage', slot, text: `damage ${slot}` });
    }
    return actions.filter((action) => this.allows(action));
  }

  /** True if the bounds allow `event` now. */
  allows(event: Event): boolean {
    const { bounds } = this;
    const { kind } = event;
    if (bounds === undefined || kind === 'sync') return true;
    if (!restarts.includes(kind) && this.isAwaitingDisk) return false;
    if (kind === 'receive') return !this.received.includes(event.text);
    return kind === 'execute' || this.used[kind] < (bounds[kind] ?? 0);
  }

  get isAwaitingDisk(): boolean {
    return this.writes.length > (this.bounds?.pendingWritesMax ?? 0);
  }

  /** True if the protocol has started more campaigns by itself than the bounds allow. */
  get isOutOfBounds(): boolean {
    return this.used.ownCampaign > (this.bounds?.ownCampaign ?? 0);
  }

  /** Performs an event that is possible now. Rejects with a `Violation` if it breaks a rule. */
  async perform(event: Event): Promise<Output[]> {
    const { kind } = event;
    if (this.bounds !== undefined && kind in this.used) this.used[kind as keyof Budget] += 1;
    try {
      if (kind === 'damage') this.disk.damage(event.slot);
      if (kind === 'wipe')
        this.disk = new Disk(storeOf(this.id, /* incarnation */ 2), this.membership);
      if (restarts.includes(kind)) {
        this.restarts += 1;
        await this.#recover();
      } else this.#begin(event);
      this.#runTurn();
      while (this.bounds?.pendingWritesMax === undefined && this.writes.length > 0) {
        this.#sync();
        this.#runTurn();
      }
    } catch (error) {
      throw Violation.from(error);
    }
    return this.outputs.splice(0);
  }

  #begin(event: Event): void {
    switch (event.kind) {
      case 'receive':
        return this.#receive(event);
      case 'sync':
        return this.#sync();
      case 'execute':
        return this.#execute();
      case 'campaign':
        return this.#step({ kind: 'campaign' });
      case 'transfer':
        return this.#step({ kind: 'transfer', to: undefined });
      case 'truncate':
        return this.#step({ kind: 'truncate', before: this.dispatchedThrough + 1 });
      case 'propose':
        // Replica 1 proposes a1, a2 and so on, and replica 2 proposes b1, b2 and so on.
        this.commandCount += 1;
        return this.#step({ kind: 'propose', value: commandOf(this.id, this.commandCount) });
      case 'read':
        this.reads.set(this.used.read, event.slot);
        return this.#step({ kind: 'read', read: this.used.read });
      case 'change': {
        const call = { kind: 'change', requestId: 1, timeoutMs: 60_000 };
        const response = { ...call, ...this.group.scenario.change };
        this.#step({ kind: 'change-submission', submission: response });
        return this.#step({ kind: 'tick' });
      }
      case 'tick':
      case 'timeout':
        // Some timers start on one tick and expire on a later one.
        this.#step({ kind: 'tick' });
        this.nowMs += waitMs[event.kind];
        return this.#step({ kind: 'tick' });
      default:
        throw new Error(`unexpected event: ${event.text}`);
    }
  }

  async #recover(): Promise<void> {
    const { membership = this.membership, restored } = await this.disk.recover();
    this.writes = [];
    this.reads.clear();
    this.membership = membership;
    this.dispatchedThrough = restored.decidedThrough;
    this.executedThrough = restored.decidedThrough;
    for (let slot = restored.firstSlot; slot <= restored.decidedThrough; slot += 1)
      this.#claimDecision('restarted with', slot, this.#readDecided(slot));
    this.protocol = createProtocol(this.group, this, membership, restored);
  }

  #readDecided(slot: Slot): Value {
    const value = this.disk.valueAt(slot);
    if (value !== undefined) return value;
    throw new Violation('order', `replica ${this.id} has no value for the decided slot ${slot}`);
  }

  #receive({ from, membership, payload, text }: Arrival & { kind: 'receive' }): void {
    const isCurrent = membership === undefined || membership.number === this.membership.number;
    const isEarly = membership !== undefined && membership.number > this.membership.number;
    if (isQueuedOnArrival(payload, isEarly) && this.bounds !== undefined) {
      this.received.push(text);
      this.received.sort();
    }
    if (isCurrent || payload.isChange) return this.#step(inputOf(from, payload));
    const sender = { from, store: storeOf(from), fingerprint: fingerprintOf(membership) };
    const { message } = payload;
    this.#step({
      kind: 'cross-config-message',
      ...sender,
      configuration: membership.number,
      message,
    });
  }

  /** Finishes a pass of the engine's loop. */
  #runTurn(): void {
    this.#drainInputs();
    // Subscribe every follower, so that `decided` messages are explored. The network may lose them.
    for (const from of this.protocol.view.followers?.keys() ?? [])
      this.#step({ kind: 'message', from, message: { kind: 'subscribe' } });
    this.#step({ kind: 'turn-end' });
    this.#drainInputs();
  }

  #drainInputs(): void {
    for (;;) {
      const input = this.inputs.shift();
      if (input !== undefined) this.#step(input);
      else if (this.bounds?.executesLate || this.executedThrough === this.dispatchedThrough) return;
      else this.#execute();
    }
  }

  #execute(): void {
    const slot = this.dispatchedThrough;
    this.executedThrough = slot;
    const { scenario } = this.group;
    for (const to of replicaIdsOf(scenario)) {
      if (scenario.replicas[to - 1]?.read === undefined) continue;
      this.outputs.push({ kind: 'read', to, slot, text: `read after slot ${slot}` });
    }
    this.#step({ kind: 'executed', through: slot });
  }

  #step(input: Input): void {
    const before = this.protocol.view.ballot;
    for (const effect of this.protocol.step(input, this.nowMs)) this.#performEffect(effect);
    const { ballot } = this.protocol.view;
    const hasCampaigned = ballot.round > 0 && !isSameBallot(ballot, before);
    if (hasCampaigned && input.kind !== 'campaign' && this.bounds) this.used.ownCampaign += 1;
  }

  #performEffect(effect: Effect): void {
    switch (effect.kind) {
      case 'persist':
        if (effect.records.length > 0) this.writes.push({ records: effect.records, then: {} });
        for (const { to, message } of effect.then) this.#defer({ to, isChange: false, message });
        return;
      case 'send':
        return this.#send(effect.to, { isChange: false, message: effect.message });
      case 'change-send':
        return this.#send(effect.to, { isChange: true, message: effect.message as ConfigMessage });
      case 'change-send-durable':
        return this.#defer({
          to: effect.to,
          isChange: true,
          message: effect.message as ConfigMessage,
        });
      case 'serve':
        return this.#defer({ to: effect.to, serve: effect });
      case 'execute':
        return this.#onDispatched(effect);
      case 'read-ready':
        return this.#onReadReady(effect.read);
      case 'configured':
        this.membership = effect.membership;
        this.#claimConfiguration('entered', effect.membership);
        // The model has no logs that were restored from a backup.
        if (this.restarts > 0) this.inputs.push({ kind: 'rollback-check-passed' });
        return;
      case 'truncate-log':
        return this.#truncate(effect.before);
      case 'violation':
        throw new Violation('violation', `replica ${this.id} ${effect.reason}`);
      default:
        return; // The other effects only inform the application or manage connections.
    }
  }

  #onDispatched({ membership, slot, value }: Extract<Effect, { kind: 'execute' }>): void {
    if (slot !== this.dispatchedThrough + 1) {
      const detail = `executed slot ${slot} after slot ${this.dispatchedThrough}`;
      throw new Violation('order', `replica ${this.id} ${detail}`);
    }
    this.dispatchedThrough = slot;
    this.#claimDecision('executed', slot, value);
    if (membership.number > 1) this.#claimConfiguration('executed in', membership);
  }

  /** A restart takes the earlier slots from a snapshot, which can hold only executed slots. */
  #truncate(before: Slot): void {
    this.disk.firstSlot = before;
    if (before <= this.executedThrough + 1) return;
    throw new Violation(
      'order',
      `replica ${this.id} dropped slot ${before - 1} before executing it`,
    );
  }

  #onReadReady(read: number): void {
    const slot = this.reads.get(read) ?? Infinity;
    this.reads.delete(read);
    if (this.executedThrough >= slot) return;
    const detail = `replica ${this.id} read at slot ${this.executedThrough}`;
    throw new Violation('read', `${detail}, but slot ${slot} was executed before the read began`);
  }

  #claimDecision(verb: string, slot: Slot, value?: Value): void {
    const what = value === undefined ? '' : `${describe(value)} in `;
    const text = `replica ${this.id} ${verb} ${what}slot ${slot}`;
    this.outputs.push({ kind: 'decision', slot, value, text });
  }

  #claimConfiguration(verb: string, membership: Membership): void {
    this.outputs.push({ kind: 'configuration', membership, text: `replica ${this.id} ${verb}` });
  }

  #addFact(voter: ReplicaId | undefined, ballot: Ballot, slot: Slot, value: Value): void {
    const who = voter === undefined ? 'a leader proposed' : `replica ${voter} voted for`;
    const text = `${who} ${describe(value)} in slot ${slot} in ballot ${describe(ballot)}`;
    this.outputs.push({ kind: 'fact', voter, ballot, slot, value, text });
  }

  /** Runs `deferred` with the newest write. A longer delay would look like a slow network. */
  #defer(deferred: Deferred): void {
    const write = this.writes.at(-1);
    if (write === undefined) return this.#run(deferred);
    const { kind } = 'serve' in deferred ? deferred.serve : deferred.message;
    write.then[`${kind} ${describe(deferred)}`] = deferred;
  }

  #sync(): void {
    const { records, then } = this.writes.shift() as Write;
    for (const record of records) {
      if (record.kind === 'decided') this.#claimDecision('recorded', record.slot, record.value);
      if (record.kind === 'vote') {
        const { ballot, value } = record.vote;
        const { promised } = this.disk;
        if (isBelow(ballot, promised)) {
          const detail = `voted in ${describe(ballot)} after promising ${describe(promised)}`;
          throw new Violation('promise', `replica ${this.id} ${detail}`);
        }
        this.#addFact(this.id, ballot, record.slot, value);
      }
      this.disk.append(record);
    }
    for (const deferred of Object.values(then)) this.#run(deferred);
  }

  #run(deferred: Deferred): void {
    if (!('serve' in deferred)) return this.#send(deferred.to, deferred);
    const { bytesMax, decidedThrough, firstSlot, fromSlot, through, to } = deferred.serve;
    if (fromSlot < this.disk.firstSlot) return;
    const values: Value[] = [];
    for (let slot = fromSlot, bytes = 0; slot <= through; slot += 1) {
      const value = this.#readDecided(slot);
      bytes += value.bytes.length;
      if (values.length > 0 && bytes > bytesMax) break;
      values.push(value);
    }
    const message: Message = { kind: 'learn-reply', fromSlot, values, firstSlot, decidedThrough };
    this.#send(to, { isChange: false, message });
  }

  #send(to: ReplicaId, payload: Payload): void {
    const { isChange, message } = payload;
    this.#checkMessage(message);
    if (to === this.id) {
      this.inputs.push(inputOf(to, payload));
      return;
    }
    if (this.bounds !== undefined && this.group.scenario.lost?.includes(message.kind)) return;
    const isTagged = !isChange && messageKinds[message.kind][0] === channels.paxos;
    const membership = isTagged ? this.membership : undefined;
    const tag = isTagged && this.membership.number > 1 ? ` in ${this.membership.number}` : '';
    const text = `receive ${message.kind} from ${this.id}${tag}: ${describe(message)}`;
    this.outputs.push({ kind: 'receive', from: this.id, to, payload, membership, text });
  }

  /** Checks that the disk and the decided log support what `message` says. */
  #checkMessage(message: Message | ConfigMessage): void {
    const { disk } = this;
    let isDurable = true;
    if (message.kind === '1a' || message.kind === '1b') {
      isDurable = !isBelow(disk.promised, message.ballot);
    } else if (message.kind === 'announce') {
      isDurable = disk.membership.number >= message.membership.number;
    } else if (message.kind === '2a') {
      this.#addFact(undefined, message.ballot, message.slot, message.value);
    } else if (message.kind === '2b') {
      for (let slot = 1; slot <= message.through; slot += 1) {
        if (disk.hasVote(slot, message.ballot)) continue;
        this.#claimDecision('has no durable vote and yet acknowledged', slot);
      }
    } else if (message.kind === 'learn-reply') {
      for (const [i, value] of message.values.entries())
        this.#claimDecision('served', message.fromSlot + i, value);
    }
    if (isDurable) return;
    const detail = `replica ${this.id} sent ${message.kind} too early: ${describe(message)}`;
    throw new Violation('durability', detail);
  }
}

const commandOf = (id: ReplicaId, count: number): Value =>
  batch(`${String.fromCharCode('a'.charCodeAt(0) + id - 1)}${count}`);

const inputOf = (from: ReplicaId, { isChange, message }: Payload): Input =>
  isChange ? { kind: 'change-message', from, message } : { kind: 'message', from, message };

/**
 * True if the receiver queues every copy of the message. Duplicates would then lead to ever new
 * states, so such a message arrives at most once. `isEarly` means that it belongs to a later
 * configuration.
 */
const isQueuedOnArrival = ({ message: { kind } }: Payload, isEarly: boolean): boolean =>
  kind === 'read-request' || (isEarly && (kind === '1a' || kind === 'heartbeat'));
