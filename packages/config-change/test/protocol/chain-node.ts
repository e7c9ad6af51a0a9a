import { defaultLimits, type Timings } from '@rsl/core';
import {
  type Effect,
  fingerprintOf,
  type Input,
  isVoter,
  type LayerContext,
  type LogRecord,
  type Membership,
  type Message,
  emptyMembership,
  type ReadId,
  type ReplicaId,
  MultiPaxos,
  type ReplicaView,
  type Slot,
  type StoreId,
} from '@rsl/core/protocol';
import { SeededRandom } from '@rsl/core/testing';
import { ConfigurationChain } from '../../src/protocol/configuration-chain.ts';
import type { ChangeNotification, ConfigMessage } from '../../src/messages.ts';
import { storeOf, textOf } from './fixture.ts';
import { check, type SafetyChecker } from './safety-checker.ts';
import { FakeDisk, type Snapshot } from './fake-disk.ts';

/** What is said, by whom, and in which configuration it was when it said so. */
export interface Packet {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  readonly store: StoreId;
  readonly configuration: number;
  readonly fingerprint: number;
  readonly message: Message | ConfigMessage;
  readonly isLayerMessage: boolean;
}

export interface NodeOptions {
  readonly id: ReplicaId;
  readonly checker: SafetyChecker;
  readonly renewsLostStores: boolean;
  readonly timings: Timings;
  readonly send: (letter: Packet) => void;
  readonly onNotification: (order: ChangeNotification) => void;
  /** It keeps connections with others from now on. */
  readonly onPeersChanged: () => void;
}

/** One replica: the chain around real ones, its disk, and a state machine that remembers. */
export class ChainNode {
  readonly id: ReplicaId;
  disk = new FakeDisk();
  incarnation = 1;
  chain: ConfigurationChain | undefined;
  /** What is sent says so. */
  membership: Membership = emptyMembership;
  extraPeers: readonly ReplicaId[] = [];
  readonly connected = new Set<ReplicaId>();
  /** The text of every slot that the state machine has executed, and who governed it. */
  executed: string[] = [];
  appliedMembership: Membership | undefined;
  notifications: ChangeNotification[] = [];
  events: Effect[] = [];
  /** What must be in a read's answer, by its number. */
  readonly reads = new Map<ReadId, Slot>();
  readonly completedReads = new Set<ReadId>();
  /** It was given a vote, and asks whether others remember a later life of its store (S2a). */
  isAwaitingAdmission = false;
  /** This life's store was made at this start. */
  #isNewStore = true;
  /** Turns whose writes are not done until the test says so. */
  isStalled = false;
  readonly #options: NodeOptions;
  #nowMs = 0;

  constructor(options: NodeOptions) {
    this.#options = options;
    this.id = options.id;
  }

  get store(): StoreId {
    return storeOf(this.id, this.incarnation);
  }

  get view(): ReplicaView {
    if (this.chain === undefined) throw new Error(`${this.id} does not run`);
    return this.chain.view;
  }

  get snapshot(): Snapshot {
    const { executed, appliedMembership } = this;
    if (appliedMembership === undefined)
      throw new Error('nobody knows yet who governs the next slot');
    return { slot: executed.length, membership: appliedMembership, texts: [...executed] };
  }

  start(nowMs: number): void {
    const { membership, snapshot } = this.disk;
    if (membership === undefined) throw new Error(`${this.id} is in no group`);
    this.membership = membership;
    const restored = this.disk.recover();
    this.executed = [...(snapshot?.texts ?? [])];
    this.appliedMembership = snapshot?.membership;
    for (let slot = this.executed.length + 1; slot <= restored.decidedThrough; slot += 1) {
      const value = this.disk.valueOf(slot);
      if (value === undefined) throw new Error(`P11: ${this.id} has no value in slot ${slot}`);
      this.#options.checker.onExecuted(this.id, slot, value);
      this.executed.push(textOf(value));
    }
    const limits = defaultLimits;
    const { timings } = this.#options;
    const random = new SeededRandom(this.id * 1_000 + this.incarnation);
    const { store, id: self } = this;
    const randomInt: LayerContext['randomInt'] = (limit) => random.nextInt(limit);
    this.#nowMs = nowMs;
    this.chain = new ConfigurationChain({
      createProtocol: (of, from) =>
        new MultiPaxos(of, from, { self, store, limits, timings, random }, this.#nowMs),
      membership,
      restored,
      layerContext: { self, store, isNewStore: this.#isNewStore, limits, timings, randomInt },
      renewsLostStores: this.#options.renewsLostStores,
    });
  }

  /** Of what is on its way to the disk, the first `kept` turns get there. */
  crash(kept = 0): void {
    this.disk.persistAppends(kept);
    this.disk.pendingWrites.length = 0;
    this.chain = undefined;
    this.connected.clear();
    this.#isNewStore = false;
    this.isAwaitingAdmission = false;
    this.reads.clear();
    this.extraPeers = [];
  }

  /** One turn of a host: what happened, what was executed, the end of it; one append. */
  runTurn(input: Input, nowMs: number): void {
    const { chain } = this;
    if (chain === undefined) return;
    this.#nowMs = nowMs;
    const turn: Turn = { records: [], then: [], isDirty: false };
    const step = (one: Input): void => {
      for (const effect of chain.step(one, nowMs)) this.#perform(effect, turn);
    };
    const before = this.executed.length;
    step(input);
    if (this.executed.length > before) step({ kind: 'executed', through: this.executed.length });
    step({ kind: 'turn-end' });
    if (turn.isDirty) this.disk.pendingWrites.push(turn);
  }

  /** The oldest turn that was given to the log is durable. */
  syncOne(): void {
    const [first] = this.disk.pendingWrites;
    this.disk.persistAppends(1);
    for (const run of first?.then ?? []) run();
  }

  #perform(effect: Effect, turn: Turn): void {
    const { checker } = this.#options;
    switch (effect.kind) {
      case 'persist':
        turn.isDirty = true;
        turn.records.push(...effect.records);
        for (const { message, to } of effect.then) turn.then.push(() => this.#send(to, message));
        return;
      case 'send':
        return this.#send(effect.to, effect.message);
      case 'layer-send':
        return this.#send(effect.to, effect.message as ConfigMessage, true);
      case 'layer-send-durable':
        turn.isDirty = true;
        turn.then.push(() => this.#send(effect.to, effect.message as ConfigMessage, true));
        return;
      case 'serve':
        turn.isDirty = true;
        turn.then.push(() => this.#serve(effect));
        return;
      case 'truncate-log':
        turn.isDirty = true;
        turn.then.push(() => void (this.disk.firstSlot = effect.before));
        return;
      case 'execute':
        check(effect.slot === this.executed.length + 1, () => `P7: ${this.id} at ${effect.slot}`);
        checker.onExecuted(this.id, effect.slot, effect.value, effect.membership);
        this.executed.push(textOf(effect.value));
        this.appliedMembership = textOf(effect.value) === '(stop)' ? undefined : effect.membership;
        return;
      case 'configured': {
        const { membership, store } = this;
        checker.onConfiguration(this.id, effect.membership);
        checker.onConfigurationLeft(
          this.id,
          store,
          membership,
          effect.membership,
          this.executed.length,
        );
        const about = { self: this.id, store };
        const isGiven = !isVoter(membership, about) && isVoter(effect.membership, about);
        if (isGiven && !this.#isNewStore) this.isAwaitingAdmission = true;
        this.membership = effect.membership;
        this.appliedMembership = effect.membership;
        return this.#options.onPeersChanged();
      }
      case 'add-peers':
        this.extraPeers = effect.peers.map(({ id }) => id);
        return this.#options.onPeersChanged();
      case 'layer-request':
        this.notifications.push(effect.request as ChangeNotification);
        return this.#options.onNotification(effect.request as ChangeNotification);
      case 'read-ready':
        return this.#onReadReady(effect.read);
      case 'alarm':
        throw new Error(`${this.id} alarms: ${effect.reason}`);
      default:
        this.events.push(effect);
    }
  }

  /** Q1: whatever anybody had executed when it was asked. */
  #onReadReady(read: ReadId): void {
    const floor = this.reads.get(read);
    check(floor !== undefined, () => `${this.id} answers read ${read}, which nobody waits for`);
    const at = this.executed.length;
    check(at >= (floor ?? 0), () => `Q1: ${this.id} reads at ${at}, and ${floor} was executed`);
    this.reads.delete(read);
    this.completedReads.add(read);
  }

  /** What a word reveals is durable (R4, R5). */
  #reveal(word: ConfigMessage): void {
    const { disk, id } = this;
    const known = disk.membership?.number ?? 0;
    if (word.kind === 'announce') {
      const { number } = word.membership;
      check(known >= number, () => `R4: ${id} announces ${number}, and may forget it`);
    } else if (word.kind === 'status') {
      const { number, through } = word;
      check(known >= number, () => `R5: ${id} says it is in ${number}, and may forget it`);
      check(disk.through >= through, () => `R5: ${id} says it has ${through}, and may lose it`);
    }
  }

  #send(to: ReplicaId, message: Message | ConfigMessage, isLayerMessage = false): void {
    const { checker, send } = this.#options;
    if (isLayerMessage) this.#reveal(message as ConfigMessage);
    if (!isLayerMessage && message.kind === '2a')
      checker.onProposed(message.ballot, message.slot, message.value);
    const { group, number: configuration } = this.membership;
    if (group === emptyMembership.group) throw new Error(`${this.id} speaks and is in no group`);
    const fingerprint = fingerprintOf(this.membership);
    const { id: from, store } = this;
    send({ from, to, store, configuration, fingerprint, message, isLayerMessage });
  }

  #serve({ to, ...ask }: Extract<Effect, { kind: 'serve' }>): void {
    const { bytesMax, decidedThrough, firstSlot, fromSlot, through } = ask;
    const values = [];
    let bytes = 0;
    for (let slot = fromSlot; slot <= through; slot += 1) {
      const value = this.disk.valueOf(slot);
      if (value === undefined) throw new Error(`${this.id} serves ${slot}, and does not have it`);
      bytes += value.bytes.length;
      if (values.length > 0 && bytes > bytesMax) break;
      values.push(value);
    }
    this.#send(to, { kind: 'learn-reply', fromSlot, values, firstSlot, decidedThrough });
  }
}

interface Turn {
  readonly records: LogRecord[];
  readonly then: (() => void)[];
  isDirty: boolean;
}
