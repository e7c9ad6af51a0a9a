/**
 * A phase without faults in which the leader and a follower each receive a burst of the largest
 * commands. The bursts must complete, and the replicas must not resend what is still in transit. In
 * half of the runs, another follower misses the bursts and must then catch up in the same way.
 */
import { RslError } from '../../errors/errors.ts';
import type { SeededRandom } from '../../testing/seeded-random.ts';
import type { WastedBytesChecker } from '../checkers/wasted-bytes.ts';
import type { Workload } from '../client-turn.ts';
import type { BandwidthFaults } from '../faults/bandwidth-faults.ts';
import type { FaultContext, RunUntil } from '../faults/fault-context.ts';
import type { LocalClients } from '../local-clients.ts';
import type { SimProcess } from '../process.ts';
import { burstCommandsMax } from './bursts.ts';

export interface BurstPhaseOptions {
  readonly faultContext: FaultContext;
  readonly bandwidth: BandwidthFaults;
  readonly wastedBytes: WastedBytesChecker;
  readonly clients: LocalClients;
  readonly random: SeededRandom;
  readonly runUntil: RunUntil;
  readonly lastExecutedSlot: () => number;
  readonly awaitCatchUp: () => Promise<void>;
}

/** The links are slowed until one burst takes this long, which is many resend intervals. */
const burstMs = 1_500;
/** The commands never time out, so only the liveness check ends the wait for them. */
const timeoutMs = 2 ** 31 - 1;

export async function runBurstPhase(options: BurstPhaseOptions): Promise<void> {
  const { faultContext, bandwidth, wastedBytes, clients, random, runUntil } = options;
  const { allProcesses } = faultContext;
  const droppedBefore = allProcesses.map(droppedFramesOf);
  // A slot that is in flight now may have been lost, which would justify resending all later ones.
  const inFlight = Math.max(0, ...faultContext.leaders().map(({ disk }) => disk.lastSlot));
  await runUntil('the slots in flight to execute', () => options.lastExecutedSlot() > inFlight);
  await options.awaitCatchUp();
  const running = faultContext.processes.filter(({ replica }) => replica !== undefined);
  const followers = running.filter(({ isLeader }) => !isLeader);
  const laggard = random.chance(50) ? followers.find(({ id }) => canStop(options, id)) : undefined;
  const forwarders = followers.filter((process) => process !== laggard && isMember(process));
  const origins = [...faultContext.leaders().slice(0, 1), ...forwarders.slice(-1)];
  const bytes = Math.min(...running.map(({ limits }) => limits.commandBytesMax));
  const count = Math.ceil(burstCommandsMax(bytes) / 2);
  clients.isPaused = true;
  laggard?.kill();
  bandwidth.slowDownTo((count * bytes * followers.length * 1_000) / burstMs);
  wastedBytes.start((id) => droppedFramesOf(allProcesses[id - 1]) - (droppedBefore[id - 1] ?? 0));
  let pendingCount = 0;
  const workload: Workload = async (turn) => {
    pendingCount += 1;
    try {
      await turn.proposeOfSize(bytes, timeoutMs);
    } catch (error) {
      if (!(error instanceof RslError)) throw error;
    } finally {
      pendingCount -= 1;
    }
  };
  for (const origin of origins)
    for (let i = 0; i < count; i += 1) clients.takeExtraTurn(origin, random, workload);
  await runUntil('a burst of commands to complete', () => pendingCount === 0);
  if (laggard?.isUp === false && faultContext.processes.includes(laggard)) laggard.start();
  await options.awaitCatchUp();
  wastedBytes.stop();
  bandwidth.heal();
  clients.isPaused = false;
}

/** True if a quorum remains without this replica and those that have lost data. */
const canStop = ({ faultContext }: BurstPhaseOptions, id: number): boolean =>
  faultContext.lossBudget.canLose(id) && !faultContext.lossBudget.isOnlyVoter(id);

const droppedFramesOf = (process: SimProcess | undefined): number =>
  process?.replica?.status().counters['framesDroppedLogFull'] ?? 0;

const isMember = ({ replica }: SimProcess): boolean => replica?.status().state === 'follower';
