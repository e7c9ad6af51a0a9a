/** Says which classes of peers may send and receive each reconfiguration message. */
import {
  type Membership,
  type MessageAccess,
  type PeerClasses,
  type PeerIdentity,
  readerClasses as readers,
  sourceClasses as sources,
} from '@rsl/core/protocol';
import type { ConfigMessage } from '../messages.ts';
import { anyStore, isRenewalOf } from './change-rules.ts';

const members: PeerClasses = ['member'];
/** A former member learns of its removal, and of when the members no longer need its log. */
const readersAndFormer: PeerClasses = [...readers, 'former'];

const messageAccess: Readonly<Record<ConfigMessage['kind'], MessageAccess>> = {
  status: { from: readersAndFormer, to: readersAndFormer },
  announce: { from: readersAndFormer, to: readersAndFormer },
  'handed-over': { from: members, to: readersAndFormer },
  poll: { from: readers, to: sources },
  'leader-info': { from: ['member', 'successor'], to: readers },
  change: { from: members, to: members },
  progress: { from: members, to: readers },
  refused: { from: members, to: readers },
  // This message admits the joiners that it names.
  'change-status': { from: members, to: readers },
};

export const recipientsOf = ({ kind }: ConfigMessage): PeerClasses => messageAccess[kind].to;

/** Applies the table, and its exceptions, which depend on what the message says. */
export function sendersOf(
  message: ConfigMessage,
  sender: PeerIdentity,
  current: Membership,
): PeerClasses {
  // A peer reports only on its own store.
  if ('store' in message && message.store !== sender.store && message.store !== anyStore) return [];
  // Only a source can say that a later configuration exists.
  if (message.kind === 'announce' && message.membership.number > current.number) return sources;
  if (message.kind === 'status' && message.number > current.number) return sources;
  // A member that has lost its disk may ask for its own renewal, and for nothing else.
  if (message.kind === 'change' && !message.isForced)
    if (isRenewalOf(sender.id, message.target, current)) return ['member', 'new-store'];
  return messageAccess[message.kind].from;
}
