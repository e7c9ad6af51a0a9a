/** Derives the replica's timings and warning thresholds from `--election-timeout-ms`. */
import {
  defaultSlowThresholds,
  defaultTimings,
  type SlowThresholds,
  type Timings,
} from '@rsl/core';

/** Scales the other network timeouts in proportion to the election timeout. */
export function scaleTimings(electionTimeoutMs: number): Partial<Timings> {
  const { candidateTimeoutMsMin, heartbeatMs, learnRetryMs, learnStallMs } = defaultTimings;
  const scale = createScaler(electionTimeoutMs);
  return {
    electionTimeoutMsMin: electionTimeoutMs,
    heartbeatMs: scale(heartbeatMs),
    candidateTimeoutMsMin: scale(candidateTimeoutMsMin),
    learnRetryMs: scale(learnRetryMs),
    // This timeout is never reduced, because catching up depends on the disk, not just the network.
    learnStallMs: Math.max(learnStallMs, scale(learnStallMs)),
  };
}

/** Scales the thresholds for logging slow command execution and slow event loop iterations. */
export function scaleSlowThresholds(electionTimeoutMs: number): Partial<SlowThresholds> {
  const { executeMs, turnMs } = defaultSlowThresholds;
  const scale = createScaler(electionTimeoutMs);
  return { executeMs: scale(executeMs), turnMs: scale(turnMs) };
}

const createScaler =
  (electionTimeoutMs: number) =>
  (ms: number): number =>
    Math.floor((ms * electionTimeoutMs) / defaultTimings.electionTimeoutMsMin);
