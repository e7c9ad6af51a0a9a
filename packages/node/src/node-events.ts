/**
 * The event emitter of a node. A node may already lead when `startNode` resolves, or after any
 * later `await`, so events that report a lasting condition also reach listeners that come late.
 */
import { EventEmitter } from 'node:events';
import type { Leadership, Replica } from '@rsl/core';
import type { NodeEvents } from './api.ts';

type EventName = keyof NodeEvents;
/** `once` registers a wrapper, whose `listener` is the function that the user passed. */
type Listener = ((...args: unknown[]) => unknown) & { readonly listener?: object };

interface Condition {
  readonly args: unknown[];
  /** Aborts when the condition ends. Undefined if it lasts for good. */
  readonly signal: AbortSignal | undefined;
  /** The functions that have received the event, and do not receive it again if added again. */
  readonly notified: WeakSet<object>;
  /** The listeners that were added late and have not been called yet. */
  readonly late: Set<Listener>;
  /** Listeners that are added by a listener of the same event wait for the next occurrence. */
  isEmitting: boolean;
}

export class NodeEventEmitter extends EventEmitter<NodeEvents> {
  readonly #conditions = new Map<EventName, Condition>();

  /** Passes on the events of `replica`. Call it before the replica can emit any. */
  protected forwardEventsOf(replica: Pick<Replica, 'on'>): void {
    const whileLeading = (event: 'leading' | 'recovered') => (leadership: Leadership) =>
      this.begin(event, [leadership], leadership.signal);
    replica.on('leading', whileLeading('leading'));
    replica.on('recovered', whileLeading('recovered'));
    replica.on('stopped', (stopped) => this.begin('stopped', [stopped]));
    for (const event of ['following', 'configuration', 'peer', 'error'] as const)
      replica.on(event, (payload: unknown) => this.#emitInOrder(event, [payload]));
  }

  /** Emits an event that reports a condition, which lasts until `signal` aborts. */
  protected begin(event: EventName, args: unknown[], signal?: AbortSignal): void {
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

  #emitInOrder(event: EventName, args: unknown[]): void {
    this.#notifyLateListeners();
    (this as EventEmitter).emit(event, ...args);
  }

  // `once` and `prependOnceListener` call the next three methods too.

  override addListener(event: string | symbol, listener: (...args: never) => void): this {
    return this.on(event, listener);
  }

  override on(event: string | symbol, listener: (...args: never) => void): this {
    super.on(event as EventName, listener as Listener);
    return this.#onListenerAdded(event as EventName, listener as Listener);
  }

  override prependListener(event: string | symbol, listener: (...args: never) => void): this {
    super.prependListener(event as EventName, listener as Listener);
    return this.#onListenerAdded(event as EventName, listener as Listener);
  }

  #onListenerAdded(event: EventName, listener: Listener): this {
    const condition = this.#conditions.get(event);
    if (condition === undefined || condition.isEmitting) return this;
    if (condition.notified.has(listener.listener ?? listener)) return this;
    condition.late.add(listener);
    // Not a microtask, so that a loop around `await once(node, 'leading')` cannot block all I/O.
    setImmediate(() => this.#notifyLateListeners());
    return this;
  }

  #notifyLateListeners(): void {
    for (const [event, condition] of this.#conditions) {
      for (const listener of condition.late) {
        condition.late.delete(listener);
        if (condition.signal?.aborted || !this.rawListeners(event).includes(listener)) continue;
        condition.notified.add(listener.listener ?? listener);
        condition.isEmitting = true;
        try {
          listener.apply(this, condition.args);
        } finally {
          condition.isEmitting = false;
        }
      }
    }
  }
}
