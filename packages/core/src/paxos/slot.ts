/** Positions in the replicated log. */

/**
 * A position in the replicated log, starting at 1; 0 means "before the first slot". It is a safe
 * integer (below 2^53), enough for 285 years at a million slots per second. Each slot holds one
 * Paxos value, and that value can contain any number of commands.
 */
export type Slot = number;

/** The position before the first slot. */
export const noSlot: Slot = 0;
