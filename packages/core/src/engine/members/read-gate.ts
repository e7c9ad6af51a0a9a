/**
 * Delays linearizable reads while this replica's state may have diverged:
 *
 * - After a start, until its checksums have been compared with those of the connected peers.
 *   Otherwise a diverged replica would serve wrong reads for a while after every restart.
 * - While there is an *unresolved difference*: its checksums differ from a member's, and no quorum
 *   has confirmed either side.
 */
import type { Application } from '../../boundary.ts';
import type { ReadId } from '../../paxos/input.ts';
import type { Slot } from '../../paxos/slot.ts';

export interface ReadGateOptions {
  readonly application: Pick<Application, 'onReadReady' | 'progress'>;
  /** True while waiting, up to a timeout, for a connected peer to report its checksums. */
  readonly awaitsPeerChecksums: () => boolean;
  /** Compares the local checksums with the peers' immediately. */
  readonly compare: () => void;
  readonly hasUnresolvedDifference: () => boolean;
}

export class ReadGate {
  readonly #options: ReadGateOptions;
  /**
   * The delayed reads. The list cannot grow without bound, because the replica rejects new reads if
   * a difference stays unresolved.
   */
  readonly #held: ReadId[] = [];
  /** The last slot that had executed when the first read became ready. */
  #firstReadSlot: Slot | undefined;
  #hasCompared = false;

  constructor(options: ReadGateOptions) {
    this.#options = options;
  }

  onReadReady(read: ReadId): void {
    if (this.#isOpen()) this.#options.application.onReadReady(read);
    else this.#held.push(read);
  }

  /** Passes the held reads to the application, unless they must wait longer. */
  release(): void {
    if (this.#held.length === 0 || !this.#isOpen()) return;
    for (const read of this.#held.splice(0)) this.#options.application.onReadReady(read);
  }

  #isOpen(): boolean {
    const { application, awaitsPeerChecksums, compare, hasUnresolvedDifference } = this.#options;
    if (!this.#hasCompared) {
      const { checksums, executedThrough } = application.progress;
      this.#firstReadSlot ??= executedThrough;
      // Wait for the local checksums too. On a worker thread, they can lag behind
      // `executedThrough`.
      if (checksums.through < this.#firstReadSlot || awaitsPeerChecksums()) return false;
      this.#hasCompared = true;
      compare();
    }
    return !hasUnresolvedDifference();
  }
}
