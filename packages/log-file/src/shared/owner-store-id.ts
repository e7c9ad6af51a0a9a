/**
 * Generates the store IDs of the replicas in a shared log. (A store ID is the identity under which
 * a replica votes.) The log can recognize every ID that it has issued for a group, so it knows the
 * ID of a deleted replica without keeping any record of the deletion.
 *
 * An ID consists of 40 random bits and a 24-bit hash of those bits, the group's name and the log's
 * own random ID. Another log's ID matches with a probability of 2^-24. Such a match only keeps a
 * replica that has lost its disk from rejoining by itself.
 */
import crypto from 'node:crypto';
import type { Random, StoreId } from '@rsl/core';

const randomDigits = 10;
const hashDigits = 6;

function withHash(randomPart: string, logStore: StoreId, group: string): StoreId {
  const hash = crypto.createHash('sha256').update(`${logStore}${randomPart}${group}`);
  return randomPart + hash.digest('hex').slice(0, hashDigits);
}

export function generateOwnerStoreId(logStore: StoreId, group: string, random: Random): StoreId {
  const randomPart = random.nextInt(16 ** randomDigits).toString(16);
  return withHash(randomPart.padStart(randomDigits, '0'), logStore, group);
}

/** True if `generateOwnerStoreId` can return `store` for this log and group. */
export const isOwnerStoreId = (logStore: StoreId, group: string, store: StoreId): boolean =>
  store === withHash(store.slice(0, randomDigits), logStore, group);
