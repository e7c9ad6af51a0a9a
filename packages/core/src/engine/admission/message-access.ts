/**
 * Defines which classes of peers may send and receive each core message. See `PeerClass` for the
 * classes. Two lists of classes recur: `readers` may read the log, and `sources` are trusted to
 * report what was decided.
 *
 * Any message that this table does not allow is dropped. The rules for the messages of snapshots
 * and membership changes are in their `WrapperCodec`.
 */
import type { EngineMessageKind } from '../../codec/engine-codec.ts';
import type { MessageKind } from '../../paxos/messages.ts';
import {
  type MessageAccess,
  type PeerClass,
  type PeerClasses,
  logReaderClasses as readers,
  trustedSourceClasses as sources,
} from '../../paxos/peer-class.ts';

const members: PeerClasses = ['member'];
/** Peers that may forward commands. */
const writers: PeerClasses = ['member', 'new-store', 'leaving'];
const known: PeerClasses = [...readers, 'former', 'seed'];
const anyone: PeerClasses = [...known, 'guest'];

const membersToReaders: MessageAccess = { from: members, to: readers };
const valueExchangers: PeerClasses = [...readers, 'predecessor', 'former'];

const accessByKind: Readonly<Record<MessageKind | EngineMessageKind, MessageAccess>> = {
  // Consensus.
  '1a': membersToReaders,
  '1b': membersToReaders,
  // A 2a goes only to members. A non-member cannot vote, so it would discard the value and then
  // have to request it again.
  '2a': { from: members, to: members },
  '2b': membersToReaders,
  nack: membersToReaders,
  heartbeat: membersToReaders,
  'heartbeat-reply': membersToReaders,
  decided: membersToReaders,
  'pre-vote': membersToReaders,
  'pre-vote-granted': membersToReaders,
  'timeout-now': membersToReaders,
  'transfer-request': { from: members, to: members },
  'transfer-reply': { from: members, to: members },
  'lease-grant': membersToReaders,

  // Catch-up. With a former member, only the slots up to its removal are exchanged.
  'learn-request': { from: [...readers, 'former'], to: sources },
  'learn-reply': { from: sources, to: [...readers, 'former'] },

  // Subscriptions, reads and forwarded commands.
  subscribe: { from: readers, to: members },
  'read-request': { from: readers, to: members },
  'read-reply': membersToReaders,
  forward: { from: writers, to: members },
  'forward-ack': { from: members, to: writers },

  // Pausing and resuming heartbeats in an idle group.
  quiesce: membersToReaders,
  'quiesce-ack': { from: members, to: members },
  wake: { from: readers, to: members },

  // Connection probes. Any peer that may send or receive values may probe its connection.
  'link-probe': { from: valueExchangers, to: valueExchangers },
  'link-echo': { from: valueExchangers, to: valueExchangers },
  'link-progress': { from: valueExchangers, to: valueExchangers },

  // Status polls.
  'status-request': { from: readers, to: readers },
  'status-reply': { from: readers, to: readers },
  'confirm-request': { from: readers, to: readers },
  'confirm-reply': { from: readers, to: readers },
  'report-request': membersToReaders,
  'report-reply': { from: readers, to: members },

  // Rollback detection: a peer asks whether its log was replaced by an older copy. It is safe to
  // let non-members ask, because a peer can ask only about its own log.
  'store-version': { from: known, to: known },
  'store-version-reply': { from: members, to: known },

  // Creating and finding the group.
  discover: { from: readers, to: anyone },
  'group-created': { from: [...sources, 'seed'], to: readers },
  'reconfiguration-complete': { from: [...sources, 'seed'], to: readers },
  'creation-request': { from: [...readers, 'seed'], to: ['seed'] },
  'creation-accepted': { from: ['seed'], to: [...readers, 'seed'] },
  'creation-refused': { from: ['seed'], to: [...readers, 'seed'] },
  'not-admitted': { from: [...sources, 'seed', 'new-store'], to: anyone },
};

const accessMap = new Map(Object.entries(accessByKind));

/** Uses a Map, because V8 is slow to look up an object's property by a name that varies. */
export const accessOf = (kind: MessageKind | EngineMessageKind): MessageAccess =>
  accessMap.get(kind) as MessageAccess;

/**
 * The peers that may send a consensus message while their configuration differs from this
 * replica's. The message takes effect only if this replica later enters the sender's configuration
 * and finds the sender among its members.
 */
export const crossConfigSenders: PeerClasses = [...readers, 'former'];

/**
 * True if the frame header must omit the group and configuration, because the message may go to an
 * unknown peer.
 */
export const mustHideGroup = (kind: EngineMessageKind): boolean =>
  kind === 'discover' || kind === 'not-admitted';

export function isAllowed(allowed: PeerClasses, classes: ReadonlySet<PeerClass>): boolean {
  for (const name of allowed) if (classes.has(name)) return true;
  return false;
}
