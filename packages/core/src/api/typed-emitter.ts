/** Node's own types accept any event name, so a listener with a typo would never be called. */
import type { EventEmitter } from 'node:events';

/** Every `EventEmitter` emits these. */
type ListenerEvent = 'newListener' | 'removeListener';

/** An `EventEmitter` whose `on` and `once` accept only the events of `Events`. */
export interface TypedEmitter<Events extends Record<keyof Events, unknown[]>>
  extends EventEmitter<Events> {
  /** Calls `listener` for each such event. */
  on<Name extends keyof Events>(name: Name, listener: (...args: Events[Name]) => void): this;
  on(name: ListenerEvent, listener: (name: string | symbol) => void): this;
  /** Calls `listener` for the next such event. */
  once<Name extends keyof Events>(name: Name, listener: (...args: Events[Name]) => void): this;
  once(name: ListenerEvent, listener: (name: string | symbol) => void): this;
}
