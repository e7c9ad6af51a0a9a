/** Generates store IDs. */
import type { Random, StoreId } from '@rsl/core/protocol';

/** Returns 64 random bits in hex, so that a replaced store never reuses a former store's ID. */
export function generateStoreId(random: Random): StoreId {
  const words = [random.nextInt(2 ** 32), random.nextInt(2 ** 32)];
  return words.map((word) => word.toString(16).padStart(8, '0')).join('');
}
