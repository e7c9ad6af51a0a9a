/** One replica of a `TestCluster`, which performs effects in place of the engine. */
import {
  defaultLimits,
  type Membership,
  type ReplicaId,
  type Slot,
  type StoreId,
  type Timings,
} from '@rsl/core';
import { fingerprintOf } from '@rsl/core/internal';
import {
  type Effect,
  emptyMembership,
  type Input,
  isVoter,
  type WrapperContext,
  type LogRecord,
  type Message,
  type ReadId,
  type ReplicaView,
} from '@rsl/core/protocol';
import { zeroDelayLinks } from '@rsl/core/src/paxos/links/link-view.ts';
import { MultiPaxos } from '@rsl/core/src/paxos/multi-paxos.ts';
import { allCompatible } from '@rsl/fixtures/config-change/capabilities.ts';
import { storeOf, textOf } from '@rsl/fixtures/config-change/memberships.ts';
import { SeededRandom } from '@rsl/testing';
import { ConfigurationChain } from '../../src/protocol/configuration-chain.ts';
import type { ChangeNotification, ConfigMessage } from '../../src/messages.ts';
import { check, type SafetyChecker } from './safety-checker.ts';
import { FakeDisk, type Snapshot } from './fake-disk.ts';

/** A message, with the sender's store and configuration at the time of sending. */
export interface Packet {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  readonly store: StoreId;
  readonly configuration: number;
  readonly fingerprint: number;
  readonly message: Message | ConfigMessage;
  readonly isChangeMessage: boolean;
}

export interface NodeOptions {
  readonly id: ReplicaId;
  readonly checker: SafetyChecker;
  readonly renewsLostStores: boolean;
  readonly timings: Timings;
  readonly send: (packet: Packet) => void;
  readonly onNotification: (notification: ChangeNotification) => void;
  /** Called when the set of peers that the replica connects to may have changed. */
  readonly onPeersChanged: () => void;
}

/** A `ConfigurationChain` of real Paxos instances, a fake disk, and a recording state machine. */
export class ChainNode {
  lacksRelease = false;
  readonly id: ReplicaId;
  disk = new FakeDisk();
  incarnation = 1;
  chain: ConfigurationChain | undefined;
  /** The configuration that outgoing packets are labeled with. */
  membership: Membership = emptyMembership;
  extraPeers: readonly ReplicaId[] = [];
  readonly connected = new Set<ReplicaId>();
  /** The text of every executed slot. */
  executed: string[] = [];
  /** The membership of the next slot to execute, if known. */
  appliedMembership: Membership | undefined;
  notifications: ChangeNotification[] = [];
  events: Effect[] = [];
  /** For each pending read, the slot that it must observe. */
  readonly reads = new Map<ReadId, Slot>();
  readonly completedReads = new Set<ReadId>();
  /** The replica became a voter, and must confirm that its store was not rolled back (S2a). */
  isAwaitingRollbackCheck = false;
  /** The store was created by the current run. */
  #isNewStore = true;
  /** While set, `TestCluster.settle` does not complete this replica's writes. */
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
    if (this.chain === undefined) throw new Error(`replica ${this.id} is not running`);
    return this.chain.view;
  }

  get snapshot(): Snapshot {
    const { executed, appliedMembership } = this;
    if (appliedMembership === undefined)
      throw new Error('the membership of the next slot is not known yet');
    return { slot: executed.length, membership: appliedMembership, texts: [...executed] };
  }

  start(nowMs: number): void {
    const { membership, snapshot } = this.disk;
    if (membership === undefined) throw new Error(`replica ${this.id} has no group`);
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
    const randomInt: WrapperContext['randomInt'] = (limit) => random.nextInt(limit);
    this.#nowMs = nowMs;
    this.chain = new ConfigurationChain({
      createProtocol: (configuration, state) =>
        new MultiPaxos(configuration, state, { self, store, limits, timings, random }, this.#nowMs),
      membership,
      restored,
      lingerMs: 5_000,
      replica: {
        self,
        store,
        isNewStore: this.#isNewStore,
        limits,
        timings,
        randomInt,
        links: () => zeroDelayLinks,
        firstUsableSnapshotSlot: () => (this.lacksRelease ? undefined : 0),
        ...allCompatible,
      },
      renewsLostStores: this.#options.renewsLostStores,
    });
  }

  /** The first `durableAppends` pending appends reach the disk, and the rest are lost. */
  crash(durableAppends = 0): void {
    this.disk.persistAppends(durableAppends);
    this.disk.pendingWrites.length = 0;
    this.chain = undefined;
    this.connected.clear();
    this.#isNewStore = false;
    this.isAwaitingRollbackCheck = false;
    this.reads.clear();
    this.extraPeers = [];
  }

  /** One engine turn: the input, any `executed` report, and `turn-end`, with a single append. */
  runTurn(input: Input, nowMs: number): void {
    const { chain } = this;
    if (chain === undefined) return;
    this.#nowMs = nowMs;
    const turn: Turn = { records: [], then: [], isDirty: false };
    const step = (next: Input): void => {
      for (const effect of chain.step(next, nowMs)) this.#perform(effect, turn);
    };
    const before = this.executed.length;
    step(input);
    if (this.executed.length > before) step({ kind: 'executed', through: this.executed.length });
    if (chain.view.needsTurnEnd === true) step({ kind: 'turn-end' });
    if (turn.isDirty) this.disk.pendingWrites.push(turn);
  }

  /** Makes the oldest pending append durable, and runs its callbacks. */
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
      case 'change-send':
        return this.#send(effect.to, effect.message as ConfigMessage, true);
      case 'change-send-durable':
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
        check(
          effect.slot === this.executed.length + 1,
          () => `P7: ${this.id} executed slot ${effect.slot} out of order`,
        );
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
        const identity = { self: this.id, store };
        const becameVoter = !isVoter(membership, identity) && isVoter(effect.membership, identity);
        if (becameVoter && !this.#isNewStore) this.isAwaitingRollbackCheck = true;
        this.membership = effect.membership;
        this.appliedMembership = effect.membership;
        return this.#options.onPeersChanged();
      }
      case 'set-extra-peers':
        this.extraPeers = effect.peers.map(({ id }) => id);
        return this.#options.onPeersChanged();
      case 'change-notification':
        this.notifications.push(effect.notification as ChangeNotification);
        return this.#options.onNotification(effect.notification as ChangeNotification);
      case 'read-ready':
        return this.#onReadReady(effect.read);
      case 'violation':
        throw new Error(`replica ${this.id} reported a violation: ${effect.reason}`);
      default:
        this.events.push(effect);
    }
  }

  /** A read must observe every slot that any replica had executed when it was issued (Q1). */
  #onReadReady(read: ReadId): void {
    const minSlot = this.reads.get(read);
    check(minSlot !== undefined, () => `${this.id} completed read ${read}, which is not pending`);
    const slot = this.executed.length;
    check(
      slot >= (minSlot ?? 0),
      () => `Q1: ${this.id} read at slot ${slot}, before slot ${minSlot}`,
    );
    this.reads.delete(read);
    this.completedReads.add(read);
  }

  /** A message may reveal only state that is durable (R4, R5). */
  #checkDurable(message: ConfigMessage): void {
    const { disk, id } = this;
    const durableNumber = disk.membership?.number ?? 0;
    if (message.kind === 'announce') {
      const { number } = message.membership;
      check(
        durableNumber >= number,
        () => `R4: ${id} announced configuration ${number} before its fsync`,
      );
    } else if (message.kind === 'status') {
      const { number, availableThrough: through } = message;
      check(
        durableNumber >= number,
        () => `R5: ${id} reported configuration ${number} before its fsync`,
      );
      check(disk.through >= through, () => `R5: ${id} reported slot ${through} before its fsync`);
    }
  }

  #send(to: ReplicaId, message: Message | ConfigMessage, isChangeMessage = false): void {
    const { checker, send } = this.#options;
    if (isChangeMessage) this.#checkDurable(message as ConfigMessage);
    if (!isChangeMessage && message.kind === '2a')
      checker.onProposed(message.ballot, message.slot, message.value);
    const { group, number: configuration } = this.membership;
    if (group === emptyMembership.group)
      throw new Error(`${this.id} sent a message without a group`);
    const fingerprint = fingerprintOf(this.membership);
    const { id: from, store } = this;
    send({ from, to, store, configuration, fingerprint, message, isChangeMessage });
  }

  #serve({ to, ...request }: Extract<Effect, { kind: 'serve' }>): void {
    const { bytesMax, decidedThrough, firstSlot, fromSlot, through } = request;
    const values = [];
    let bytes = 0;
    for (let slot = fromSlot; slot <= through; slot += 1) {
      const value = this.disk.valueOf(slot);
      if (value === undefined) throw new Error(`${this.id} cannot serve missing slot ${slot}`);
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
