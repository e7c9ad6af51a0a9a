/**
 * Checks that an abandoned session expires after about its TTL while the leader keeps changing. The
 * clients pause, because their commands would hide a leader that does not record the time.
 */
import type { Replica } from '@rsl/core';
import type { SimProcess } from '../nodes/process.ts';
import type { SimGroup } from '../sim-group.ts';
import { CheckFailedError, check } from './check.ts';

const ttlMs = 1_500;
const termMs = 300;
const clockRateMax = 1.25;
const timeoutMs = 3_000;

/** Call while there are no faults. */
export async function checkSessionExpiry(
  { environment, operator, processes }: SimGroup,
  clients: readonly { isPaused: boolean }[],
): Promise<void> {
  const { network, timeline } = environment;
  /** Calls the leader. Returns undefined if the call fails. */
  const call = async <T>(run: (replica: Replica) => Promise<T>): Promise<T | undefined> => {
    const findLeader = () => processes.find(({ isLeader }) => isLeader);
    await timeline.runUntil('a leader', () => findLeader() !== undefined);
    let outcome: { readonly value?: T } | undefined;
    operator.context
      .call(findLeader() as SimProcess, timeoutMs, ({ replica }) => run(replica))
      .then((result) => (outcome = result), timeline.fail);
    while (outcome === undefined) await timeline.advance(10);
    return outcome.value;
  };
  for (const client of clients) client.isPaused = true;
  const startMs = network.world.nowMs;
  const id = await call(({ relay }) => relay.open(ttlMs, { timeoutMs }));
  for (let servedMs = 0; id !== undefined; servedMs += termMs) {
    await call((replica) => replica.barrier('linearizable', { timeoutMs }));
    await timeline.advance(termMs);
    if (processes.some(({ replica }) => replica?.relay.lookUp(id) === 'ended')) {
      const livedMs = network.world.nowMs - startMs;
      check(clockRateMax * livedMs >= ttlMs, () => `session ${id} expired after ${livedMs} ms`);
      break;
    }
    if (servedMs > 2 * ttlMs)
      throw new CheckFailedError('liveness', `session ${id} is still open after ${servedMs} ms`);
    await call((replica) => replica.transferLeadership(undefined, { timeoutMs }));
  }
  for (const client of clients) client.isPaused = false;
}
