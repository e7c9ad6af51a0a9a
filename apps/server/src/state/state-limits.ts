/** Limits on the replicated state. They are not configurable, because all replicas must agree. */

export const stateLimits = {
  /** All key expiry times are stored in one array, and V8 limits arrays to 134,217,725 items. */
  keysMax: 100_000_000,
  /** The maximum number of items in one list, hash, set or sorted set. */
  itemsMax: 16_000_000,
  /** The maximum string length. APPEND could otherwise grow a string without bound. */
  stringBytesMax: 32 * 1024 * 1024,
  /** About 285,000 years after 1970. Later expiry times would lose millisecond precision. */
  expireAtMsMax: Number.MAX_SAFE_INTEGER,
} as const;
