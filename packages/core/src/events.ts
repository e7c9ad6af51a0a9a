import type { ReplicaEvents } from './api.ts';
import type { Logger } from './ports/logger.ts';

export type EmitEvent = <E extends keyof ReplicaEvents>(event: E, what: ReplicaEvents[E]) => void;

type Listener<E extends keyof ReplicaEvents> = (event: ReplicaEvents[E]) => void;

/**
 * Tells listeners what happened, in its order and after the step that caused it. What they throw,
 * at once or by a promise, is logged and changes nothing. Nothing comes after `stopped`, which also
 * those hear who begin to listen later.
 */
export class ReplicaEventEmitter {
  readonly #listeners = new Map<keyof ReplicaEvents, Set<Listener<never>>>();
  readonly #logger: Logger;
  readonly #soon: (run: () => void) => void;
  #isOver = false;
  /** What `stopped` has said, once it was told. */
  #end: ReplicaEvents['stopped'] | undefined;

  constructor(logger: Logger, soon: (run: () => void) => void) {
    this.#logger = logger;
    this.#soon = soon;
  }

  on<E extends keyof ReplicaEvents>(event: E, listener: Listener<E>): void {
    const set = this.#listeners.get(event) ?? new Set();
    if (set.has(listener as Listener<never>)) return;
    this.#listeners.set(event, set.add(listener as Listener<never>));
    const end = this.#end;
    if (event !== 'stopped' || end === undefined) return;
    this.#soon(() => {
      if (set.has(listener as Listener<never>)) this.#tell(event, listener, end as never);
    });
  }

  off<E extends keyof ReplicaEvents>(event: E, listener: Listener<E>): void {
    this.#listeners.get(event)?.delete(listener as Listener<never>);
  }

  emit<E extends keyof ReplicaEvents>(event: E, what: ReplicaEvents[E]): void {
    if (this.#isOver) return;
    if (event === 'stopped') this.#isOver = true;
    if (event !== 'stopped' && (this.#listeners.get(event)?.size ?? 0) === 0) return;
    this.#soon(() => {
      const listeners = this.#listeners.get(event) ?? new Set();
      if (event === 'stopped') this.#end = what as ReplicaEvents['stopped'];
      // Of a copy: whoever begins to listen meanwhile hears the next one.
      for (const listener of new Set(listeners)) {
        if (listeners.has(listener)) this.#tell(event, listener as Listener<E>, what);
      }
    });
  }

  #tell<E extends keyof ReplicaEvents>(
    event: E,
    listener: Listener<E>,
    what: ReplicaEvents[E],
  ): void {
    const threw = (error: unknown): void =>
      this.#logger.error({ err: error, event }, 'a listener threw');
    try {
      const told: unknown = listener(what);
      if (told instanceof Promise) told.catch(threw);
    } catch (error) {
      threw(error);
    }
  }
}
