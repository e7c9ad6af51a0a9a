/** Ballots and their total order. */
import type { ReplicaId } from './membership.ts';

/**
 * Identifies one attempt to lead. Ballots compare by configuration (so a later configuration
 * deposes earlier leaders), then round, then proposer. No two proposers share a ballot. All fields
 * are integers: configuration and round are 0 … 2^32 − 1, proposer is 0 … 65,535.
 */
export interface Ballot {
  readonly configuration: number;
  readonly round: number;
  readonly proposer: ReplicaId;
}

/** The current leader as one replica sees it. The leader may be that replica itself. */
export interface LeaderView {
  readonly id: ReplicaId;
  readonly ballot: Ballot;
  /** The application-defined text in the leader's latest heartbeat. Unset on the leader itself. */
  readonly cookie?: string | undefined;
}

/** Lower than every ballot that a proposer can use. */
export const zeroBallot: Ballot = { configuration: 0, round: 0, proposer: 0 };

/** Returns a negative number if `a` is lower than `b`, zero if equal, and positive if higher. */
export function compareBallots(a: Ballot, b: Ballot): number {
  return a.configuration - b.configuration || a.round - b.round || a.proposer - b.proposer;
}

/** True if the two ballots are equal. */
export const sameBallot = (a: Ballot, b: Ballot): boolean => compareBallots(a, b) === 0;

/** Returns the higher ballot, or `a` if they are equal. */
export const higherBallot = (a: Ballot, b: Ballot): Ballot => (compareBallots(a, b) >= 0 ? a : b);

/** Formats a ballot as `configuration.round.proposer`. */
export const formatBallot = (b: Ballot): string => `${b.configuration}.${b.round}.${b.proposer}`;
