// In a machine with an RDMA device (`npm run e2e -- rdma`): parts that each show one thing, all of
// them or those that are named. A line for each says `passed` or `FAILED`, and what was seen.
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
import { runPeerProcess, peerRole } from './peer-process.ts';
import { testBench, testProbe } from './programs.ts';
import { testDeviceRemoval } from './device-removal.ts';
import { testReplicas } from './replicas.ts';
import { testFuzz, testSecurity } from './security.ts';
import { testClose, testFlood } from './traffic.ts';

/** What each throws is its failure; what it returns was seen. */
const parts: Readonly<Record<string, (device: Device) => Promise<string>>> = {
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

/** Only if they are named: one wants two machines with a network between them, one takes long. */
const namedParts: typeof parts = { partition: testPartition, bench: testBench };

const [first, ...more] = process.argv.slice(2);
if (first === peerRole) await runPeerProcess(JSON.parse(more[0] ?? '{}') as RdmaOptions);
else await playAll(first === undefined ? Object.keys(parts) : [first, ...more]);

async function playAll(names: readonly string[]): Promise<void> {
  const device = new Device();
  for (const name of names) await play(name, device);
  // Whatever a part that has failed has left behind.
  process.exit();
}

async function play(part: string, device: Device): Promise<void> {
  const beganMs = performance.now();
  const seconds = (): string => `${((performance.now() - beganMs) / 1_000).toFixed(1)} s`;
  try {
    const run = parts[part] ?? namedParts[part];
    if (run === undefined)
      throw new Error(`choose among ${Object.keys({ ...parts, ...namedParts }).join(', ')}`);
    const { resources, rnrErrors } = device;
    const seen = await run(device);
    await device.waitForResources(resources);
    const notReady = device.rnrErrors - rnrErrors;
    if (notReady !== 0) throw new Error(`${notReady} messages found their receiver without a slot`);
    console.log(`passed ${part}: ${seen} (${seconds()})`);
  } catch (error) {
    const why = error instanceof Error ? (error.stack ?? error.message) : String(error);
    console.log(`FAILED ${part}: ${why} (${seconds()})`);
    process.exitCode = 1;
  }
}
