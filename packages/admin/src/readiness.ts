/**
 * Answers `/readyz`. A member is ready if it serves a linearizable read, and counts as voting in a
 * group that is available. An observer must have no problem instead. Orchestrators restart the next
 * member as soon as this one is ready, so a member that can only read must not be ready.
 */
import { type Alarm, type GroupHealth, type ReplicaStatus, RslError } from '@rsl/core';
import type { AdminTarget } from './api.ts';
import { coalesce } from './coalesce.ts';

const pollIntervalMs = 100;
/** Covers the status replies that bring the evidence about a new leader. */
const evidenceDelayMs = 1_500;
const failoverMsMax = 20_000;
/**
 * The default timeout of a call. While the group executes at full speed, a member that has
 * restarted stays some seconds behind. It must become ready all the same, or a deploy would stall.
 */
const inOrderReadMsMax = 10_000;
const blockingAlarms: readonly Alarm['kind'][] = ['disk-stalled', 'log-full', 'release-missing'];

/**
 * Returns a function that resolves with the reason why the replica is not ready, if there is one.
 * Anyone may call it, so callers share a running check, and a reason never includes an address.
 */
export function createReadinessCheck(
  replica: AdminTarget['replica'],
): () => Promise<string | undefined> {
  const check = coalesce(() => findUnreadiness(replica));
  let running: Promise<string | undefined> | undefined;
  return () => (running ??= check().finally(() => (running = undefined)));
}

async function findUnreadiness(replica: AdminTarget['replica']): Promise<string | undefined> {
  const status = replica.status();
  const obstacle = findOwnObstacle(status);
  if (obstacle !== undefined) return obstacle;
  // Wait out a failover, which would otherwise make every member unready at once.
  const failoverMs = Math.min(failoverMsMax, evidenceDelayMs + 3 * status.timeouts.voteMs);
  const deadlineMs = performance.now() + failoverMs;
  const isInOrder = findProblem(status.health, status) === undefined;
  const timeoutMs = isInOrder ? Math.max(failoverMs, inOrderReadMsMax) : failoverMs;
  let health: GroupHealth;
  try {
    await replica.barrier('linearizable', { timeoutMs });
    // The read has woken a quiescent group, but its evidence is still old.
    health = status.isQuiescent ? await replica.checkHealth() : replica.status().health;
  } catch (error) {
    const code = error instanceof RslError ? error.code : (error as Error).name;
    return `A linearizable read failed (${code}).`;
  }
  while (true) {
    const reason = findProblem(health, status);
    if (reason === undefined || performance.now() >= deadlineMs) return reason;
    await new Promise((resolve) => setTimeout(resolve, pollIntervalMs).unref());
    health = replica.status().health;
  }
}

/** The reasons that no failover explains, and that are therefore reported without waiting. */
function findOwnObstacle({ alarms, members, self, state }: ReplicaStatus): string | undefined {
  const role = members.find(({ id }) => id === self)?.role;
  if (state === 'stopped') return 'The replica has stopped.';
  if (role === undefined) return 'The replica is not a member of a group.';
  if (state === 'waiting' || (state === 'non-voter' && role === 'voter'))
    return `The member is in the state ${state}.`;
  const alarm = alarms.find(({ kind }) => blockingAlarms.includes(kind));
  return alarm && `The member has the alarm ${alarm.kind}.`;
}

function findProblem(health: GroupHealth, { members, self }: ReplicaStatus): string | undefined {
  const own = health.members.find(({ id }) => id === self);
  if (own === undefined) return 'The replica is not a member of a group.';
  const isObserver = members.some(({ id, role }) => id === self && role === 'observer');
  // A voter whose only problem is the link to another follower still counts as voting.
  if (!own.isVoting && (own.problem !== undefined || !isObserver))
    return `The member ${own.problem ?? 'is not voting'}.`;
  return health.kind === 'unavailable' ? 'The group is unavailable.' : undefined;
}
