/** The phase after each period of faults, which checks that the group is live again. */
import type { SeededRandom } from '@rsl/testing';
import { SnapshotChecker } from './checkers/snapshots.ts';
import type { ExternalClients } from './external-clients.ts';
import type { SimProcess } from './nodes/process.ts';
import type { SimGroup } from './sim-group.ts';

/** Ends all faults, and waits for each sign of health within the time limit for recovery. */
export async function runRecoveryPhase(
  group: SimGroup,
  externalClients: ExternalClients,
  random: SeededRandom,
): Promise<void> {
  const { checkers, environment, faults, operator, processes } = group;
  const { advance, runUntil } = environment.timeline;
  const { calls, outcomes } = checkers;
  faults.heal();
  if (environment.plan.safetyOnly) return advance(5_000);
  await runUntil("the operator's steps to end", () => operator.context.isIdle);
  externalClients.correctAddresses(operator.context.runningMembers);
  const target = outcomes.acknowledged + 10;
  await runUntil('commands to be acknowledged', () => outcomes.acknowledged >= target);
  await awaitCatchUp(group);
  await faults.clock.recover(runUntil);
  await operator.versions.recover(runUntil);
  await testRollback(group);
  await operator.recover();
  await awaitProgressOfMembers(group, random);
  const countsBefore = externalClients.acknowledgedCounts;
  await runUntil('every external client to make progress', () => {
    externalClients.correctAddresses(operator.context.runningMembers);
    return externalClients.acknowledgedCounts.every((count, i) => count > (countsBefore[i] ?? 0));
  });
  const { nowMs } = environment.network.world;
  await runUntil('overdue calls to end', () => calls.hasNoOverdueCalls(nowMs));
  await runUntil('startNode and close to settle', () => processes.every(isSettled));
  await awaitHealth(group);
  await runUntil('old snapshots to be deleted', () =>
    processes.every((process) => SnapshotChecker.isWithinBound(process)),
  );
  for (const process of processes) {
    process.data.forgetRemovedDamage();
    process.expectedErrorCodes.clear();
    process.expectedStartErrorCodes.clear();
  }
}

const isSettled = ({ isClosing, node }: SimProcess): boolean => node !== undefined && !isClosing;

/** A verdict that never said "healthy" would pass every check of its safety. */
async function awaitHealth({ environment, operator }: SimGroup): Promise<void> {
  const asked = new Set<SimProcess>();
  let isHealthy = false;
  await environment.timeline.runUntil('a member to find the group healthy', () => {
    const [process] = operator.context.runningMembers.filter(({ node }) => node !== undefined);
    if (process === undefined || asked.has(process) || isHealthy) return isHealthy;
    asked.add(process);
    const call = operator.context.call(process, 20_000, ({ replica }) => replica.checkHealth());
    call.then(({ value }) => {
      // A member that was destroyed for good stays in the configuration.
      const running = operator.context.runningMembers.map(({ id }) => id);
      const members = value?.members.filter(({ id }) => running.includes(id)) ?? [];
      isHealthy = value?.kind !== 'unavailable' && members.length > 0;
      isHealthy &&= members.every(({ problem }) => problem === undefined);
      asked.delete(process);
    }, environment.timeline.fail);
    return false;
  });
}

export async function awaitCatchUp({ checkers, environment, operator }: SimGroup): Promise<void> {
  const { lastSlot } = checkers.agreement;
  await environment.timeline.runUntil('every replica to catch up', () =>
    operator.membership.tryFinishCatchUp(lastSlot),
  );
}

/** Waits until each member has served a read and, if the machine is the default one, a command. */
async function awaitProgressOfMembers(group: SimGroup, random: SeededRandom): Promise<void> {
  const { clients, environment, operator } = group;
  const states = new Map<SimProcess, 'calling' | 'done'>();
  const call = (process: SimProcess): void => {
    states.set(process, 'calling');
    clients.takeExtraTurn(process, random, async (turn) => {
      try {
        await turn.read('linearizable');
        if (environment.plan.hasBuiltInMachine) await turn.propose(new Uint8Array(1));
        states.set(process, 'done');
      } finally {
        if (states.get(process) === 'calling') states.delete(process);
      }
    });
  };
  await environment.timeline.runUntil('every member to serve calls', () => {
    const members = operator.context.runningMembers;
    for (const process of members) if (!states.has(process)) call(process);
    return members.every((process) => states.get(process) === 'done');
  });
}

/** Reverts a replica's disk to a copy. The replica must detect this and rejoin as a non-voter. */
async function testRollback(group: SimGroup): Promise<void> {
  const { plan, timeline } = group.environment;
  const { dataLoss } = group.faults;
  if (plan.faultProfile.storeRollback === 0) return;
  // Wait for stalled disks, so that each replica can report its final log position to its peers.
  await timeline.runUntil('pending writes to complete', dataLoss.trackPendingWrites());
  await timeline.advance(4 * plan.timings.statusIntervalMs);
  const victim = dataLoss.rollBackStore();
  if (victim === undefined) return;
  const { store } = victim.log;
  await timeline.runUntil('the rollback to be detected', () => victim.log.store !== store);
  await awaitCatchUp(group);
}
