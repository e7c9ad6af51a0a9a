/** Derives the replica's timings and warning thresholds from `--election-timeout-ms`. */
import {
  defaultSlowThresholds,
  defaultTimings,
  type PrimaryTimings,
  type SlowThresholds,
} from '@rsl/core';

/** Scales the heartbeat interval, from which the replica derives its other network timeouts. */
export const scaleTimings = (electionTimeoutMs: number): Partial<PrimaryTimings> => ({
  electionTimeoutMsMin: electionTimeoutMs,
  heartbeatMs: createScaler(electionTimeoutMs)(defaultTimings.heartbeatMs),
});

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
