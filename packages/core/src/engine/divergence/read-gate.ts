/**
 * Delays linearizable reads while this replica's state may have diverged:
 *
 * - After a start, until its checksums have been compared with those of the connected peers.
 *   Otherwise a diverged replica would serve wrong reads for a while after every restart.
 * - While there is an *unresolved difference*: its checksums differ from a member's, and no quorum
 *   has confirmed either side.
 */
import type { Application, ExecutionProgress } from '../../boundary.ts';
import type { ReadId } from '../../paxos/input.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Component } from '../component.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { DivergenceMonitor } from './divergence-monitor.ts';

interface Reads extends Pick<Application, 'onReadReady'> {
  readonly progress: Pick<ExecutionProgress, 'checksums' | 'executedThrough'>;
}
type Poller = Pick<StatusPoller, 'awaitsStatus'>;
type Monitor = Pick<DivergenceMonitor, 'check' | 'hasUnresolvedDifference'>;

export class ReadGate implements Component {
  readonly #application: Reads;
  readonly #poller: Poller;
  readonly #divergence: Monitor;
  /**
   * The delayed reads. The list cannot grow without bound, because the replica rejects new reads if
   * a difference stays unresolved.
   */
  readonly #held: ReadId[] = [];
  /** The last slot that had executed when the first read became ready. */
  #firstReadSlot: Slot | undefined;
  #hasCompared = false;

  constructor(application: Reads, poller: Poller, divergence: Monitor) {
    this.#application = application;
    this.#poller = poller;
    this.#divergence = divergence;
  }

  onReadReady(read: ReadId): void {
    if (this.#tryOpen()) this.#application.onReadReady(read);
    else this.#held.push(read);
  }

  onTick(): void {
    this.release();
  }

  /** Passes the held reads to the application, unless they must wait longer. */
  release(): void {
    if (this.#held.length === 0 || !this.#tryOpen()) return;
    for (const read of this.#held.splice(0)) this.#application.onReadReady(read);
  }

  #tryOpen(): boolean {
    if (!this.#hasCompared) {
      const { checksums, executedThrough } = this.#application.progress;
      this.#firstReadSlot ??= executedThrough;
      // Wait for the local checksums too. On a worker thread, they can lag behind
      // `executedThrough`.
      if (checksums.through < this.#firstReadSlot || this.#poller.awaitsStatus) return false;
      this.#hasCompared = true;
      this.#divergence.check();
    }
    return !this.#divergence.hasUnresolvedDifference;
  }
}
