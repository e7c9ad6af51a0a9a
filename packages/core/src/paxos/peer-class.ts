/** The classes into which a replica sorts its peers, to decide what each may send and receive. */
import type { PeerAddress, StoreId } from './membership.ts';

/**
 * What a peer is to this replica, judged by its replica ID and its store ID (the random ID of its
 * log). A peer can be in several classes. A peer in no other class is a `guest`.
 *
 * - `member`: the current configuration lists its ID and its store.
 * - `successor`: a later configuration lists it, and a trusted peer reported that configuration.
 * - `predecessor`: a `former` member, while this replica still lacks the slots that it decided.
 * - `new-store`: it has the ID of a member but another store, for example after losing its disk.
 * - `joiner`: a pending membership change adds it.
 * - `leaving`: it was removed, and is still handing over or completing its clients' commands.
 * - `former`: the latest membership change removed it.
 * - `seed`: this replica has no group or cannot reach its group, and the operator named the peer's
 *   ID, either in a list or in a change whose outcome this replica has missed.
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

/** A peer qualifies if it is in at least one of these classes. An empty list admits nobody. */
export type PeerClasses = readonly PeerClass[];

/** Who may send a kind of message to this replica, and to whom this replica may send it. */
export interface MessageAccess {
  readonly from: PeerClasses;
  readonly to: PeerClasses;
}

/** The peers whose word on what was decided counts. */
export const sourceClasses: PeerClasses = ['member', 'successor', 'predecessor'];

/** The peers that may read the log and the snapshots. */
export const readerClasses: PeerClasses = ['member', 'successor', 'new-store', 'joiner', 'leaving'];

/** A non-member that a layer admits. Without a `store`, any store of that replica qualifies. */
export interface ExtraPeer extends PeerAddress {
  readonly class: 'joiner' | 'leaving';
  readonly store: StoreId | undefined;
}
