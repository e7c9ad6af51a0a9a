/** Builds the list of effects (I/O requests) for a layer: an extension of the protocol. */
import type { Effect } from '../paxos/effect.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import { noEffects } from '../paxos/outbox.ts';

/** Collects, in order, the effects that a layer produces while it handles one input. */
export class LayerOutbox<Message extends object, Request extends object> {
  /** The number that identifies this layer in messages. */
  readonly #channel: number;
  #effects: Effect[] = [];
  /** The array that was passed to `addAll`. It is copied only if more effects follow. */
  #borrowed: readonly Effect[] | undefined;

  constructor(channel: number) {
    this.#channel = channel;
  }

  /** Sends a message to the same layer on another replica. */
  send(to: ReplicaId, message: Message): void {
    this.add({ kind: 'layer-send', channel: this.#channel, to, message });
  }

  /** Like `send`, but the message is held until all earlier log records are durable. */
  sendWhenDurable(to: ReplicaId, message: Message): void {
    this.add({ kind: 'layer-send-durable', channel: this.#channel, to, message });
  }

  /** Sends a request to the part of this layer that runs on the state machine's thread. */
  sendToApplication(request: Request): void {
    this.add({ kind: 'layer-request', channel: this.#channel, request });
  }

  /** Adds an effect of any kind. */
  add(effect: Effect): void {
    this.#copyBorrowed();
    this.#effects.push(effect);
  }

  /** Adds the effects of one step of the wrapped protocol. */
  addAll(effects: readonly Effect[]): void {
    if (this.#effects.length === 0 && this.#borrowed === undefined) {
      this.#borrowed = effects;
      return;
    }
    this.#copyBorrowed();
    for (const effect of effects) this.#effects.push(effect);
  }

  /** Returns the collected effects and empties the outbox. */
  drain(): readonly Effect[] {
    if (this.#borrowed === undefined && this.#effects.length === 0) return noEffects;
    const effects = this.#borrowed ?? this.#effects;
    if (this.#borrowed === undefined) this.#effects = [];
    this.#borrowed = undefined;
    return effects;
  }

  #copyBorrowed(): void {
    if (this.#borrowed === undefined) return;
    this.#effects = [...this.#borrowed];
    this.#borrowed = undefined;
  }
}
