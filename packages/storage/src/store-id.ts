import type { Random, StoreId } from '@rsl/core/protocol';

/** At random, as S2 wants it: two stores never have the same. */
export function generateStoreId(random: Random): StoreId {
  const words = [random.nextInt(2 ** 32), random.nextInt(2 ** 32)];
  return words.map((word) => word.toString(16).padStart(8, '0')).join('');
}
