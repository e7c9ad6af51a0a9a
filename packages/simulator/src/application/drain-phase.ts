/**
 * A fault-free phase without new commands. Every recorded side effect must complete, and the
 * watches on all members and remote clients must then reach the final values.
 */
import type { ExternalClients } from '../external-clients.ts';
import type { SimGroup } from '../sim-group.ts';
import { NodeApplication } from './node-application.ts';

export async function runDrainPhase(group: SimGroup, external: ExternalClients): Promise<void> {
  const { checkers, clients, environment, operator } = group;
  const { runUntil } = environment.timeline;
  clients.isPaused = external.isPaused = true;
  await runUntil('every effect to complete', () => checkers.effects.pendingCount === 0);
  const local = operator.context.runningMembers.flatMap(({ application }) =>
    application instanceof NodeApplication ? (application.consumer ?? []) : [],
  );
  const consumers = [...local, ...external.watchConsumers];
  for (const consumer of consumers) consumer.expectNewestValues();
  await runUntil('every watch to reach the final value', () =>
    consumers.every(({ isBehind }) => !isBehind),
  );
  clients.isPaused = external.isPaused = false;
}
