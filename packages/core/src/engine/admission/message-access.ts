/**
 * Says which peers may send and receive each message of the core; see `PeerClass` for the classes.
 * Anything that this table does not allow is dropped. Layers (protocol plug-ins) declare the same
 * for their messages in their `LayerCodec`.
 */
import type { EngineMessageKind } from '../../codec/engine-codec.ts';
import type { MessageKind } from '../../paxos/messages.ts';
import {
  type MessageAccess,
  type PeerClass,
  type PeerClasses,
  readerClasses as readers,
  sourceClasses as sources,
} from '../../paxos/peer-class.ts';

const members: PeerClasses = ['member'];
/** A joiner cannot write until it is a member, because its change may yet fail. */
const writers: PeerClasses = ['member', 'new-store', 'leaving'];
const known: PeerClasses = [...readers, 'former', 'seed'];
const anyone: PeerClasses = [...known, 'guest'];

const fromMembers: MessageAccess = { from: members, to: readers };
const learners: PeerClasses = [...readers, 'predecessor', 'former'];

export const messageAccess: Readonly<Record<MessageKind | EngineMessageKind, MessageAccess>> = {
  // Consensus.
  '1a': fromMembers,
  '1b': fromMembers,
  // Any other peer cannot vote, so it would discard the value and then request it again.
  '2a': { from: members, to: members },
  '2b': fromMembers,
  nack: fromMembers,
  heartbeat: fromMembers,
  'heartbeat-reply': fromMembers,
  decided: fromMembers,
  'pre-vote': fromMembers,
  'pre-vote-granted': fromMembers,
  'timeout-now': fromMembers,
  'transfer-request': { from: members, to: members },
  'transfer-reply': { from: members, to: members },
  'lease-grant': fromMembers,

  // Catch-up. With a former member, only the slots up to its removal are exchanged.
  'learn-request': { from: [...readers, 'former'], to: sources },
  'learn-reply': { from: sources, to: [...readers, 'former'] },

  // Reads and commands of other replicas.
  subscribe: { from: readers, to: members },
  'read-request': { from: readers, to: members },
  'read-reply': fromMembers,
  forward: { from: writers, to: members },
  'forward-ack': { from: members, to: writers },

  // Quiescence.
  quiesce: fromMembers,
  'quiesce-ack': { from: members, to: members },
  wake: { from: readers, to: members },

  // Links. A peer that may send or receive values may measure the link that carries them.
  'link-probe': { from: learners, to: learners },
  'link-echo': { from: learners, to: learners },
  'link-progress': { from: learners, to: learners },

  // Status. A non-member's reply counts only as a statement of what that replica supports.
  'status-request': { from: readers, to: readers },
  'status-reply': { from: readers, to: readers },

  // The rollback check. A peer reports only on its own store, and only a voter's verdict counts.
  'store-version': { from: known, to: known },
  'store-version-reply': { from: members, to: known },

  // Creating and finding the group.
  discover: { from: readers, to: anyone },
  bootstrapped: { from: [...sources, 'seed'], to: readers },
  'reconfiguration-complete': { from: [...sources, 'seed'], to: readers },
  'bootstrap-request': { from: [...readers, 'seed'], to: ['seed'] },
  'bootstrap-accepted': { from: ['seed'], to: [...readers, 'seed'] },
  'bootstrap-refused': { from: ['seed'], to: [...readers, 'seed'] },
  // From a member's ID with another store, only the report of a second group counts.
  'not-admitted': { from: [...sources, 'seed', 'new-store'], to: anyone },
};

/**
 * The senders of a consensus message from another configuration. Such a message takes effect only
 * if this replica enters that configuration and finds the sender among its members.
 */
export const crossConfigSenders: PeerClasses = [...readers, 'former'];

/** These messages can reach a guest, so their frames name no group and no configuration. */
export const isAnonymous = (kind: EngineMessageKind): boolean =>
  kind === 'discover' || kind === 'not-admitted';

export function isAllowed(allowed: PeerClasses, classes: ReadonlySet<PeerClass>): boolean {
  for (const name of allowed) if (classes.has(name)) return true;
  return false;
}
