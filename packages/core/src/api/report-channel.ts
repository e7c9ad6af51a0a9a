/**
 * What `@rsl/node` needs from a replica to ask its peers for reports about themselves. The replica
 * only carries the texts. They need no quorum, and do not wake a quiescent group.
 */
import type { ReplicaId } from '../paxos/membership.ts';

/** Not public. Every replica from `startReplica` implements it. */
export interface ReportChannel {
  /**
   * Sends a report of up to 16 KiB of ASCII, or without `text`, a request for one. It may be lost,
   * and is dropped unless the requester is a member.
   */
  sendReport(to: ReplicaId, text?: string): void;
  on(event: 'report', listener: (event: ReportEvent) => void): unknown;
}

/** A peer has called `sendReport`. */
export interface ReportEvent {
  readonly from: ReplicaId;
  readonly text: string | undefined;
}
