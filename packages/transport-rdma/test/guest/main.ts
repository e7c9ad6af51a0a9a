/**
 * Runs the named tests, or all default ones, on a machine with an RDMA device. Prints a line that
 * starts with `passed` or `FAILED` for each, which `npm run e2e -- rdma` counts.
 */
import type { RdmaOptions } from '../../src/index.ts';
import { testEnvironment } from './environment.ts';
import { testBrokenQueuePair } from './broken-queue-pair.ts';
import { Device } from './device.ts';
import {
  testKilledPeer,
  testLockedMemory,
  testStalledReceiver,
  testStoppedPeer,
} from './faults.ts';
import { testConformance } from './conformance.ts';
import { testPartition } from './partition.ts';
import { killPeerProcesses, runPeerProcess, peerRole } from './peer-process.ts';
import { testBench, testProbe } from './programs.ts';
import { testDeviceRemoval } from './device-removal.ts';
import { testReplicas } from './replicas.ts';
import { testFuzz, testSecurity } from './security.ts';
import { testClose, testFlood } from './traffic.ts';

/** A test throws if it fails, and otherwise returns a summary of what it observed. */
const defaultTests: Readonly<Record<string, (device: Device) => Promise<string>>> = {
  environment: testEnvironment,
  probe: testProbe,
  conformance: testConformance,
  replicas: testReplicas,
  stall: testStalledReceiver,
  kill: testKilledPeer,
  stop: testStoppedPeer,
  'broken-pair': testBrokenQueuePair,
  'locked-memory': testLockedMemory,
  security: testSecurity,
  fuzz: testFuzz,
  flood: testFlood,
  close: testClose,
  removal: testDeviceRemoval,
};

/** These run only when named: `partition` needs two networked machines, and `bench` is slow. */
const optionalTests: typeof defaultTests = { partition: testPartition, bench: testBench };

const [first, ...rest] = process.argv.slice(2);
if (first === peerRole) await runPeerProcess(JSON.parse(rest[0] ?? '{}') as RdmaOptions);
else await runTests(first === undefined ? Object.keys(defaultTests) : [first, ...rest]);

async function runTests(names: readonly string[]): Promise<void> {
  const device = new Device();
  for (const name of names) await runTest(name, device);
  // A failed test may have left handles open.
  process.exit();
}

async function runTest(name: string, device: Device): Promise<void> {
  const startedMs = performance.now();
  const elapsed = (): string => `${((performance.now() - startedMs) / 1_000).toFixed(1)} s`;
  try {
    const run = defaultTests[name] ?? optionalTests[name];
    if (run === undefined) {
      const names = Object.keys({ ...defaultTests, ...optionalTests }).join(', ');
      throw new Error(`unknown test; expected one of ${names}`);
    }
    const { resources, rnrErrors } = device;
    const summary = await run(device);
    await device.waitForResources(resources);
    const newRnrErrors = device.rnrErrors - rnrErrors;
    if (newRnrErrors !== 0) throw new Error(`${newRnrErrors} receiver-not-ready errors occurred`);
    console.log(`passed ${name}: ${summary} (${elapsed()})`);
  } catch (error) {
    const details = error instanceof Error ? (error.stack ?? error.message) : String(error);
    console.log(`FAILED ${name}: ${details} (${elapsed()})`);
    process.exitCode = 1;
    killPeerProcesses();
  }
}
