/**
 * Runs the probe, the conformance suite and the benchmark on the RDMA device that has the address
 * in the first argument. Further arguments go to the benchmark. It needs no privileges, and changes
 * nothing on the machine.
 */
import { spawnSync } from 'node:child_process';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { formatAddress } from '@rsl/peering';
import { probeRdma } from '../../src/index.ts';
import { testConformance } from './conformance.ts';

const [host = '', ...benchArgs] = process.argv.slice(2);
// A conformance case opens several transports, so check the memory for eight of the default size.
const probe = probeRdma({ listen: formatAddress({ host, port: 0 }), lanesMax: 8 * 24 });
if (!probe.ok) {
  const memoryAdvice = 'the suite needs 64 MiB of locked memory; raise the limit (ulimit -l 65536)';
  console.log(`FAILED probe: ${probe.code === 'locked-memory' ? memoryAdvice : probe.message}`);
  process.exit(1);
}
console.log(`passed probe: ${probe.devices.map(({ name }) => name).join(', ')}`);
console.log(`passed conformance: ${await testConformance({ host })}`);

const bench = packagePath('@rsl/bench', 'dist/production/main.js');
// Keep the logs in memory, because a disk would hide the speed of the network.
const args = ['--transport', 'rdma', '--rdma-address', host, '--store', 'memory', ...benchArgs];
process.exit(spawnSync(process.execPath, [bench, ...args], { stdio: 'inherit' }).status ?? 1);
