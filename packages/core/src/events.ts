/** Delivers replica events asynchronously and in order, and logs the exceptions of listeners. */
import type { ReplicaEvents } from './api.ts';
import type { Logger } from './ports/logger.ts';

export type EmitEvent = <E extends EventName>(event: E, payload: ReplicaEvents[E]) => void;

type EventName = keyof ReplicaEvents;
type Listener<E extends EventName> = (event: ReplicaEvents[E]) => void;

export class ReplicaEventEmitter {
  readonly #listeners = new Map<EventName, Set<Listener<never>>>();
  readonly #logger: Logger;
  readonly #defer: (run: () => void) => void;
  #isStopped = false;
  /** The payload of the `stopped` event once delivered. Listeners added later receive it too. */
  #stoppedPayload: ReplicaEvents['stopped'] | undefined;

  constructor(logger: Logger, defer: (run: () => void) => void) {
    this.#logger = logger;
    this.#defer = defer;
  }

  on<E extends EventName>(event: E, listener: Listener<E>): void {
    const set = this.#listeners.get(event) ?? new Set();
    if (set.has(listener as Listener<never>)) return;
    this.#listeners.set(event, set.add(listener as Listener<never>));
    const payload = this.#stoppedPayload;
    if (event !== 'stopped' || payload === undefined) return;
    this.#defer(() => {
      if (set.has(listener as Listener<never>)) this.#invoke(event, listener, payload as never);
    });
  }

  off<E extends EventName>(event: E, listener: Listener<E>): void {
    this.#listeners.get(event)?.delete(listener as Listener<never>);
  }

  emit<E extends EventName>(event: E, payload: ReplicaEvents[E]): void {
    if (this.#isStopped) return;
    if (event === 'stopped') this.#isStopped = true;
    if (event !== 'stopped' && (this.#listeners.get(event)?.size ?? 0) === 0) return;
    this.#defer(() => {
      const listeners = this.#listeners.get(event) ?? new Set();
      if (event === 'stopped') this.#stoppedPayload = payload as ReplicaEvents['stopped'];
      // Iterate over a copy, so that a listener added during this loop does not get this event.
      for (const listener of new Set(listeners)) {
        if (listeners.has(listener)) this.#invoke(event, listener as Listener<E>, payload);
      }
    });
  }

  #invoke<E extends EventName>(event: E, listener: Listener<E>, payload: ReplicaEvents[E]): void {
    const logError = (error: unknown): void =>
      this.#logger.error({ err: error, event }, 'a listener threw');
    try {
      const returned: unknown = listener(payload);
      if (returned instanceof Promise) returned.catch(logError);
    } catch (error) {
      logError(error);
    }
  }
}
