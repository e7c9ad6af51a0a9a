/**
 * Combines the members' round trips and write times into the delays from which the timeouts are
 * derived, and explains timeouts that have grown. Only a completed round trip counts: a peer that
 * is silent may be dead, and must not make anyone wait longer for it. The pauses of garbage
 * collection are instead predicted from the heap's size, because the first one gives no warning.
 */
import type { Alarm } from '../../ports/alarm.ts';
import type { TimeoutStatus } from '../../api/health.ts';
import type { Application } from '../../boundary.ts';
import type { Timings } from '../../limits.ts';
import { electionTimeoutOf, voteTimeoutOf } from '../../paxos/links/timeouts.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Lifecycle } from '../lifecycle.ts';
import type { LinkMonitor } from '../links/link-monitor.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { MembershipTracker } from '../membership-tracker.ts';
import type { AlarmList } from '../../metrics/alarm-list.ts';
import type { WriteMonitor } from './write-monitor.ts';

/** Longer delays count as these, which bounds the timeouts at 20 s and 60 s. */
const roundTripMsMax = 5_000;
const voteMsMax = 15_000;
/** A longer pause makes a connection time out by default, so waiting longer would not help. */
const pauseMsMax = 3_000;
const MiB = 1024 * 1024;
/**
 * A full garbage collection takes about this long on a busy machine. V8 divides the work into
 * steps, but runs them whenever the program allocates, so most can fall into a single turn.
 */
const pauseMsPerMiB = 4;
/** The configured timeouts are expected to allow for a heap of this size. */
const smallHeapBytes = 256 * MiB;
/** The alarm is raised once the timeouts have stayed at this multiple of their base. */
const alarmFactor = 2;
/** The alarm changes only after this long, so that neither a pause nor noise is reported. */
const alarmDelayMs = 3_000;

interface DelayMonitorDeps {
  readonly self: ReplicaId;
  readonly timings: Pick<Timings, 'electionTimeoutMsMin' | 'statusIntervalMs'>;
  readonly application: Pick<Application, 'heapBytes'>;
  readonly lifecycle: Pick<Lifecycle, 'protocol'>;
  readonly links: Pick<LinkMonitor, 'delays'>;
  readonly writes: Pick<WriteMonitor, 'writeMs'>;
  readonly tracker: Pick<MembershipTracker, 'quorum'>;
  readonly poller: Pick<StatusPoller, 'contactWith'>;
  readonly alarms: Pick<AlarmList, 'set'>;
}

interface VoterDelays {
  readonly id: ReplicaId;
  readonly roundTripMs: number;
  readonly writeMs: number;
  readonly isSilent: boolean;
  /** For a peer, this is as of its last reply. */
  readonly isLeading: boolean;
  /** Changes when a peer restarts. 0 for this replica. */
  readonly runId: number;
}

const voteMsOf = ({ roundTripMs, writeMs }: VoterDelays): number => roundTripMs + writeMs;

/** Returns the voter that is `rank`th fastest, counted from 1, or else the slowest. */
const voterAt = (rank: number, voters: VoterDelays[], msOf: (voter: VoterDelays) => number) =>
  voters.sort((a, b) => msOf(a) - msOf(b))[Math.min(rank, voters.length) - 1];

export class DelayMonitor {
  /** See `Engine.roundTripMs`. */
  commandRoundTripMs = 0;
  readonly #deps: DelayMonitorDeps;
  #updatedAtMs = -Infinity;
  /** The last voter that was seen to lead, and when. */
  #leader:
    | { readonly id: ReplicaId; readonly runId: number; readonly seenAtMs: number }
    | undefined;
  #hasAlarm = false;
  /** When the alarm last matched the timeouts. */
  #alarmMatchedAtMs = Infinity;

  constructor(deps: DelayMonitorDeps) {
    this.#deps = deps;
  }

  get status(): TimeoutStatus {
    const { links, writes } = this.#deps;
    return {
      electionMs: electionTimeoutOf(this.#deps),
      voteMs: voteTimeoutOf(this.#deps),
      roundTripMs: links.delays.roundTripMs,
      writeMs: Math.round(writes.writeMs),
    };
  }

  onTick(nowMs: number): void {
    const { links, timings, tracker } = this.#deps;
    if (nowMs - this.#updatedAtMs < timings.statusIntervalMs / 5) return;
    this.#updatedAtMs = nowMs;
    const voters = this.#measureVoters(nowMs);
    const { size } = tracker.quorum;
    // Allow for one more voter than a quorum, so that a leader outlasts its nearest follower.
    const farthest = voterAt(size + 1, voters, ({ roundTripMs }) => roundTripMs);
    const responsive = voters.filter(({ isSilent }) => !isSilent);
    const slowest = voterAt(size, responsive, voteMsOf);
    links.delays = {
      roundTripMs: Math.round(Math.min(roundTripMsMax, farthest?.roundTripMs ?? 0)),
      voteMs: Math.round(Math.min(voteMsMax, slowest === undefined ? 0 : voteMsOf(slowest))),
      pauseMs: this.#predictPauseMs(voters, nowMs),
    };
    this.commandRoundTripMs = this.#measureCommandRoundTripMs(responsive);
    this.#updateAlarm(farthest, slowest, nowMs);
  }

  /** The leader's delay to its quorum is not known here, so this replica's own stands in for it. */
  #measureCommandRoundTripMs(voters: VoterDelays[]): number {
    const { poller, tracker } = this.#deps;
    const linkMsOf = ({ id }: VoterDelays): number =>
      poller.contactWith(id)?.shortestRoundTripMs ?? 0;
    const msOf = (voter: VoterDelays): number => linkMsOf(voter) + voter.writeMs;
    const slowest = voterAt(tracker.quorum.size, voters, msOf);
    const leader = voters.find(({ isLeading }) => isLeading);
    const ms = (slowest ? msOf(slowest) : 0) + (leader ? linkMsOf(leader) : 0);
    return Math.round(Math.min(voteMsMax, ms));
  }

  /**
   * Assumes that the other members' heaps are as large as this one, since they hold the same state.
   * A paused leader keeps its connections open, and its last reply says that it leads. Without such
   * a leader or a quorum, this method returns 0, so that a large heap does not delay an election. A
   * former leader counts for one more pause, because it campaigns after each change of members.
   */
  #predictPauseMs(connected: readonly VoterDelays[], nowMs: number): number {
    const { application, tracker } = this.#deps;
    for (const { id, isLeading, runId } of connected)
      if (isLeading) this.#leader = { id, runId, seenAtMs: nowMs };
    const leader = this.#leader;
    if (leader === undefined || connected.length < tracker.quorum.size) return 0;
    if (!connected.some(({ id, runId }) => id === leader.id && runId === leader.runId)) return 0;
    const excessBytes = Math.max(0, (application.heapBytes ?? 0) - smallHeapBytes);
    const pauseMs = Math.round(Math.min(pauseMsMax, (pauseMsPerMiB * excessBytes) / MiB));
    return nowMs - leader.seenAtMs < pauseMs ? pauseMs : 0;
  }

  /** The timeout without delays. A large heap is normal, so its share raises no alarm. */
  get #baseTimeoutMs(): number {
    return Math.max(this.#deps.timings.electionTimeoutMsMin, this.#deps.links.delays.pauseMs);
  }

  #measureVoters(nowMs: number): VoterDelays[] {
    const { lifecycle, poller, self, tracker, writes } = this.#deps;
    const timeoutMs = electionTimeoutOf(this.#deps);
    const voters: VoterDelays[] = [];
    for (const id of tracker.quorum.voters) {
      const contact = poller.contactWith(id);
      if (id === self) {
        const isLeading = lifecycle.protocol?.view.role === 'phase2';
        const { writeMs } = writes;
        voters.push({ id, roundTripMs: 0, writeMs, isSilent: false, isLeading, runId: 0 });
      }
      if (contact === undefined) continue;
      const { reply, roundTripMs, unansweredSinceMs = nowMs } = contact;
      const isSilent = nowMs - unansweredSinceMs > timeoutMs;
      const isLeading = reply.evidence?.lateMembers !== undefined; // Only a leader reports them.
      const writeMs = reply.evidence?.writeMs ?? 0;
      voters.push({ id, roundTripMs, writeMs, isSilent, isLeading, runId: reply.runId });
    }
    return voters;
  }

  #updateAlarm(farthest: VoterDelays | undefined, slowest: VoterDelays | undefined, nowMs: number) {
    const { alarms } = this.#deps;
    const hasGrown = voteTimeoutOf(this.#deps) >= alarmFactor * this.#baseTimeoutMs;
    if (hasGrown === this.#hasAlarm || nowMs < this.#alarmMatchedAtMs)
      this.#alarmMatchedAtMs = nowMs;
    const isChangeDue = nowMs - this.#alarmMatchedAtMs >= alarmDelayMs;
    if (isChangeDue) [this.#hasAlarm, this.#alarmMatchedAtMs] = [hasGrown, nowMs];
    if (this.#hasAlarm && hasGrown) alarms.set(this, [this.#createAlarm(farthest, slowest)]);
    else if (isChangeDue) alarms.set(this, []);
  }

  #createAlarm(farthest: VoterDelays | undefined, slowest: VoterDelays | undefined): Alarm {
    const { self } = this.#deps;
    const baseMs = this.#baseTimeoutMs;
    const { electionMs, roundTripMs, voteMs } = this.status;
    const causes: string[] = [];
    if (electionMs > baseMs)
      causes.push(`the round trip to member ${farthest?.id} takes ${roundTripMs} ms`);
    if (slowest !== undefined && voteMs > electionMs)
      causes.push(
        `a durable write on member ${slowest.id} takes ${Math.round(slowest.writeMs)} ms`,
      );
    const election = electionMs > baseMs ? `${electionMs} ms` : 'unchanged';
    const message =
      `the vote timeout has grown from ${baseMs} to ${voteMs} ms and the ` +
      `election timeout is ${election}, because ${causes.join(', and ')}; a failover is that ` +
      'much slower. If these delays are normal here, raise the configured election timeout';
    return { kind: 'timeouts-grown', member: self, message };
  }
}
