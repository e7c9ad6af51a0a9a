import type { EngineEvent } from './messages.ts';

/** So many wait before they are made fewer. */
export const queuedEventsMax = 256;

/**
 * What happens on the engine's thread, for an application that may not listen for long. One message
 * at a time is on its way; what comes meanwhile waits. When there is too much of it, lines of the
 * log are left out, of each peer only the newest is kept, and of leaderships only what came since
 * the last one ended.
 */
export class EngineEventQueue {
  readonly #send: (happenings: readonly EngineEvent[]) => void;
  #waiting: EngineEvent[] = [];
  #isUnheard = false;
  /** Lines of the log that were left out. */
  logLinesDropped = 0;

  constructor(send: (happenings: readonly EngineEvent[]) => void) {
    this.#send = send;
  }

  get size(): number {
    return this.#waiting.length;
  }

  add(happening: EngineEvent): void {
    if (this.#waiting.length >= queuedEventsMax) {
      if (happening.kind === 'log') {
        this.logLinesDropped += 1;
        return;
      }
      const before = this.#waiting.filter(({ kind }) => kind === 'log').length;
      this.logLinesDropped += before;
      this.#waiting = coalesceEvents(this.#waiting);
    }
    this.#waiting.push(happening);
  }

  /** Sends what waits, unless the last message was not heard yet. */
  flush(): void {
    if (this.#isUnheard || this.#waiting.length === 0) return;
    this.#isUnheard = true;
    const happenings = this.#waiting;
    this.#waiting = [];
    this.#send(happenings);
  }

  /** Sends what waits, heard or not: nothing more happens. */
  end(): void {
    this.#isUnheard = false;
    this.flush();
  }

  onAck(): void {
    this.#isUnheard = false;
    this.flush();
  }
}

/** Ends where all of them do: the same leader, the same peers, the same configuration. */
export function coalesceEvents(all: readonly EngineEvent[]): EngineEvent[] {
  const ended = all.findLastIndex(({ kind }) => kind === 'leadership-ended');
  const newestOfPeer = new Map(
    all.flatMap((happening, at) => (happening.kind === 'peer' ? [[happening.payload.id, at]] : [])),
  );
  return all.filter((happening, at) => {
    switch (happening.kind) {
      case 'log':
        return false;
      case 'peer':
        return newestOfPeer.get(happening.payload.id) === at;
      case 'configuration':
        return true;
      default:
        return at >= ended;
    }
  });
}
