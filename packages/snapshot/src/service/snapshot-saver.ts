/** Saves snapshots in the background, one at a time, when they are due or requested. */
import { requires } from '@rsl/contracts';
import { ClosedError, OverloadedError, UnsupportedValueError } from '@rsl/core';
import type { Clock, Logger, Membership, ReplicatedState, SnapshotMeta } from '@rsl/core/protocol';
import { toError } from '../errors.ts';
import { imageLayout } from '../image-layout.ts';
import type { SnapshotCatalog } from './snapshot-catalog.ts';
import { waitForThrottle, WriteThrottle } from './write-throttle.ts';
import type { ProgressReporter } from './progress.ts';
import type { SavePolicy } from './save-policy.ts';
import { saveAbortedError, saveImage } from './save-image.ts';

/** The result of `saveNow`. */
export interface SavedSnapshot {
  readonly meta: SnapshotMeta;
  /** Where the snapshot is stored, for display. For the file store, its path. */
  readonly location: string;
}

interface Waiter {
  readonly resolve: (saved: SavedSnapshot) => void;
  readonly reject: (error: Error) => void;
}

export const saveCallersMax = 1_024;

export interface SnapshotSaverContext {
  /** Its `membership` is the one in effect for the next slot that the state machine executes. */
  readonly appliedMembership: { readonly membership: Membership | undefined };
  readonly catalog: SnapshotCatalog;
  readonly policy: SavePolicy;
  readonly state: ReplicatedState;
  readonly saveRetryMs: number;
  readonly saveBytesPerSecondMax: number;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly reporter: ProgressReporter;
  /**
   * Returns an error while the state may be wrong. Nothing is saved then, because a new snapshot
   * would replace the older snapshots and the log, from which a correct state can be rebuilt.
   */
  readonly divergence: () => Error | undefined;
  /** Stops the replica after an unexpected error. */
  readonly fail: (error: Error) => void;
}

export class SnapshotSaver {
  readonly #context: SnapshotSaverContext;
  /** The `saveNow` calls for which no save has started yet. */
  #waiters: Waiter[] = [];
  /** The number of pending `saveNow` calls, including those that the running save will answer. */
  #callerCount = 0;
  #runningSave: Promise<void> | undefined;
  #runningSaveHasWaiters = false;
  #isAborted = false;
  #isSuspended = false;
  #retryAtMs = -Infinity;
  #isClosed = false;

  constructor(context: SnapshotSaverContext) {
    this.#context = context;
  }

  saveNow(): Promise<SavedSnapshot> {
    if (this.#isClosed) return Promise.reject(closedError());
    if (this.#callerCount >= saveCallersMax) return Promise.reject(overloadedError());
    this.#callerCount += 1;
    const saved = new Promise<SavedSnapshot>((resolve, reject) => {
      this.#waiters.push({ resolve, reject });
      this.saveIfDue();
    });
    return saved.finally(() => {
      this.#callerCount -= 1;
    });
  }

  saveIfDue(): void {
    const { appliedMembership, state } = this.#context;
    const { membership } = appliedMembership;
    if (this.#runningSave !== undefined || this.#isSuspended || this.#isClosed) return;
    if (membership === undefined || !state.canSave || state.executedThrough === 0) return;
    if (this.#waiters.length === 0 && !this.#isDue) return;
    const waiters = this.#waiters.splice(0);
    const divergence = this.#context.divergence();
    if (divergence !== undefined) {
      for (const { reject } of waiters) reject(divergence);
      return;
    }
    this.#runningSave = this.#runSave(membership, waiters)
      .then(() => {
        this.#runningSave = undefined;
        this.saveIfDue();
      })
      .catch((cause: unknown) => this.#context.fail(toError(cause)));
  }

  /** Aborts the running save, unless a `saveNow` caller is waiting for it. */
  abortScheduledSave(): void {
    if (!this.#runningSaveHasWaiters) this.#isAborted = true;
  }

  /** Aborts the running save, and starts no other until `resume`. */
  async suspend(): Promise<void> {
    this.#isSuspended = true;
    this.#isAborted = true;
    await this.#runningSave;
  }

  resume(): void {
    this.#isSuspended = false;
    this.saveIfDue();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.suspend();
    for (const { reject } of this.#waiters.splice(0)) reject(closedError());
  }

  get #isDue(): boolean {
    const { clock, policy } = this.#context;
    return policy.isDue && clock.nowMs() >= this.#retryAtMs;
  }

  /** Captures the state before the first `await`, so that no later slot can affect the snapshot. */
  async #runSave(membership: Membership, waiters: readonly Waiter[]): Promise<void> {
    const { clock, catalog, policy, state } = this.#context;
    const { executedThrough: slot, leaderTimeMs } = state;
    const existing = catalog.findBySlot(slot);
    policy.restartIntervals(slot, leaderTimeMs);
    this.#isAborted = false;
    this.#runningSaveHasWaiters = waiters.length > 0;
    try {
      const startMs = clock.nowMs();
      const meta = existing ?? (await this.#write({ slot, membership, layout: imageLayout }));
      const location = catalog.store.locationOf(meta);
      if (existing === undefined) this.#reportSaved(meta, location, clock.nowMs() - startMs);
      for (const { resolve } of waiters) resolve({ meta, location });
    } catch (cause) {
      this.#onFailure(slot, toError(cause), waiters);
    }
  }

  async #write(descriptor: { slot: number; membership: Membership; layout: number }) {
    const { catalog, clock, divergence, saveBytesPerSecondMax, state, reporter } = this.#context;
    const { slot } = descriptor;
    requires(
      () => state.executedThrough === slot,
      'save-1 a snapshot holds the state immediately after its slot (P9)',
    );
    const chunks = state.save();
    const throttle = new WriteThrottle(saveBytesPerSecondMax);
    const isAborted = (): boolean => this.#isAborted || divergence() !== undefined;
    reporter.report({ kind: 'saving', slot, bytes: 0 });
    const meta = await saveImage(catalog.store, descriptor, chunks, {
      isAborted,
      onWritten: (bytes) => reporter.report({ kind: 'saving', slot, bytes }),
      nowMs: () => clock.nowMs(),
      throttle: (bytes) => waitForThrottle(throttle, bytes, clock, isAborted),
    });
    await catalog.onAdded();
    return meta;
  }

  #reportSaved(meta: SnapshotMeta, location: string, ms: number): void {
    const { logger, reporter } = this.#context;
    const { bytes, slot } = meta;
    logger.info({ slot, bytes, location, ms: Math.round(ms) }, 'snapshot saved');
    reporter.report({ kind: 'saved', meta, location, ms });
  }

  /** A failed save is not fatal: the older snapshots and the log after them remain. */
  #onFailure(slot: number, error: Error, waiters: readonly Waiter[]): void {
    const { clock, logger, policy, saveRetryMs, reporter } = this.#context;
    policy.markSnapshotMissing();
    if (error === saveAbortedError) {
      this.#waiters.unshift(...waiters);
      return;
    }
    this.#retryAtMs = clock.nowMs() + saveRetryMs;
    const fields = { err: error, slot, saveRetryMs };
    // Retrying cannot help until a command or a new release has removed the value.
    if (error instanceof UnsupportedValueError)
      logger.error(fields, `cannot save snapshots, so the log keeps growing: ${error.message}`);
    else logger.warn(fields, 'failed to save a snapshot; will retry');
    reporter.report({ kind: 'save-failed', slot, error });
    for (const { reject } of waiters) reject(error);
  }
}

const overloadedError = (): OverloadedError => {
  const reason = `too many pending saveNow calls (saveCallersMax = ${saveCallersMax}); retry later`;
  return new OverloadedError('saveCallersMax', reason);
};

const closedError = (): ClosedError => new ClosedError('cannot save: the replica is closed');
