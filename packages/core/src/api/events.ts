/**
 * Delivers a replica's events asynchronously and in order. A fatal error that no listener handles
 * becomes an uncaught exception.
 */
import { EventEmitter, errorMonitor } from 'node:events';
import type { Alarm } from '../ports/alarm.ts';
import type { ReplicaEvents } from './api.ts';
import type { ReportEvent } from './replica-internals.ts';
import { errorForLog } from '../errors/error-for-log.ts';
import { RslError } from '../errors/errors.ts';
import type { Clock } from '../ports/clock.ts';
import { callListener } from '../system/guarded-logger.ts';
import type { Logger } from '../ports/logger.ts';
import { realTimers } from '../system/real-timers.ts';

/**
 * The events reported by the two sides of a replica: the engine, which runs the protocol, and the
 * application, which runs the state machine. `error` is omitted because `ReplicaEmitter` derives it
 * from `stopped`.
 */
export interface ReportedEvents extends Omit<ReplicaEvents, 'error'> {
  /** All active alarms of one side. Published through `node:diagnostics_channel` only. */
  alarms: [event: { readonly side: 'application' | 'engine'; readonly alarms: readonly Alarm[] }];
  /** Not public; see `ReportChannel`. */
  report: [event: ReportEvent];
}

type EventName = keyof ReportedEvents;
export type EventPayload<E extends EventName> = ReportedEvents[E][0];
export type EmitEvent = <E extends EventName>(event: E, payload: EventPayload<E>) => void;

/** An event with its payload, as a discriminated union. */
export type ReportedEvent = { [E in EventName]: { kind: E; payload: EventPayload<E> } }[EventName];

/**
 * Publishes events through `node:diagnostics_channel`. `prepare` is called synchronously with each
 * event. It returns a callback that publishes the event later, or undefined to skip it.
 */
export interface EventObserver {
  prepare(event: ReportedEvent): (() => void) | undefined;
}

type Listener = Parameters<EventEmitter['on']>[1];

/** How long a replica may take to close before its unhandled error ends the process anyway. */
const closeMsMax = 5_000;
/** Closing a diverged replica includes a save of its whole state. */
const divergedCloseMsMax = 600_000;

/** True if the replica stopped because it was removed from its group, which is not a failure. */
const isRemoval = (error: RslError): boolean => error.code === 'RSL_RETIRED';

/** Logs the error with which a replica is about to stop. */
export function logStopReason(logger: Logger, error: RslError): void {
  const quotesMachine = error.code === 'RSL_STATE_MACHINE_FAILED';
  const fields = { code: error.code, err: quotesMachine ? errorForLog(error, undefined) : error };
  if (isRemoval(error)) logger.warn(fields, 'replica stopped because it was removed');
  else logger.error(fields, 'replica failed');
}

/** Accepts events from the moment a replica begins to start, before the `Replica` object exists. */
export class ReplicaEventQueue {
  readonly #clock: Pick<Clock, 'defer'>;
  readonly #observer: EventObserver | undefined;
  #target: EventReceiver | undefined;
  #stoppedEvent: EventPayload<'stopped'> | undefined;

  constructor(clock: Pick<Clock, 'defer'>, observer?: EventObserver) {
    this.#observer = observer;
    this.#clock = clock;
  }

  readonly emit: EmitEvent = (event, payload) => {
    if (this.#stoppedEvent !== undefined) return;
    if (event === 'stopped') this.#stoppedEvent = payload as EventPayload<'stopped'>;
    const publish = this.#observer?.prepare({ kind: event, payload } as ReportedEvent);
    if (publish !== undefined) this.#clock.defer(publish);
    const target = this.#target;
    if (target?.wants(event) === true) this.#clock.defer(() => target.deliver(event, payload));
  };

  /** Starts delivering events to `target`. Earlier events are dropped, except for `stopped`. */
  attach(target: EventReceiver): void {
    this.#target = target;
    const stop = this.#stoppedEvent;
    if (stop !== undefined) this.#clock.defer(() => target.deliver('stopped', stop));
  }
}

interface EventReceiver {
  wants(event: EventName): boolean;
  readonly deliver: EmitEvent;
}

/** The part of a `Replica` that emits events, and that closes the replica once it has stopped. */
export abstract class ReplicaEmitter extends EventEmitter<ReplicaEvents> {
  readonly #clock: Clock;
  readonly #ended = new AbortController();
  /** The payload of `stopped`, once delivered. Listeners added later receive it too. */
  #stoppedEvent: EventPayload<'stopped'> | undefined;
  #isStopHandled = false;

  constructor(queue: ReplicaEventQueue, clock: Clock, logger: Logger) {
    super();
    this.#clock = clock;
    queue.attach({
      wants: (event) => event === 'stopped' || this.listenerCount(event) > 0,
      deliver: (event, payload) => {
        if (event === 'stopped') return this.#onStopped(payload as EventPayload<'stopped'>);
        for (const listener of this.#untyped.rawListeners(event))
          callListener(logger, this, event, listener, [payload]);
      },
    });
  }

  abstract close(): Promise<void>;

  get #untyped(): EventEmitter {
    return this as unknown as EventEmitter;
  }

  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  // `once` and `prependOnceListener` need no overrides: they call `on` and `prependListener`.
  override on(event: unknown, listener: Listener): this {
    super.on(event as 'stopped', listener);
    if (event === 'stopped') this.#replayStopped(listener);
    return this;
  }

  override addListener(event: unknown, listener: Listener): this {
    return this.on(event, listener);
  }

  override prependListener(event: unknown, listener: Listener): this {
    super.prependListener(event as 'stopped', listener);
    if (event === 'stopped') this.#replayStopped(listener);
    return this;
  }

  #replayStopped(listener: Listener): void {
    const stop = this.#stoppedEvent;
    if (stop === undefined) return;
    this.#isStopHandled = true;
    this.#clock.defer(() => {
      if (!this.rawListeners('stopped').includes(listener)) return;
      runListeners(() => listener.call(this, stop));
    });
  }

  #onStopped(stop: EventPayload<'stopped'>): void {
    const { error } = stop;
    // Close even after a failure, to release the directory lock and the listening port.
    const closing = this.close();
    closing.catch(() => {}); // The error is logged, and any other caller of `close` gets it too.
    this.#ended.abort(error ?? new RslError('RSL_CLOSED', 'the replica was closed'));
    // A listener may end the process, so let a diverged replica finish the backup of its state.
    if (error?.code !== 'RSL_DIVERGED') return this.#emitStop(stop, closing);
    this.#onceClosed(closing, divergedCloseMsMax, () => this.#emitStop(stop, closing));
  }

  #emitStop(stop: EventPayload<'stopped'>, closing: Promise<void>): void {
    const { error } = stop;
    if (error !== undefined && !isRemoval(error)) {
      // The error ends the process only if there is no `error` listener and no `stopped` listener.
      if (this.listenerCount('error') > 0) runListeners(() => this.emit('error', error));
      else if (this.listenerCount('stopped') === 0) this.#raiseOnceClosed(error, closing);
      // Node's `errorMonitor` lets monitoring tools see the error without ending the process.
      else runListeners(() => this.#untyped.emit(errorMonitor, error));
    }
    this.#stoppedEvent = stop;
    runListeners(() => this.emit('stopped', stop));
  }

  /** Emits `error` only after closing, because emitting it may end the process. */
  #raiseOnceClosed(error: RslError, closing: Promise<void>): void {
    this.#onceClosed(closing, closeMsMax, () => {
      if (this.#isStopHandled) return;
      this.#isStopHandled = true;
      runListeners(() => this.emit('error', error));
    });
  }

  /** Calls `run` once, when the replica has closed or `waitMsMax` has passed. */
  #onceClosed(closing: Promise<void>, waitMsMax: number, run: () => void): void {
    let hasRun = false;
    const finish = (): void => {
      stopTimer();
      if (hasRun) return;
      hasRun = true;
      run();
    };
    const stopTimer = this.#clock.everyMs(waitMsMax, finish);
    closing.then(finish, finish);
  }
}

/**
 * Calls `emit`, and rethrows any exception on the next tick as an uncaught exception. Listeners for
 * `error` and `stopped` can thus end the process by throwing, without interrupting the caller.
 */
function runListeners(emit: () => unknown): void {
  try {
    emit();
  } catch (error) {
    realTimers.nextTick(() => {
      throw error;
    });
  }
}
