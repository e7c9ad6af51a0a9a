/**
 * Queries about the connections to peers. The protocol uses them to distinguish a slow message from
 * a lost message.
 */
import type { ReplicaId } from '../membership.ts';

/** `outbound` is from this replica to the peer. */
export type LinkDirection = 'outbound' | 'inbound';

/** The delays that a replica has measured or expects, in milliseconds. 0 if unknown. */
export interface Delays {
  /** The round trip to the voters that a quorum needs if the nearest one fails. */
  readonly roundTripMs: number;
  /** The time in which a quorum of the responsive voters can make a vote durable and deliver it. */
  readonly voteMs: number;
  /** How long garbage collection may silence a member that is still connected. */
  readonly pauseMs: number;
}

/**
 * Tracks the delivery of messages that carry values or snapshot chunks. These messages reach a peer
 * in the order in which they were sent. This interface affects only timers, never safety.
 */
export interface LinkView {
  readonly delays: Delays;
  /**
   * True if a message may still be in transit. `outbound` asks about the message that this replica
   * sent at `sentAtMs`. `inbound` asks about the peer's immediate reply to that message.
   *
   * As a side effect, the replica pings the peer, so call this method only for a late message.
   */
  pollTransit(peer: ReplicaId, direction: LinkDirection, sentAtMs: number): boolean;
  /** True if the peer has shown no sign of life for about an election timeout. */
  isSilent(peer: ReplicaId): boolean;
  /** True if a large message is slowly but steadily crossing the link, in either direction. */
  isCongested(peer: ReplicaId): boolean;
}

/** A `LinkView` that assumes instant delivery, so every late message counts as lost. */
export const zeroDelayLinks: LinkView = {
  delays: { roundTripMs: 0, voteMs: 0, pauseMs: 0 },
  pollTransit: () => false,
  isSilent: () => false,
  isCongested: () => false,
};
