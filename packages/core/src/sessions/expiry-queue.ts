/**
 * The open sessions, ordered by expiry time. Each use of a session postpones its expiry, so the
 * queue is not updated then. Instead, a session with an outdated time moves when it comes first.
 */
import { type HeapElement, PriorityQueue } from '@rsl/scheduling';
import { compareSessionKeys, type SessionKey } from './session-key.ts';

export interface ExpiringSession extends SessionKey, HeapElement {
  /** Never decreases. */
  readonly expiresAtMs: number;
  /** The value of `expiresAtMs` by which the queue has ordered the session. */
  queuedExpiryMs: number;
}

export class ExpiryQueue<S extends ExpiringSession> {
  readonly #sessions = new PriorityQueue<S>(expiresBefore);

  add(session: S): void {
    session.queuedExpiryMs = session.expiresAtMs;
    this.#sessions.add(session);
  }

  remove(session: S): void {
    this.#sessions.remove(session);
  }

  /** The session that expires first, if any. */
  get first(): S | undefined {
    for (;;) {
      const { first } = this.#sessions;
      if (first === undefined || first.queuedExpiryMs === first.expiresAtMs) return first;
      first.queuedExpiryMs = first.expiresAtMs;
      this.#sessions.reorder(first);
    }
  }
}

/** Ties are broken by the order in which the sessions were opened. */
const expiresBefore = (a: ExpiringSession, b: ExpiringSession): boolean =>
  (a.queuedExpiryMs - b.queuedExpiryMs || compareSessionKeys(a, b)) < 0;
