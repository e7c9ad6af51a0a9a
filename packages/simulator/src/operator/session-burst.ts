/** Lets one user open sessions until the group reaches its memory limit and refuses more. */
import { OverloadedError } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import type { OperatorContext } from './operator-context.ts';

const sessionsPerBurst = 64;

/**
 * The replicas' digests cover the end of each session, so they differ if the replicas refuse
 * different sessions.
 */
export function openSessionBurst(context: OperatorContext, random: SeededRandom): void {
  if (!context.faults.isFaultPhase) return;
  const ttlMs = random.pick([1_000, 3_000]);
  const onError = (error: unknown): void => {
    if (error instanceof OverloadedError && error.limit === 'memoryBytesMax')
      context.count('sessionsRefused');
  };
  void random.pick(context.faults.processes).call(({ replica }) => {
    for (let i = 0; i < sessionsPerBurst; i += 1)
      replica.relay.open(ttlMs, { owner: 'greedy' }).catch(onError);
  });
}
