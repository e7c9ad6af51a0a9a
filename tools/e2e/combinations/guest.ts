/**
 * Runs the supported RDMA combinations in a virtual machine. `--pairs` runs only enough of them to
 * cover every pair of choices, and `--smoke` only two.
 */
import { emulatedTimings as timings } from '../vm/emulated-timings.ts';
import { portsPerGroup } from './group.ts';
import { type Combination, combinations, coverPairs, isSupported, needsRdma } from './list.ts';
import { checkCombination } from './scenario.ts';

const isSmokeTest = ({ isolation, parts, store }: Combination): boolean =>
  store === 'file' && parts.length === 2 && isolation === 'inline';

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
