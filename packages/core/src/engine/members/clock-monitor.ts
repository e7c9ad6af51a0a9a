/**
 * Compares the local clock with the members' clocks. Supplies the timestamps of a leader's batches,
 * and raises the alarms about wrong clocks.
 */
import type { StatusReply } from '../../codec/status-codec.ts';
import { electionTimeoutOf } from '../../paxos/links/timeouts.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Alarm } from '../../ports/alarm.ts';
import type { Component } from '../component.ts';
import type { DivergenceMonitor } from '../divergence/divergence-monitor.ts';
import type { EngineContext } from '../engine-context.ts';
import { QuorumClock, readWallMs } from './quorum-clock.ts';
import type { StatusPoller } from './status-poller.ts';

interface ClockMonitorDeps extends EngineContext {
  readonly poller: StatusPoller;
  readonly divergence: Pick<DivergenceMonitor, 'hasUnresolvedDifference'>;
}

/** A reading of a peer's clock is used for this many status intervals. */
const readingLifetimeIntervals = 10;
/** Replicated time may be this many times `clockSkewMsMax` ahead of the clocks without an alarm. */
const timeAheadFactor = 10;

export class ClockMonitor implements Component {
  readonly #deps: ClockMonitorDeps;
  readonly #quorumClock: QuorumClock;
  #skewedMembers: readonly ReplicaId[] = [];
  #checkedAtMs = -Infinity;
  /** How far the last batch timestamp was ahead of the local wall clock and monotonic clock. */
  #wallOffsetMs = 0;
  #monotonicOffsetMs = 0;
  /** True if no quorum agreed on the last timestamp. It may then be far behind the real time. */
  isTimeDisputed = false;

  constructor(deps: ClockMonitorDeps) {
    const { clock, self, timings } = deps;
    this.#deps = deps;
    const intervalMs = Math.max(timings.statusIntervalMs, timings.electionTimeoutMsMin);
    this.#quorumClock = new QuorumClock({
      self,
      clock,
      skewMsMax: timings.clockSkewMsMax,
      readingAgeMsMax: readingLifetimeIntervals * intervalMs,
    });
  }

  /** Returns a new batch's timestamp in Unix ms, or undefined if clock readings are missing. */
  takeTimestampMs(): number | undefined {
    const { clock } = this.#deps;
    const { quorum } = this.#deps.tracker;
    const nowMs = clock.nowMs();
    const wallMs = readWallMs(clock);
    let timeMs: number | undefined = wallMs;
    this.isTimeDisputed = false;
    if (!this.#quorumClock.isLocalClockConfirmed(quorum, nowMs, wallMs)) {
      this.isTimeDisputed = !this.#quorumClock.hasQuorumInSync(quorum, nowMs, wallMs);
      if (this.#isAwaitingReadings(nowMs, wallMs)) return undefined;
      timeMs = this.#quorumClock.quorumTimeMs(quorum, nowMs, wallMs);
      if (timeMs === undefined) return undefined;
    }
    this.#wallOffsetMs = timeMs - wallMs;
    this.#monotonicOffsetMs = timeMs - nowMs;
    return timeMs;
  }

  /**
   * True if a connected voter's clock reading is missing and not yet overdue. The reading is worth
   * waiting for, because the only peer that has replied so far may have a wrong clock.
   */
  #isAwaitingReadings(nowMs: number, wallMs: number): boolean {
    return this.#deps.tracker.quorum.voters.some((id) => {
      const unansweredMs = this.#deps.poller.unansweredMsOf(id, nowMs);
      if (unansweredMs === undefined || !this.needsReading(id, nowMs, wallMs)) return false;
      return unansweredMs < electionTimeoutOf(this.#deps);
    });
  }

  needsReading(id: ReplicaId, nowMs: number, wallMs: number): boolean {
    return this.#deps.peers.isMember(id) && !this.#quorumClock.hasRecentReading(id, nowMs, wallMs);
  }

  /**
   * Extrapolates the last timestamp with both local clocks. Returns the later result, because the
   * wall clock can go back and the monotonic clock can pause.
   */
  estimateTimeMs(): number {
    const { clock } = this.#deps;
    return Math.max(
      readWallMs(clock) + this.#wallOffsetMs,
      clock.nowMs() + this.#monotonicOffsetMs,
    );
  }

  onMemberReply(from: ReplicaId, reply: StatusReply): void {
    this.#quorumClock.record(from, reply.requestId, reply.wallMs);
  }

  onMembership(): void {
    this.#quorumClock.forgetUnless((id) => this.#deps.poller.lastReplyOf(id) !== undefined);
  }

  onPeer(): void {
    this.onMembership();
  }

  onTick(nowMs: number): void {
    const { alarms, clock, divergence, inbox, timer, timings } = this.#deps;
    const slowdown = divergence.hasUnresolvedDifference ? 1 : timer.slowdown;
    const hadSkewed = this.#skewedMembers.length > 0;
    // Wait for missing clock readings, as after an idle period, before updating the clock alarms.
    const isCheckDue = nowMs - this.#checkedAtMs >= slowdown * timings.statusIntervalMs;
    if (isCheckDue && !this.#isAwaitingReadings(nowMs, readWallMs(clock))) {
      this.#checkedAtMs = nowMs;
      alarms.set(this, this.#checkClocks());
    }
    // Report skew on every tick, because a configuration change creates a new protocol instance
    // that does not know about the skew.
    const skewed = this.#skewedMembers;
    if (hadSkewed || skewed.length > 0) inbox.push({ kind: 'clock-skew', skewed });
  }

  /** Finds the members whose clocks are skewed, and returns the clock alarms. */
  #checkClocks(): Alarm[] {
    const { application, timings, tracker } = this.#deps;
    const ids = tracker.membership.members.map(({ id }) => id);
    const { skewed, spreadMs } = this.#quorumClock.report(ids, tracker.quorum);
    this.#skewedMembers = [...skewed.keys()];
    const alarms = [...skewed].map(([member, aheadMs]): Alarm => {
      const distance = `${Math.abs(aheadMs)} ms ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
      const message = `the clock of member ${member} is ${distance} a quorum; correct that clock`;
      return { kind: 'clock-skew', member, message };
    });
    if (spreadMs !== undefined) {
      const problem = `the members' clocks differ by up to ${spreadMs} ms, and no quorum agrees`;
      alarms.push({ kind: 'clocks-disagree', message: `${problem}; correct the clocks` });
      return alarms;
    }
    const aheadMs = application.progress.timeMs - (this.takeTimestampMs() ?? Infinity);
    if (aheadMs > timeAheadFactor * timings.clockSkewMsMax) {
      const problem = `replicated time is ${aheadMs} ms ahead of the clocks, so timers do not fire`;
      const advice = 'if the clocks are right, call resetTime or run `rsl reset-time`';
      alarms.push({ kind: 'time-ahead', message: `${problem}; ${advice}` });
    }
    return alarms;
  }
}
