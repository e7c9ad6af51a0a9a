/**
 * Measures how long the log takes to make a write durable, and stops the replica if a write hangs.
 * Probes a log that has nothing to write, so that there is always recent evidence about the disk.
 * It samples on ticks, which keeps the clock out of the path of each append.
 */
import { RunningClock } from '@rsl/scheduling';
import { RslError } from '../../errors/errors.ts';
import type { Timings } from '../../limits.ts';
import type { Clock } from '../../ports/clock.ts';
import type { LogStore } from '../../ports/log-store.ts';
import type { Lifecycle } from '../lifecycle.ts';
import type { Quiescence } from '../quiescence.ts';
import type { AppendQueue } from '../space/append-queue.ts';
import { RecentDelay } from './recent-delay.ts';

/** Ticks are at most 250 ms or `tickMs` apart. The rest of a longer gap is a process pause. */
const tickGapMsMax = 250;
const closingTickMs = 100;
/** A write that has been pending for this long keeps the replica awake. */
const idlePendingMsMax = 1_000;
/** An idle log without probes counts one fast write per this time, so that old delays expire. */
const sampleAgeMsMax = 10_000;

interface WriteMonitorDeps {
  readonly log: Pick<LogStore, 'ioProgress' | 'probe'>;
  readonly clock: Pick<Clock, 'everyMs' | 'nowMs'>;
  readonly quiescence: Pick<Quiescence, 'wake'>;
  readonly timings: Pick<Timings, 'diskStallMsMax' | 'probeIntervalMs' | 'tickMs'>;
  readonly appends: Pick<AppendQueue, 'durableCount' | 'isWriting' | 'rejection'>;
  readonly lifecycle: Pick<Lifecycle, 'fail' | 'isActive' | 'isRolledBack'>;
}

export class WriteMonitor {
  readonly #deps: WriteMonitorDeps;
  readonly #duration = new RecentDelay();
  readonly #runningClock: RunningClock;
  #tickAtMs = Infinity;
  #wasWriting = false;
  #isProbing = false;
  #isProbeRequested = false;
  #isClosingLog = false;
  #durableProbes = 0;
  #probeRefusedAtMs = -Infinity;
  #sampledAtMs = -Infinity;
  #seenWrites = 0;
  #seenSteps: number | undefined;
  /** Like `pendingMs`, but any I/O step of the log restarts it. Only this time is fatal. */
  #withoutProgressMs = 0;
  #stopWakeTimer: (() => void) | undefined;
  #stopWatching: (() => void) | undefined;
  /** How long the log has been writing without making anything durable, while this process ran. */
  pendingMs = 0;
  /** A write became durable at or after this time. */
  durableAtMs = -Infinity;

  constructor(deps: WriteMonitorDeps) {
    this.#deps = deps;
    this.#runningClock = new RunningClock(deps.timings.tickMs + tickGapMsMax);
  }

  /** The usual duration of the writes that have completed. */
  get usualMs(): number {
    return this.#duration.ms;
  }

  /** The time to a durable write. A write that is still pending counts with its age so far. */
  get writeMs(): number {
    return Math.max(this.#duration.ms, this.pendingMs);
  }

  get isIdle(): boolean {
    return this.pendingMs < idlePendingMsMax;
  }

  /** Asks for a write that completes after this call. */
  requestProbe(): void {
    this.#isProbeRequested = true;
  }

  /** Throws RSL_STORAGE_STALLED if the log has completed nothing for `diskStallMsMax`. */
  onTick(nowMs: number): void {
    this.#measure(nowMs, this.#deps.lifecycle.isActive);
    if (this.#isHung) throw this.#stalledError();
  }

  /** Call when the ticks stop. If a pending probe then hangs, the replica wakes to time it. */
  onQuiesce(): void {
    if (!this.#isProbing) return;
    this.#stopWakeTimer?.();
    this.#stopWakeTimer = this.#deps.clock.everyMs(idlePendingMsMax, () => {
      this.#stopWakeTimer?.();
      this.#deps.quiescence.wake();
    });
  }

  /** Replaces the ticks of a stopped replica until `closeLog` ends or the log hangs. */
  watchUntilClosed(onStalled: () => void): void {
    const { clock, lifecycle } = this.#deps;
    this.#stopWatching = clock.everyMs(closingTickMs, () => {
      // After a rollback, the change of the store ID must be the log's last operation.
      this.#measure(clock.nowMs(), !this.#isClosingLog && !lifecycle.isRolledBack);
      if (!this.#isHung) return;
      this.#stopWatching?.();
      onStalled();
    });
  }

  /** Runs `close`, during which the log's own last writes are watched too. */
  closeLog(close: () => Promise<void>): Promise<void> {
    this.#isClosingLog = true;
    return close().finally(this.#stopWatching);
  }

  #measure(nowMs: number, mayProbe: boolean): void {
    const { appends, timings } = this.#deps;
    const previousTickMs = Math.min(this.#tickAtMs, nowMs);
    const previousRunningMs = this.#runningClock.read(previousTickMs);
    const elapsedMs = this.#runningClock.read(nowMs) - previousRunningMs;
    const writes = appends.durableCount + this.#durableProbes;
    this.#tickAtMs = nowMs;
    if (writes !== this.#seenWrites) {
      this.#seenWrites = writes;
      this.#addSample(this.pendingMs, nowMs);
      this.durableAtMs = previousTickMs;
      this.pendingMs = 0;
    } else if (this.#wasWriting && this.#isWriting) this.pendingMs += elapsedMs;
    else this.pendingMs = 0;
    this.#measureTimeWithoutProgress(elapsedMs);
    const probedAtMs = Math.max(this.durableAtMs, this.#probeRefusedAtMs);
    const isProbeDue = this.#isProbeRequested || nowMs - probedAtMs >= timings.probeIntervalMs;
    if (mayProbe && isProbeDue && !this.#isWriting) this.#probe(nowMs);
    this.#isProbeRequested = false;
    this.#wasWriting = this.#isWriting;
  }

  #measureTimeWithoutProgress(elapsedMs: number): void {
    const isLate = this.pendingMs > 0;
    const io = isLate || this.#isClosingLog ? this.#deps.log.ioProgress?.() : undefined;
    const hasAdvanced = this.#seenSteps !== undefined && io?.steps !== this.#seenSteps;
    const isWaiting = isLate || io?.isPending === true;
    this.#seenSteps = io?.steps;
    this.#withoutProgressMs = isWaiting && !hasAdvanced ? this.#withoutProgressMs + elapsedMs : 0;
  }

  get #isHung(): boolean {
    return this.#withoutProgressMs >= this.#deps.timings.diskStallMsMax;
  }

  #addSample(durationMs: number, nowMs: number): void {
    this.#duration.add(durationMs);
    this.#sampledAtMs = nowMs;
  }

  /** An append that is waiting for space is not being written. */
  get #isWriting(): boolean {
    const { appends } = this.#deps;
    return this.#isProbing || (appends.isWriting && appends.rejection === undefined);
  }

  #probe(nowMs: number): void {
    const { lifecycle, log } = this.#deps;
    if (log.probe === undefined) {
      // Without probes, a log counts as working for as long as no append is overdue.
      this.durableAtMs = nowMs;
      if (nowMs - this.#sampledAtMs >= sampleAgeMsMax) this.#addSample(0, nowMs);
      return;
    }
    this.#isProbing = true;
    const onEnded = (error?: RslError): void => {
      this.#isProbing = false;
      this.#stopWakeTimer?.();
      this.#stopWakeTimer = undefined;
      if (error === undefined) this.#durableProbes += 1;
      // A disk that has no room for the probe has answered, but has made nothing durable.
      else if (error.code === 'RSL_STORAGE_FULL') this.#probeRefusedAtMs = this.#tickAtMs;
      else lifecycle.fail(error);
      if (error !== undefined) this.#wasWriting = false;
    };
    log.probe(onEnded, /* mayReuseWrite */ !this.#isProbeRequested);
  }

  #stalledError(): RslError {
    const problem = `a write to the log has been pending for ${Math.round(this.pendingMs)} ms`;
    const advice = 'check the disk, and start the replica again once it responds';
    return new RslError('RSL_STORAGE_STALLED', `${problem} (timings.diskStallMsMax); ${advice}`);
  }
}
