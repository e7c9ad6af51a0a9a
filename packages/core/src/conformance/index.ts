/**
 * Conformance tests for custom stores, transports and state machines, usable with any test runner.
 *
 * @module @rsl/core/conformance
 */
export type { ConformanceCase } from './case.ts';
export { clientTransportCases } from './client-transport-cases.ts';
export type { OpenClientNetwork, ClientNetworkUnderTest } from './client-transport-fixture.ts';
export { transportCases } from './transport-cases.ts';
export type { TransportUnderTest, OpenTransport } from './transport-fixture.ts';
export { failingLogStoreCases, fullLogStoreCases, logStoreCases } from './log-store-cases.ts';
export type {
  FailingLogStore,
  FullLogStore,
  OpenFailingLogStore,
  OpenFullLogStore,
  OpenLogStore,
} from './log-store-fixture.ts';
export { fullSnapshotStoreCases, snapshotStoreCases } from './snapshot-store-cases.ts';
export type {
  FullSnapshotStore,
  OpenFullSnapshotStore,
  OpenSnapshotStore,
} from './snapshot-store-fixture.ts';
export {
  type StateMachineUnderTest,
  type OpenStateMachine,
  stateMachineCases,
} from './state-machine-cases.ts';
