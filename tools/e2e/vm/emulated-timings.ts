/** Timings for replicas in a virtual machine, whose emulated CPU is too slow for the defaults. */
import { withInternalOptions } from '@rsl/core/internal';

export const emulatedTimings = withInternalOptions({
  tickMs: 500,
  heartbeatMs: 1_000,
  electionTimeoutMsMin: 4_000,
  candidateTimeoutMsMin: 4_000,
  learnRetryMs: 2_000,
  statusIntervalMs: 3_000,
  discoveryIntervalMs: 2_000,
  leaderStallMs: 30_000,
  learnStallMs: 60_000,
});

/** Options for connections, whose peers may pause for long, as while another process starts. */
export const emulatedLinks = { deadAfterMs: 60_000, handshakeTimeoutMs: 60_000 };
