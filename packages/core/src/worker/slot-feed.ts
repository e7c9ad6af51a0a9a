/**
 * Sends decided slots, in order, through a ring buffer to the state machine's thread, which may be
 * slow or stalled. The protocol *dispatches* (hands over) each decided slot to this feed. If the
 * ring is full, the feed does not queue the slot. It only records how far it has sent, and reads
 * the unsent slots from the log once the ring has space.
 *
 * IDs such as (P7) refer to rules in docs/internals/protocol.md.
 */
import { ensures, requires } from '@rsl/contracts';
import { missingSlotError } from '../errors/missing-slot.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { LogStore } from '../ports/log-store.ts';
import { encodeSlotRecord } from './ring-records.ts';
import type { RingWriter } from './ring.ts';
import { slotRecordKind } from './messages.ts';

export interface SlotFeedOptions {
  readonly ring: RingWriter;
  readonly log: Pick<LogStore, 'read'>;
  readonly readBytesMax: number;
  /** Calls `run` once every slot dispatched so far is durable in the log. */
  readonly whenDurable: (run: () => void) => void;
  readonly onFailure: (error: unknown) => void;
}

export class SlotFeed {
  readonly #options: SlotFeedOptions;
  #sentThrough: Slot = 0;
  #dispatchedThrough: Slot = 0;
  /** Slots up to this one were decided before startup, so they are sent with `live: false`. */
  #replayThrough: Slot = 0;
  #isReading = false;
  /** Counts calls of `skipThrough`, so that a log read can detect that it is obsolete. */
  #skipCount = 0;
  #isStopped = false;
  logReadCount = 0;

  constructor(options: SlotFeedOptions) {
    this.#options = options;
  }

  get sentThrough(): Slot {
    return this.#sentThrough;
  }

  get dispatchedThrough(): Slot {
    return this.#dispatchedThrough;
  }

  /** Starts sending after `executedThrough`. Slots up to `replayThrough` are read from the log. */
  start(executedThrough: Slot, replayThrough: Slot): void {
    this.#sentThrough = executedThrough;
    this.#dispatchedThrough = Math.max(executedThrough, replayThrough);
    this.#replayThrough = replayThrough;
    this.sendBacklog();
  }

  dispatch(slot: Slot, value: Value): void {
    requires(
      () => slot === this.#dispatchedThrough + 1,
      'feed-1: slots are dispatched in order, each once (P7)',
    );
    const canSendNow = this.#sentThrough === this.#dispatchedThrough && !this.#isReading;
    this.#dispatchedThrough = slot;
    if (canSendNow) this.#send(slot, value);
  }

  /** Skips the slots covered by a snapshot that the application has loaded. */
  skipThrough(slot: Slot): void {
    requires(() => slot >= this.#dispatchedThrough, 'feed-3: the feed only skips forward (P7)');
    this.#sentThrough = slot;
    this.#dispatchedThrough = slot;
    this.#skipCount += 1;
  }

  /** Reads unsent slots from the log and sends them, if the ring is at least half empty. */
  sendBacklog(): void {
    if (this.#isStopped || this.#isReading || !this.#options.ring.flush()) return;
    if (this.#sentThrough >= this.#dispatchedThrough || !this.#isRingHalfEmpty) return;
    this.#isReading = true;
    this.logReadCount += 1;
    const through = this.#dispatchedThrough;
    const from = this.#sentThrough + 1;
    const skipCount = this.#skipCount;
    // Wait until the decisions are durable. Until then, the log could return the value of an
    // outdated vote instead of the decided value.
    this.#options.whenDurable(() => this.#read(from, through, skipCount));
  }

  stop(): void {
    this.#isStopped = true;
  }

  get #isRingHalfEmpty(): boolean {
    const { ring } = this.#options;
    return ring.usedBytes <= ring.capacity / 2;
  }

  #read(from: Slot, through: Slot, skipCount: number): void {
    if (this.#abandonIfSkipped(skipCount)) return;
    this.#options.log.read(from, through, this.#options.readBytesMax).then(
      (stored) => {
        if (this.#abandonIfSkipped(skipCount)) return;
        if (stored.length === 0) return this.#fail(missingSlotError(from));
        this.#isReading = false;
        // Continue only if every slot fit in the ring. Otherwise a later `sendBacklog` retries.
        if (stored.every(({ slot, value }) => this.#send(slot, value))) this.sendBacklog();
      },
      (error: unknown) => {
        if (!this.#abandonIfSkipped(skipCount)) this.#fail(error);
      },
    );
  }

  /** If `skipThrough` was called since a log read began, abandons that read and returns true. */
  #abandonIfSkipped(skipCount: number): boolean {
    if (skipCount === this.#skipCount) return false;
    this.#isReading = false;
    this.sendBacklog();
    return true;
  }

  #send(slot: Slot, value: Value): boolean {
    const record = encodeSlotRecord({ slot, live: slot > this.#replayThrough, value });
    if (this.#isStopped || !this.#options.ring.tryWrite(slotRecordKind, record)) return false;
    ensures(() => slot === this.#sentThrough + 1, 'feed-2: no slot is omitted or sent twice (P7)');
    this.#sentThrough = slot;
    return true;
  }

  #fail(error: unknown): void {
    if (!this.#isStopped) this.#options.onFailure(error);
  }
}
