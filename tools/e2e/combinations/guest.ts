/**
 * Runs the supported RDMA combinations in a virtual machine. `--pairs` runs only enough of them to
 * cover every pair of choices, and `--smoke` only two.
 */
import { withInternalOptions } from '@rsl/core/internal';
import { portsPerGroup } from './group.ts';
import { type Combination, combinations, coverPairs, isSupported, needsRdma } from './list.ts';
import { checkCombination } from './scenario.ts';

const isSmokeTest = ({ isolation, parts, store }: Combination): boolean =>
  store === 'file' && parts.length === 2 && isolation === 'inline';

/** An emulated CPU cannot keep up with the default timers. */
const timings = withInternalOptions({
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

/** The broadest combinations run first, and then the quickest, so that a failure shows early. */
const rankOf = ({ entry, isolation }: Combination): number =>
  (entry === 'startNode' ? 0 : 2) + (isolation === 'inline' ? 0 : 1);

const supported = combinations.filter((one) => needsRdma(one) && isSupported(one));
// The host covers the other pairs, without emulation.
const selected = (process.argv.includes('--pairs') ? coverPairs(supported, 'RDMA') : supported)
  .filter((one) => !process.argv.includes('--smoke') || isSmokeTest(one))
  .sort((a, b) => rankOf(a) - rankOf(b));

for (const [index, combination] of selected.entries()) {
  const environment = { firstPort: 20_000 + index * portsPerGroup, timings };
  if ((await checkCombination(combination, environment)) === 'failed') process.exitCode = 1;
}
