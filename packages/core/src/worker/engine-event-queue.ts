/**
 * Queues events from the protocol's worker thread for the application thread, which may be stalled.
 * Only one message is in flight at a time. A full queue drops obsolete events to bound its memory.
 */
import type { EngineEvent } from './messages.ts';

export const queuedEventsMax = 256;

export class EngineEventQueue {
  readonly #send: (events: readonly EngineEvent[]) => void;
  #queue: EngineEvent[] = [];
  #isAwaitingAck = false;
  #droppedLinesReported = 0;
  logLinesDropped = 0;

  constructor(send: (events: readonly EngineEvent[]) => void) {
    this.#send = send;
  }

  get size(): number {
    return this.#queue.length;
  }

  add(event: EngineEvent): void {
    if (this.#queue.length >= queuedEventsMax) {
      if (event.kind === 'log') {
        this.logLinesDropped += 1;
        return;
      }
      this.logLinesDropped += this.#queue.filter(({ kind }) => kind === 'log').length;
      this.#queue = coalesceEvents(this.#queue);
    }
    this.#queue.push(event);
  }

  /** Sends the queued events, unless the previous message is still unacknowledged. */
  flush(): void {
    if (this.#isAwaitingAck || this.#queue.length === 0) return;
    this.#isAwaitingAck = true;
    const events = this.#queue;
    this.#queue = [];
    const dropped = this.logLinesDropped - this.#droppedLinesReported;
    this.#droppedLinesReported = this.logLinesDropped;
    if (dropped > 0) {
      const fields = { event: 'log-lines-dropped', dropped };
      const message = 'log lines were dropped, because the application thread was blocked';
      events.push({ kind: 'log', level: 'warn', fields, message });
    }
    this.#send(events);
  }

  /** Sends the remaining events at shutdown, without waiting for an ack. */
  end(): void {
    this.#isAwaitingAck = false;
    this.flush();
  }

  onAck(): void {
    this.#isAwaitingAck = false;
    this.flush();
  }
}

/**
 * Drops obsolete events, without changing the leader, peers and configuration that the application
 * ends up with. It drops:
 * - all log lines and reports;
 * - all but the latest event of each kind that supersedes earlier ones, such as `alarms`;
 * - all but the latest `peer` and `heap` events of each peer;
 * - leadership events before the last `leadership-ended`.
 */
export function coalesceEvents(events: readonly EngineEvent[]): EngineEvent[] {
  const lastEndIndex = events.findLastIndex(({ kind }) => kind === 'leadership-ended');
  const lastIndexByKind = new Map(events.map(({ kind }, index) => [kind, index]));
  const lastIndexByPeer = new Map(
    events.flatMap((event, index) => (event.kind === 'peer' ? [[event.payload.id, index]] : [])),
  );
  const lastHeapIndexByPeer = new Map(
    events.flatMap((event, index) => (event.kind === 'heap' ? [[event.member, index]] : [])),
  );
  return events.filter((event, index) => {
    switch (event.kind) {
      case 'log':
      case 'report':
        return false;
      case 'peer':
        return lastIndexByPeer.get(event.payload.id) === index;
      case 'heap':
        return lastHeapIndexByPeer.get(event.member) === index;
      case 'divergence':
      case 'alarms':
      case 'release-missing':
        return index === lastIndexByKind.get(event.kind);
      case 'following':
        return index === lastIndexByKind.get(event.kind) && index >= lastEndIndex;
      case 'configuration':
        return true;
      default:
        return index >= lastEndIndex;
    }
  });
}
