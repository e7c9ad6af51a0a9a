/**
 * The event emitter of a node. Some events, such as `leading`, report a lasting condition that may
 * begin before the caller can add a listener. These events are also delivered to listeners that are
 * added later, while the condition still holds.
 */
import { EventEmitter } from 'node:events';
import type { Leadership, Logger, ReplicaEvents } from '@rsl/core';
import { callListener } from '@rsl/core/internal';
import { realTimers } from '@rsl/core/protocol';
import type { NodeEvents } from '../api.ts';

type EventName = keyof NodeEvents;
/** `EventEmitter.once` wraps the user's function, and stores it in the wrapper's `listener`. */
type Listener = Parameters<EventEmitter['on']>[1] & { readonly listener?: object };
const unwrapOnce = (wrapper: Listener): object => wrapper.listener ?? wrapper;

interface Condition {
  readonly args: unknown[];
  /** Aborts when the condition ends. Undefined if the condition is permanent. */
  readonly signal: AbortSignal | undefined;
  /** The listeners that have received the event. They do not receive it again if re-added. */
  readonly notified: WeakSet<object>;
  /** The listeners that were added late and have not been called yet. */
  readonly late: Set<Listener>;
  /**
   * True while the event's listeners run. A listener that is added during that time waits for the
   * event's next occurrence.
   */
  isEmitting: boolean;
}

export class NodeEventEmitter extends EventEmitter {
  readonly #conditions = new Map<EventName, Condition>();
  readonly #replica: EventEmitter;
  readonly #logger: Logger;
  readonly #shutdownEventListeners = {
    error: (error: unknown) => this.#emitInOrder('error', [error]),
    stopped: (stopped: unknown) => {
      if (!this.#conditions.has('stopped')) this.emitCondition('stopped', [stopped]);
    },
  };

  /** Re-emits the events of `replica`, which must not have emitted any yet. */
  constructor(replica: EventEmitter<ReplicaEvents>, logger: Logger) {
    super();
    this.#logger = logger;
    this.#replica = replica as EventEmitter;
    const whileLeading = (event: 'leading' | 'recovered') => (leadership: Leadership) =>
      this.emitCondition(event, [leadership], leadership.signal);
    replica.on('leading', whileLeading('leading'));
    replica.on('recovered', whileLeading('recovered'));
    for (const event of ['following', 'configuration', 'peer'] as const)
      this.#replica.on(event, (payload: unknown) => this.#emitInOrder(event, [payload]));
  }

  /**
   * Subscribes to the replica's `error` and `stopped` events only while the node has a listener for
   * them. A failed replica ends the process only if neither event has a listener, so subscribing
   * permanently would hide unhandled failures.
   */
  #updateShutdownSubscriptions(): this {
    for (const event of ['error', 'stopped'] as const) {
      const forward = this.#shutdownEventListeners[event];
      if (this.listenerCount(event) === 0) this.#replica.off(event, forward);
      else if (!this.#replica.listeners(event).includes(forward)) this.#replica.on(event, forward);
    }
    return this;
  }

  /** Emits an event that reports a condition, which lasts until `signal` aborts. */
  protected emitCondition(event: EventName, args: unknown[], signal?: AbortSignal): void {
    const notified = new WeakSet<object>(this.listeners(event));
    const condition = { args, signal, notified, late: new Set<Listener>(), isEmitting: true };
    this.#notifyLateListeners();
    this.#conditions.set(event, condition);
    try {
      this.#emitInOrder(event, args);
    } finally {
      condition.isEmitting = false;
    }
  }

  /** Emits an event, after delivering any earlier events that late listeners still await. */
  #emitInOrder(event: EventName, args: unknown[]): void {
    this.#notifyLateListeners();
    if (event === 'error') this.emit(event, ...args);
    else for (const listener of this.rawListeners(event)) this.#call(event, listener, args);
  }

  /**
   * Calls a listener, and logs any error that it throws. Errors from `stopped` listeners propagate
   * instead, so that those listeners can end the process.
   */
  #call(event: EventName, listener: object, args: unknown[]): void {
    if (event === 'stopped') Reflect.apply(listener as Listener, this, args);
    else callListener(this.#logger, this, event, listener, args);
  }

  // `once` and `prependOnceListener` need no override, because they call the methods below.

  override addListener(event: string | symbol, listener: Listener): this {
    return this.on(event, listener);
  }

  override on(event: string | symbol, listener: Listener): this {
    super.on(event, listener);
    return this.#onListenerAdded(event as EventName, listener);
  }

  override prependListener(event: string | symbol, listener: Listener): this {
    super.prependListener(event, listener);
    return this.#onListenerAdded(event as EventName, listener);
  }

  override off(event: string | symbol, listener: Listener): this {
    return this.removeListener(event, listener);
  }

  override removeListener(event: string | symbol, listener: Listener): this {
    super.removeListener(event, listener);
    return this.#updateShutdownSubscriptions();
  }

  override removeAllListeners(...event: [unknown?]): this {
    super.removeAllListeners(...(event as []));
    return this.#updateShutdownSubscriptions();
  }

  #onListenerAdded(event: EventName, listener: Listener): this {
    this.#updateShutdownSubscriptions();
    const condition = this.#conditions.get(event);
    if (condition === undefined || condition.isEmitting) return this;
    if (condition.notified.has(unwrapOnce(listener))) return this;
    condition.late.add(listener);
    // Use `setImmediate`, because with a microtask, a loop around `await once(node, 'leading')`
    // could block all I/O.
    realTimers.setImmediate(() => this.#notifyLateListeners());
    return this;
  }

  #notifyLateListeners(): void {
    for (const [event, condition] of this.#conditions) {
      for (const listener of condition.late) {
        condition.late.delete(listener);
        if (condition.signal?.aborted || !this.rawListeners(event).includes(listener)) continue;
        condition.notified.add(unwrapOnce(listener));
        condition.isEmitting = true;
        try {
          this.#call(event, listener, condition.args);
        } finally {
          condition.isEmitting = false;
        }
      }
    }
  }
}
