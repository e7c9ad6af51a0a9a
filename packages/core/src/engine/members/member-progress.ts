/** Builds the leader's report on the progress of each member, for the replica's status. */
import type { MemberProgress } from '../../api/replica-status.ts';
import type { StatusReply } from '../../codec/status-codec.ts';
import type { Member } from '../../paxos/membership.ts';
import type { ReplicaView } from '../../paxos/protocol.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Endpoint } from '../../ports/transport.ts';

export interface ProgressSources {
  /** The protocol's state. This replica must be the leader. */
  readonly view: ReplicaView;
  readonly endpoint: Endpoint | undefined;
  /**
   * The member's last reply to a status request. For the leader itself, its current values.
   * `votePayload` is an application-defined number.
   */
  readonly reported: Pick<StatusReply, 'executedThrough' | 'votePayload'> | undefined;
  readonly nowMs: number;
}

export function memberProgressOf({ id }: Member, sources: ProgressSources): MemberProgress {
  const { endpoint, nowMs, reported, view } = sources;
  const follower = view.followers?.get(id); // Undefined for the leader itself.
  const { acceptedThrough = 0, sentThrough = 0 } = follower ?? {};
  const activity = (slot: Slot, atMs: number | undefined): MemberProgress['lastSend'] =>
    atMs === undefined ? undefined : { slot, ageMs: wholeMs(nowMs - atMs) };
  const failures = follower && endpoint?.connectionFailures?.(id);
  // Every vote carries a `payload`, a number that the application defines.
  const hasVoted = follower?.payload !== undefined;
  // Report no outstanding slots for an observer, because it acknowledges no proposals.
  const isObserver = view.membership.members.some((m) => m.id === id && m.role === 'observer');
  return {
    connectionFailures: failures?.count ?? 0,
    lastFailureAgeMs: failures && wholeMs(failures.lastAgeMs),
    queuedBytes: (follower && endpoint?.queuedBytes(id)) ?? 0,
    slotsOutstanding: isObserver ? 0 : Math.max(0, sentThrough - acceptedThrough),
    lastSend: activity(sentThrough, follower?.sentAtMs),
    lastVote: activity(acceptedThrough, follower?.acceptedAtMs),
    executedThrough: hasVoted ? follower.executedThrough : reported?.executedThrough,
    votePayload: (hasVoted ? follower.payload : reported?.votePayload)?.toString(),
  };
}

const wholeMs = (ms: number): number => Math.max(0, Math.round(ms));
