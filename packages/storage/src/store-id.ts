/** Generates store IDs, which distinguish a replica's current log from its earlier logs. */
import type { Random, StoreId } from '@rsl/core';

/** Returns 64 random bits in hex, so that an ID is never reused in practice. */
export function generateStoreId(random: Random): StoreId {
  const words = [random.nextInt(2 ** 32), random.nextInt(2 ** 32)];
  return words.map((word) => word.toString(16).padStart(8, '0')).join('');
}
