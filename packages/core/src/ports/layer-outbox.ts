import type { Effect } from '../paxos/effect.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import { noEffects } from '../paxos/outbox.ts';

/** Collects the effects of one step of a layer, in order. */
export class LayerOutbox<Word extends object, Order extends object> {
  readonly #channel: number;
  #effects: Effect[] = [];
  /** Those of the protocol below, which are most often all: handed on as they are. */
  #handed: readonly Effect[] | undefined;

  constructor(channel: number) {
    this.#channel = channel;
  }

  /** To another replica. */
  send(to: ReplicaId, message: Word): void {
    this.add({ kind: 'layer-send', channel: this.#channel, to, message });
  }

  /** To another replica, once everything that was persisted before is durable (P2). */
  sendWhenDurable(to: ReplicaId, message: Word): void {
    this.add({ kind: 'layer-send-durable', channel: this.#channel, to, message });
  }

  /** To the half beside the state machine. */
  request(request: Order): void {
    this.add({ kind: 'layer-request', channel: this.#channel, request });
  }

  /** Any other. */
  add(effect: Effect): void {
    this.#unfold();
    this.#effects.push(effect);
  }

  /** All effects of a step of the protocol below. */
  addAll(effects: readonly Effect[]): void {
    if (this.#effects.length === 0 && this.#handed === undefined) {
      this.#handed = effects;
      return;
    }
    this.#unfold();
    for (const effect of effects) this.#effects.push(effect);
  }

  /** The effects so far; the next step begins with none. */
  drain(): readonly Effect[] {
    if (this.#handed === undefined && this.#effects.length === 0) return noEffects;
    const effects = this.#handed ?? this.#effects;
    if (this.#handed === undefined) this.#effects = [];
    this.#handed = undefined;
    return effects;
  }

  #unfold(): void {
    if (this.#handed === undefined) return;
    this.#effects = [...this.#handed];
    this.#handed = undefined;
  }
}
