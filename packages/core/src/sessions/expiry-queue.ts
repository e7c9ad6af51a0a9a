/**
 * A min-heap of sessions, ordered by expiry time. Postponing a session's expiry does not update the
 * heap. Instead, an entry with an outdated time is reinserted when it reaches the top.
 */
import { compareSessionKeys, type SessionKey } from './session-key.ts';

interface Entry<S> {
  readonly session: S;
  readonly expiresAtMs: number;
}

const sweepThresholdMin = 64;

export class ExpiryQueue<S extends SessionKey & { readonly expiresAtMs: number }> {
  #heap: Entry<S>[] = [];
  #sweepThreshold = sweepThresholdMin;
  readonly #isOpen: (session: S) => boolean;

  constructor(isOpen: (session: S) => boolean) {
    this.#isOpen = isOpen;
  }

  add(session: S): void {
    if (this.#heap.length >= this.#sweepThreshold) this.#sweep();
    this.#insert(session);
  }

  /** Drops closed sessions, so that the heap size stays proportional to the open sessions. */
  #sweep(): void {
    const open = this.#heap.map(({ session }) => session).filter(this.#isOpen);
    this.#heap = [];
    for (const session of open) this.#insert(session);
    this.#sweepThreshold = Math.max(sweepThresholdMin, 2 * open.length);
  }

  #insert(session: S): void {
    const heap = this.#heap;
    const entry = { session, expiresAtMs: session.expiresAtMs };
    let index = heap.length;
    heap.push(entry);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      const parentEntry = heap[parent] as Entry<S>;
      if (!isBefore(entry, parentEntry)) break;
      heap[index] = parentEntry;
      index = parent;
    }
    heap[index] = entry;
  }

  /** The open session that expires first, if any. */
  get first(): S | undefined {
    for (;;) {
      const [entry] = this.#heap;
      if (entry === undefined) return undefined;
      const { session, expiresAtMs } = entry;
      const isOpen = this.#isOpen(session);
      if (isOpen && session.expiresAtMs === expiresAtMs) return session;
      this.#pop();
      if (isOpen) this.#insert(session);
    }
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let index = 0;
    for (let child = 1; child < heap.length; child = 2 * index + 1) {
      const right = heap[child + 1];
      if (right !== undefined && isBefore(right, heap[child] as Entry<S>)) child += 1;
      if (!isBefore(heap[child] as Entry<S>, last)) break;
      heap[index] = heap[child] as Entry<S>;
      index = child;
    }
    heap[index] = last;
  }
}

/** Orders by expiry time. Ties are broken by the order in which the sessions were opened. */
const isBefore = <S extends SessionKey>(a: Entry<S>, b: Entry<S>): boolean =>
  (a.expiresAtMs - b.expiresAtMs || compareSessionKeys(a.session, b.session)) < 0;
