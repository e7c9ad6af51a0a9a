/**
 * A fault-free simulation phase in which the leader and a follower each receive a burst of
 * maximum-size commands. The bursts must complete, and replicas must not resend data that is still
 * in transit. In half of the runs, another follower is down during the bursts. It must then catch
 * up, also without needless resends.
 */
import { RslError } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import { CheckFailedError } from '../checkers/check.ts';
import type { WastedBytesChecker } from '../checkers/wasted-bytes.ts';
import type { Workload } from '../client-turn.ts';
import type { BandwidthFaults } from '../faults/bandwidth-faults.ts';
import type { FaultContext, RunUntil } from '../faults/fault-context.ts';
import type { LocalClients } from '../local-clients.ts';
import type { SimProcess } from '../nodes/process.ts';
import { burstCommandsMax } from './bursts.ts';

export interface BurstPhaseOptions {
  readonly faultContext: FaultContext;
  readonly bandwidth: BandwidthFaults;
  readonly wastedBytes: WastedBytesChecker;
  readonly clients: LocalClients;
  readonly externalClients: { isPaused: boolean };
  readonly random: SeededRandom;
  readonly runUntil: RunUntil;
  readonly lastExecutedSlot: () => number;
  readonly awaitCatchUp: () => Promise<void>;
}

/**
 * The target duration of a burst, chosen to span many resend intervals. The simulated bandwidth is
 * lowered so that a burst takes about this long.
 */
const burstMs = 1_500;
const slowCommandMs = 6_000;
/** Leaves room for the members' status exchange and heartbeats, which can take half of this. */
const slowLinkBytesPerSecondMin = 16 * 1024;
/** With smaller commands, the links would be too slow even for heartbeats. */
const slowCommandBytesMin = 64 * 1024;
/** Effectively no timeout, so that a stuck command fails the liveness check. */
const timeoutMs = 2 ** 31 - 1;

export async function runBurstPhase(options: BurstPhaseOptions): Promise<void> {
  const { faultContext, bandwidth, wastedBytes, clients, random, runUntil } = options;
  const { allProcesses } = faultContext;
  const droppedBefore = allProcesses.map(logFullDropsOf);
  // Let the slots in flight finish first. An earlier fault may have lost the messages for one of
  // them, and the leader could then legitimately resend all later slots.
  const lastSlotInFlight = Math.max(0, ...faultContext.leaders().map(({ log }) => log.lastSlot));
  await runUntil(
    'the slots in flight to execute',
    () => options.lastExecutedSlot() > lastSlotInFlight,
  );
  await options.awaitCatchUp();
  const running = faultContext.processes.filter(({ replica }) => replica !== undefined);
  const followers = running.filter(({ isLeader }) => !isLeader);
  const laggard = random.chance(50) ? followers.find(({ id }) => canStop(options, id)) : undefined;
  const forwarders = followers.filter((process) => process !== laggard && isFollower(process));
  const burstTargets = [...faultContext.leaders().slice(0, 1), ...forwarders.slice(-1)];
  const commandBytes = Math.min(...running.map(({ limits }) => limits.commandBytesMax));
  const commandsPerTarget = Math.ceil(burstCommandsMax(commandBytes) / 2);
  const replicatedBytes = commandsPerTarget * commandBytes * followers.length;
  const dropsInThisPhase = (id: number): number =>
    logFullDropsOf(allProcesses[id - 1]) - (droppedBefore[id - 1] ?? 0);
  clients.isPaused = true;
  laggard?.kill();
  bandwidth.slowDownTo((replicatedBytes * 1_000) / burstMs);
  wastedBytes.start(dropsInThisPhase);
  let pendingCount = 0;
  const workload: Workload = async (turn) => {
    pendingCount += 1;
    try {
      await turn.proposeOfSize(commandBytes, timeoutMs);
    } catch (error) {
      if (!(error instanceof RslError)) throw error;
    } finally {
      pendingCount -= 1;
    }
  };
  for (const target of burstTargets)
    for (let i = 0; i < commandsPerTarget; i += 1) clients.takeExtraTurn(target, random, workload);
  await runUntil('a burst of commands to complete', () => pendingCount === 0);
  if (laggard?.isUp === false && faultContext.processes.includes(laggard)) laggard.start();
  await options.awaitCatchUp();
  wastedBytes.stop();
  bandwidth.heal();
  clients.isPaused = false;
}

/**
 * Checks that a link is not given up just because one command takes longer than every timeout to
 * cross it. Does nothing unless the limits allow a large command.
 */
export async function crossSlowLinks(options: BurstPhaseOptions): Promise<void> {
  const { faultContext, bandwidth, clients, externalClients, random, runUntil } = options;
  const [leader] = faultContext.leaders();
  const bytes = Math.min(...faultContext.processes.map(({ limits }) => limits.commandBytesMax));
  if (leader === undefined || bytes < slowCommandBytesMin) return;
  let isDone = false;
  clients.isPaused = externalClients.isPaused = true;
  bandwidth.throttleLinks(Math.max(slowLinkBytesPerSecondMin, (1_000 * bytes) / slowCommandMs));
  clients.takeExtraTurn(leader, random, async (turn) => {
    await turn.proposeOfSize(bytes, timeoutMs).finally(() => (isDone = true));
  });
  const lostLinks: string[] = [];
  const followers = faultContext.processes.filter(isFollower).map(({ id }) => id);
  leader.transport.onDisconnected = (peer) => {
    if (followers.includes(peer)) lostLinks.push(`${leader.id} to ${peer}`);
  };
  await runUntil('a command to cross slow links', () => isDone);
  await options.awaitCatchUp();
  leader.transport.onDisconnected = undefined;
  if (lostLinks.length > 0)
    throw new CheckFailedError('liveness', `slow links were given up: ${lostLinks.join(', ')}`);
  bandwidth.heal();
  clients.isPaused = externalClients.isPaused = false;
}

/** True if replica `id` can be stopped without leaving the group short of a quorum. */
const canStop = ({ faultContext }: BurstPhaseOptions, id: number): boolean =>
  faultContext.lossBudget.mayLoseData(id) && !faultContext.lossBudget.wasEverOnlyVoter(id);

const logFullDropsOf = (process: SimProcess | undefined): number =>
  process?.replica?.status().counters['framesDroppedLogFull'] ?? 0;

const isFollower = ({ replica }: SimProcess): boolean => replica?.status().state === 'follower';
