// In a machine with an RDMA device (`npm run e2e -- rdma`): parts that each show one thing, all of
// them or those that are named. A line for each says `passed` or `FAILED`, and what was seen.
import type { RdmaOptions } from '../../src/index.ts';
import { playBed } from './bed.ts';
import { playBrokenPair } from './broken-pair.ts';
import { Device } from './device.ts';
import { playKill, playLockedMemory, playStandstill, playStop } from './faults.ts';
import { playKit } from './kit.ts';
import { playPartition } from './partition.ts';
import { bePeer, peerRole } from './peer-process.ts';
import { playBench, playProbe } from './programs.ts';
import { playRemoval } from './removal.ts';
import { playReplicas } from './replicas.ts';
import { playFuzz, playSecurity } from './security.ts';
import { playClose, playFlood } from './traffic.ts';

/** What each throws is its failure; what it returns was seen. */
const parts: Readonly<Record<string, (device: Device) => Promise<string>>> = {
  bed: playBed,
  probe: playProbe,
  kit: playKit,
  replicas: playReplicas,
  standstill: playStandstill,
  kill: playKill,
  stop: playStop,
  'broken-pair': playBrokenPair,
  'locked-memory': playLockedMemory,
  security: playSecurity,
  fuzz: playFuzz,
  flood: playFlood,
  close: playClose,
  removal: playRemoval,
};

/** Only if they are named: one wants two machines with a network between them, one takes long. */
const namedParts: typeof parts = { partition: playPartition, bench: playBench };

const [first, ...more] = process.argv.slice(2);
if (first === peerRole) await bePeer(JSON.parse(more[0] ?? '{}') as RdmaOptions);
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
    const { resources, receiversNotReady } = device;
    const seen = await run(device);
    await device.hasAgain(resources);
    const notReady = device.receiversNotReady - receiversNotReady;
    if (notReady !== 0) throw new Error(`${notReady} messages found their receiver without a slot`);
    console.log(`passed ${part}: ${seen} (${seconds()})`);
  } catch (error) {
    const why = error instanceof Error ? (error.stack ?? error.message) : String(error);
    console.log(`FAILED ${part}: ${why} (${seconds()})`);
    process.exitCode = 1;
  }
}
