/** Routes each `Engine.call` from the application to the engine component that handles it. */
import type { EngineCalls } from '../boundary.ts';
import type { EngineComponents } from './components.ts';
import type { LocalEngineOptions } from './engine-options.ts';

/** The calls that must not wake an idle group, because @rsl/admin makes them periodically. */
export const nonWakingCalls: ReadonlySet<keyof EngineCalls> = new Set([
  'peerReports',
  'setMetadata',
]);

export function createEngineCalls(
  { bootstrapper, election, memberMonitor, transferCalls }: EngineComponents,
  { clock, userData }: LocalEngineOptions,
): EngineCalls {
  return {
    transfer: (call) => transferCalls.add(call),
    cancelTransfer: async (id) => transferCalls.cancel(id),
    transferBeforeClose: () => transferCalls.transferBeforeClose(),
    bootstrap: (members, timeoutMs) => bootstrapper.bootstrap(members, clock.nowMs() + timeoutMs),
    setElectionPolicy: (policy) => election.setPolicy(policy),
    awaitTakeoverRequest: () => election.awaitTakeoverRequest(),
    setUserData: async (values) => void Object.assign(userData, values),
    setMetadata: async (metadata) => void (memberMonitor.metadata = metadata),
    peerReports: async () => memberMonitor.peerReports(),
  };
}
