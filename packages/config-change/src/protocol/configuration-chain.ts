import { ensures, requires } from '@rsl/contracts';
import {
  type Effect,
  type Input,
  isVoter,
  valueKindOf,
  type LayerContext,
  LayerOutbox,
  type ProtocolFactory,
  type Membership,
  type Protocol,
  type ReplicaView,
  readStop,
  type RestoredState,
  type Slot,
  type Value,
} from '@rsl/core/protocol';
import {
  type ChangeSubmission,
  changeChannel,
  type ChangeNotification,
  type ConfigMessage,
} from '../messages.ts';
import { CarriedInputs } from './carried-inputs.ts';
import { ConfigExchange } from './config-exchange.ts';
import { EarlyMessageBuffer } from './early-message-buffer.ts';

export interface ConfigurationChainOptions {
  readonly createProtocol: ProtocolFactory;
  readonly membership: Membership;
  readonly restored: RestoredState;
  readonly layerContext: LayerContext;
  /** Members that come back with another store are taken in again by themselves (S2). */
  readonly renewsLostStores: boolean;
}

/** The value that ended a configuration, and where. */
interface Ended {
  readonly slot: Slot;
  readonly value: Value;
  readonly wasLed: boolean;
}

/**
 * The chain of configurations, each run by a protocol of its own that knows no other:
 *
 *   configuration 1 … stop │ configuration 2, from the slot behind it … stop │ …
 *
 * It has the shape of one protocol. A member with a vote goes on by its stop, or by a state that
 * reflects it, and in no other way: others may need its votes (R2). Whoever has none follows an
 * announcement at once.
 */
export class ConfigurationChain implements Protocol {
  readonly #parts: ConfigurationChainOptions;
  readonly #out = new LayerOutbox<ConfigMessage, ChangeNotification>(changeChannel);
  readonly #early = new EarlyMessageBuffer();
  readonly #carried = new CarriedInputs();
  readonly #conversation: ConfigExchange;
  #inner: Protocol;
  #membership: Membership;
  #leads = false;
  /** A leader was heard in this configuration. */
  #heardMs = -Infinity;

  constructor(parts: ConfigurationChainOptions) {
    const { layerContext, createProtocol, membership, renewsLostStores, restored } = parts;
    this.#parts = parts;
    this.#membership = membership;
    this.#inner = createProtocol(membership, restored);
    this.#conversation = new ConfigExchange({
      layerContext,
      outbox: this.#out,
      membership,
      renewsLostStores,
      view: () => this.#inner.view,
      stepProtocol: (input, nowMs) => this.#give(input, nowMs),
      adoptConfiguration: (next, nowMs) => this.#start(next, 0, nowMs),
    });
  }

  get view(): ReplicaView {
    return this.#inner.view;
  }

  get isIdle(): boolean {
    return this.#conversation.isIdle && this.#inner.isIdle;
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    this.#route(input, nowMs);
    return this.#out.drain();
  }

  #route(input: Input, nowMs: number): void {
    const conversation = this.#conversation;
    switch (input.kind) {
      case 'message':
        conversation.recordContact(input.from, nowMs);
        if (input.message.kind === 'heartbeat') this.#heardMs = nowMs;
        return this.#give(input, nowMs);
      case 'cross-config-message':
        if (input.configuration > this.#membership.number) this.#early.add(input);
        return conversation.onConfigurationMismatch(input.from, input.configuration, nowMs);
      case 'layer-message':
        if (input.channel !== changeChannel) return this.#give(input, nowMs);
        return conversation.onMessage(input.from, input.message as ConfigMessage, nowMs);
      case 'layer-response':
        if (input.channel !== changeChannel) return this.#give(input, nowMs);
        return conversation.onSubmission(input.response as ChangeSubmission, nowMs);
      case 'connection':
        this.#give(input, nowMs);
        return conversation.onConnection(input.peer, input.up);
      case 'snapshot-installed':
        if (input.membership.number > this.#membership.number) {
          this.#start(input.membership, input.slot, nowMs);
        }
        return this.#give(input, nowMs);
      case 'tick':
        this.#give(input, nowMs);
        return conversation.onTick(nowMs);
      case 'turn-end':
        this.#give(input, nowMs);
        return conversation.onTurnEnd(nowMs);
      default:
        return this.#give(input, nowMs);
    }
  }

  #give(input: Input, nowMs: number): void {
    this.#carried.record(input);
    const effects = this.#inner.step(input, nowMs);
    if (effects.length === 0) return;
    const ended = this.#look(effects);
    this.#out.addAll(effects);
    if (ended !== undefined) this.#goOn(ended, nowMs);
  }

  #look(effects: readonly Effect[]): Ended | undefined {
    let ended: Ended | undefined;
    let stop: Value | undefined;
    for (const effect of effects) {
      if (effect.kind === 'execute' && valueKindOf(effect.value) === 'stop') stop = effect.value;
      else if (effect.kind === 'stopped' && stop !== undefined) {
        ended = { slot: effect.slot, value: stop, wasLed: this.#leads };
      } else if (effect.kind === 'leading') this.#leads = true;
      else if (effect.kind === 'following') this.#leads = false;
      else if (effect.kind === 'read-ready') this.#carried.onReadReady(effect.read);
    }
    return ended;
  }

  /** Its stop was released: what comes next begins in the slot behind it. */
  #goOn({ slot, value, wasLed }: Ended, nowMs: number): void {
    const { limits, self, timings } = this.#parts.layerContext;
    const { cookie, nextLeader, members } = readStop(value, limits.membersMax);
    const { initialState, group, members: previous, number } = this.#membership;
    const isFresh = nowMs - this.#heardMs < timings.electionTimeoutMsMin;
    const next: Membership = {
      group,
      number: number + 1,
      firstSlot: slot + 1,
      members,
      previous,
      ...(cookie === undefined ? {} : { cookie }),
      ...(initialState === undefined ? {} : { initialState }),
    };
    this.#start(next, slot, nowMs);
    // At once, for nothing is decided before somebody leads; later it would depose who does (R10).
    if (nextLeader === self && (wasLed || isFresh)) this.#give({ kind: 'campaign' }, nowMs);
  }

  /** Goes on in a later configuration. `reflected`: the state has, or will have, so much. */
  #start(next: Membership, reflected: Slot, nowMs: number): void {
    const { layerContext, createProtocol } = this.#parts;
    const {
      executedThrough,
      firstSlot,
      promised,
      dispatchedThrough,
      isVoter: voter,
    } = this.#inner.view;
    const before = this.#membership;
    requires(
      () => next.number > before.number,
      'chain-1 configurations follow each other, and none comes again (R6)',
    );
    requires(
      () => reflected >= next.firstSlot - 1,
      'chain-2 who has a vote leaves by its stop, or by a state that reflects it (R2)',
      () => voter,
    );
    // By its stop: then the log has every slot up to it, if only as votes that are void from now
    // on. Behind a state that was just loaded it may have none.
    this.#tell(next, reflected === dispatchedThrough ? dispatchedThrough : 0);
    // Whatever was voted here beyond the stop is void (R9).
    const votes = { promised, votes: new Map(), decided: new Map(), lost: new Map(), leaseMs: 0 };
    const slots = { firstSlot, decidedThrough: dispatchedThrough, executedThrough };
    const isAwaitingAdmission = !layerContext.isNewStore && !voter && isVoter(next, layerContext);
    this.#inner = createProtocol(next, { ...votes, ...slots, isAwaitingAdmission });
    this.#membership = next;
    this.#heardMs = -Infinity;
    this.#conversation.onConfigurationStarted(next, nowMs);
    for (const input of this.#carried.replay()) this.#give(input, nowMs);
    for (const input of this.#early.drain(next)) this.#give(input, nowMs);
    ensures(
      () => this.#inner.view.dispatchedThrough >= dispatchedThrough,
      'chain-3 what was released stays released (P7)',
    );
  }

  /** Durable before anything that is said or voted in it: the log writes in this order (P2, R4). */
  #tell(next: Membership, released: Slot): void {
    const known = released === 0 ? [] : [{ kind: 'decided-through', slot: released } as const];
    const records = [...known, { kind: 'configuration', membership: next } as const];
    this.#out.add({ kind: 'persist', records, then: [] });
    if (this.#leads) this.#out.add({ kind: 'following', leader: undefined });
    this.#leads = false;
    this.#out.add({ kind: 'configured', membership: next });
  }
}
