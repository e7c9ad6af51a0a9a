/**
 * Saves snapshots in the background, one at a time, when they are due or requested.
 * IDs such as (P9) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import {
  type Clock,
  defaultLimits,
  isRslError,
  type Logger,
  type Membership,
  OverloadedError,
  RslError,
  type Slot,
} from '@rsl/core';
import type { ReplicatedState, SnapshotMeta } from '@rsl/core/protocol';
import { errorCodeOf, toError } from '../errors.ts';
import { imageLayout } from '../image-layout.ts';
import type { SnapshotCatalog } from './snapshot-catalog.ts';
import { waitForThrottle, WriteThrottle } from './write-throttle.ts';
import type { ProgressReporter } from './progress.ts';
import {
  membershipAppliesToSave,
  type StateImage,
  discardImage,
  RequestedSaves,
} from './requested-saves.ts';
import type { SavePolicy } from './save-policy.ts';
import { saveAbortedError, saveImage } from './save-image.ts';

/** The result of `saveNow`. */
export interface SavedSnapshot {
  readonly meta: SnapshotMeta;
  /** Where the snapshot is stored, for display. For the file store, its path. */
  readonly location: string;
}

interface Waiter {
  /** The last executed slot at the time of the call. The snapshot must include it. */
  readonly slot: Slot;
  readonly resolve: (saved: SavedSnapshot) => void;
  readonly reject: (error: Error) => void;
}

interface Save {
  readonly slot: Slot;
  readonly membership: Membership;
  /** The state after `slot`, if it was captured earlier. Otherwise the current state is saved. */
  readonly image?: StateImage;
}

const { pendingCallsMax } = defaultLimits;
/**
 * The minimum delay before retrying a failed save while the log is filling up. If the failed save
 * took longer than this, its duration is used as the delay.
 */
const earlyRetryMsMin = 1_000;

export interface SnapshotSaverContext {
  readonly appliedMembership: {
    /** The membership that applies to the next slot to execute, if known. */
    readonly membership: Membership | undefined;
    /** The last executed slot that ended a configuration. */
    readonly stopSlot: Slot;
  };
  /** The latest membership in the log at startup. */
  readonly startupMembership: Membership | undefined;
  /** The number of snapshots to retain. */
  readonly keep: number;
  readonly catalog: SnapshotCatalog;
  readonly policy: SavePolicy;
  readonly state: ReplicatedState;
  readonly saveRetryMs: number;
  readonly saveBytesPerSecondMax: number;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly reporter: ProgressReporter;
  /**
   * Returns an error if this replica's state may be wrong. No saves are made then, because a new
   * snapshot would replace the older snapshots and log from which a correct state can be rebuilt.
   */
  readonly divergenceError: () => Error | undefined;
  /** Called with the bytes written so far during a save, and with 0 if the save fails. */
  readonly onSaveProgress: (bytes: number) => void;
  readonly onSaveFailed: (slot: Slot, code: string) => void;
  /** Stops the replica after an unexpected error. */
  readonly fail: (error: Error) => void;
}

export class SnapshotSaver {
  readonly #context: SnapshotSaverContext;
  /** The queued saves that the state machine asked for. */
  readonly #requestedSaves: RequestedSaves;
  /** The `saveNow` calls for which no save has started yet. */
  #waiters: Waiter[] = [];
  /** The number of pending `saveNow` calls, including those that the running save will answer. */
  #callerCount = 0;
  #runningSave: Promise<void> | undefined;
  /** True if the running save was requested by neither `saveNow` nor the state machine. */
  #isAutomaticSave = true;
  #isAborted = false;
  #isSuspended = false;
  /** Stops the timer that retries a failed save if no slot does, as in an idle group. */
  #stopRetryTimer: (() => void) | undefined;
  #retryAtMs = -Infinity;
  /** When to retry a failed save if the log is filling up, instead of waiting for `#retryAtMs`. */
  #earlyRetryAtMs = -Infinity;
  #failureLoggedAtMs = -Infinity;
  /** True while the log is critically short of space. Saves are not throttled then. */
  #isUrgent = false;
  #isClosed = false;

  constructor(context: SnapshotSaverContext) {
    this.#context = context;
    this.#requestedSaves = new RequestedSaves(context.keep);
  }

  saveNow(): Promise<SavedSnapshot> {
    if (this.#isClosed) return Promise.reject(closedError());
    if (this.#callerCount >= pendingCallsMax) return Promise.reject(overloadedError());
    this.#callerCount += 1;
    const saved = new Promise<SavedSnapshot>((resolve, reject) => {
      this.#waiters.push({ slot: this.#context.state.executedThrough, resolve, reject });
      this.saveIfDue();
    });
    return saved.finally(() => {
      this.#callerCount -= 1;
    });
  }

  /**
   * Captures the state and queues a save. Call right after a slot in which the state machine called
   * `requestSnapshot`.
   */
  onSaveRequested(): void {
    const {
      appliedMembership,
      catalog,
      divergenceError,
      logger,
      startupMembership,
      policy,
      state,
    } = this.#context;
    const { executedThrough: slot, leaderTimeMs } = state;
    if (this.#isSuspended || divergenceError() !== undefined) return;
    policy.onRequestedSave(slot, leaderTimeMs);
    if (catalog.findBySlot(slot) !== undefined) return;
    const { membership, stopSlot } = appliedMembership;
    try {
      const skipped = this.#requestedSaves.add({ slot, image: state.save(), stopSlot, membership });
      if (skipped !== undefined)
        logger.debug({ slot: skipped }, 'skipped a requested snapshot in favor of later ones');
    } catch (cause) {
      this.#onFailure(slot, toError(cause), []);
    }
    // Just after a restart, `membership` is undefined. Use the one from the log if it applies.
    if (startupMembership !== undefined) this.#requestedSaves.onMembership(startupMembership);
  }

  /** Saves the current state, so that the log can be truncated. */
  onSpaceNeeded(isUrgent: boolean): void {
    const { catalog, policy, state } = this.#context;
    this.#isUrgent = isUrgent;
    if (state.executedThrough > (catalog.snapshots[0]?.slot ?? 0)) policy.markSpaceNeeded();
    this.saveIfDue();
  }

  /**
   * Rejects the `saveNow` calls that are waiting for another slot to execute. With a full log, that
   * may never happen.
   */
  onLogFull(): void {
    if (this.#runningSave !== undefined || this.#isSuspended) return;
    for (const { reject } of this.#waiters.splice(0)) reject(logFullError());
  }

  /** Retries a failed save without further delay. */
  retry(): void {
    this.#stopRetryTimer?.();
    this.#retryAtMs = -Infinity;
    this.saveIfDue();
  }

  onMembership(membership: Membership): void {
    this.#requestedSaves.onMembership(membership);
  }

  saveIfDue(): void {
    const { state } = this.#context;
    if (this.#runningSave !== undefined || this.#isSuspended || this.#isClosed) return;
    const requested = this.#requestedSaves.take();
    if (requested !== undefined) {
      // Use this save for the `saveNow` calls made at or before its slot. Otherwise a state machine
      // that keeps requesting snapshots could make those calls wait forever.
      const waiters = this.#waiters.filter(({ slot }) => slot <= requested.slot);
      this.#waiters = this.#waiters.filter(({ slot }) => slot > requested.slot);
      return this.#start(this.#runSave(requested, waiters));
    }
    if (this.#waiters.length === 0 && !this.#isDue()) return;
    const membership = this.#currentMembership;
    if (membership === undefined || !state.canSave || state.executedThrough === 0) return;
    const waiters = this.#waiters.splice(0);
    const divergenceError = this.#context.divergenceError();
    if (divergenceError !== undefined) {
      for (const { reject } of waiters) reject(divergenceError);
      return;
    }
    const { executedThrough: slot, leaderTimeMs } = state;
    this.#context.policy.restartIntervals(slot, leaderTimeMs);
    this.#start(this.#runSave({ slot, membership }, waiters));
  }

  #start(save: Promise<void>): void {
    this.#runningSave = save
      .then(() => {
        this.#runningSave = undefined;
        this.saveIfDue();
      })
      .catch((cause: unknown) => this.#context.fail(toError(cause)));
  }

  /** Aborts the running save, unless a `saveNow` caller or the state machine asked for it. */
  abortAutomaticSave(): void {
    if (this.#isAutomaticSave) this.#isAborted = true;
  }

  /**
   * Aborts the running save and drops the state machine's queued saves. No save starts until
   * `resume` is called.
   */
  async suspend(): Promise<void> {
    this.#isSuspended = true;
    this.#isAborted = true;
    await Promise.all([this.#runningSave, this.#requestedSaves.clear()]);
  }

  resume(): void {
    this.#isSuspended = false;
    this.saveIfDue();
  }

  /** Ends a suspension, and waits for the save that is due, if it can start. */
  async finishDueSave(): Promise<void> {
    this.#isSuspended = false;
    this.retry();
    await this.#runningSave;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.suspend();
    this.#stopRetryTimer?.();
    for (const { reject } of this.#waiters.splice(0)) reject(closedError());
  }

  /**
   * The membership to store with the current state, if known. After a restart, `appliedMembership`
   * is unknown until a new slot executes, which may never happen in an idle group. A save that
   * cannot wait uses `startupMembership` instead, if it applies to the current slot.
   */
  get #currentMembership(): Membership | undefined {
    const { appliedMembership, startupMembership, policy, state } = this.#context;
    const { membership, stopSlot } = appliedMembership;
    const isPressing = policy.isSpaceNeeded || policy.isReplayTooLong || policy.isNeededByPeer;
    const canWait = this.#waiters.length === 0 && !isPressing && !policy.isNewestLost;
    if (membership !== undefined || canWait) return membership;
    const position = { slot: state.executedThrough, stopSlot };
    return startupMembership && membershipAppliesToSave(startupMembership, position)
      ? startupMembership
      : undefined;
  }

  #isDue(): boolean {
    const { clock, policy } = this.#context;
    if (policy.isSpaceNeeded && clock.nowMs() >= this.#earlyRetryAtMs) return policy.isDue;
    return policy.isDue && clock.nowMs() >= this.#retryAtMs;
  }

  /**
   * Saves a snapshot and settles `waiters`. Captures the state before the first `await`, so that no
   * later slot can affect the snapshot.
   */
  async #runSave(save: Save, waiters: readonly Waiter[]): Promise<void> {
    const { clock, catalog } = this.#context;
    const { image, slot } = save;
    const existing = catalog.findBySlot(slot);
    if (existing !== undefined && image !== undefined) void discardImage({ image });
    this.#isAborted = false;
    // Only a save that the state machine requested comes with an `image`.
    this.#isAutomaticSave = waiters.length === 0 && image === undefined;
    const startMs = clock.nowMs();
    try {
      const meta = existing ?? (await this.#write(save));
      const location = catalog.store.locationOf(meta);
      if (existing === undefined) this.#onSaved(meta, location, clock.nowMs() - startMs);
      for (const { resolve } of waiters) resolve({ meta, location });
    } catch (cause) {
      const nowMs = clock.nowMs();
      this.#earlyRetryAtMs = nowMs + Math.max(earlyRetryMsMin, nowMs - startMs);
      this.#context.onSaveProgress(/* bytes */ 0);
      this.#context.reporter.end('saving');
      this.#onFailure(slot, toError(cause), waiters);
    }
    this.#isUrgent = false;
  }

  async #write({ image, membership, slot }: Save): Promise<SnapshotMeta> {
    const { catalog, clock, divergenceError, saveBytesPerSecondMax, state, reporter } =
      this.#context;
    const descriptor = { slot, membership, layout: imageLayout };
    requires(
      () => image !== undefined || state.executedThrough === slot,
      'save-1: a snapshot holds the state immediately after its slot (P9)',
    );
    const chunks = image ?? state.save();
    const throttle = new WriteThrottle(saveBytesPerSecondMax);
    const isAborted = (): boolean => this.#isAborted || divergenceError() !== undefined;
    reporter.report({ kind: 'saving', slot, bytes: 0 });
    const meta = await saveImage(catalog.store, descriptor, chunks, {
      isAborted,
      onWritten: (bytes) => {
        reporter.report({ kind: 'saving', slot, bytes });
        this.#context.onSaveProgress(bytes);
      },
      nowMs: () => clock.nowMs(),
      throttle: (bytes) => {
        const throttledBytes = this.#isUrgent ? 0 : bytes;
        return waitForThrottle(throttle, throttledBytes, clock, isAborted);
      },
    });
    await catalog.onAdded();
    reporter.end('saving');
    return meta;
  }

  #onSaved(meta: SnapshotMeta, location: string, ms: number): void {
    const { logger, policy, reporter } = this.#context;
    const { bytes, slot } = meta;
    policy.isNewestLost = false;
    policy.onSnapshotDuration(ms);
    logger.info({ slot, bytes, location, ms: Math.round(ms) }, 'snapshot saved');
    reporter.report({ kind: 'saved', meta, location, ms });
  }

  /** Handles a failed save. It is not fatal, because the older snapshots and the log remain. */
  #onFailure(slot: number, error: Error, waiters: readonly Waiter[]): void {
    const { clock, logger, policy, saveRetryMs, reporter } = this.#context;
    policy.markSnapshotMissing();
    if (error === saveAbortedError) {
      this.#waiters.unshift(...waiters);
      return;
    }
    this.#retryAtMs = clock.nowMs() + saveRetryMs;
    this.#stopRetryTimer?.();
    this.#stopRetryTimer = clock.everyMs(saveRetryMs, () => this.retry());
    const fields = { err: error, slot, saveRetryMs };
    // Retries can be frequent while the log is full, so log them only once per `saveRetryMs`.
    if (waiters.length > 0 || clock.nowMs() - this.#failureLoggedAtMs >= saveRetryMs) {
      this.#failureLoggedAtMs = clock.nowMs();
      // Retrying cannot fix an unserializable value or a wrong `save`, so use the error level.
      if (isRslError(error, 'RSL_UNSUPPORTED_VALUE') || isRslError(error, 'RSL_INVALID_MACHINE'))
        logger.error(fields, `cannot save snapshots, so the log keeps growing: ${error.message}`);
      else logger.warn(fields, 'failed to save a snapshot; will retry');
    }
    this.#context.onSaveFailed(slot, errorCodeOf(error));
    reporter.report({ kind: 'save-failed', slot, error });
    for (const { reject } of waiters) reject(error);
  }
}

const overloadedError = (): OverloadedError => {
  const reason = `too many pending saveNow calls (pendingCallsMax = ${pendingCallsMax})`;
  return new OverloadedError('pendingCallsMax', `${reason}; retry later`);
};

const logFullError = (): RslError =>
  new RslError(
    'RSL_STORAGE_FULL',
    'cannot save until this replica executes another slot, but its log is full; free or add space',
  );

const closedError = (): RslError =>
  new RslError('RSL_CLOSED', 'cannot save: the replica is closed');
