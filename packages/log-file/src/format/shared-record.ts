/** The bookkeeping records that occur only in a log shared by the replicas of several groups. */
import { fieldsOf, isNatural, isStoreId, parseJson } from '@rsl/storage';
import type { OwnerEntry, SharedRecord } from '@rsl/storage/inspect';

/** A shared log's identity file holds these placeholders instead of a group name and replica ID. */
export const sharedIdentity = { group: 'many groups', self: 0 };

export type { OwnerEntry, SharedRecord };

/** The record kinds, as stored on disk. An *owner* is a replica that uses the log. */
export const ownerKind = 11;
export const firstSlotKind = 12;
export const lostVoteKind = 13;
export const lostDecidedKind = 14;
export const ownerDeletedKind = 18;

export const encodeOwner = (entry: OwnerEntry): Uint8Array =>
  Buffer.from(JSON.stringify(entry), 'utf8');

export function decodeOwner(bytes: Uint8Array): OwnerEntry | undefined {
  const { group, replica, store, firstSlot, position, copied } = fieldsOf(parseJson(bytes));
  if (typeof group !== 'string' || !isNatural(replica)) return undefined;
  if (typeof copied !== 'boolean' || !isStoreId(store)) return undefined;
  if (!isNatural(firstSlot) || firstSlot < 1 || !isNatural(position)) return undefined;
  return { group, replica, store, firstSlot, position, copied };
}
