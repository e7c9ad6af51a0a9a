/** What the protocol can ask about links to peers, to tell a slow message from a lost one. */
import type { ReplicaId } from '../membership.ts';

/** `outbound` is from this replica to the peer. */
export type LinkDirection = 'outbound' | 'inbound';

/**
 * The answers affect only timers, so safety does not depend on them. They concern messages that
 * carry values or snapshot chunks, which reach a peer in the order in which they were sent.
 */
export interface LinkView {
  /**
   * True if a message that this replica sent at `sentAtMs` (`outbound`), or the peer's prompt reply
   * to it (`inbound`), may still be on its way. The engine finds out with probes, which it sends
   * for as long as the question is repeated. So ask only about a message that is late.
   */
  isInTransit(peer: ReplicaId, direction: LinkDirection, sentAtMs: number): boolean;
  /** True if the peer has shown no sign of life for about an election timeout. */
  isSilent(peer: ReplicaId): boolean;
  /** True if a large message is slowly but steadily crossing the link, in either direction. */
  isCongested(peer: ReplicaId): boolean;
}

/** For a protocol that runs without an engine: every late message counts as lost. */
export const instantLinks: LinkView = {
  isInTransit: () => false,
  isSilent: () => false,
  isCongested: () => false,
};
