import { requires } from '@rsl/contracts';
import { ClosedError, OverloadedError } from '@rsl/core';
import type { Clock, Logger, Membership, ReplicatedState, SnapshotMeta } from '@rsl/core/protocol';
import { toError } from '../errors.ts';
import { imageLayout } from '../image-layout.ts';
import type { SnapshotCatalog } from './snapshot-catalog.ts';
import { WriteThrottle } from './write-throttle.ts';
import type { ProgressReporter } from './progress.ts';
import type { SavePolicy } from './save-policy.ts';
import { saveAbortedError, saveImage } from './save-image.ts';

/** What `saveNow` resolves with. */
export interface SavedSnapshot {
  readonly meta: SnapshotMeta;
  /** For people: the path of a file, or what else it is. */
  readonly location: string;
}

interface Waiter {
  readonly resolve: (saved: SavedSnapshot) => void;
  readonly reject: (error: Error) => void;
}

/** Callers that wait for a snapshot at a time. */
export const saveCallersMax = 1_024;

export interface SnapshotSaverContext {
  /** Says what governs the slot after the last one that was executed (R8). */
  readonly appliedMembership: { readonly membership: Membership | undefined };
  readonly catalog: SnapshotCatalog;
  readonly policy: SavePolicy;
  readonly state: ReplicatedState;
  readonly saveRetryMs: number;
  readonly saveBytesPerSecondMax: number;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly reporter: ProgressReporter;
  /** This one is of a slot after which all members save. */
  readonly onComparisonSnapshot: (meta: SnapshotMeta) => void;
  /** What must not be has happened. */
  readonly fail: (error: Error) => void;
}

/** Whoever gives up a save waits no longer than this for it. */
const restMsMax = 50;

/** Saves when it is due or asked for: one at a time, in the background. */
export class SnapshotSaver {
  readonly #parts: SnapshotSaverContext;
  #waiters: Waiter[] = [];
  /** Of `saveNow`, that have not been answered. */
  #callers = 0;
  #running: Promise<void> | undefined;
  #runsForWaiters = false;
  #isAbandoned = false;
  #isHeld = false;
  #retryAtMs = -Infinity;
  #isClosed = false;

  constructor(parts: SnapshotSaverContext) {
    this.#parts = parts;
  }

  saveNow(): Promise<SavedSnapshot> {
    if (this.#isClosed) return Promise.reject(closed());
    if (this.#callers >= saveCallersMax) return Promise.reject(tooManyCallers());
    this.#callers += 1;
    const saved = new Promise<SavedSnapshot>((resolve, reject) => {
      this.#waiters.push({ resolve, reject });
      this.saveIfDue();
    });
    return saved.finally(() => {
      this.#callers -= 1;
    });
  }

  /** Begins to save if there is reason to: the state is that right after the last slot. */
  saveIfDue(): void {
    const { appliedMembership, state } = this.#parts;
    const { membership } = appliedMembership;
    if (this.#running !== undefined || this.#isHeld || this.#isClosed) return;
    if (membership === undefined || !state.canSave || state.executedThrough === 0) return;
    if (this.#waiters.length === 0 && !this.#isDue) return;
    const waiters = this.#waiters.splice(0);
    this.#running = this.#run(membership, waiters)
      .then(() => {
        this.#running = undefined;
        this.saveIfDue();
      })
      .catch((cause: unknown) => this.#parts.fail(toError(cause)));
  }

  /** What is being written is given up, unless somebody waits for it. */
  abortScheduledSave(): void {
    if (!this.#runsForWaiters) this.#isAbandoned = true;
  }

  /** Nothing is saved until `release`: what was being written is given up. */
  async suspend(): Promise<void> {
    this.#isHeld = true;
    this.#isAbandoned = true;
    await this.#running;
  }

  resume(): void {
    this.#isHeld = false;
    this.saveIfDue();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.suspend();
    for (const { reject } of this.#waiters.splice(0)) reject(closed());
  }

  get #isDue(): boolean {
    const { clock, policy } = this.#parts;
    return policy.isDue && clock.nowMs() >= this.#retryAtMs;
  }

  /** Until its first `await` in the turn of the slot: the image is that of exactly this state. */
  async #run(membership: Membership, waiters: readonly Waiter[]): Promise<void> {
    const { clock, catalog, policy, state } = this.#parts;
    const { executedThrough: slot, timeMs } = state;
    const existing = catalog.findBySlot(slot);
    const isCommon = policy.isComparisonSlot(slot) && state.isComparable;
    policy.onSaved(slot, timeMs);
    this.#isAbandoned = false;
    this.#runsForWaiters = waiters.length > 0;
    try {
      const fromMs = clock.nowMs();
      const meta = existing ?? (await this.#write({ slot, membership, layout: imageLayout }));
      const location = catalog.store.locationOf(meta);
      if (existing === undefined) {
        this.#tellSaved(meta, location, clock.nowMs() - fromMs);
        // Another one of this slot may be a copy: it does not say what was executed here.
        if (isCommon) this.#parts.onComparisonSnapshot(meta);
      }
      for (const { resolve } of waiters) resolve({ meta, location });
    } catch (cause) {
      this.#onFailure(slot, toError(cause), waiters);
    }
  }

  async #write(about: { slot: number; membership: Membership; layout: number }) {
    const { catalog, saveBytesPerSecondMax, state, reporter } = this.#parts;
    const { slot } = about;
    requires(
      () => state.executedThrough === slot,
      'save-1 what is saved is the state right after its slot (P9)',
    );
    const image = state.save();
    const pace = new WriteThrottle(saveBytesPerSecondMax);
    reporter.report({ kind: 'saving', slot, bytes: 0 });
    const meta = await saveImage(catalog.store, about, image, {
      isAborted: () => this.#isAbandoned,
      onWritten: (bytes) => reporter.report({ kind: 'saving', slot, bytes }),
      throttle: (bytes) => this.#rest(pace, bytes),
    });
    await catalog.onAdded();
    return meta;
  }

  /** Everybody else has a turn, and as many as the pace leaves them. */
  async #rest(pace: WriteThrottle, bytes: number): Promise<void> {
    const { clock } = this.#parts;
    pace.recordWrite(bytes, clock.nowMs());
    do {
      const waitMs = Math.min(Math.ceil(pace.waitMs(clock.nowMs())), restMsMax);
      await (waitMs === 0 ? soon(clock) : after(clock, waitMs));
    } while (pace.waitMs(clock.nowMs()) > 0 && !this.#isAbandoned);
  }

  #tellSaved(meta: SnapshotMeta, location: string, ms: number): void {
    const { logger, reporter } = this.#parts;
    const { bytes, slot } = meta;
    logger.info({ slot, bytes, location, ms: Math.round(ms) }, 'a snapshot was saved');
    reporter.report({ kind: 'saved', meta, location, ms });
  }

  /** The replica goes on: it has the older snapshots, and the log behind them. */
  #onFailure(slot: number, error: Error, waiters: readonly Waiter[]): void {
    const { clock, logger, policy, saveRetryMs, reporter } = this.#parts;
    policy.markMissing();
    if (error === saveAbortedError) {
      this.#waiters.unshift(...waiters);
      return;
    }
    this.#retryAtMs = clock.nowMs() + saveRetryMs;
    logger.warn(
      { err: error, slot, saveRetryMs },
      'a snapshot could not be saved; tried again later',
    );
    reporter.report({ kind: 'save-failed', slot, error });
    for (const { reject } of waiters) reject(error);
  }
}

const tooManyCallers = (): OverloadedError => {
  const why = `${saveCallersMax} callers wait for a snapshot (saveCallersMax); ask again later`;
  return new OverloadedError('saveCallersMax', why);
};

const soon = (clock: Clock): Promise<void> => new Promise((resolve) => clock.defer(resolve));

const after = (clock: Clock, ms: number): Promise<void> =>
  new Promise((resolve) => {
    const stop = clock.everyMs(ms, () => {
      stop();
      resolve();
    });
  });

const closed = (): ClosedError => new ClosedError('the replica was closed; nothing is saved');
