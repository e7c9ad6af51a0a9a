/** Progress events for saving, copying and loading snapshots. */
import { channel } from 'node:diagnostics_channel';
import type { DiagnosticSource, Logger, ReplicaId, Slot } from '@rsl/core';
import type { OpenContext, SnapshotMeta } from '@rsl/core/protocol';

/** An event passed to `onProgress`. Events with `bytes` are emitted about every 16 MiB. */
export type SnapshotProgress =
  /** A snapshot is being written. `bytes` is the total so far. */
  | { readonly kind: 'saving'; readonly slot: Slot; readonly bytes: number }
  /** The snapshot is durable. `location` is for display, and `ms` is how long the save took. */
  | {
      readonly kind: 'saved';
      readonly meta: SnapshotMeta;
      readonly location: string;
      readonly ms: number;
    }
  /** A save failed, and its incomplete snapshot was deleted. Earlier snapshots are intact. */
  | { readonly kind: 'save-failed'; readonly slot: Slot; readonly error: Error }
  /** A peer's snapshot is being copied. `bytes` is the total so far. */
  | { readonly kind: 'copying'; readonly meta: SnapshotMeta; readonly bytes: number }
  | { readonly kind: 'copied'; readonly meta: SnapshotMeta }
  /** A snapshot is being loaded into the state machine. `bytes` is the total so far. */
  | { readonly kind: 'loading'; readonly meta: SnapshotMeta; readonly bytes: number }
  | { readonly kind: 'loaded'; readonly meta: SnapshotMeta }
  /** The snapshot is corrupt or holds a state that has diverged. It will not be used again. */
  | { readonly kind: 'quarantined'; readonly meta: SnapshotMeta; readonly error: Error }
  /**
   * At startup, no valid snapshot covers the slots that were truncated from the log. The replica
   * still votes, but cannot execute or lead until it fetches a snapshot at or after `neededSlot`.
   */
  | { readonly kind: 'awaiting-snapshot'; readonly neededSlot: Slot; readonly error: Error }
  /**
   * The state after executing `slot` differs between this replica and `others`: the state machine
   * is not deterministic, or hardware is faulty. If a quorum is known to agree on one state,
   * `verdict` says whose state differs from it. Otherwise `verdict` is `unknown`. See `onDiverged`.
   */
  | {
      readonly kind: 'diverged';
      readonly slot: Slot;
      readonly verdict: 'this-replica' | 'other-replica' | 'unknown';
      readonly others: readonly ReplicaId[];
      readonly error: Error;
    }
  /** No peer served a snapshot at or after `neededSlot` within a minute. Fetching continues. */
  | { readonly kind: 'no-source'; readonly neededSlot: Slot };

/** A snapshot that is being saved, copied from a peer, or loaded. */
export interface SnapshotOperation {
  readonly kind: 'saving' | 'copying' | 'loading';
  readonly slot: Slot;
  /** The bytes processed so far. */
  readonly bytes: number;
  /** The snapshot's size, or undefined while saving. */
  readonly bytesTotal: number | undefined;
}

/** A message on the diagnostics channel `rsl:snapshot`. */
export type SnapshotMessage = DiagnosticSource & SnapshotProgress;

const diagnostics = channel('rsl:snapshot');

const reportIntervalBytes = 16 * 1024 * 1024;
const intervalsIn = (bytes: number): number => Math.floor(bytes / reportIntervalBytes);

/** Throttles the events that have a byte count, and catches exceptions thrown by the listener. */
export class ProgressReporter {
  readonly #listener: ((progress: SnapshotProgress) => void) | undefined;
  readonly #logger: Logger;
  readonly #source: DiagnosticSource;
  readonly #operations = new Map<SnapshotOperation['kind'], SnapshotOperation>();

  constructor(
    listener: ((progress: SnapshotProgress) => void) | undefined,
    { group, logger, self }: OpenContext,
  ) {
    this.#source = { group, replica: self };
    this.#listener = listener;
    this.#logger = logger;
  }

  get operations(): readonly SnapshotOperation[] {
    return [...this.#operations.values()];
  }

  /**
   * Removes an operation from `operations`. Call it whether the operation succeeds, fails or is
   * abandoned, because `report` never removes an operation.
   */
  end(kind: SnapshotOperation['kind']): void {
    this.#operations.delete(kind);
  }

  report(progress: SnapshotProgress): void {
    if ('bytes' in progress && !this.#track(progress)) return;
    if (this.#listener === undefined && !diagnostics.hasSubscribers) return;
    diagnostics.publish({ ...this.#source, ...progress } satisfies SnapshotMessage);
    try {
      this.#listener?.(progress);
    } catch (err) {
      this.#logger.error({ err }, 'snapshot progress listener threw');
    }
  }

  /** Updates `operations`, and returns true if the event should be emitted. */
  #track(progress: Extract<SnapshotProgress, { bytes: number }>): boolean {
    const { bytes, kind } = progress;
    const slot = kind === 'saving' ? progress.slot : progress.meta.slot;
    const bytesTotal = kind === 'saving' ? undefined : progress.meta.bytes;
    const previous = this.#operations.get(kind);
    this.#operations.set(kind, { kind, slot, bytes, bytesTotal });
    const isNewOperation = previous === undefined || bytes < previous.bytes;
    return isNewOperation || intervalsIn(bytes) > intervalsIn(previous.bytes);
  }
}
