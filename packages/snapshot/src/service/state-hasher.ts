/**
 * Computes the digest of the whole state at the slots where members compare their states. This is
 * independent of saving snapshots, and writes nothing to disk.
 */
import type { Clock, Logger, Slot } from '@rsl/core';
import type { ReplicatedState } from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import type { SnapshotResponse } from '../messages.ts';
import { hashImage, saveAbortedError } from './save-image.ts';
import type { SaveOptions } from './save-options.ts';
import { waitForThrottle, WriteThrottle } from './write-throttle.ts';

export interface StateHasherContext {
  readonly state: ReplicatedState;
  readonly options: Pick<
    SaveOptions,
    'compareEveryMs' | 'compareEverySlots' | 'onDiverged' | 'saveBytesPerSecondMax'
  >;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly respond: (response: SnapshotResponse) => void;
}

/** Reported in place of a slot when hashing ends without a digest. */
const noSlot = 0;

export class StateHasher {
  readonly #context: StateHasherContext;
  /**
   * The total time for which the group has had a leader. `compareEveryMs` is measured in this time.
   * It comes from the log, so a hash is due at the same slots on all members.
   */
  #leaderTimeMs = 0;
  #pendingHash: Promise<void> | undefined;
  #isSuspended = false;

  constructor(context: StateHasherContext) {
    this.#context = context;
  }

  onLoaded(): void {
    this.#leaderTimeMs = this.#context.state.leaderTimeMs;
  }

  onExecuted(slot: Slot): void {
    const { options, state } = this.#context;
    const previousMs = this.#leaderTimeMs;
    this.#leaderTimeMs = state.leaderTimeMs;
    const isDue =
      crossesMultiple(slot - 1, slot, options.compareEverySlots) ||
      crossesMultiple(previousMs, this.#leaderTimeMs, options.compareEveryMs);
    if (!isDue || this.#isSuspended || this.#pendingHash !== undefined) return;
    if (!state.canSave || !state.isComparable) return;
    this.#pendingHash = this.#hash(slot).finally(() => {
      this.#pendingHash = undefined;
    });
  }

  /** Stops hashing until `resume`. Resolves once the hasher has stopped reading the state. */
  async suspend(): Promise<void> {
    this.#isSuspended = true;
    await this.#pendingHash;
  }

  resume(): void {
    this.#isSuspended = false;
  }

  /**
   * Computes and reports the digest. Captures the state before the first `await`, so that no later
   * slot can affect the digest.
   */
  async #hash(slot: Slot): Promise<void> {
    const { clock, logger, options, respond, state } = this.#context;
    const throttle = new WriteThrottle(options.saveBytesPerSecondMax);
    const isAborted = (): boolean => this.#isSuspended;
    respond({ kind: 'hashing', slot });
    try {
      const serializedState = state.save('comparison');
      const digest = await hashImage(serializedState, {
        isAborted,
        onWritten: () => {},
        nowMs: () => clock.nowMs(),
        throttle: (bytes) => waitForThrottle(throttle, bytes, clock, isAborted),
      });
      const isEnforced = options.onDiverged === 'stop';
      respond({ kind: 'state-digest', slot, layout: imageLayout, digest, isEnforced });
    } catch (err) {
      if (err !== saveAbortedError) logger.warn({ err, slot }, 'failed to compute a state digest');
      respond({ kind: 'hashing', slot: noSlot });
    }
  }
}

const crossesMultiple = (from: number, to: number, interval: number): boolean =>
  interval > 0 && Math.floor(to / interval) > Math.floor(from / interval);
