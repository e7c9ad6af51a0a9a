/**
 * The limits on sessions and results. They must match on all replicas, so they are constants, or
 * follow from the group's `memoryBytesMax`.
 */
const KiB = 1024;
const MiB = 1024 * KiB;

/** The fixed limits on client sessions. */
export const sessionLimits = {
  /** The maximum number of commands per session whose results the client has not acknowledged. */
  sessionWindowMax: 4_096,
  /** The limit on one session's retained results. If it is exceeded, all of them are dropped. */
  sessionResultBytesMax: 4 * MiB,
  /**
   * The bounds on a session's TTL: how long it may go unused before it expires. Time counts only
   * while a leader is able to propose.
   */
  sessionTtlMsMin: 1_000,
  sessionTtlMsMax: 86_400_000,
  /**
   * The limits on a remote client's multicall: one command that holds many calls. They are low,
   * because a replica validates a multicall without a pause.
   */
  multicallCallsMax: 256,
  multicallBytesMax: 8 * 1024,
} as const;

/** An upper bound on the memory of an open session, without its results. */
export const sessionBytes = 1.5 * KiB;

const clamp = (value: number, min: number, max: number): number =>
  Math.min(max, Math.max(min, value));

/** Divides the sessions' part of `memoryBytesMax` between the sessions and their results. */
export function sessionCapacityOf(memoryBytesMax: number) {
  // A snapshot encodes all sessions without a pause, so their part does not grow beyond 256 MiB.
  const partBytes = clamp(memoryBytesMax / 4, 16 * MiB, 256 * MiB);
  const bytes = clamp(memoryBytesMax, 16 * KiB, partBytes);
  return { sessions: Math.floor((0.375 * bytes) / sessionBytes), resultBytes: 0.625 * bytes };
}

/** The size of the results that one slot should produce at most. */
export const slotResultBytesMaxOf = (memoryBytesMax: number): number =>
  clamp(memoryBytesMax, 16 * MiB, 128 * MiB);

/** A result up to this size is accepted whatever the other results of its slot take. */
export const smallResultBytes = 256;
