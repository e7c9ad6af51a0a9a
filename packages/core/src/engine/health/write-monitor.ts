/**
 * Measures how long the log takes to make a write durable, and stops the replica if a write hangs.
 * Probes a log that has nothing to write, so that there is always recent evidence about the disk.
 * It samples on ticks, which keeps the clock out of the path of each append.
 */
import { RslError } from '../../errors/errors.ts';
import type { Timings } from '../../limits.ts';
import type { LogStore } from '../../ports/log-store.ts';
import type { Lifecycle } from '../lifecycle.ts';
import type { AppendQueue } from '../space/append-queue.ts';
import { RecentDelay } from './recent-delay.ts';

/** Ticks are at most 100 ms or `tickMs` apart. The rest of a longer gap is a process pause. */
const tickGapMsMax = 250;

interface WriteMonitorDeps {
  readonly log: Pick<LogStore, 'probe'>;
  readonly timings: Pick<Timings, 'diskStallMsMax' | 'probeIntervalMs' | 'tickMs'>;
  readonly appends: Pick<AppendQueue, 'durableCount' | 'isWriting' | 'rejection'>;
  readonly lifecycle: Pick<Lifecycle, 'fail' | 'isActive'>;
}

export class WriteMonitor {
  readonly #deps: WriteMonitorDeps;
  readonly #duration = new RecentDelay();
  #tickAtMs = Infinity;
  #wasWriting = false;
  #isProbing = false;
  #isProbeRequested = false;
  #endedProbes = 0;
  #seenWrites = 0;
  /** How long the log has been writing without completing anything, while this process ran. */
  pendingMs = 0;
  /** A write became durable at or after this time. */
  durableAtMs = -Infinity;

  constructor(deps: WriteMonitorDeps) {
    this.#deps = deps;
  }

  /** The usual duration of the writes that have completed. */
  get usualMs(): number {
    return this.#duration.ms;
  }

  /** The time to a durable write. A write that is still pending counts with its age so far. */
  get writeMs(): number {
    return Math.max(this.#duration.ms, this.pendingMs);
  }

  requestProbe(): void {
    this.#isProbeRequested = true;
  }

  /** Throws RSL_STORAGE_STALLED if the log has completed nothing for `diskStallMsMax`. */
  onTick(nowMs: number): void {
    const { appends, timings } = this.#deps;
    const previousTickMs = Math.min(this.#tickAtMs, nowMs);
    const writes = appends.durableCount + this.#endedProbes;
    this.#tickAtMs = nowMs;
    if (writes !== this.#seenWrites) {
      this.#seenWrites = writes;
      this.#duration.add(this.pendingMs);
      this.durableAtMs = previousTickMs;
      this.pendingMs = 0;
    } else if (this.#wasWriting && this.#isWriting)
      this.pendingMs += Math.min(nowMs - previousTickMs, timings.tickMs + tickGapMsMax);
    else this.pendingMs = 0;
    if (this.pendingMs >= timings.diskStallMsMax) throw this.#stalledError();
    const isProbeDue = nowMs - this.durableAtMs >= timings.probeIntervalMs;
    if ((isProbeDue || this.#isProbeRequested) && !this.#isWriting) this.#probe(nowMs);
    this.#isProbeRequested = false;
    this.#wasWriting = this.#isWriting;
  }

  /** An append that is waiting for space is not being written. */
  get #isWriting(): boolean {
    const { appends } = this.#deps;
    return this.#isProbing || (appends.isWriting && appends.rejection === undefined);
  }

  #probe(nowMs: number): void {
    const { lifecycle, log } = this.#deps;
    if (!lifecycle.isActive) return;
    // Without probes, a log counts as working for as long as no append is overdue.
    if (log.probe === undefined) return void (this.durableAtMs = nowMs);
    this.#isProbing = true;
    log.probe((error) => {
      this.#isProbing = false;
      // A disk that has no room for the probe has still answered. `LogSpace` reports a full log.
      if (error === undefined || error.code === 'RSL_STORAGE_FULL') this.#endedProbes += 1;
      else lifecycle.fail(error);
    });
  }

  #stalledError(): RslError {
    const problem = `a write to the log has been pending for ${Math.round(this.pendingMs)} ms`;
    const advice = 'check the disk, and start the replica again once it responds';
    return new RslError('RSL_STORAGE_STALLED', `${problem} (timings.diskStallMsMax); ${advice}`);
  }
}
