/**
 * Defines which classes of peers (see `PeerClass`) may send and receive each reconfiguration
 * message. `readers` are the classes that may read the log. `sources` are the classes that are
 * trusted to report what was decided.
 */
import type { Membership } from '@rsl/core';
import {
  logReaderClasses as readers,
  type MessageAccess,
  type PeerClasses,
  type PeerIdentity,
  trustedSourceClasses as sources,
} from '@rsl/core/protocol';
import type { ConfigMessage } from '../messages.ts';
import { placeholderStoreId, changesOnlyStoreIdOf } from './change-rules.ts';

const members: PeerClasses = ['member'];
/** Includes former members, which must learn that they were removed and when they can shut down. */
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
  // Only members may send this message, because it lets joining replicas read the log.
  'change-status': { from: members, to: readers },
};

export const recipientsOf = ({ kind }: ConfigMessage): PeerClasses => messageAccess[kind].to;

/** Returns who may send `message`: its entry in `messageAccess`, with content-based exceptions. */
export function sendersOf(
  message: ConfigMessage,
  sender: PeerIdentity,
  current: Membership,
): PeerClasses {
  // A peer may report only its own store ID (its log's random ID), or `placeholderStoreId` to
  // report none.
  if ('store' in message && message.store !== sender.store && message.store !== placeholderStoreId)
    return [];
  // Only `sources` may claim that a configuration with a higher number exists.
  if (message.kind === 'announce' && message.membership.number > current.number) return sources;
  if (message.kind === 'status' && message.number > current.number) return sources;
  // A member that has lost its log may request only one change: recording its new store ID.
  if (message.kind === 'change' && !message.isForced)
    if (changesOnlyStoreIdOf(sender.id, message.target, current)) return ['member', 'new-store'];
  return messageAccess[message.kind].from;
}
