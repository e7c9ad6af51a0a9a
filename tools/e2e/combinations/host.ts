/** Checks the combinations that need no RDMA device. An argument selects them by name. */
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { createAuthority, issueMemberCertificate } from '@rsl/certificates';
import { freePortRange } from '../../cluster/ports.ts';
import { ensureAddonBuilt } from '../../repo/native/ensure-addon.ts';
import { exitWithUsageError, printCounts, skipSuite } from '../suite.ts';
import { firstMembers, groupName, joiner, portsPerGroup } from './group.ts';
import { combinations, coverPairs, isSupported, nameOf, needsRdma } from './list.ts';
import { checkCombination } from './scenario.ts';

/** A group spends much of its time waiting for an election, so several run at once. */
const groupsAtOnce = 4;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { pairs: { type: 'boolean', default: false } },
});
const [text = ''] = positionals;
const named = combinations.filter((one) => nameOf(one).includes(text));
const supported = named.filter((one) => isSupported(one) && !needsRdma(one));
const queue = [
  ...(values.pairs ? coverPairs(supported) : supported),
  ...named.filter((one) => !isSupported(one)),
];
if (queue.length === 0) exitWithUsageError(`No combination has "${text}" in its name.`);

const skipReason = ensureAddonBuilt(
  fileURLToPath(new URL('../../../packages/log-nvm', import.meta.url)),
);
if (skipReason !== undefined) skipSuite('combinations', skipReason);

const authority = await createAuthority();
const credentials = await Promise.all(
  [...firstMembers, joiner].map((id) =>
    issueMemberCertificate(authority, { group: groupName, id }),
  ),
);
const counts = { passed: 0, failed: 0 };
await Promise.all(Array.from({ length: groupsAtOnce }, drainQueue));
if (counts.failed > 0) process.exitCode = 1;
printCounts(counts);

async function drainQueue(): Promise<void> {
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    const firstPort = await freePortRange(portsPerGroup);
    counts[await checkCombination(next, { firstPort, credentials, timings: { tickMs: 25 } })] += 1;
  }
}
