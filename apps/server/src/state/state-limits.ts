/** Limits on the replicated state. They are not configurable, because all replicas must agree. */

export const stateLimits = {
  /**
   * The maximum number of keys. Their expiry times share one array, which V8 limits to 134,217,725
   * items.
   */
  keysMax: 100_000_000,
  /** The maximum number of items in one list, hash, set, sorted set or stream. */
  itemsMax: 16_000_000,
  /** The maximum string length. APPEND could otherwise grow a string without bound. */
  stringBytesMax: 32 * 1024 * 1024,
  /** The latest expiry time, about 285,000 years after 1970. Later times would lose precision. */
  expireAtMsMax: Number.MAX_SAFE_INTEGER,
} as const;
