/** The randomness that the protocol uses. It is injected so that runs can be reproduced. */

/** A source of random numbers. Tests use a seeded one. */
export interface Random {
  /** Returns an integer that is at least 0 and less than `limit`. `limit` must be 1 to 2^48. */
  nextInt(limit: number): number;
}
