import type { EngineMessage } from '../codec/engine-codec.ts';
import { ClosedError, StoreRollbackError, type RslError } from '../errors/errors.ts';
import type { Input } from '../paxos/input.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { Membership, ReplicaId } from '../paxos/membership.ts';
import type { Message } from '../paxos/messages.ts';
import type { Protocol, RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Clock } from '../ports/clock.ts';
import type { LayerResponse } from '../ports/layer.ts';
import type { Endpoint, PeerAddress, PeerIdentity, TransportEvents } from '../ports/transport.ts';
import type { Bootstrapper } from './bootstrapper.ts';
import type { Application, Engine, EngineMetrics, EngineStatus } from '../boundary.ts';
import { handleEngineMessage } from './engine-messages.ts';
import {
  type LocalEngineOptions,
  type EngineComponents,
  createComponents,
} from './engine-components.ts';
import { routeFrame } from './inbound.ts';
import { carriesValues } from './outbound.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import { collectCounters, buildEngineStatus } from './status.ts';

/**
 * The only loop: inputs in, effects out, a turn at a time. It performs and decides nothing. It is
 * the engine of a replica; see `halves.ts` for the other half.
 */
export class LocalEngine implements Engine, TransportEvents {
  readonly #options: LocalEngineOptions;
  readonly #clock: Clock;
  readonly #application: Application;
  readonly #parts: EngineComponents;
  readonly #connected = new Map<ReplicaId, PeerIdentity>();
  #endpoint: Endpoint | undefined;
  #protocol: Protocol | undefined;
  #inputs: Input[] = [];
  /** What layers heard from their other halves before there was a protocol. */
  readonly #early: Input[] = [];
  #restored: RestoredState;
  #executedTold: Slot = 0;
  #turnDue = false;
  #tickDue = false;
  #stopped = false;
  #renewing = false;
  #failure: RslError | undefined;

  constructor(options: LocalEngineOptions) {
    this.#options = options;
    this.#clock = options.clock;
    this.#application = options.application;
    this.#restored = options.recovered.restored;
    this.#parts = createComponents(options, {
      endpoint: () => this.#endpoint,
      connectedPeers: () => this.#connected.values(),
      isStopped: () => this.#stopped || this.#renewing,
      deliver: (to, message) => this.#reveal(to, message),
      persist: (record, then) => this.#persist(record, then),
      onBootstrapped: (membership) => this.#onFormed(membership),
      connect: (peers) => this.#endpoint?.setPeers(peers),
      admit: () => this.#admit(),
      onRollbackDetected: (position) => this.#onOldCopy(position),
      fail: (error) => this.fail(error),
      protocol: () => this.#protocol,
      hasInputs: () => this.#inputs.length > 0,
      scheduleTick: () => this.#tickComes(),
      onWake: () => this.#inputs.push({ kind: 'woken' }),
      wake: () => this.wake(),
      deliverLayerMessage: (channel, message) =>
        this.#bring({ kind: 'layer-message', channel, from: options.self, message }),
    });
  }

  get protocol(): Protocol | undefined {
    return this.#protocol;
  }

  get membership(): Membership {
    return this.#parts.membershipTracker.membership;
  }

  get failure(): RslError | undefined {
    return this.#failure;
  }

  /** The progress that its protocol goes by: what it has been told. */
  get executedThrough(): Slot {
    return this.#application.progress.executedThrough;
  }

  get isQuiescent(): boolean {
    return this.#parts.quiescence.isQuiescent;
  }

  get isStopped(): boolean {
    return this.#stopped;
  }

  isConnected(id: ReplicaId, store: string): boolean {
    return this.#connected.get(id)?.store === store;
  }

  /** Its application has executed what is `restored`. */
  start(open: (events: TransportEvents) => Endpoint, restored: RestoredState): void {
    const { peers, self } = this.#options;
    this.#restored = restored;
    this.#endpoint = open(this);
    this.#endpoint.setPeers(peers.filter(({ id }) => id !== self));
    this.#parts.bootstrapper.start();
    this.#parts.ticker.start();
  }

  // ---- the application

  wake(): void {
    if (this.#stopped) return;
    this.#parts.quiescence.wake();
    this.#schedule();
  }

  /** Runs once everything that was released before is in the log. */
  whenDurable(run: () => void): void {
    this.#parts.commit.whenDurable(() => {
      if (!this.#stopped) run();
    });
    this.#schedule();
  }

  get refusesCommands(): boolean {
    return this.#parts.diskSpace.isLow && this.#protocol?.view.role === 'phase2';
  }

  /** Before `start` its application tells it of the state that it has loaded. */
  get bootstrapper(): Pick<Bootstrapper, 'setInitialState' | 'setMembership'> {
    return this.#parts.bootstrapper;
  }

  bootstrap(
    members: readonly PeerAddress[],
    deadlineMs: number,
  ): Promise<'bootstrapped' | 'already-bootstrapped'> {
    return this.#parts.bootstrapper.bootstrap(members, deadlineMs);
  }

  // ---- transport

  frame(from: PeerIdentity, bytes: Uint8Array): void {
    if (this.#stopped) return;
    const { layers, limits } = this.#options;
    const { envelope } = this.#parts.outbound;
    const received = routeFrame(from, bytes, envelope, this.membership, limits.membersMax, layers);
    if (received.to === 'none') return this.#options.counters.increment(received.reason);
    if (received.to === 'engine') return this.#onHostMessage(from, received.message);
    if (received.to === 'layer') return this.#bring(received.input);
    if (this.#isLogFull() && carriesValues(received.message))
      return this.#options.counters.increment('framesDroppedLogFull');
    this.#parts.quiescence.onPaxosMessage(from.id, received.message.kind);
    this.#inputs.push({ kind: 'message', from: from.id, message: received.message });
    this.#schedule();
  }

  handleLayerResponse(channel: number, answer: LayerResponse): void {
    if (this.#stopped) return;
    const input = { kind: 'layer-response', channel, response: answer } as const;
    if (this.#protocol === undefined) this.#early.push(input);
    else this.#bring(input);
  }

  /** Something for a layer: whoever sleeps wakes. */
  #bring(input: Input): void {
    this.#parts.quiescence.wake();
    this.#inputs.push(input);
    this.#schedule();
  }

  peer(peer: PeerIdentity, up: boolean): void {
    if (this.#stopped) return;
    this.wake();
    if (up) {
      this.#connected.set(peer.id, peer);
      this.#parts.rollbackDetector.onPeerConnected(peer);
    } else this.#connected.delete(peer.id);
    if (this.#options.layers.size > 0 && this.#protocol !== undefined)
      this.#inputs.push({ kind: 'connection', peer: peer.id, up });
    this.#application.emit('peer', { id: peer.id, up });
  }

  drain(): void {
    this.#schedule();
  }

  // ---- the loop

  #schedule(): void {
    if (this.#turnDue || this.#stopped) return;
    this.#turnDue = true;
    this.#clock.defer(this.#turnComes);
  }

  readonly #turnComes = (): void => {
    this.#turnDue = false;
    if (!this.#stopped) this.#guarded(() => this.#turn());
  };

  #tickComes(): void {
    this.#tickDue = true;
    this.#schedule();
  }

  /** Whatever the protocol, a contract or the state machine throws ends this replica, no other. */
  #guarded(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.fail(asRslError(error));
    }
  }

  #turn(): void {
    const isTick = this.#tickDue;
    if (isTick) this.#tick();
    const read = this.#protocol === undefined ? undefined : this.#application.takeRead();
    if (read !== undefined) this.#inputs.push({ kind: 'read', read });
    this.#drainInputs();
    const protocol = this.#protocol;
    if (protocol !== undefined) {
      if (!this.#isLogFull()) {
        this.#parts.batcher.pump(protocol, (value) => {
          this.#parts.quiescence.wake();
          this.#step({ kind: 'propose', value });
          this.#options.metrics.onProposed(protocol.view.proposedThrough);
        });
      }
      this.#step({ kind: 'turn-end' });
      this.#drainInputs();
      this.#parts.batcher.sendAcks();
    }
    this.#parts.commit.flush();
    this.#parts.quiescence.onTurnEnd();
    this.#parts.outbound.onTurnEnd();
    this.#application.onTurnEnd();
    if (isTick) this.#options.metrics.onTurnEnd();
  }

  /** The disk is behind, or full: nothing more is taken in that would have to be written. */
  #isLogFull(): boolean {
    const { logQueueBytesMax } = this.#options.limits;
    return this.#parts.diskSpace.isExhausted || this.#parts.commit.pendingBytes > logQueueBytesMax;
  }

  #tick(): void {
    this.#tickDue = false;
    const nowMs = this.#clock.nowMs();
    this.#options.metrics.onTurnStart(nowMs);
    for (const read of this.#application.expire(nowMs))
      this.#inputs.push({ kind: 'cancel-read', read });
    this.#parts.bootstrapper.onTick(nowMs, this.#options.timings.discoveryIntervalMs);
    this.#parts.rollbackDetector.onTick(nowMs);
    const canTake = !this.#isLogFull() && !this.#parts.diskSpace.isLow;
    this.#parts.batcher.onTick(this.#protocol, canTake, nowMs);
    if (this.#parts.diskSpace.update(this.#options.log.info().bytesFree)) {
      this.#inputs.push({ kind: 'storage', isDiskFull: this.#parts.diskSpace.isLow });
    }
    if (this.#parts.quiescence.onTick(nowMs)) this.#inputs.push({ kind: 'tick' });
  }

  /** Effects may bring inputs of their own: a message to itself, a slot executed. */
  #drainInputs(): void {
    for (;;) {
      const inputs = this.#inputs;
      if (inputs.length === 0) {
        const through = this.#application.progress.executedThrough;
        if (this.#protocol === undefined || through <= this.#executedTold) return;
        this.#executedTold = through;
        this.#step({ kind: 'executed', through });
        continue;
      }
      this.#inputs = [];
      for (const input of inputs) this.#step(input);
    }
  }

  #step(input: Input): void {
    const protocol = this.#protocol;
    if (protocol === undefined || this.#stopped) return;
    const { effects, suspendDetector } = this.#parts;
    const { metrics } = this.#options;
    const nowMs = suspendDetector?.nowMs() ?? this.#clock.nowMs();
    metrics.nowMs = nowMs;
    if (suspendDetector?.consumeSuspend()) {
      this.#options.counters.increment('suspends');
      for (const effect of protocol.step({ kind: 'suspended' }, nowMs)) effects.perform(effect);
    }
    for (const effect of protocol.step(input, nowMs)) effects.perform(effect);
  }

  // ---- what comes in beside the protocol

  #onHostMessage(from: PeerIdentity, message: EngineMessage): void {
    const guarded = (run: () => void): void => this.#guarded(run);
    const follows = handleEngineMessage(this.#parts, from, message, guarded);
    if (follows === 'wake') this.wake();
    else if (follows === 'turn') this.#schedule();
  }

  #reveal(to: ReplicaId, message: Message): void {
    if (this.#stopped || this.#renewing) return;
    if (to !== this.#options.self) return this.#parts.outbound.sendPaxosMessage(to, message);
    this.#inputs.push({ kind: 'message', from: to, message });
    this.#schedule();
  }

  #persist(record: LogRecord, then: () => void): void {
    this.#options.log.append([record], (error) => {
      if (this.#stopped) return;
      if (error !== undefined) this.fail(error);
      else this.#guarded(then);
    });
  }

  #onFormed(membership: Membership): void {
    this.#parts.membershipTracker.setMembership(membership);
    this.#parts.rollbackDetector.start(membership, this.#options.recovered.info.created);
  }

  /** Nobody remembers more of its store: it marks the start, then takes part (S2a). */
  #admit(): void {
    const { epoch: nonce, recovered } = this.#options;
    this.#persist({ kind: 'start', count: recovered.startCount + 1, nonce }, () => {
      this.#parts.rollbackDetector.onAdmitted();
      if (this.#protocol !== undefined) this.#bring({ kind: 'admitted' });
      else if (!this.#renewing) this.#begin();
    });
  }

  #begin(): void {
    const { layers, makeProtocol } = this.#options;
    this.#protocol = makeProtocol(this.membership, this.#restored);
    this.#executedTold = this.#application.progress.executedThrough;
    this.#inputs.push(...this.#early.splice(0));
    if (layers.size > 0) {
      for (const id of this.#connected.keys())
        this.#inputs.push({ kind: 'connection', peer: id, up: true });
    }
    if (this.#parts.diskSpace.isLow) this.#inputs.push({ kind: 'storage', isDiskFull: true });
    this.#schedule();
  }

  /** What this store promised later is forgotten here: from now on it is another store (S2). */
  #onOldCopy(position: number): void {
    if (this.#renewing) return;
    this.#renewing = true;
    this.#protocol = undefined;
    this.#application.leadership.end();
    const { log, recovered } = this.#options;
    const error = new StoreRollbackError(recovered.info.position, position);
    log.renew().then(
      () => this.fail(error),
      (failure: unknown) => this.fail(asRslError(failure)),
    );
  }

  // ---- the end

  /** Ends at once, with a reason (S4): nothing is said or written any more. */
  fail(error: RslError): void {
    if (this.#stopped) return;
    this.#failure = error;
    this.#options.logger.error({ code: error.code, err: error }, 'the replica stops');
    this.stop();
  }

  /** Ends what waits. The log and the transport are closed by whoever opened them. */
  stop(): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#parts.ticker.stop();
    if (this.#failure === undefined) this.#parts.rollbackDetector.close();
    this.#endpoint?.close();
    this.#inputs = [];
    this.#connected.clear();
    this.#application.leadership.end();
    this.#application.close(this.#failure);
    this.#parts.bootstrapper.close(
      new ClosedError('the replica ended before the group was formed'),
    );
    this.#application.emit('stopped', { error: this.#failure });
  }

  // ---- what it tells of itself

  status(): EngineStatus {
    return buildEngineStatus(this.#options.self, this, this.#options.log.info());
  }

  /** In its application's metrics: they share them. */
  metrics(): EngineMetrics | undefined {
    return undefined;
  }

  counters(): Record<string, number> {
    return collectCounters(this.#options.counters, this.#parts);
  }
}
