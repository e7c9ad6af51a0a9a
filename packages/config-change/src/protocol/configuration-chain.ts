/**
 * Runs each configuration in a separate protocol instance, and presents them as one `Protocol`:
 *
 *   configuration 1 … stop │ configuration 2, from the slot after the stop … stop │ …
 *
 * A stop is the log value that ends a configuration and names the next one's members. A voter moves
 * to the next configuration only by reaching the stop in its log, or by loading a snapshot that
 * includes the stop. Until then, peers may need the voter's votes to learn what was decided. A
 * non-voter moves as soon as a peer announces the change. So does a voter that lacks a release,
 * once its votes are no longer needed. See "Who is a member" in ARCHITECTURE.md.
 *
 * IDs such as (R6) refer to rules in docs/internals/protocol.md.
 */
import { ensures, requires } from '@rsl/contracts';
import { decodeStopValue, membershipAfterStop } from '@rsl/core/internal';
import type { Membership, Slot } from '@rsl/core';
import {
  type Effect,
  type Input,
  isVoter,
  type WrapperContext,
  type Protocol,
  type ProtocolFactory,
  type ReplicaView,
  type RestoredState,
  type Value,
  valueKindOf,
} from '@rsl/core/protocol';
import type { ChangeSubmission, ConfigMessage } from '../messages.ts';
import { CarriedInputs } from './carried-inputs.ts';
import { ChangeOutbox } from './change-outbox.ts';
import { ChangeTimeouts } from './change-timeouts.ts';
import { ConfigExchange, lacksRelease } from './config-exchange.ts';
import { EarlyMessageBuffer } from './early-message-buffer.ts';

export interface ConfigurationChainOptions {
  readonly createProtocol: ProtocolFactory;
  readonly membership: Membership;
  readonly restored: RestoredState;
  readonly replica: WrapperContext;
  /** Whether to automatically re-add a member that lost its log, and so has a new store ID. */
  readonly renewsLostStores: boolean;
  /** The least time for which a removed member keeps running once no member needs its log. */
  readonly lingerMs: number;
}

/** A stop that was dispatched: decided, and handed to the state machine. */
interface DispatchedStop {
  readonly slot: Slot;
  readonly value: Value;
  readonly wasLeader: boolean;
}

const noSlot: Slot = 0;

export class ConfigurationChain implements Protocol {
  readonly #options: ConfigurationChainOptions;
  readonly #outbox = new ChangeOutbox();
  readonly #timeouts: ChangeTimeouts;
  readonly #earlyMessages = new EarlyMessageBuffer();
  /** The inputs to replay into the next configuration's protocol instance. */
  readonly #carriedInputs = new CarriedInputs();
  /** Exchanges change requests, announcements and progress reports with peers. */
  readonly #exchange: ConfigExchange;
  /** The protocol instance of the current configuration. */
  #inner: Protocol;
  #membership: Membership;
  #isLeader = false;
  /** True while the replica awaits or loads a snapshot. */
  #isLoading = false;
  /** When the last heartbeat of this configuration arrived. */
  #lastHeartbeatMs = -Infinity;

  constructor(options: ConfigurationChainOptions) {
    const { replica, createProtocol, membership, renewsLostStores, restored } = options;
    this.#options = options;
    this.#membership = membership;
    this.#timeouts = new ChangeTimeouts(replica, options.lingerMs);
    this.#inner = createProtocol(membership, restored);
    this.#exchange = new ConfigExchange({
      replica,
      outbox: this.#outbox,
      membership,
      renewsLostStores,
      timeouts: this.#timeouts,
      view: () => this.#inner.view,
      stepProtocol: (input, nowMs) => this.#stepInner(input, nowMs),
      adoptConfiguration: (next, nowMs) => this.#startConfiguration(next, noSlot, nowMs),
    });
  }

  get view(): ReplicaView {
    const { view } = this.#inner;
    return this.#exchange.needsTurnEnd ? { ...view, needsTurnEnd: true } : view;
  }

  get isIdle(): boolean {
    return this.#exchange.isIdle && this.#inner.isIdle;
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    this.#route(input, nowMs);
    if (!this.#isLoading) this.#exchange.afterInput(nowMs);
    return this.#outbox.drain();
  }

  #route(input: Input, nowMs: number): void {
    const exchange = this.#exchange;
    switch (input.kind) {
      case 'message':
        exchange.recordContact(input.from, nowMs);
        if (input.message.kind === 'heartbeat') this.#lastHeartbeatMs = nowMs;
        return this.#stepInner(input, nowMs);
      case 'cross-config-message':
        if (input.configuration > this.#membership.number) this.#earlyMessages.add(input);
        return exchange.onConfigurationMismatch(input.from, input.configuration, nowMs);
      case 'change-message':
        return exchange.onMessage(input.from, input.message as ConfigMessage, nowMs);
      case 'change-submission':
        return exchange.onSubmission(input.submission as ChangeSubmission, nowMs);
      case 'connection':
        this.#stepInner(input, nowMs);
        return exchange.onConnection(input.peer, input.up);
      case 'snapshot-installed':
        if (input.membership.number > this.#membership.number) {
          this.#startConfiguration(input.membership, input.slot, nowMs);
        }
        return this.#stepInner(input, nowMs);
      case 'loading':
        this.#isLoading = input.isLoading;
        return this.#stepInner(input, nowMs);
      case 'tick':
        this.#stepInner(input, nowMs);
        // Send no progress reports while awaiting or loading a snapshot. A replica that has lost
        // its snapshots would report slots that it no longer has, and removed members could then
        // shut down with the only copy. Other inputs can trigger reports too, but the snapshot
        // wrapper does not pass them on during that time.
        if (this.#isLoading) return;
        return exchange.onTick(nowMs);
      case 'turn-end':
        this.#stepInner(input, nowMs);
        return exchange.onTurnEnd(nowMs);
      default:
        this.#carriedInputs.record(input);
        return this.#stepInner(input, nowMs);
    }
  }

  #stepInner(input: Input, nowMs: number): void {
    const effects = this.#inner.step(input, nowMs);
    if (effects.length === 0) return;
    const stop = this.#observeEffects(effects);
    this.#outbox.addAll(effects);
    if (stop !== undefined) this.#onStop(stop, nowMs);
  }

  /** Tracks leadership and completed reads. Returns the stop, if the effects dispatch one. */
  #observeEffects(effects: readonly Effect[]): DispatchedStop | undefined {
    let stop: DispatchedStop | undefined;
    let value: Value | undefined;
    for (const effect of effects) {
      const { kind } = effect;
      if (kind === 'execute' && valueKindOf(effect.value) === 'stop') value = effect.value;
      else if (kind === 'stopped' && value !== undefined) {
        stop = { slot: effect.slot, value, wasLeader: this.#isLeader };
      } else if (kind === 'leading') this.#isLeader = true;
      else if (kind === 'following') this.#isLeader = false;
      else if (kind === 'read-ready') this.#carriedInputs.onReadReady(effect.read);
    }
    return stop;
  }

  /** Starts the configuration that the stop describes. */
  #onStop({ slot, value, wasLeader }: DispatchedStop, nowMs: number): void {
    const { self } = this.#options.replica;
    const stop = decodeStopValue(value);
    const { nextLeader } = stop;
    const hasRecentLeader = nowMs - this.#lastHeartbeatMs < this.#timeouts.electionMs;
    this.#startConfiguration(membershipAfterStop(this.#membership, slot, stop), slot, nowMs);
    // The stop's `nextLeader` campaigns at once, so that commands resume quickly. But if it has had
    // no recent heartbeat, the stop may be old, and another leader may already have been elected.
    const reachedStopPromptly = wasLeader || hasRecentLeader;
    if (!reachedStopPromptly) return;
    if (nextLeader === self) this.#stepInner({ kind: 'campaign' }, nowMs);
    // Its 1a may take a while, and a new member must not be elected in the meantime.
    else this.#stepInner({ kind: 'expect-campaign', candidate: nextLeader }, nowMs);
  }

  /** Switches to `next`. Slots up to `stateThrough` are dispatched or covered by a snapshot. */
  #startConfiguration(next: Membership, stateThrough: Slot, nowMs: number): void {
    const { replica, createProtocol } = this.#options;
    const { view } = this.#inner;
    const { executedThrough, firstSlot, promised, dispatchedThrough, isVoter: wasVoter } = view;
    const ending = this.#membership;
    requires(
      () => next.number > ending.number,
      'chain-1: configuration numbers only increase (R6)',
    );
    requires(
      () => stateThrough >= next.firstSlot - 1,
      'chain-2: a voter advances only by its stop or a snapshot that includes it (R2)',
      () => wasVoter && !lacksRelease(replica),
    );
    // After a stop, the log holds every slot up to the stop, but possibly only as votes. The new
    // configuration discards votes, so record those slots as decided. Slots that came from a
    // snapshot may be missing from the log, so they must not be recorded.
    const areSlotsInLog = stateThrough === dispatchedThrough;
    this.#persistConfiguration(next, areSlotsInLog ? dispatchedThrough : noSlot);
    // Keep only the promise. Votes for slots after the stop are discarded.
    const state = { promised, votes: new Map(), decided: new Map(), lost: new Map(), leaseMs: 0 };
    const slots = { firstSlot, decidedThrough: dispatchedThrough, executedThrough };
    // A new voter with an existing log waits to vote until its peers confirm that the log has not
    // been replaced by an older copy.
    const isAwaitingRollbackCheck = !replica.isNewStore && !wasVoter && isVoter(next, replica);
    this.#inner = createProtocol(next, { ...state, ...slots, isAwaitingRollbackCheck });
    this.#membership = next;
    this.#lastHeartbeatMs = -Infinity;
    this.#exchange.onConfigurationStarted(next, nowMs);
    for (const input of this.#carriedInputs.replay()) this.#stepInner(input, nowMs);
    for (const input of this.#earlyMessages.drain(next)) this.#stepInner(input, nowMs);
    ensures(
      () => this.#inner.view.dispatchedThrough >= dispatchedThrough,
      'chain-3: dispatchedThrough never decreases across configurations (P7)',
    );
  }

  /**
   * Writes `next` to the log, and records the slots up to `decidedThrough` as decided. Log writes
   * are ordered, so `next` is durable before any promise or vote made in that configuration.
   */
  #persistConfiguration(next: Membership, decidedThrough: Slot): void {
    const decided =
      decidedThrough === noSlot ? [] : [{ kind: 'decided-through', slot: decidedThrough } as const];
    const records = [...decided, { kind: 'configuration', membership: next } as const];
    this.#outbox.add({ kind: 'persist', records, then: [] });
    if (this.#isLeader) this.#outbox.add({ kind: 'following', leader: undefined });
    this.#isLeader = false;
    this.#outbox.add({ kind: 'configured', membership: next });
  }
}
