/**
 * Notices stored snapshots that another program has deleted, cut short or replaced. It opens each
 * one, which checks its size and metadata, but does not read its content.
 */
import type { Clock } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import { errorCodeOf, toError } from '../errors.ts';
import type { SnapshotCatalog } from './snapshot-catalog.ts';
import { isCorrupt } from './snapshot-loader.ts';

const checkIntervalMs = 10_000;

export interface LossDetectorContext {
  readonly catalog: SnapshotCatalog;
  readonly clock: Clock;
  /** Queues `task`, so that it never overlaps a request to load, add or quarantine a snapshot. */
  readonly enqueue: (task: () => Promise<void>) => Promise<void>;
  /** `corruption` is undefined for a snapshot that is gone. */
  readonly onLost: (meta: SnapshotMeta, corruption: Error | undefined) => Promise<void>;
  /** Is called after each queued check. */
  readonly onChecked: () => void;
}

export class LossDetector {
  readonly #context: LossDetectorContext;
  /** The check that is queued, and has not started yet. */
  #queued: Promise<void> | undefined;
  #stopTimer: (() => void) | undefined;
  #isClosed = false;

  constructor(context: LossDetectorContext) {
    this.#context = context;
  }

  /** Starts the periodic checks, once there is a snapshot. */
  onSnapshots(): void {
    const { catalog, clock } = this.#context;
    if (this.#isClosed || catalog.snapshots.length === 0) return;
    this.#stopTimer ??= clock.everyMs(checkIntervalMs, () => void this.queueCheck());
  }

  /** Resolves after a check that starts after this call. */
  queueCheck(): Promise<void> {
    return (this.#queued ??= this.#context.enqueue(async () => {
      this.#queued = undefined;
      await this.checkNow();
      this.#context.onChecked();
    }));
  }

  /** The caller must be a task of the queue, or have waited for the queue to end. */
  async checkNow(): Promise<void> {
    const { catalog, onLost } = this.#context;
    const losses: [SnapshotMeta, Error | undefined][] = [];
    // Each report may truncate the log up to the newest snapshot. So open that one last, and report
    // it first.
    for (const meta of catalog.snapshots.toReversed()) {
      try {
        await (await catalog.store.open(meta)).close();
      } catch (error) {
        // Any other error, such as a lack of file descriptors, says nothing about the snapshot.
        if (isCorrupt(error)) losses.push([meta, toError(error)]);
        else if (errorCodeOf(error) === 'RSL_SNAPSHOT_GONE') losses.push([meta, undefined]);
      }
    }
    for (const [meta, corruption] of losses.toReversed()) await onLost(meta, corruption);
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTimer?.();
  }
}
