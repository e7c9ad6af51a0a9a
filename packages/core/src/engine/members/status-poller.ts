/**
 * Requests the status of the connected peers, and keeps each peer's last reply. `MemberMonitor`
 * decides how often to poll.
 */
import type { PeerReport } from '../../api/replica-status.ts';
import type { ChecksumHistory } from '../../codec/checksum-history.ts';
import type { DigestHistory } from '../../codec/digest-history.ts';
import type { StatusReply } from '../../codec/status-codec.ts';
import { emptyMembership, type ReplicaId } from '../../paxos/membership.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import type { Component } from '../component.ts';
import type { DivergenceDetector } from '../divergence/divergence-detector.ts';
import type { EngineContext } from '../engine-context.ts';
import { RecentDelay } from '../health/recent-delay.ts';
import type { HeapRelay } from './heap-relay.ts';
import { readWallMs } from './quorum-clock.ts';

interface StatusPollerDeps extends EngineContext {
  readonly checksumDetector: DivergenceDetector<ChecksumHistory>;
  readonly ownDigests: DigestHistory;
  readonly probation: { readonly hasChangedRuntime: boolean };
  readonly heapRelay: Pick<HeapRelay, 'ownReport'>;
}

/** The polling state of a connected peer. */
interface Poll {
  readonly connectedAtMs: number;
  requestedAtMs: number;
  /** When the oldest unanswered request was sent. */
  unansweredSinceMs: number | undefined;
  /** Whether the peer has requested a status since it connected. */
  hasPeerAsked: boolean;
  /** Whether the peer has replied since it connected. It may have restarted before that. */
  hasReplied: boolean;
  readonly roundTrip: RecentDelay;
  /** The longest wait between two requests, as of the last reply. */
  intervalMs: number;
}

/** What a peer has replied on its current connection, and how promptly. */
export interface Contact extends Pick<Poll, 'intervalMs' | 'unansweredSinceMs'> {
  readonly reply: StatusReply;
  readonly roundTripMs: number;
  readonly shortestRoundTripMs: number;
}

export class StatusPoller implements Component {
  readonly #deps: StatusPollerDeps;
  readonly #polls = new Map<ReplicaId, Poll>();
  /** The last reply of each member and each connected peer. */
  readonly #statuses = new Map<
    ReplicaId,
    { readonly reply: StatusReply; readonly receivedAtMs: number }
  >();

  constructor(deps: StatusPollerDeps) {
    this.#deps = deps;
  }

  // ---- what the peers have replied

  isConnected(id: ReplicaId): boolean {
    return this.#polls.has(id);
  }

  /** True if the peer has replied on its current connection. */
  hasStatusOf(id: ReplicaId): boolean {
    return this.#polls.get(id)?.hasReplied === true;
  }

  lastReplyOf(id: ReplicaId): StatusReply | undefined {
    return this.#statuses.get(id)?.reply;
  }

  contactWith(id: ReplicaId): Contact | undefined {
    const [poll, status] = [this.#polls.get(id), this.#statuses.get(id)];
    if (poll?.hasReplied !== true || status === undefined) return undefined;
    const { intervalMs, roundTrip, unansweredSinceMs } = poll;
    const { ms: roundTripMs, shortestMs: shortestRoundTripMs } = roundTrip;
    return { reply: status.reply, roundTripMs, shortestRoundTripMs, intervalMs, unansweredSinceMs };
  }

  peerReports(): PeerReport[] {
    const nowMs = this.#deps.clock.nowMs();
    return [...this.#statuses].map(([id, { receivedAtMs, reply }]) => ({
      id,
      ageMs: wholeMs(nowMs - receivedAtMs),
      unansweredMs: wholeMs(this.unansweredMsOf(id, nowMs) ?? 0),
      executedThrough: reply.executedThrough,
    }));
  }

  /** How long the oldest unanswered request has waited. Undefined if the peer is not connected. */
  unansweredMsOf(id: ReplicaId, nowMs: number): number | undefined {
    const poll = this.#polls.get(id);
    return poll && nowMs - (poll.unansweredSinceMs ?? nowMs);
  }

  /** True if a peer connected within the last status interval and has not replied yet. */
  get awaitsStatus(): boolean {
    const sinceMs = this.#deps.clock.nowMs() - this.#deps.timings.statusIntervalMs;
    return [...this.#polls].some(
      ([id, { connectedAtMs }]) => !this.hasStatusOf(id) && connectedAtMs > sinceMs,
    );
  }

  // ---- polling

  onMembership(): void {
    this.#forgetFormerPeers();
    this.requestAll();
  }

  onPeer({ id }: PeerIdentity, isUp: boolean): void {
    this.#polls.delete(id);
    if (isUp) {
      const connectedAtMs = wholeMs(this.#deps.clock.nowMs());
      const poll: Poll = {
        connectedAtMs,
        requestedAtMs: -Infinity,
        unansweredSinceMs: undefined,
        hasPeerAsked: false,
        hasReplied: false,
        roundTrip: new RecentDelay(),
        intervalMs: Infinity,
      };
      this.#polls.set(id, poll);
      this.#request(id, poll);
    }
    this.#forgetFormerPeers();
  }

  /** Polls once more before the ticks stop, so that the latest slots are checked for divergence. */
  onQuiesce(): void {
    this.requestAll();
  }

  /** Polls each peer for which `intervalMsOf` has passed since the last request. */
  requestIfDue(nowMs: number, intervalMsOf: (id: ReplicaId) => number): void {
    for (const [id, poll] of this.#polls)
      if (nowMs - poll.requestedAtMs >= Math.min(intervalMsOf(id), poll.intervalMs))
        this.#request(id, poll);
  }

  requestAll(): void {
    for (const [id, poll] of this.#polls) this.#request(id, poll);
  }

  /** Polls each peer that has answered the last request, optionally for new evidence of voting. */
  requestUnlessPending(wantsNewEvidence = false): void {
    for (const [id, poll] of this.#polls)
      if (poll.unansweredSinceMs === undefined) this.#request(id, poll, wantsNewEvidence);
  }

  /**
   * A joining peer ignores status requests until it has a configuration. Its first request shows
   * that it has one now, so repeat ours at once. If the peer is incompatible, it will soon shut
   * down, and could not answer a later request.
   */
  onRequest(from: ReplicaId): void {
    const poll = this.#polls.get(from);
    if (poll?.hasPeerAsked !== false) return;
    poll.hasPeerAsked = true;
    if (!poll.hasReplied) this.#request(from, poll);
  }

  /** Keeps a reply. Returns false if the reply is outdated. */
  tryRecord(from: ReplicaId, reply: StatusReply): boolean {
    const poll = this.#polls.get(from);
    if (poll === undefined || reply.requestId.runId !== this.#deps.runId) return false;
    // Ignore replies to requests from an earlier connection, because the peer may since have
    // restarted with different capabilities.
    if (reply.requestId.sentAtMs < poll.connectedAtMs) return false;
    poll.hasReplied = true;
    poll.unansweredSinceMs = undefined;
    poll.intervalMs = this.#deps.timer.slowdown * this.#deps.timings.statusIntervalMs;
    const receivedAtMs = this.#deps.clock.nowMs();
    // After a pause of either process, the replies that piled up arrive together. Count only the
    // last of them, or one pause would look like a lasting delay.
    const sinceLastMs = receivedAtMs - (this.#statuses.get(from)?.receivedAtMs ?? -Infinity);
    const isBurst = sinceLastMs < this.#deps.timings.heartbeatMs / 2;
    poll.roundTrip.add(Math.max(0, receivedAtMs - reply.requestId.sentAtMs), isBurst);
    this.#statuses.set(from, { reply, receivedAtMs });
    return true;
  }

  #request(to: ReplicaId, poll: Poll, wantsNewEvidence = false): void {
    const { checksumDetector, clock, heapRelay, ownDigests, runId, send, tracker } = this.#deps;
    if (tracker.membership === emptyMembership) return;
    const [nowMs, sentAtWallMs] = [clock.nowMs(), readWallMs(clock)];
    poll.requestedAtMs = nowMs;
    poll.unansweredSinceMs ??= nowMs;
    const id = { runId, sentAtMs: wholeMs(nowMs), sentAtWallMs };
    const known =
      poll.hasReplied && tracker.hasMemberId(to) ? checksumDetector.historyOf(to) : undefined;
    send(to, {
      kind: 'status-request',
      id,
      checksumsThrough: known?.through ?? 0,
      heap: heapRelay.ownReport,
      wantsNewEvidence,
      digests:
        ownDigests.isUnused || this.#deps.probation.hasChangedRuntime ? undefined : ownDigests,
    });
  }

  #forgetFormerPeers(): void {
    for (const id of this.#statuses.keys())
      if (!this.#deps.tracker.hasMemberId(id) && !this.#polls.has(id)) this.#statuses.delete(id);
  }
}

const wholeMs = (ms: number): number => Math.max(0, Math.floor(ms));
