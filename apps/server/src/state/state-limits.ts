/** Limits on the replicated state. They are not configurable, because all replicas must agree. */

export const stateLimits = {
  /** The expiry heap is a single array, and V8 limits arrays to 134,217,725 items. */
  keysMax: 100_000_000,
  /** Per list, hash or set. */
  itemsMax: 16_000_000,
  /** Needed because APPEND can grow a string beyond the size limit of a single command. */
  stringBytesMax: 32 * 1024 * 1024,
  /** Later times (after about 285,000 years) would lose millisecond precision. */
  expireAtMsMax: Number.MAX_SAFE_INTEGER,
} as const;
