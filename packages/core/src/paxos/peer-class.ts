/** The classes into which a replica sorts its peers, to decide what each may send and receive. */
import type { PeerAddress, StoreId } from './membership.ts';

/**
 * A peer's relationship to this replica, based on the peer's replica ID and store ID (the random ID
 * of its log). A peer can be in several classes. A peer in no other class is a `guest`.
 *
 * - `member`: the current configuration lists the peer's replica ID and store ID.
 * - `successor`: the peer is listed in a later configuration that a trusted peer has reported.
 * - `former`: the latest membership change removed the peer.
 * - `predecessor`: the peer is `former`, and this replica still lacks slots from before the change.
 * - `new-store`: the peer has a member's replica ID but another store ID, as after a disk loss.
 * - `joiner`: a pending membership change adds the peer.
 * - `leaving`: the peer was removed, but has not finished its work, such as its clients' commands.
 * - `seed`: a peer to contact while this replica has no group or cannot reach its group.
 *   Usually the operator lists these peers.
 */
export type PeerClass =
  | 'member'
  | 'successor'
  | 'predecessor'
  | 'new-store'
  | 'joiner'
  | 'leaving'
  | 'former'
  | 'seed'
  | 'guest';

/** A list of allowed classes. A peer must be in at least one of them, so `[]` allows nobody. */
export type PeerClasses = readonly PeerClass[];

/** Who may send a kind of message to this replica, and to whom this replica may send it. */
export interface MessageAccess {
  readonly from: PeerClasses;
  readonly to: PeerClasses;
}

/** The peers that are trusted to report what was decided. */
export const trustedSourceClasses: PeerClasses = ['member', 'successor', 'predecessor'];

/** The peers that may read the log and the snapshots. */
export const logReaderClasses: PeerClasses = [
  'member',
  'successor',
  'new-store',
  'joiner',
  'leaving',
];

/**
 * A non-member to which @rsl/config-change grants access. If `store` is undefined, only the
 * replica ID must match.
 */
export interface ExtraPeer extends PeerAddress {
  readonly class: 'joiner' | 'leaving';
  readonly store: StoreId | undefined;
}
